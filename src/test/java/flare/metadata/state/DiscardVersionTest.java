package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.Query;
import flare.metadata.fsck.Fsck;
import flare.model.Fault;
import flare.model.VersionId;
import flare.model.WriteCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the removal of a lost version from a bucket with history. The twin tests cover buckets without history. */
class DiscardVersionTest extends HistoryFixture {

    @BeforeEach
    void raiseLevel() throws Exception {
        accept(new Command.RaiseFeatureLevel(FeatureLevel.DISCARDS));
    }

    @Test
    void keepsTheOtherStatesOfTheKey() throws Exception {
        long first = write("key", 1);
        long lost = write("key", 2);
        write("key", 3);

        assertThat(discard(lost)).isTrue();
        assertThat(discard(lost)).isFalse();

        assertThat(history().bytes()).isOne();
        restore(lost);
        assertThat(currentSize()).isEqualTo(3);
        restore(first);
        assertThat(currentSize()).isOne();
    }

    @Test
    void doesNotMoveTheCurrentVersionIntoTheHistory() throws Exception {
        long lost = write("key", 2);

        assertThat(discard(lost)).isTrue();

        assertThat(history().bytes()).isZero();
        restore(lost);
        rejectQuery(Fault.NO_SUCH_KEY, new Query.StatObject(BUCKET, KEY, Optional.empty()));
    }

    @Test
    void reachesTheHistoryOfADeletedBucket() throws Exception {
        long lost = write("key", 2);
        remove("key");
        accept(new Command.DeleteBucket(BUCKET));

        assertThat(discard(lost)).isTrue();
        assertThat(history().bytes()).isZero();
    }

    @Test
    void isRejectedDuringAJob() throws Exception {
        long lost = write("key", 2);
        accept(fork(lost, FORK));

        reject(Fault.CONFLICT, new Command.DiscardVersion(BUCKET, KEY, lost));
    }

    @Test
    void leavesAConsistentHistoryAfterRandomChanges() throws Exception {
        Random random = new Random(1);
        List<Long> versions = new ArrayList<>(List.of(write("key", 1)));
        for (int step = 0; step < 400; step++) {
            switch (random.nextInt(8)) {
                case 0 -> accept(new Command.SetVersioning(BUCKET, random.nextBoolean()));
                case 1 -> remove("key");
                case 2 ->
                    accept(new Command.DeleteObject(
                            BUCKET, KEY, Optional.of(VersionId.NULL), WriteCondition.NONE, false));
                case 3, 4 -> discard(versions.get(Math.max(0, versions.size() - 1 - random.nextInt(4))));
                default -> {
                    versions.add(write("key", 1 + random.nextInt(9)));
                    var tags = Optional.of(Map.of("step", "" + step));
                    accept(new Command.AmendVersion(BUCKET, KEY, Optional.empty(), tags, Optional.empty()));
                }
            }
        }
        assertThat(Fsck.run(state, 100).first()).isEmpty();

        for (long version : versions) {
            discard(version);
        }
        assertThat(history().bytes()).isZero();
        run(new HistoryCommand.PurgeBefore(BUCKET, versions.getLast()));
        assertThat(Fsck.run(state, 100).first()).isEmpty();
    }

    private boolean discard(long version) throws Exception {
        return accept(new Command.DiscardVersion(BUCKET, KEY, version));
    }

    private long currentSize() {
        return state.query(new Query.StatObject(BUCKET, KEY, Optional.empty())).size();
    }
}
