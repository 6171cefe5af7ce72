package flare.cli.migrate;

import flare.model.VersionLock;
import flare.sync.copy.Finding;
import flare.sync.copy.KeyPlan;
import flare.sync.copy.KeyVersions;
import flare.sync.copy.Step;
import flare.sync.copy.TagsAndLock;
import flare.sync.copy.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of the first comparison of a bucket, which runs before anything is written. It keeps the plans if they are
 * few, so that a run with few changes needs only one listing.
 */
final class Survey {

    /** Estimates of the heap that a step and a tag need, without their text. */
    private static final int STEP_BYTES = 400;

    private static final int TAG_BYTES = 150;

    private final long maxKeptBytes;
    private final Instant now;
    private final List<KeyPlan> plans = new ArrayList<>();
    private long planBytes;
    private long uncopyable;
    private long newestRemovalMillis;

    final Samples samples = new Samples();

    long listedKeys;
    /** The number of imported keys that the source no longer lists. */
    long unlistedKeys;
    /** True if the source is a Flare server that has itself imported versions. */
    boolean hasReplicas;

    long versions;
    long bytes;
    long copies;
    long copyBytes;
    long amendments;
    long removals;
    long complianceLocks;

    Survey(long maxKeptBytes, Instant now) {
        this.maxKeptBytes = maxKeptBytes;
        this.now = now;
    }

    void addListed(KeyVersions key) {
        List<Version> history = key.oldestFirst();
        listedKeys += history.isEmpty() && !key.exceedsLimit() ? 0 : 1;
        for (Version version : history) {
            versions++;
            bytes += version.size();
            hasReplicas |= version.isReplica();
            if (version.kind() == Version.Kind.OBJECT) {
                samples.add(key.key(), version);
            }
        }
    }

    void addPlan(KeyPlan plan) {
        for (Step step : plan.steps()) {
            if (step instanceof Step.Copy copy) {
                copies++;
                copyBytes += copy.version().size();
                complianceLocks += hasComplianceLock(copy.version()) ? 1 : 0;
            } else if (step instanceof Step.Remove remove) {
                removals++;
                unlistedKeys += remove.isNewestOfUnlistedKey() ? 1 : 0;
                newestRemovalMillis =
                        Math.max(newestRemovalMillis, remove.replica().modifiedMillis());
            } else if (step instanceof Step.Report report) {
                uncopyable += report.finding().kind() == Finding.Kind.NOT_COPYABLE ? 1 : 0;
            }
            amendments += step instanceof Step.Amend ? 1 : 0;
            planBytes += STEP_BYTES + estimateTagBytes(step);
        }
        planBytes += 2L * plan.key().length();
        if (planBytes <= maxKeptBytes) {
            plans.add(plan);
        } else {
            plans.clear();
        }
    }

    private static long estimateTagBytes(Step step) {
        return switch (step) {
            case Step.Copy copy -> estimateTagBytes(copy.version().tagsAndLock());
            case Step.Amend amend -> estimateTagBytes(amend.replica().tagsAndLock()) + estimateTagBytes(amend.wanted());
            case Step.CompareTagsAndLock compare ->
                estimateTagBytes(compare.replica().tagsAndLock());
            case Step.CompareMetadata compare ->
                2 * estimateTagBytes(compare.replica().tagsAndLock());
            case Step.Remove remove -> estimateTagBytes(remove.replica().tagsAndLock());
            case Step.CompareBytes _, Step.Report _ -> 0;
        };
    }

    private static long estimateTagBytes(@Nullable TagsAndLock state) {
        long total = 0;
        if (state != null) {
            for (Map.Entry<String, String> tag : state.tags().entrySet()) {
                total +=
                        TAG_BYTES + 2L * (tag.getKey().length() + tag.getValue().length());
            }
        }
        return total;
    }

    /** Returns true if the source has none of the imported versions, and its bucket is newer than these versions. */
    boolean isOfRecreatedBucket(Instant created) {
        return removals > 0 && versions <= copies + uncopyable && created.toEpochMilli() > newestRemovalMillis;
    }

    private boolean hasComplianceLock(Version version) {
        TagsAndLock state = version.tagsAndLock();
        return state != null
                && state.lock()
                        .retention()
                        .filter(retention -> retention.mode() == VersionLock.Mode.COMPLIANCE
                                && retention.until().isAfter(now))
                        .isPresent();
    }

    /** Returns empty if there were too many plans to keep. */
    Optional<List<KeyPlan>> plans() {
        return planBytes <= maxKeptBytes ? Optional.of(plans) : Optional.empty();
    }

    long keptBytes() {
        return planBytes <= maxKeptBytes ? planBytes : 0;
    }
}
