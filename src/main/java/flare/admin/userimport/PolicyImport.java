package flare.admin.userimport;

import static flare.util.Futures.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import flare.admin.userimport.Names.State;
import flare.auth.iam.PolicyService;
import flare.auth.policy.minio.PolicyTranslator;
import flare.auth.policy.minio.Translation;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.PolicyName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Imports the policies. Even MinIO's built-in policies are stored, because those of Flare allow other requests. */
final class PolicyImport {

    /** MinIO exports these policies even if nobody uses them. */
    private static final Set<String> BUILT_INTO_MINIO = Set.of(
            "readonly", "readwrite", "writeonly", "diagnostics", "consoleAdmin", "consolereadonly", "tablesAdmin");

    /** In MinIO's admin API, Flare uses this name for its built-in policy {@code admin}. */
    private static final String CONSOLE_ADMIN = "consoleAdmin";

    private final PolicyService service;
    private final Marks marks;
    private final Report report;
    private final Map<String, Grants> byMinioName = new HashMap<>();
    private final Map<PolicyName, Boolean> imported = new HashMap<>();

    PolicyImport(PolicyService service, Marks marks, Report report) {
        this.service = service;
        this.marks = marks;
        this.report = report;
    }

    /** @param withLdap true if the mappings of DNs are imported too */
    void run(IamExport export, boolean withLdap) {
        if (!export.groups().isEmpty() || (withLdap && export.usesLdap())) {
            storeGroupMark();
        }
        Set<String> attached = Stream.of(
                        export.userPolicies(),
                        export.groupPolicies(),
                        withLdap ? export.ldapMappings(false) : Map.<String, List<String>>of())
                .flatMap(mappings -> mappings.values().stream())
                .flatMap(List::stream)
                .collect(Collectors.toSet());
        Names names = new Names(marks, export.policies().keySet(), this::state);
        export.policies().forEach((name, document) -> {
            if (attached.contains(name) || !BUILT_INTO_MINIO.contains(name)) {
                byMinioName.put(name, importPolicy(name, document, names).orElse(Grants.without("policy " + name)));
            }
        });
    }

    /** Returns the grants for the policies of a user or group. As in MinIO, a policy that does not exist is ignored. */
    Grants resolve(String subject, List<String> names) {
        Grants all = Grants.NONE;
        for (String name : names) {
            if (!byMinioName.containsKey(name)) {
                report.difference(subject, "its policy " + name + " is not attached, because MinIO has no such policy");
            }
            all = all.and(byMinioName.getOrDefault(name, Grants.NONE));
        }
        return all;
    }

    boolean isImported(PolicyName name) {
        return imported.computeIfAbsent(name, key -> state(key.value()) == State.IMPORTED);
    }

    private void storeGroupMark() {
        PolicyName name = marks.groupMark();
        Optional<JsonNode> stored = find(name);
        if (stored.isPresent() && !marks.isImported(stored.get())) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "The import marks its groups with the policy " + name + ", but Flare has another policy with that"
                            + " name. Remove that policy, or choose another label with --source, or --user-source"
                            + " for 'flare import'");
        }
        ArrayNode statements = PolicyTranslator.noPermissions();
        byte[] document = PolicyTranslator.document(statements, Optional.of(marks.policyId(statements)));
        if (stored.isEmpty()
                && !report.change(
                        "policy " + name,
                        "create the policy that marks imported groups. It allows nothing",
                        () -> service.putPolicy(name, document))) {
            throw new FlareException(
                    Fault.LIMIT_EXCEEDED, "Cannot create the policy " + name + ". Remove unused policies from Flare");
        }
    }

    private Optional<Grants> importPolicy(String name, byte[] original, Names names) {
        String subject = "policy " + name;
        Optional<PolicyName> target = names.choose(name).map(PolicyName::new);
        if (target.isEmpty()) {
            report.missing(subject, names.explainFailure(name));
            return Optional.empty();
        }
        Translation translation;
        byte[] document;
        try {
            translation = PolicyTranslator.translate(original, true);
            document = PolicyTranslator.document(
                    translation.statements(), Optional.of(marks.policyId(translation.statements())));
        } catch (IllegalArgumentException e) {
            report.missing(subject, "left out, because Flare does not accept it: " + e.getMessage());
            return Optional.empty();
        }
        if (!target.get().value().equals(name)) {
            report.difference(subject, Names.explainRenaming(target.get().value()));
        }
        return store(subject, target.get(), translation, document)
                ? Optional.of(new Grants(Set.of(target.get()), Set.of(), Optional.empty()))
                : Optional.empty();
    }

    /** Keeps edits that were made in Flare, because they may repair a statement that could not be translated. */
    private boolean store(String subject, PolicyName name, Translation translation, byte[] document) {
        Optional<JsonNode> stored = find(name);
        String storedId = stored.map(policy -> policy.path("Id").asText()).orElse("");
        boolean isCurrent = storedId.equals(marks.policyId(translation.statements()));
        boolean isEdited = stored.isPresent()
                && !storedId.equals(marks.policyId(stored.get().path("Statement")));
        if (isEdited && isCurrent && !report.overwrites()) {
            report.difference(subject, "was edited in Flare, and keeps those edits");
            return true;
        }
        if (isEdited && !report.overwrites()) {
            report.missing(
                    subject,
                    "has changed in MinIO, but is not updated, because it was also edited in Flare. "
                            + Baseline.ADVICE);
            return true;
        }
        report.addNotes(translation, subject);
        String action = (stored.isEmpty() ? "create" : "update") + " the policy" + translation.describeRewriting();
        return (isCurrent && !isEdited) || report.change(subject, action, () -> service.putPolicy(name, document));
    }

    private State state(String text) {
        PolicyName name = new PolicyName(text);
        if (name.isBuiltin() || text.equals(CONSOLE_ADMIN) || name.equals(marks.groupMark())) {
            return State.UNAVAILABLE;
        }
        return find(name)
                .map(policy -> marks.isImported(policy) ? State.IMPORTED : State.UNAVAILABLE)
                .orElse(State.FREE);
    }

    private Optional<JsonNode> find(PolicyName name) {
        return join(service.findPolicy(name))
                .map(policy -> PolicyTranslator.parse(policy.document().bytes()));
    }
}
