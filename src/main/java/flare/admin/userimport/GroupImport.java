package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.userimport.Names.State;
import flare.auth.iam.PolicyService;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.PolicyName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Imports the groups with their policies. Their members are set when the users are imported. */
final class GroupImport {

    private final PolicyService service;
    private final PolicyImport policies;
    private final Marks marks;
    private final Report report;
    private final Map<GroupName, GroupInfo> existing = new HashMap<>();
    private final Map<String, Grants> byMember = new HashMap<>();
    private final Map<String, String> disabledGroupByMember = new HashMap<>();

    GroupImport(PolicyService service, PolicyImport policies, Marks marks, Report report) {
        this.service = service;
        this.policies = policies;
        this.marks = marks;
        this.report = report;
    }

    void run(IamExport export) {
        join(service.listGroups()).forEach(group -> existing.put(group.name(), group));
        Names names = new Names(marks, export.groups().keySet(), name -> state(new GroupName(name)));
        export.groups().forEach((name, group) -> {
            String subject = "group " + name;
            List<String> attached = export.groupPolicies().getOrDefault(name, List.of());
            if (!group.enabled()) {
                report.difference(subject, "is disabled in MinIO, so it has no policies in Flare");
                group.members().forEach(member -> disabledGroupByMember.putIfAbsent(member, name));
            }
            Grants own = policies.resolve(subject, group.enabled() ? attached : List.of());
            Grants ofMembers = chooseName(name, names)
                    .filter(target -> store(subject, target, own).isPresent())
                    .filter(stored -> importStatus(stored, group.enabled()))
                    .map(stored -> new Grants(Set.of(), Set.of(stored), own.gap()))
                    .orElse(Grants.without(subject));
            group.members().forEach(member -> byMember.merge(member, ofMembers, Grants::and));
        });
    }

    Grants ofMember(String user) {
        return byMember.getOrDefault(user, Grants.NONE);
    }

    /** Returns a disabled group of the user. MinIO denies every request of such a user. */
    Optional<String> disabledGroupOf(String user) {
        return Optional.ofNullable(disabledGroupByMember.get(user));
    }

    boolean isImported(GroupName name) {
        return state(name) == State.IMPORTED;
    }

    Optional<GroupInfo> find(GroupName name) {
        return Optional.ofNullable(existing.get(name));
    }

    /** Reports a failure. */
    Optional<GroupName> chooseName(String name) {
        return chooseName(name, new Names(marks, Set.of(), candidate -> state(new GroupName(candidate))));
    }

    private Optional<GroupName> chooseName(String name, Names names) {
        String subject = "group " + name;
        Optional<GroupName> target = names.choose(name).map(GroupName::new);
        if (target.isEmpty()) {
            report.missing(subject, names.explainFailure(name));
        } else if (!target.get().value().equals(name)) {
            report.difference(subject, Names.explainRenaming(target.get().value()));
        }
        return target;
    }

    /** Disabling only the members would not cover those who join later. */
    boolean importStatus(GroupName name, boolean enabled) {
        String subject = "group " + name;
        GroupInfo stored = existing.get(name);
        if (enabled == (stored == null || stored.isEnabled())) {
            return true;
        }
        return enabled
                ? report.enable(subject, "enable the group", () -> service.enableGroup(name, true))
                : report.disable(subject, "disable the group", () -> service.enableGroup(name, false));
    }

    /** Returns the resulting number of policies without the mark, or empty after a failure. */
    Optional<Integer> store(String subject, GroupName name, Grants grants) {
        GroupInfo stored = existing.get(name);
        Set<PolicyName> wanted = new TreeSet<>(grants.policies());
        wanted.add(marks.groupMark());
        Attachments<PolicyName> difference = Attachments.compare(
                "policy",
                stored == null ? Set.of() : stored.assignedPolicies(),
                wanted,
                policy -> policy.equals(marks.groupMark()) || policies.isImported(policy));
        Baseline baseline = report.baseline("group " + name);
        Attachments<PolicyName> attached = stored == null ? difference : difference.since(baseline, subject, report);
        if (attached.total() > GroupInfo.MAX_POLICIES) {
            report.missing(
                    subject,
                    "left out, because it would have " + attached.total() + " policies, including " + marks.groupMark()
                            + ". The limit is " + GroupInfo.MAX_POLICIES + ". Merge some of them in MinIO");
            return Optional.empty();
        }
        if (!attached.addedInFlare().isEmpty()) {
            report.difference(
                    subject, "keeps what it was given in Flare: " + Attachments.join(attached.addedInFlare()));
        }
        List<String> actions = new ArrayList<>(stored == null ? List.of("create the group") : List.of());
        actions.addAll(attached.describe("attach", "detach"));
        boolean isStored = actions.isEmpty()
                || report.change(subject, String.join("; ", actions), () -> service.putGroup(name, attached.change()));
        if (isStored && (baseline.exists() || attached.equals(difference))) {
            baseline.save(attached.wantedFacts());
        }
        return Optional.of(attached.total() - 1).filter(count -> isStored);
    }

    private State state(GroupName name) {
        GroupInfo group = existing.get(name);
        return group == null ? State.FREE : marks.isImported(group) ? State.IMPORTED : State.UNAVAILABLE;
    }
}
