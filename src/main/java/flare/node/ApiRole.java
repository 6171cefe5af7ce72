package flare.node;

import flare.admin.ApiProcess;
import flare.admin.BucketDocuments;
import flare.admin.ClusterNodes;
import flare.admin.ClusterStatus;
import flare.admin.Declarations;
import flare.admin.KeyAdministration;
import flare.admin.Locations;
import flare.admin.MetadataReader;
import flare.admin.PeerCalls;
import flare.admin.ServingCheck;
import flare.admin.UserAdministration;
import flare.admin.doctor.CheckedDirectory;
import flare.admin.doctor.Doctor;
import flare.admin.json.NodeHealth;
import flare.config.Settings;
import flare.data.wire.ConnectedDataNodes;
import flare.data.wire.DataNodeClients;
import flare.declare.Cluster;
import flare.http.server.HttpServer;
import flare.http.tls.ServedCertificate;
import flare.iam.Logins;
import flare.iam.RootAccount;
import flare.iam.UserService;
import flare.io.DiskSet;
import flare.memory.MemoryBudget;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.node.disks.ManagedDisks;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.object.common.ObjectEnvironment;
import flare.object.service.BlobRewriter;
import flare.object.service.MetadataBucketService;
import flare.object.service.MetadataUserService;
import flare.object.service.ObjectLocator;
import flare.object.service.StreamingObjectService;
import flare.repair.Repair;
import flare.s3.LocalClient;
import flare.s3.MinioHealth;
import flare.s3.RequestTelemetry;
import flare.s3.S3Endpoint;
import flare.s3.S3EndpointSettings;
import flare.s3.wire.Services;
import flare.telemetry.AccessLog;
import flare.telemetry.FinishedRequest;
import flare.telemetry.Metrics;
import flare.telemetry.RequestIds;
import flare.telemetry.RequestMetrics;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the API node of this process: metadata, placement, the S3 endpoint and the coordinator. */
final class ApiRole {

    private static final Logger LOG = LoggerFactory.getLogger(ApiRole.class);
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(5);
    private static final Duration KEYS_LIMIT = Duration.ofSeconds(10);
    private static final Duration KEYS_PERIOD = Duration.ofMinutes(1);
    private static final Duration KEY_FILE_PERIOD = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Optional<DiskSet> disks;
    private final Metrics metrics;
    private final Https https;
    private final NodesTls nodesTls;
    private final ShutdownStack shutdown;
    private final OpenedMetadata opened;

    ApiRole(
            ActorSystem<?> system,
            Settings settings,
            Optional<DiskSet> disks,
            Metrics metrics,
            NodesTls nodesTls,
            ShutdownStack shutdown) {
        this.nodesTls = nodesTls;
        this.system = system;
        this.settings = settings;
        this.disks = disks;
        this.metrics = metrics;
        this.shutdown = shutdown;
        this.https = Https.start(system, settings, metrics, shutdown);
        this.opened = new OpenedMetadata(system, settings, disks, metrics, nodesTls, shutdown);
    }

    StartedApi start(
            DataRole local,
            Secrets.Loaded secret,
            ClusterIdentity cluster,
            DataNodeClients clients,
            DeclaredStartup declared,
            Consumer<Throwable> onFailure) {
        boolean knewCluster = cluster.known().isPresent();
        ClusterState state = opened.open(cluster.known(), onFailure);
        Metadata metadata = opened.metadata();
        cluster.learn(state.clusterId());
        cluster.learnLevel(state.featureLevel());
        local.adoptCluster(state.clusterId());

        KnownNodes nodes = new KnownNodes(
                system, settings, metadata, new ConnectedDataNodes(local.nodes(), clients), state.settings());
        MemoryBudget heap = new MemoryBudget(settings.object().clientBudget());
        ObjectEnvironment environment = environment(local, secret, cluster, nodes, heap);
        StreamingObjectService objects = new StreamingObjectService(environment);
        Repair repair = repair(local, clients, nodes, objects.rewriter());
        nodes.onFeatureLevel(level -> {
            cluster.learnLevel(level);
            local.adoptLevel(level);
        });
        nodes.refresh();

        watchKeys(objects.keys());
        UserService users = new MetadataUserService(metadata, settings.object().commitTimeout());
        RequestTelemetry telemetry = telemetry();
        Optional<RootAccount> root = Secrets.root(settings.s3());
        settings.s3().rootSecretKeyFile().ifPresent(Secrets::warnOfUnexpectedContent);
        S3Endpoint port = new S3Endpoint(
                new Services(objects, new MetadataBucketService(environment), objects.multipart(), users),
                settings,
                root,
                telemetry,
                Materializer.matFromSystem(system.classicSystem()));
        LocalClient operator = LocalClient.forOperator(system, port);
        Declarations declarations =
                declared.start(system, new Cluster(metadata, users, operator), knewCluster, shutdown);
        InitialCoding coding = new InitialCoding(settings, metadata, nodes, repair);
        ApiProcess admin = admin(
                metadata,
                () -> nodes.health(local.listedDisks()),
                nodes::awaitState,
                repair,
                users,
                new S3Documents(operator),
                declarations,
                new KeyAdministration(objects.keys(), secret.secret()),
                objects.locator(),
                local.disks(),
                () -> Stream.of(
                                opened.raft().notReadyReasons(),
                                local.disks().packsNotReady(),
                                coding.notReadyReason().stream().toList())
                        .flatMap(List::stream)
                        .toList());
        coding.start(system, admin.settings(), shutdown);
        Runnable refreshNodes = () -> {
            // An earlier refresh could report a ready cluster that lacks nodes or storage formats.
            if (repair.hasRegisteredNodes() && opened.hasInitialLevel()) {
                nodes.refresh();
            }
        };
        declared.awaitWritable(admin.status(), refreshNodes);
        int bound = bind(withMinioHealth(port, admin.status()), telemetry, heap);
        Doctor doctor = DoctorFactory.ofCluster(
                system,
                settings,
                secret,
                nodesTls,
                local,
                admin.status(),
                new DoctorFactory.ClusterServices(
                        metadata, opened.raft().renamesDurable(), nodes.map(), nodes.connected(), objects.keys()));
        return new StartedApi(
                metadata.status().peer(),
                bound,
                port,
                root,
                root.map(known -> new Logins(known, users, Clock.systemUTC())),
                admin,
                doctor,
                nodes::clusterSettings,
                opened::hasInitialLevel,
                refreshNodes,
                opened.createdCluster());
    }

    /** Logs the numbers of the nodes whose disks are no longer listed, which only the metadata knows. */
    void warnOfUnlisted(ManagedDisks listed) {
        var unused = opened.metadata().read(new Query.ListNodes()).whenComplete((nodes, failure) -> {
            if (failure != null) {
                LOG.debug("Cannot look up the nodes of unlisted disks", failure);
                return;
            }
            for (Query.NodeUsage usage : nodes) {
                listed.describeUnlisted(usage.node()).ifPresent(LOG::warn);
                listed.forgetIfRemoved(usage.node());
            }
        });
    }

    private Repair repair(DataRole local, DataNodeClients clients, KnownNodes nodes, BlobRewriter rewriter) {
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
                        opened.createdCluster()),
                new Repair.NodeSources(
                        () -> Stream.concat(ownNodes.stream(), settings.node().dataNodes().stream())
                                .toList(),
                        clients::withCurrentScheme,
                        clients::identify,
                        nodes.probing(),
                        !settings.node().peers().isEmpty()),
                new Repair.WorkerSettings(
                        settings.repair(), settings.session(), settings.scrub(), settings.lifecycle()),
                metrics.registry());
        shutdown.add("recoding", rewriter::stop);
        var coordinator = Adapter.toClassic(system.systemActorOf(repair.coordinator(), "coordinator", Props.empty()));
        // Stop the workers before the metadata, or every step in flight would be logged as failed.
        shutdown.add(
                "background work", () -> Await.stopped(Patterns.gracefulStop(coordinator, STOP_LIMIT), STOP_LIMIT));
        return repair;
    }

    private ObjectEnvironment environment(
            DataRole local, Secrets.Loaded secret, ClusterIdentity cluster, KnownNodes nodes, MemoryBudget heap) {
        Metadata metadata = opened.metadata();
        return new ObjectEnvironment(
                metadata,
                nodes.placement(),
                nodes.connected(),
                nodes::isSilent,
                nodes.reads(),
                nodes.writes(),
                settings.object(),
                heap,
                settings.session(),
                nodes::clusterSettings,
                new EncryptionSource(
                        settings.encryption().keyFileIn(settings.node().dataDir()),
                        settings.encryption().markerIn(settings.node().dataDir()),
                        local.checkedDirectories().stream()
                                .map(CheckedDirectory::directory)
                                .toList(),
                        disks,
                        KeyAdministration.others(
                                metadata,
                                new PeerCalls(
                                        secret.secret(),
                                        cluster::get,
                                        metadata.status().peer()),
                                secret.secret())),
                metrics.registry(),
                System::nanoTime,
                Materializer.matFromSystem(system.classicSystem()));
    }

    /** Loads key changes that happened while this process was down, and keeps checking for new ones. */
    private void watchKeys(EncryptionKeys keys) {
        Await.done("Loading the encryption keys", keys.state().handle((state, failure) -> true), KEYS_LIMIT);
        Cancellable checks = system.scheduler()
                .scheduleWithFixedDelay(
                        KEYS_PERIOD,
                        KEYS_PERIOD,
                        () -> keys.state().exceptionally(unread -> keys.known()),
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        shutdown.add("encryption keys", checks::cancel);
        Cancellable fileChecks = system.scheduler()
                .scheduleWithFixedDelay(
                        KEY_FILE_PERIOD,
                        KEY_FILE_PERIOD,
                        keys::checkFile,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        shutdown.add("encryption key file", fileChecks::cancel);
        metrics.gauge(
                "flare.encryption.keys.memory.only",
                "Number of encryption keys that are in memory but not in the key file, and that a restart "
                        + "would lose",
                () -> keys.known().memoryOnly().size());
    }

    Optional<ServedCertificate> certificate() {
        return https.certificate();
    }

    /** Describes the current startup step, as a phrase such as "is opening its ports". */
    String step() {
        return opened.step();
    }

    private RequestTelemetry telemetry() {
        RequestMetrics requests = new RequestMetrics(metrics);
        Consumer<FinishedRequest> finished = settings.http().accessLog()
                ? requests.andThen(new AccessLog(settings.log().format()))
                : requests;
        return new RequestTelemetry(new RequestIds(), Clock.systemUTC(), finished);
    }

    private Function<HttpRequest, CompletionStage<HttpResponse>> withMinioHealth(
            S3Endpoint port, ClusterStatus status) {
        return settings.s3().minioApi()
                ? new MinioHealth(
                        port,
                        new MinioHealth.Checks(status::notReadyReasons, status::notServingReasons),
                        Materializer.matFromSystem(system.classicSystem()))
                : port;
    }

    private int bind(
            Function<HttpRequest, CompletionStage<HttpResponse>> port, RequestTelemetry telemetry, MemoryBudget heap) {
        HttpServer server = ListenPort.OBJECTS.awaitBound(
                settings.http().port(),
                HttpServer.bind(
                        system,
                        new HttpServer.Listening(
                                new InetSocketAddress(
                                        settings.node().bind(), settings.http().port()),
                                new HttpServer.Limits(
                                                settings.http().maxConnections(),
                                                settings.http().idleTimeout())
                                        .within(heap),
                                S3EndpointSettings.of(ServerSettings.create(system.classicSystem()), telemetry),
                                https.certificate()),
                        port),
                START_LIMIT);
        Duration limit = settings.node().shutdownLimit();
        shutdown.add("S3 endpoint", () -> Await.stopped(server.stop(limit), limit.plus(limit)));
        return server.port();
    }

    private ServingCheck servingCheck(Metadata metadata, Supplier<List<String>> localReasons, LocalDisks disks) {
        ServingCheck check = new ServingCheck(
                metadata::status,
                localReasons,
                disks::notReadyReasons,
                settings.session().expireAfter(),
                System::nanoTime);
        Cancellable samples = system.scheduler()
                .scheduleWithFixedDelay(
                        Duration.ZERO,
                        ServingCheck.SAMPLE_INTERVAL,
                        check::sample,
                        system.dispatchers().lookup(DispatcherSelector.blocking()));
        shutdown.add("serving check", samples::cancel);
        return check;
    }

    private ApiProcess admin(
            Metadata metadata,
            Supplier<List<NodeHealth>> health,
            ClusterNodes.HealthUpdate healthUpdate,
            Repair repair,
            UserService users,
            BucketDocuments buckets,
            Declarations declarations,
            KeyAdministration keys,
            ObjectLocator locator,
            LocalDisks disks,
            Supplier<List<String>> localReasons) {
        MetadataReader reader = new MetadataReader(metadata, settings.raft().readTimeout());
        ClusterNodes nodes =
                new ClusterNodes(reader, health, healthUpdate, settings.object().writeQuorum());
        RepairAdmin work = new RepairAdmin(repair, system);
        return new ApiProcess(
                reader,
                new ClusterStatus(
                        reader,
                        nodes,
                        work,
                        keys,
                        https::status,
                        localReasons,
                        disks::warnings,
                        !settings.node().disks().isEmpty(),
                        servingCheck(metadata, localReasons, disks)),
                nodes,
                work,
                new Locations(locator::page, health),
                new UserAdministration(users, settings.s3()),
                buckets,
                declarations,
                keys);
    }
}
