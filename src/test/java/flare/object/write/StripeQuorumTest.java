package flare.object.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StripeQuorumTest {

    private static final long LAG_NANOS = Duration.ofSeconds(5).toNanos();

    @Test
    void givesUpOnlyAsManyBlockedShardsAsTheStripeCanSpare() {
        StripeQuorum quorum = new StripeQuorum(6, 6, 1);

        assertThat(quorum.tryGiveUp(0, true, 0, LAG_NANOS)).isTrue();
        assertThat(quorum.tryGiveUp(1, true, 0, LAG_NANOS)).isFalse();
        // The first shard has restarted on another node.
        quorum.markDurable(0, 0, 0);
        assertThat(quorum.tryGiveUp(1, true, 0, LAG_NANOS)).isTrue();
    }

    @Test
    void aShardWithoutANodeUsesUpTheSpareUnlessTheStripeEndsBeforeIt() {
        StripeQuorum quorum = new StripeQuorum(6, 5, 1);

        assertThat(quorum.tryGiveUp(0, true, 0, LAG_NANOS)).isFalse();
        quorum.shorten(5);
        assertThat(quorum.tryGiveUp(0, true, 0, LAG_NANOS)).isTrue();
    }

    @Test
    void waitsForAReceiptUntilTheQuorumHasBeenDurableForTheLagTime() {
        StripeQuorum quorum = new StripeQuorum(4, 4, 1);
        quorum.markDurable(0, 0, 0);
        quorum.markDurable(1, 0, 0);
        assertThat(quorum.tryGiveUp(3, false, 10 * LAG_NANOS, LAG_NANOS)).isFalse();

        quorum.markDurable(2, 0, 10 * LAG_NANOS);

        assertThat(quorum.tryGiveUp(3, false, 11 * LAG_NANOS - 1, LAG_NANOS)).isFalse();
        assertThat(quorum.tryGiveUp(3, false, 11 * LAG_NANOS, LAG_NANOS)).isTrue();
    }

    @Test
    void aShardIsSlowIfItsReceiptTakesFarLongerThanTheMedian() {
        StripeQuorum quorum = new StripeQuorum(3, 3, 0);
        quorum.markDurable(0, 0, Duration.ofMillis(10).toNanos());
        quorum.markDurable(1, 0, Duration.ofMillis(900).toNanos());
        quorum.markDurable(2, 0, Duration.ofMillis(200).toNanos());

        assertThat(quorum.slowShards())
                .containsEntry(0, false)
                .containsEntry(1, true)
                .containsEntry(2, false);
    }
}
