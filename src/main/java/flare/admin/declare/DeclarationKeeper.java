package flare.admin.declare;

import flare.admin.doctor.Check;
import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import flare.admin.json.ApplyResult;
import flare.config.InvalidSettingException;
import flare.model.FlareException;
import flare.model.text.Plurals;
import flare.model.user.PolicyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the configured declaration at startup, after its files change, and until every change has succeeded. */
public final class DeclarationKeeper implements Check {

    private static final Logger LOG = LoggerFactory.getLogger(DeclarationKeeper.class);
    private static final String NAME = "declaration";

    private final ConfiguredDeclaration configured;
    private final Applier applier;
    private volatile Optional<String> mistake = Optional.empty();
    private volatile List<String> problems = List.of();
    private volatile String summary = "";
    private List<String> warnings = List.of();
    /** The part of the declaration that is not applied yet. Retrying the rest would undo an operator's changes. */
    private Declaration pending;

    /** False while the feature level is too low to record the grants. */
    private boolean isRecorded;

    public DeclarationKeeper(ConfiguredDeclaration configured, Applier applier) {
        this.configured = configured;
        this.applier = applier;
        this.pending = configured.declaration();
    }

    /** Applies the pending part, and logs new problems. Returns false if the cluster is unavailable. */
    public synchronized boolean apply() {
        Declaration declaration = configured.declaration();
        try {
            boolean canRecord = applier.supportsAllFeatures();
            ApplyResult result = applier.applyPossibleChanges(declaration, pending);
            pending = unfinished(pending, result);
            isRecorded = canRecord;
            result.warnings().stream()
                    .filter(warning -> !warnings.contains(warning))
                    .forEach(LOG::warn);
            warnings = result.warnings();
            summary = (declaration.targets().isEmpty()
                            ? ""
                            : Plurals.count(declaration.targets().size(), "target") + ", ")
                    + Plurals.count(declaration.buckets().size(), "bucket") + " and "
                    + Plurals.count(declaration.users().size(), "user") + " applied";
            report(describeUnapplied(result));
            return true;
        } catch (FlareException e) {
            report(List.of(String.valueOf(e.getMessage())));
            return !Applier.isTemporary(e);
        }
    }

    /** Also names the skipped changes, because one of them may be meant to revoke access. */
    private static List<String> describeUnapplied(ApplyResult result) {
        return result.changes().stream()
                .filter(change -> !change.applied())
                .map(change -> change.describe()
                        + (change.problem() == null ? " is not applied, because an earlier change failed" : ""))
                .toList();
    }

    private static Declaration unfinished(Declaration attempted, ApplyResult result) {
        Set<String> subjects = result.changes().stream()
                .filter(change -> !change.applied())
                .map(ApplyResult.Change::subject)
                .collect(Collectors.toSet());
        Map<PolicyName, String> policies = new TreeMap<>(attempted.namedPolicies());
        policies.keySet().removeIf(name -> !subjects.contains(GroupPlanner.subject(name)));
        return new Declaration(
                attempted.buckets().stream()
                        .filter(bucket -> subjects.contains(BucketPlanner.subject(bucket.name())))
                        .toList(),
                policies,
                attempted.groups().stream()
                        .filter(group -> subjects.contains(GroupPlanner.subject(group.name())))
                        .toList(),
                attempted.users().stream()
                        .filter(user -> subjects.contains(UserPlanner.subject(user.name())))
                        .toList(),
                attempted.targets().stream()
                        .filter(target -> subjects.contains(target.subject()))
                        .toList(),
                attempted.encryptionKeys().stream()
                        .filter(key -> subjects.contains(key.subject()))
                        .toList(),
                attempted.grants(),
                attempted.warnings());
    }

    private void report(List<String> current) {
        current.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem -> LOG.warn("The declaration is not fully applied, and will be retried: {}", problem));
        problems = current;
    }

    /** Applies the declaration if its files have changed or an earlier attempt was incomplete. */
    public synchronized void poll() {
        boolean reloaded = configured.hasSettledChange() && reload();
        if (reloaded || !problems.isEmpty() || (!isRecorded && applier.supportsAllFeatures())) {
            apply();
        }
    }

    private boolean reload() {
        try {
            configured.load();
            pending = configured.declaration();
            mistake = Optional.empty();
            return true;
        } catch (InvalidSettingException e) {
            mistake = Optional.of(String.valueOf(e.getMessage()));
            LOG.error("Ignoring the changed declaration. Correct it before the next restart: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        List<Finding> findings = new ArrayList<>();
        mistake.ifPresent(text -> findings.add(finding(
                Severity.FAIL, text, "Correct the file. The server ignores it now, and cannot restart with it")));
        problems.forEach(problem -> findings.add(finding(
                Severity.FAIL, problem, "Remove the cause or change the declaration. The server keeps retrying")));
        return CompletableFuture.completedStage(
                findings.isEmpty() ? List.of(finding(Severity.OK, summary, null)) : findings);
    }

    private static Finding finding(Severity severity, String value, @Nullable String remedy) {
        return new Finding(NAME, "this process", severity, value, remedy);
    }
}
