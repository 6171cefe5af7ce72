package flare.admin.userimport;

import flare.admin.identity.LdapAdministration;
import flare.admin.userimport.LdapExport.Mapping;
import flare.auth.iam.PolicyService;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Imports each mapping from a DN to policies as a group that is linked to the DN. */
final class LinkImport {

    static final String NOT_FOUND = "the directory has no such entry, or Flare's LDAP settings exclude it";

    private static final String LINKED = "linked";

    private final PolicyService service;
    private final PolicyImport policies;
    private final GroupImport groups;
    private final Report report;
    private final List<Runnable> links = new ArrayList<>();
    private final List<Runnable> unlinks = new ArrayList<>();
    private final Map<String, Grants> byDn = new HashMap<>();

    LinkImport(PolicyService service, PolicyImport policies, GroupImport groups, Report report) {
        this.service = service;
        this.policies = policies;
        this.groups = groups;
        this.report = report;
    }

    /** Changes the links last, so that a person does not get one group's Allow long before another group's Deny. */
    void run(LdapExport export, List<GroupInfo> imported) {
        Map<String, GroupInfo> earlier = new TreeMap<>();
        imported.forEach(
                group -> earlier.put(LdapExport.normalize(group.ldapDn().orElseThrow()), group));
        export.mappings().forEach((dn, mapping) -> {
            Optional<GroupName> name = Optional.ofNullable(earlier.remove(dn)).map(GroupInfo::name);
            Grants grants = policies.resolve(mapping.subject(), mapping.policies());
            if (mapping.found().isEmpty()) {
                report.missing(
                        mapping.subject(),
                        "has no effect, because " + NOT_FOUND + ". Its policies in MinIO are "
                                + String.join(", ", mapping.policies()));
            } else if (name.isEmpty()) {
                name = groups.chooseName(LdapAdministration.groupNameFor(dn).value());
            }
            boolean isStored = name.isPresent() && store(name.get(), mapping.found(), grants);
            byDn.put(mapping.dn(), isStored ? grants : Grants.without(mapping.subject()));
        });
        earlier.values().forEach(group -> store(group.name(), Optional.empty(), Grants.NONE));
        links.forEach(Runnable::run);
        unlinks.forEach(Runnable::run);
    }

    Grants grantsOf(Mapping mapping) {
        return byDn.getOrDefault(mapping.dn(), Grants.NONE);
    }

    /**
     * Returns false if the group does not exist afterward, unless an operator has removed it.
     *
     * @param dn empty if a link must not be added
     */
    private boolean store(GroupName name, Optional<String> dn, Grants grants) {
        String subject = "group " + name;
        Baseline baseline = report.baseline("link " + name);
        Optional<GroupInfo> stored = groups.find(name);
        if (stored.isEmpty() && baseline.keepsRemoval(subject)) {
            return true;
        }
        if (stored.isPresent() && grants.gap().isPresent()) {
            // The group must not work while it lacks a Deny, even if the import stops halfway.
            groups.importStatus(name, false);
        }
        Optional<Integer> count = groups.store(subject, name, grants);
        if (count.isEmpty()
                && stored.isEmpty()
                && groups.store(subject, name, Grants.NONE).isEmpty()) {
            return false;
        }
        boolean isComplete = count.isPresent() && grants.gap().isEmpty();
        if (!isComplete) {
            report.missing(
                    subject,
                    "denies every request of its members, because its "
                            + grants.gap().orElse("list of policies") + " was not imported");
        }
        boolean isUsed = !isComplete || count.orElseThrow() > 0;
        boolean isLinked = stored.flatMap(GroupInfo::ldapDn).isPresent();
        boolean hasStatus = groups.importStatus(name, isComplete);
        if (isLinked && !isUsed) {
            // As in MinIO, a person without a policy must not be able to log in.
            unlinks.add(() -> setLink(
                    name, "remove the link, because the DN has no policies in MinIO", Optional.empty(), baseline));
        } else if (isLinked) {
            baseline.save(List.of(LINKED));
        } else if (baseline.has(LINKED) && !report.overwrites()) {
            report.difference(subject, "stays without its link, which was removed in Flare. " + Baseline.ADVICE);
        } else if (isUsed && hasStatus && dn.isPresent()) {
            links.add(() -> setLink(name, "link the group to " + dn.get(), dn, baseline));
        }
        return hasStatus;
    }

    private void setLink(GroupName name, String action, Optional<String> dn, Baseline baseline) {
        if (report.change("group " + name, action, () -> service.linkGroup(name, dn))) {
            baseline.save(dn.isPresent() ? List.of(LINKED) : List.of());
        }
    }
}
