package flare.data.health;

import flare.config.HealthSettings;
import flare.data.DataNode.DiskState;
import flare.data.health.NodeView.Health;
import flare.model.FlareException;
import flare.model.NodeInfo;
import flare.model.text.Durations;
import flare.util.Futures;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes one data node periodically and reports the results to the parent actor. The node's health changes after a
 * configured number of consecutive failures or successes. The node becomes unhealthy immediately if it reports a wrong
 * identity, a failed disk, or a start count (incarnation) lower than the recorded one.
 */
final class HealthActor extends AbstractBehavior<HealthActor.Command> {

    sealed interface Command {}

    /** Carries the node's current entry in the node map. */
    record NodeChanged(NodeInfo node) implements Command {}

    private enum Tick implements Command {
        PROBE
    }

    private record ProbeCompleted(
            long round, @Nullable Probe probe, @Nullable Throwable failure) implements Command {}

    private record TimedOut(long round) implements Command {}

    /**
     * The result that is sent to the parent after each probe.
     *
     * @param responding true if the expected node responds, even with an error. It is false before the first response,
     *     after repeated failed probes, and if a different node responds.
     * @param disk the last reported disk state
     */
    record Finding(Health health, boolean responding, DiskState disk, String reason, DiskSpace space) {
        static final Finding NONE =
                new Finding(Health.UNKNOWN, false, DiskState.OK, "not probed yet", DiskSpace.UNKNOWN);
    }

    private static final Logger LOG = LoggerFactory.getLogger(HealthActor.class);

    private final TimerScheduler<Command> timers;
    private final Prober prober;
    private final HealthSettings settings;
    private final ActorRef<NodeMapActor.Command> parent;

    private NodeInfo node;
    private Finding finding = Finding.NONE;
    private long round;
    private boolean waiting;
    private int consecutiveFailures;
    private int consecutiveSuccesses;

    private HealthActor(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            NodeInfo node,
            Prober prober,
            HealthSettings settings,
            ActorRef<NodeMapActor.Command> parent) {
        super(context);
        this.timers = timers;
        this.node = node;
        this.prober = prober;
        this.settings = settings;
        this.parent = parent;
        // If the supervisor has restarted this actor, the parent still holds an old probe result. Reset it.
        parent.tell(new NodeMapActor.Found(node.id(), finding));
        timers.startTimerWithFixedDelay(Tick.PROBE, Tick.PROBE, Duration.ZERO, settings.interval());
    }

    static Behavior<Command> create(
            NodeInfo node, Prober prober, HealthSettings settings, ActorRef<NodeMapActor.Command> parent) {
        return Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new HealthActor(context, timers, node, prober, settings, parent)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(Tick.class, tick -> probe())
                .onMessage(ProbeCompleted.class, this::onProbeCompleted)
                .onMessage(TimedOut.class, this::timedOut)
                .onMessage(NodeChanged.class, this::nodeChanged)
                .build();
    }

    private Behavior<Command> probe() {
        if (waiting) {
            return this;
        }
        waiting = true;
        long current = ++round;
        timers.startSingleTimer("timeout", new TimedOut(current), settings.timeout());
        CompletionStage<Probe> response = Futures.attempt(() -> prober.probe(node));
        getContext().pipeToSelf(response, (probe, failure) -> new ProbeCompleted(current, probe, failure));
        return this;
    }

    private Behavior<Command> onProbeCompleted(ProbeCompleted completed) {
        if (!waiting || completed.round() != round) {
            return this;
        }
        endRound();
        Probe probe = completed.probe();
        Throwable failure = completed.failure();
        if (failure != null && FlareException.unwrap(failure) instanceof Prober.OfflineException offline) {
            offline(describe(offline));
        } else if (probe == null) {
            failed("no response from " + node.url() + ": " + describe(failure));
        } else {
            evaluate(probe);
        }
        return this;
    }

    private void offline(String reason) {
        consecutiveSuccesses = 0;
        consecutiveFailures = settings.failures();
        report(new Finding(Health.UNHEALTHY, reason.equals(Prober.STOPPING), finding.disk(), reason, finding.space()));
    }

    private static String describe(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : FlareException.unwrap(failure);
        return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
    }

    private Behavior<Command> timedOut(TimedOut timedOut) {
        if (waiting && timedOut.round() == round) {
            endRound();
            failed("no response from " + node.url() + " within " + Durations.format(settings.timeout()));
        }
        return this;
    }

    private void endRound() {
        waiting = false;
        timers.cancel("timeout");
    }

    private Behavior<Command> nodeChanged(NodeChanged changed) {
        if (!changed.node().url().equals(node.url())) {
            // Ignore the probe in flight, because it went to the old address.
            endRound();
            round++;
        }
        node = changed.node();
        return this;
    }

    private void evaluate(Probe probe) {
        if (!probe.uuid().equals(node.uuid())) {
            markUnhealthy(
                    probe,
                    false,
                    "a different node responds at " + node.url() + ", probably because its disk was replaced");
        } else if (probe.incarnation() < node.incarnation()) {
            markUnhealthy(
                    probe,
                    true,
                    "the disk was restored from an older copy: its start count (incarnation) is " + probe.incarnation()
                            + ", but " + node.incarnation() + " was already recorded");
        } else if (probe.disk() == DiskState.FAILED) {
            markUnhealthy(probe, true, "disk failed");
        } else {
            succeeded(probe);
        }
    }

    private void markUnhealthy(Probe probe, boolean responding, String reason) {
        consecutiveSuccesses = 0;
        consecutiveFailures = settings.failures();
        report(new Finding(Health.UNHEALTHY, responding, probe.disk(), reason, probe.space()));
    }

    private void succeeded(Probe probe) {
        consecutiveFailures = 0;
        consecutiveSuccesses++;
        boolean healthy = finding.health() != Health.UNHEALTHY || consecutiveSuccesses >= settings.successes();
        String reason = !healthy ? finding.reason() : probe.disk() == DiskState.FULL ? "full" : "";
        report(new Finding(healthy ? Health.HEALTHY : Health.UNHEALTHY, true, probe.disk(), reason, probe.space()));
    }

    private void failed(String reason) {
        consecutiveSuccesses = 0;
        consecutiveFailures++;
        if (consecutiveFailures >= settings.failures()) {
            report(new Finding(Health.UNHEALTHY, false, finding.disk(), reason, finding.space()));
        } else if (finding.health() == Health.UNKNOWN) {
            report(new Finding(Health.UNKNOWN, false, finding.disk(), reason, finding.space()));
        }
    }

    private void report(Finding latest) {
        boolean normalStart = finding.health() == Health.UNKNOWN && latest.health() == Health.HEALTHY;
        if (latest.health() != finding.health() && !normalStart) {
            LOG.debug(
                    "Node {} is {}{}",
                    node.id(),
                    latest.health(),
                    latest.reason().isEmpty() ? "" : ": " + latest.reason());
        }
        finding = latest;
        parent.tell(new NodeMapActor.Found(node.id(), latest));
    }
}
