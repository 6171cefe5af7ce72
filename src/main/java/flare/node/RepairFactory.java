package flare.node;

import flare.auth.iam.UserService;
import flare.auth.ldap.DirectoryUsers;
import flare.auth.ldap.LdapDirectory;
import flare.background.history.HistoryJobWorker;
import flare.background.history.HistoryTrimWorker;
import flare.background.housekeeping.ChangeLogMetrics;
import flare.background.housekeeping.DirectorySync;
import flare.background.housekeeping.TrimWorker;
import flare.background.repair.ListingGuard;
import flare.background.repair.ReadabilityCheck;
import flare.background.repair.Repair;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.DeferredWorker;
import flare.background.worker.Worker;
import flare.config.Settings;
import flare.data.DataNode;
import flare.data.health.NodeView;
import flare.data.wire.DataNodeClients;
import flare.metadata.StoreFlag;
import flare.node.process.Await;
import flare.node.process.Hosts;
import flare.node.process.ShutdownStack;
import flare.object.service.BlobRewriter;
import flare.sync.events.DeliveryMetrics;
import flare.sync.events.DeliveryWorker;
import flare.sync.events.record.EventRecords;
import flare.sync.events.send.Senders;
import flare.telemetry.Metrics;
import flare.telemetry.audit.AuditLog;
import flare.util.Futures;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.Materializer;

/** Wires the repair workers of an API node, and starts their coordinator once the store accepts writes. */
final class RepairFactory {

    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Metrics metrics;
    private final OpenedMetadata opened;
    private final ShutdownStack shutdown;
    private final List<LongFunction<Worker>> otherWorkers = new ArrayList<>();

    RepairFactory(
            ActorSystem<?> system, Settings settings, Metrics metrics, OpenedMetadata opened, ShutdownStack shutdown) {
        this.system = system;
        this.settings = settings;
        this.metrics = metrics;
        this.opened = opened;
        this.shutdown = shutdown;
    }

    /** Adds a worker of another feature, which is created for each term in which this process is the leader. */
    RepairFactory withLeaderWorker(LongFunction<Worker> forTerm) {
        otherWorkers.add(forTerm);
        return this;
    }

    RepairFactory withDirectorySync(Optional<LdapDirectory> directory, UserService users) {
        BlockingMetadata metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        return withLeaderWorker(
                term -> new DirectorySync(directory, new DirectoryUsers(users), metadata, System::nanoTime));
    }

    /** Wraps each term's worker so that it idles until the flag, which a restore sets, is cleared. */
    LongFunction<Worker> deferred(StoreFlag flag, LongFunction<Worker> forTerm) {
        BlockingMetadata metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        return term -> new DeferredWorker(forTerm.apply(term), flag, metadata);
    }

    Repair start(DataRole local, DataNodeClients clients, KnownNodes nodes, BlobRewriter rewriter, AuditLog audit) {
        List<URI> ownNodes = Hosts.isAny(settings.node().bind())
                        || settings.node().advertise().isPresent()
                ? local.urlsAt(opened.raft().host())
                : local.urls();
        Repair repair = new Repair(
                new Repair.Dependencies(
                        opened.metadata(),
                        nodes.connected(),
                        nodes.placement(),
                        nodes.map(),
                        rewriter::rewrite,
                        audit,
                        opened.initial().isFirstStart()),
                new Repair.NodeSources(
                        () -> Stream.concat(ownNodes.stream(), settings.node().dataNodes().stream())
                                .toList(),
                        clients::withCurrentScheme,
                        url -> local.findFixedNode(url).map(this::readHealth).orElseGet(() -> clients.identify(url)),
                        nodes.probing(),
                        !settings.node().peers().isEmpty()),
                new Repair.WorkerSettings(
                        settings.repair(), settings.session(), settings.scrub(), settings.lifecycle()),
                metrics.registry());
        addHousekeepingWorkers(nodes);
        otherWorkers.add(deferred(StoreFlag.REHEARSAL, createDeliveryWorkers()));
        shutdown.add("recoding", rewriter::stop);
        var coordinator = opened.baseline()
                .whenReached()
                .thenApply(reached -> Adapter.toClassic(system.systemActorOf(
                        repair.coordinator(this::createOtherWorkers), "coordinator", Props.empty())))
                .toCompletableFuture();
        // Stop the workers before the metadata, or every step in flight would be logged as failed.
        shutdown.add("background work", () -> {
            if (!coordinator.cancel(false)) {
                Await.stopped(Patterns.gracefulStop(coordinator.join(), STOP_LIMIT), STOP_LIMIT);
            }
        });
        return repair;
    }

    /** Uses the same timeout as a call over HTTP, because the disk may hang. */
    private CompletionStage<DataNode.NodeHealth> readHealth(DataNode node) {
        return Futures.withTimeout(node.health(), settings.data().stallTimeout());
    }

    private List<Worker> createOtherWorkers(long term) {
        return otherWorkers.stream().map(factory -> factory.apply(term)).toList();
    }

    private LongFunction<Worker> createDeliveryWorkers() {
        DeliveryWorker.Dependencies dependencies = new DeliveryWorker.Dependencies(
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout()),
                Senders::open,
                new EventRecords(settings.s3().region(), settings.s3().rootId()),
                new DeliveryMetrics(metrics.registry(), Instant::now),
                Instant::now,
                System::nanoTime);
        return term -> new DeliveryWorker(dependencies, term);
    }

    private void addHousekeepingWorkers(KnownNodes nodes) {
        BlockingMetadata metadata =
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout());
        ChangeLogMetrics logMetrics = new ChangeLogMetrics(metrics.registry(), settings.changes());
        otherWorkers.add(term -> new TrimWorker(metadata, settings.changes(), logMetrics, Instant::now, term));
        otherWorkers.add(deferred(StoreFlag.REHEARSAL, term -> new HistoryTrimWorker(metadata, System::nanoTime)));
        ReadabilityCheck readability = readability(system, settings, opened, nodes);
        // A job would skip the objects whose data has not been fetched yet.
        otherWorkers.add(deferred(
                StoreFlag.FETCHING_DATA, term -> new HistoryJobWorker(metadata, readability, System::nanoTime)));
    }

    ListingGuard listingGuard(KnownNodes nodes) {
        return new ListingGuard(
                new BlockingMetadata(opened.metadata(), settings.repair().callTimeout()),
                readability(system, settings, opened, nodes),
                node -> nodes.map().find(node).filter(NodeView::responding).isEmpty());
    }

    static ReadabilityCheck readability(
            ActorSystem<?> system, Settings settings, OpenedMetadata opened, KnownNodes nodes) {
        return ReadabilityCheck.of(
                opened.metadata(),
                nodes.connected(),
                nodes.map(),
                settings.repair().callTimeout(),
                Materializer.matFromSystem(system));
    }
}
