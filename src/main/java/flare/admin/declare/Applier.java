package flare.admin.declare;

import flare.admin.Declarations;
import flare.admin.json.ApplyRequest;
import flare.admin.json.ApplyResult;
import flare.config.InvalidSettingException;
import flare.config.minio.MinioTarget;
import flare.config.oidc.OidcSettings;
import flare.metadata.FeatureLevel;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies declarations, one at a time. Each run compares the declaration with the cluster first, so it completes an
 * earlier run that was interrupted, and writes nothing if there is no difference.
 */
public final class Applier implements Declarations {

    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    private final Cluster cluster;
    private final Optional<String> rootAccessKey;
    private final OidcSettings oidc;
    private final Executor blocking;

    public Applier(Cluster cluster, Optional<String> rootAccessKey, OidcSettings oidc, Executor blocking) {
        this.cluster = cluster;
        this.rootAccessKey = rootAccessKey;
        this.oidc = oidc;
        this.blocking = blocking;
    }

    @Override
    public CompletionStage<ApplyResult> apply(ApplyRequest request, boolean dryRun) {
        return CompletableFuture.supplyAsync(() -> applyUnlessConflicting(read(request), dryRun), blocking);
    }

    private Declaration read(ApplyRequest request) {
        String text = request.text();
        if (text == null) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "The request needs the declaration in the field text");
        }
        try {
            String name = Objects.requireNonNullElse(request.name(), "declaration");
            Declaration declaration = DeclarationReader.read(name, text, new SentInputs(request), rootAccessKey);
            String defaultName = request.defaultName();
            return defaultName == null || defaultName.isBlank()
                    ? declaration
                    : declaration.withDefaultName(defaultName);
        } catch (InvalidSettingException e) {
            throw new FlareException(Fault.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
        }
    }

    private synchronized ApplyResult applyUnlessConflicting(Declaration declaration, boolean dryRun) {
        Withdrawals withdrawals = new Withdrawals(declaration, cluster.readGrants(declaration));
        Plan plan = plan(declaration, withdrawals);
        List<ApplyResult.Change> changes = dryRun || plan.hasConflict()
                ? plan.changes().stream().map(Applier::notApplied).toList()
                : executeAndRecord(plan, declaration, withdrawals);
        return new ApplyResult(changes, warnings(declaration, plan));
    }

    /**
     * Applies the server's own declaration, which does not restore access that was withdrawn by hand. Makes every change that
     * is possible. Throws {@link FlareException} if the cluster is unavailable.
     *
     * @param part the subjects to apply
     */
    synchronized ApplyResult applyPossibleChanges(Declaration whole, Declaration part) {
        Grants grants = cluster.readGrants(whole);
        ManualWithdrawals manual = new ManualWithdrawals(whole, grants);
        Withdrawals withdrawals = new Withdrawals(whole, grants);
        Plan plan = plan(manual.removeFrom(part), withdrawals);
        List<String> warnings = warnings(part, plan);
        warnings.addAll(manual.warnings());
        return new ApplyResult(executeAndRecord(plan, whole, withdrawals), warnings);
    }

    private Plan plan(Declaration part, Withdrawals withdrawals) {
        Declaration complete = withdrawals.addTo(part);
        return withdrawals.addTo(Plan.of(complete, cluster.read(complete), oidc));
    }

    /** Records only the grants that took effect, so that a failed change never looks like a withdrawal by hand. */
    private List<ApplyResult.Change> executeAndRecord(Plan plan, Declaration whole, Withdrawals withdrawals) {
        List<ApplyResult.Change> results = execute(plan);
        if (!whole.grants().isEmpty() && featureLevel() >= FeatureLevel.DECLARED_GRANTS) {
            withdrawals.recordChanges(cluster.readGrants(whole)).forEach(cluster::recordGrants);
        }
        return results;
    }

    /** Creates or replaces a target as its variables would. Fails with INVALID_ARGUMENT if that is impossible. */
    public CompletionStage<?> applyTarget(MinioTarget target) {
        Declaration declaration = Declaration.EMPTY.withMoreTargets(List.of(DeclaredTarget.of(target)));
        return CompletableFuture.runAsync(
                () -> {
                    for (ApplyResult.Change change :
                            applyUnlessConflicting(declaration, false).changes()) {
                        if (!change.applied()) {
                            throw new FlareException(
                                    Fault.INVALID_ARGUMENT,
                                    "Cannot change the " + change.subject() + ": " + change.problem());
                        }
                    }
                },
                blocking);
    }

    /** Returns true if the cluster has reached the feature level that allows every declared change. */
    public boolean supportsAllFeatures() {
        try {
            return featureLevel() >= FeatureLevel.SUPPORTED;
        } catch (FlareException e) {
            LOG.debug("Cannot read the feature level", e);
            return false;
        }
    }

    int featureLevel() {
        return cluster.featureLevel();
    }

    /**
     * After a change has failed or conflicted, skips the later changes to the same bucket or user, because they may
     * depend on it. A change, or the part of one, that only revokes access is never skipped.
     */
    private List<ApplyResult.Change> execute(Plan plan) {
        List<ApplyResult.Change> results = new ArrayList<>();
        Set<String> failedSubjects = new HashSet<>();
        for (Plan.Change change : plan.changes()) {
            boolean isSkipped = failedSubjects.contains(change.subject()) && !change.revokesAccess();
            ApplyResult.Change result =
                    change.conflict().isPresent() || isSkipped ? notApplied(change) : execute(change);
            results.add(result);
            if (!result.applied()) {
                failedSubjects.add(change.subject());
                change.fallback().map(this::execute).ifPresent(results::add);
            }
        }
        return results;
    }

    private ApplyResult.Change execute(Plan.Change change) {
        try {
            change.step().accept(cluster);
            LOG.info("Applied a declared change to {}: {}", change.subject(), change.action());
            return new ApplyResult.Change(change.subject(), change.action(), true, null);
        } catch (FlareException e) {
            if (isTemporary(e)) {
                throw e;
            }
            return new ApplyResult.Change(change.subject(), change.action(), false, String.valueOf(e.getMessage()));
        }
    }

    static boolean isTemporary(FlareException failure) {
        return failure.fault() == Fault.UNAVAILABLE || failure.fault() == Fault.SLOW_DOWN;
    }

    private static ApplyResult.Change notApplied(Plan.Change change) {
        return new ApplyResult.Change(
                change.subject(), change.action(), false, change.conflict().orElse(null));
    }

    private List<String> warnings(Declaration declaration, Plan plan) {
        List<String> warnings = new ArrayList<>(plan.warnings());
        if (rootAccessKey.isEmpty() && !declaration.users().isEmpty()) {
            warnings.add("The declared users have no effect, because a server without root credentials allows every "
                    + "request. Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY");
        }
        return warnings;
    }
}
