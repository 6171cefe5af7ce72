package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.metadata.state.HistoryOracle.Timeline;
import flare.model.ObjectInfo;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A running history job whose steps and result are compared with the {@link HistoryOracle}. */
abstract class CheckedJob {

    final HistoryOracle oracle;
    final Timeline bucket;
    final long id;
    boolean canceled;

    CheckedJob(HistoryOracle oracle, Timeline bucket, HistoryCommand<Long> start) {
        this.oracle = oracle;
        this.bucket = bucket;
        this.id = oracle.accept(start);
    }

    /** Runs one step, and returns true if more remain. */
    abstract boolean step(int limit);

    void cancel() {
        oracle.accept(new HistoryCommand.CancelJob(bucket.id, id));
        canceled = true;
    }

    /** Runs a step of a restore or fork, which must neither add nor release a blob (invariant U5). */
    final boolean copy(int limit) {
        Query.Counts before = oracle.state.query(new Query.GetCounts());
        boolean more = oracle.accept(new HistoryCommand.ContinueCopy(bucket.id, id, limit));
        Query.Counts after = oracle.state.query(new Query.GetCounts());
        assertThat(List.of(after.chunks(), after.deadBlobs())).isEqualTo(List.of(before.chunks(), before.deadBlobs()));
        return more;
    }

    final HistoryJob result() {
        HistoryJob job =
                oracle.state.query(new HistoryQuery.ListJobs(bucket.id)).get(0);
        assertThat(job.id()).isEqualTo(id);
        assertThat(job.state()).isEqualTo(canceled ? HistoryJob.State.CANCELED : HistoryJob.State.DONE);
        oracle.saw(job.kind() + " " + job.state(), true);
        return job;
    }

    /** Invariant U2. */
    static final class Fork extends CheckedJob {
        private final HistoryCommand.StartFork start;

        Fork(HistoryOracle oracle, Timeline bucket, HistoryCommand.StartFork start) {
            super(oracle, bucket, start);
            this.start = start;
        }

        @Override
        boolean step(int limit) {
            if (canceled ? oracle.accept(new HistoryCommand.ContinueRemoval(bucket.id, id, limit)) : copy(limit)) {
                return true;
            }
            HistoryJob job = result();
            if (canceled) {
                assertThat(oracle.state.query(new Query.FindBucket(start.destination())))
                        .isEmpty();
            } else {
                check(job);
            }
            return false;
        }

        private void check(HistoryJob job) {
            boolean recovered = start.destination().equals(bucket.name);
            Timeline fork = oracle.follow(start.destination(), recovered ? bucket.keep : oracle.defaultKeep);
            Map<String, List<?>> expected = new TreeMap<>();
            Map<String, List<?>> found = new TreeMap<>();
            BucketView.EMPTY
                    .replace(start.keys(), bucket.at(job.point()))
                    .objects()
                    .forEach((key, object) -> expected.put(key, object.expectedInFork(bucket.owner)));
            fork.now().objects().forEach((key, object) -> found.put(key, object.foundInFork()));

            assertThat(job.point()).isEqualTo(start.point().orElse(id));
            assertThat(found).as("%s (U2)", start).isEqualTo(expected);
            assertThat(job.totals().recovered()).isEqualTo(found.size());
            for (ObjectInfo object : fork.now().versions()) {
                oracle.saw("fork of a deleted bucket", bucket.deleted);
                oracle.saw("fork under the old name", recovered);
                oracle.saw("fork during writes", !bucket.at(id).equals(bucket.now()));
                oracle.saw("fork without history", bucket.keep.isZero());
                oracle.saw("fork of parts", object.parts() > 0);
                oracle.saw("fork of ciphertext", object.extras().encryption().isPresent());
            }
        }
    }

    static final class Purge extends CheckedJob {
        private final HistoryCommand<Long> start;

        Purge(HistoryOracle oracle, Timeline bucket, HistoryCommand<Long> start) {
            super(oracle, bucket, start);
            this.start = start;
            if (start instanceof HistoryCommand.PurgeKeys purge) {
                BucketView now = bucket.now();
                bucket.states.replaceAll((point, view) -> view.replace(purge.keys(), now));
            } else if (start instanceof HistoryCommand.PurgeBefore purge) {
                bucket.promised = Math.max(bucket.promised, purge.point());
            }
        }

        @Override
        boolean step(int limit) {
            boolean more = oracle.accept(new HistoryCommand.ContinueRemoval(bucket.id, id, limit));
            oracle.state.fsck();
            if (more) {
                return true;
            }
            HistoryJob job = result();
            if (!canceled) {
                KeySelection keys = start instanceof HistoryCommand.PurgeKeys purge ? purge.keys() : KeySelection.ALL;
                assertThat(oracle.state
                                .query(new HistoryQuery.ListRecords(
                                        bucket.id, keys, job.point(), Long.MAX_VALUE, Optional.empty()))
                                .changes())
                        .isEmpty();
            } else if (start instanceof HistoryCommand.PurgeKeys) {
                // Repeat the purge, because the earlier states of a partly purged key are unspecified.
                assertThat(new Purge(oracle, bucket, start).step(1000)).isFalse();
            }
            return false;
        }
    }
}
