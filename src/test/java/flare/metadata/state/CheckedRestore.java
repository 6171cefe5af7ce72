package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.state.HistoryOracle.Timeline;
import flare.model.ObjectInfo;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.RestoreAction;
import flare.model.history.RestoreTotals;
import flare.model.history.RestoredKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A restore in place, which must match its preview and the earlier state, and never replace a later write (invariant U5). */
final class CheckedRestore extends CheckedJob {

    private final HistoryCommand.StartRestore start;
    private final BucketView wanted;
    private final List<RestoredKey> preview;
    private final Set<String> written = new HashSet<>();
    private final Set<Long> ownPoints = new HashSet<>();

    CheckedRestore(HistoryOracle oracle, Timeline bucket, HistoryCommand.StartRestore start) {
        super(oracle, bucket, start);
        this.start = start;
        this.wanted = bucket.at(start.point());
        this.preview = checkPreview(oracle, bucket, start);
    }

    /** Returns the preview of a restore, after comparing it with the difference between the two states. */
    static List<RestoredKey> checkPreview(HistoryOracle oracle, Timeline bucket, HistoryCommand.StartRestore start) {
        oracle.state.commit();
        List<RestoredKey> preview = new ArrayList<>();
        for (Optional<byte[]> next = Optional.of(new byte[0]); next.isPresent(); ) {
            HistoryQuery.PreviewPage page = oracle.state.query(new HistoryQuery.PreviewRestore(
                    bucket.id,
                    start.point(),
                    start.keys(),
                    start.deleteNewer(),
                    next.get(),
                    EncryptionRules.BUCKET,
                    start.author()));
            preview.addAll(page.keys());
            next = page.next();
        }
        Map<String, RestoreAction> actions =
                preview.stream().collect(Collectors.toMap(RestoredKey::key, RestoredKey::action));
        for (String key : RandomWrites.KEYS) {
            Optional<List<?>> earlier = bucket.at(start.point()).restorable(key);
            Optional<List<?>> now = bucket.now().restorable(key);
            var action = assertThat(actions.get(key)).as("key %s in the preview of %s (U2)", key, start);
            if (!start.keys().contains(key)) {
                action.isNull();
            } else if (earlier.equals(now)) {
                // Equal content looks different while only one of its two versions is recoded.
                boolean recoded = now.isPresent()
                        && !Collections.disjoint(
                                oracle.originals.values(),
                                Objects.requireNonNull(bucket.now().objects().get(key))
                                        .blobs());
                action.isIn(null, recoded ? RestoreAction.REVERT : null);
            } else if (earlier.isEmpty()) {
                action.isEqualTo(start.deleteNewer() ? RestoreAction.DELETE : RestoreAction.KEEP);
            } else {
                action.isEqualTo(now.isEmpty() ? RestoreAction.RECOVER : RestoreAction.REVERT);
            }
        }
        return preview;
    }

    @Override
    boolean step(int limit) {
        BucketView before = bucket.now();
        canceled |= bucket.deleted;
        boolean more = copy(limit);
        oracle.observe(bucket);
        ownPoints.add(oracle.state.last().point());
        RandomWrites.KEYS.stream()
                .filter(key -> !before.versionsOf(key).equals(bucket.now().versionsOf(key)))
                .forEach(key -> checkWrite(key, before));
        if (!more) {
            HistoryJob job = result();
            if (!canceled) {
                checkResult(job);
            }
        }
        return more;
    }

    private void checkWrite(String key, BucketView before) {
        assertThat(!canceled && start.keys().contains(key) && written.add(key))
                .as("%s may write %s", start, key)
                .isTrue();
        assertThat(clientChanged(view -> view.restorable(key)))
                .as("%s replaced a later write of %s (U5)", start, key)
                .isFalse();
        assertThat(bucket.now().restorable(key))
                .as("key %s after %s (U2)", key, start)
                .isEqualTo(wanted.restorable(key));
        assertThat(start.deleteNewer() || wanted.objects().containsKey(key)).isTrue();
        assertThat(bucket.now().versionsOf(key).stream().map(ObjectInfo::version))
                .as("versions that a restore must keep")
                .containsAll(before.versionsOf(key).stream()
                        .filter(old -> !old.versionId().isNull()
                                || (!old.mark().latest() && !old.mark().deleteMarker()))
                        .map(ObjectInfo::version)
                        .toList());
        oracle.saw("restore while " + oracle.info(bucket.name).versioning(), true);
        oracle.saw("restore with object lock", oracle.info(bucket.name).lock().isPresent());
    }

    private void checkResult(HistoryJob job) {
        RestoreTotals totals = job.totals();
        List<String> rejected = job.problems().stream()
                .filter(problem -> problem.reason().contains("quota"))
                .map(HistoryJob.Problem::key)
                .toList();
        assertThat(totals.rejected()).as("%s", job).isEqualTo(rejected.size());
        assertThat(totals.recovered() + totals.reverted() + totals.deleted()).isEqualTo(written.size());
        for (RestoredKey planned : preview) {
            String key = planned.key();
            if (planned.action() != RestoreAction.KEEP
                    && !rejected.contains(key)
                    && !clientChanged(view -> view.versionsOf(key))) {
                assertThat(bucket.now().restorable(key))
                        .as("key %s after %s (U2)", key, start)
                        .isEqualTo(wanted.restorable(key));
            }
        }
        if (rejected.isEmpty()
                && ownPoints.containsAll(oracle.times.tailMap(id, false).keySet())) {
            RestoreTotals planned = RestoreTotals.NONE;
            for (RestoredKey key : preview) {
                planned = planned.plus(key);
                oracle.saw("previewed " + key.action(), true);
            }
            assertThat(totals).isEqualTo(planned);
        }
        oracle.saw("skipped key", totals.skipped() > 0);
        oracle.saw("rejected key", totals.rejected() > 0);
        oracle.saw(
                "undone restore",
                !written.isEmpty()
                        && oracle.state.query(new HistoryQuery.ListJobs(bucket.id)).stream()
                                .anyMatch(earlier -> earlier.id() == start.point()
                                        && earlier.kind() == HistoryJob.Kind.RESTORE
                                        && earlier.totals().bytes() > 0));
    }

    /** Returns true if a client has changed the property since the restore began. */
    private boolean clientChanged(Function<BucketView, ?> property) {
        return bucket.states.tailMap(id).keySet().stream()
                .anyMatch(point -> !ownPoints.contains(point)
                        && !property.apply(bucket.at(point)).equals(property.apply(bucket.at(point - 1))));
    }
}
