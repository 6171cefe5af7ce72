package flare.background.repair.heal;

import static org.assertj.core.api.Assertions.assertThat;

import flare.background.repair.World;
import flare.background.repair.check.ReclaimWorker;
import flare.metadata.Query;
import flare.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Node 3 accepts pulls but never completes them. */
class PullTargetsTest {

    private final AtomicInteger pulls = new AtomicInteger();
    private final CompletableFuture<Void> allPulling = new CompletableFuture<>();
    private final World world = new World(4, 3, call -> {
        if (call.equals("pull") && pulls.incrementAndGet() == World.SETTINGS.parallel()) {
            allPulling.complete(null);
        }
    });

    PullTargetsTest() {
        world.node(3).hangs = true;
    }

    @Test
    void aHungTargetIsWaitedForOnlyAsLongAsItIsHealthy() {
        world.put("key", 12, 3, 1, 2);
        var _ = allPulling.thenRunAsync(
                () -> world.node(3).up = false, CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
        long began = System.nanoTime();
        HealWorker heal = world.heal(world.metadata, world.placement());
        World.untilIdle(heal);
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(World.SETTINGS.pullTimeout());
        // The chunks of the first step failed with node 3, and the others went to node 4.
        assertThat(world.records().stream().filter(chunk -> chunk.nodes().contains(new NodeId(4))))
                .hasSize(12 - World.SETTINGS.batch());
        // The plans stay PENDING, because only node 3 can tell which of the copies it has.
        assertThat(world.blockingMetadata.read(new Query.ListPending(12))).hasSize(World.SETTINGS.batch());
        world.node(3).up = true;
        world.nowNanos += World.SETTINGS.interval().toNanos();
        World.untilIdle(heal);
        assertThat(world.blockingMetadata.read(new Query.ListPending(1))).isEmpty();
    }

    /** Simulates a firewall between data nodes, which the leader cannot see. */
    @Test
    void skipsATargetThatCannotReachAnySource() {
        world.node(3).hangs = false;
        world.node(3).cutOff.addAll(List.of(1, 2));
        world.put("key", 12, 3, 1, 2);
        HealWorker heal = world.heal(Duration.ofSeconds(1));
        ReclaimWorker reclaim = world.reclaim(world.metadata);
        for (int round = 0; round < 4; round++) {
            World.untilIdle(heal);
            // The FREED row from the last attempt no longer blocks node 3.
            world.metadata.renew();
            world.metadata.renew();
            World.untilIdle(reclaim);
            world.nowNanos += World.SETTINGS.interval().multipliedBy(6).toNanos();
        }
        assertThat(world.referencedOn(4)).hasSize(12);
    }

    @Test
    void aTargetWhosePullTimedOutGetsNoMorePulls() {
        world.put("key", 12, 3, 1, 2);
        HealWorker heal = world.heal(Duration.ofSeconds(1));
        heal.step();
        // Only the first parallel pulls start. None is retried from the other source, and the last chunk gets none.
        assertThat(pulls).hasValue(World.SETTINGS.parallel());
        World.untilIdle(heal);
        assertThat(pulls).hasValue(World.SETTINGS.parallel() + 12 - World.SETTINGS.batch());
        assertThat(world.referencedOn(4)).hasSize(12 - World.SETTINGS.batch());
    }
}
