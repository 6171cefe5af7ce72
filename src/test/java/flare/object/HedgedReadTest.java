package flare.object;

import static flare.object.ObjectFixture.CHUNK_BYTES;
import static flare.object.ObjectFixture.randomBytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that hedged reads bypass a slow copy well before the stall timeout (400 ms here), within the rate limit. */
@Tag("slow")
class HedgedReadTest extends ReadFixture {

    private static final byte[] CHUNK = randomBytes(1, CHUNK_BYTES);

    private static double hedges(ObjectFixture flare, String outcome) {
        return flare.meters.counter("flare.read.hedges", "outcome", outcome).count();
    }

    private static double stalls(ObjectFixture flare) {
        return flare.meters
                .counter("flare.read.failovers", "reason", "UNREACHABLE")
                .count();
    }

    HedgedReadTest() {
        settings = ObjectFixture.shortTimeouts();
    }

    @Test
    void bypassesCopyThatIsSlowToOpenAndTriesItsNodeLast() {
        ObjectFixture flare = stored(3, 3, CHUNK);
        flare.node(1).neverOpens = true;
        assertReads(flare, 60, CHUNK);
        assertThat(flare.slowReadNodes.lags(new NodeId(1))).isTrue();
        assertThat(hedges(flare, "asked")).isBetween(4.0, 15.0);
        flare.node(1).neverOpens = false;
    }

    @Test
    void switchesToHedgedCopyWhenCopyStallsMidway() {
        settings = ObjectFixture.hedgingWithoutTimeouts();
        ObjectFixture flare = stored(2, 2, CHUNK);
        flare.node(1).stallReadAt = 100_000;
        assertReads(flare, 8, CHUNK);
        assertThat(hedges(flare, "asked")).isPositive();
        assertThat(stalls(flare)).isZero();
    }

    @Test
    void releasesHedgedCopyIfOriginalContinues() {
        ObjectFixture flare = stored(2, 2, CHUNK);
        flare.node(1).openPause = Duration.ofMillis(120);
        flare.node(2).openPause = Duration.ofMillis(120);
        assertReads(flare, 4, CHUNK);
        assertThat(hedges(flare, "asked")).isPositive();
    }

    @Test
    void limitsTheRateOfHedgedRequests() {
        ObjectFixture flare = stored(2, 2, CHUNK);
        flare.node(1).openPause = Duration.ofMillis(70);
        flare.node(2).openPause = Duration.ofMillis(70);
        assertReads(flare, 30, CHUNK);
        assertThat(hedges(flare, "asked")).isBetween(1.0, 10.0 + 3.0);
    }

    @Test
    void triesThirdCopyImmediatelyIfHedgedCopyFails() {
        settings = ObjectFixture.hedgingWithoutTimeouts();
        ObjectFixture flare = stored(3, 3, CHUNK);
        flare.node(1).neverOpens = true;
        flare.node(2).copies.clear();
        assertReads(flare, 8, CHUNK);
        assertThat(stalls(flare)).as("copies waited for until they had stalled").isZero();
        flare.node(1).neverOpens = false;
    }

    @Test
    void failsOverIfFasterCopyIsCorrupt() {
        ObjectFixture flare = stored(3, 3, CHUNK);
        flare.node(1).stallReadAt = 100_000;
        flare.node(2).copies.keySet().forEach(chunk -> flare.node(2).flip(chunk, 5));
        assertReads(flare, 8, CHUNK);
    }

    @Test
    void reportsBadCopyWhoseErrorArrivesAfterTheReadHasCompleted() {
        ObjectFixture flare = stored(2, 2, CHUNK);
        flare.local.add(new NodeId(1));
        flare.node(1).copies.clear();
        flare.node(1).opensAfter = new CompletableFuture<>();
        assertReads(flare, 1, CHUNK);
        assertNothingHeld(flare);

        flare.node(1).opensAfter.complete(null);
        // On a very slow machine the request can time out first. The copy is then found by the next read.
        await().untilAsserted(
                        () -> assertThat(flare.dropped().size() + stalls(flare)).isPositive());
    }

    @Test
    void marksNodeWithLateAcknowledgmentsAsSlowForWrites() {
        ObjectFixture flare = empty(3, 3, settings);
        for (int i = 0; i < 4; i++) {
            CompletableFuture<Void> durable = new CompletableFuture<>();
            durable.completeOnTimeout(null, 160, TimeUnit.MILLISECONDS);
            flare.node(2).durable = durable;
            flare.put(CHUNK);
        }
        assertThat(flare.slowWriteNodes.lags(new NodeId(2))).isTrue();
        assertThat(flare.slowWriteNodes.lags(new NodeId(1))).isFalse();
        assertThat(flare.slowWriteNodes.lags(new NodeId(3))).isFalse();
    }

    @Test
    void writeToSlowNodeCountsAsItsTrial() {
        ObjectFixture flare = empty(3, 3, settings);
        NodeId late = new NodeId(2);
        for (int i = 0; i < 8; i++) {
            flare.slowWriteNodes.recordTransfer(late, true);
        }
        await().until(() -> !flare.slowWriteNodes.shouldSkip(late));
        CompletableFuture<Void> durable = new CompletableFuture<>();
        flare.node(2).durable = durable;
        var put = flare.service.put(ObjectFixture.request(CHUNK.length), ObjectFixture.body(CHUNK));
        await().until(() -> flare.slowWriteNodes.shouldSkip(late));
        durable.complete(null);
        ObjectFixture.await(put);
    }
}
