package flare.node;

import flare.admin.ApiProcess;
import flare.admin.ClusterTrace;
import flare.admin.KeyAdministration;
import flare.admin.OtherProcesses;
import flare.admin.PeerCalls;
import flare.admin.declare.Applier;
import flare.admin.declare.Cluster;
import flare.admin.doctor.AuditCheck;
import flare.admin.doctor.Check;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.FailedReadsCheck;
import flare.auth.iam.Logins;
import flare.auth.iam.RootAccount;
import flare.auth.iam.SessionIssuer;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.oidc.BrowserLogins;
import flare.auth.oidc.Providers;
import flare.background.repair.Repair;
import flare.config.Settings;
import flare.config.ldap.LdapSettings;
import flare.data.wire.ConnectedDataNodes;
import flare.data.wire.DataNodeClients;
import flare.http.tls.ServedCertificate;
import flare.metadata.ClusterState;
import flare.metadata.FeatureLevel;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.metadata.StartupWrites;
import flare.metadata.StoreFlag;
import flare.node.disks.ManagedDisks;
import flare.node.process.Await;
import flare.node.process.ShutdownStack;
import flare.node.startup.DirectoryBuckets;
import flare.node.startup.RootCredentialsFlag;
import flare.node.startup.UpgradeRecord;
import flare.object.ReclaimableSpace;
import flare.object.common.ObjectEnvironment;
import flare.object.service.MetadataBucketService;
import flare.object.service.StreamingObjectService;
import flare.s3.LocalClient;
import flare.s3.wire.Services;
import flare.sync.events.listen.ChangeReaders;
import flare.telemetry.Metrics;
import flare.telemetry.audit.AuditLog;
import flare.util.Lazy;
import flare.util.io.DiskSet;
import flare.util.memory.MemoryBudget;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the parts of an API node in order: metadata, objects, repair, admin services and the S3 endpoint. */
final class ApiRole {

    private static final Logger LOG = LoggerFactory.getLogger(ApiRole.class);
    private static final Duration WRITE_WAIT = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Optional<DiskSet> disks;
    private final Metrics metrics;
    private final AuditLog audit;
    private final Https https;
    private final NodesTls nodesTls;
    private final Launch launch;
    private final ShutdownStack shutdown;
    private final OpenedMetadata opened;

    ApiRole(
            ActorSystem<?> system,
            Settings settings,
            Optional<DiskSet> disks,
            Metrics metrics,
            AuditLog audit,
            NodesTls nodesTls,
            Launch launch,
            ShutdownStack shutdown) {
        this.nodesTls = nodesTls;
        this.launch = launch;
        this.system = system;
        this.settings = settings;
        this.disks = disks;
        this.metrics = metrics;
        this.audit = audit;
        this.shutdown = shutdown;
        this.https = Https.start(settings, metrics, shutdown);
        this.opened = new OpenedMetadata(system, settings, disks, metrics, nodesTls, shutdown);
    }

    StartedApi start(
            DataRole local,
            Secrets.Loaded secret,
            ClusterIdentity cluster,
            DataNodeClients clients,
            DeclaredStartup declared,
            AdminServer adminPort,
            Consumer<Throwable> onFailure) {
        boolean knewCluster = cluster.known().isPresent();
        ClusterState state = opened.open(cluster.known(), onFailure);
        Metadata metadata = opened.metadata();
        cluster.learn(state.clusterId());
        local.adoptCluster(state.clusterId());
        boolean isUpgrading = opened.initial().isUpgrading();
        Optional<RootAccount> root = Secrets.root(settings.s3());
        StartupWrites writes = opened.startupWrites();
        checkCredentials(local);
        UserService users = new UserService(metadata, settings.object().commitTimeout());
        RepairFactory repairFactory = new RepairFactory(system, settings, metrics, opened, shutdown);
        shutdown.runInterruptibly(() -> {
            UpgradeRecord.submitIfNeeded(opened.initial(), metadata, users, writes);
            return true;
        });
        if (!opened.raft().isReadOnly()) {
            // Node updates are rejected until these writes commit. Waiting here is faster than a retry.
            Await.done("Recording the start", writes.whenCommitted(), WRITE_WAIT);
        }
        opened.raiseToBaseline(level -> {
            // An older version may have revoked tokens during the wait. Lower levels have no logins.
            if (level >= FeatureLevel.IDENTITY) {
                users.recordUpgrade(writes);
            }
        });

        KnownNodes nodes = new KnownNodes(
                system, settings, metadata, new ConnectedDataNodes(local.nodes(), clients), state.settings());
        MemoryBudget heap = new MemoryBudget(settings.object().clientBudget());
        ObjectsFactory objectsFactory = new ObjectsFactory(system, settings, metrics, disks, opened, shutdown);
        ObjectEnvironment environment = objectsFactory.environment(local, secret, cluster, nodes, heap);
        StreamingObjectService objects =
                new StreamingObjectService(environment, repairFactory.listingGuard(nodes)::check);
        ReplicationFactory replication = new ReplicationFactory(system, settings, metrics, metadata, objects);
        InitialDisks initialDisks = new InitialDisks(settings, nodes.map(), local::listedDisks);
        ProtectionFactory protection = new ProtectionFactory(settings, opened, nodes);
        protection.addWorker(repairFactory, initialDisks);
        StoreBackups storeBackups = new StoreBackups(settings, opened, nodes, objects);
        Optional<LdapDirectory> directory = Optional.of(settings.ldap())
                .filter(LdapSettings::isOn)
                .map(ldap -> new LdapDirectory(ldap, users, Clock.systemUTC()));
        settings.ldap().warnings().forEach(LOG::warn);
        Repair repair = repairFactory
                .withDirectorySync(directory, users)
                .withLeaderWorker(repairFactory.deferred(StoreFlag.REHEARSAL, replication::createWorker))
                .withLeaderWorker(storeBackups::createWorker)
                .start(local, clients, nodes, objects.rewriter(), audit);
        nodes.onPoll(local::enablePacks);
        nodes.refresh();

        objectsFactory.watchKeys(objects.keys());
        opened.baseline().whenReached().thenRun(() -> objectsFactory.createDefaultKey(objects.keys()));
        settings.s3().rootSecretKeyFile().ifPresent(Secrets::warnOfUnexpectedContent);
        Providers providers = new Providers(
                settings.oidc(), Clock.systemUTC(), system.dispatchers().lookup(DispatcherSelector.blocking()));
        Services services = new Services(
                objects,
                new MetadataBucketService(environment),
                objects.multipart(),
                ReclaimableSpace.of(metadata, nodes.map()::trashBytes, nodes.map()::hasNearlyFullNode),
                new ChangeReaders(metadata, settings, heap, environment.materializer()),
                users,
                providers,
                directory);
        S3Server s3 = new S3Server(
                system,
                settings,
                metrics,
                audit,
                services,
                root,
                opened.initial().createdForMinio());
        LocalClient operator = LocalClient.forOperator(system, s3.endpoint());
        Applier declarations = declared.start(
                system,
                new Cluster(
                        metadata,
                        users,
                        directory,
                        operator,
                        objects.keys(),
                        adminPort.access().isUsable()),
                knewCluster,
                opened.raft().isFounder(),
                shutdown);
        InitialCoding coding = new InitialCoding(settings, metadata, nodes, repair, initialDisks);
        NewStore newStore = new NewStore(settings, opened, initialDisks, coding);
        ApiProcess admin = new AdminFactory(system, settings, https, opened, shutdown)
                .start(new AdminFactory.Components(
                        local.disks(),
                        nodes,
                        () -> nodes.health(local.listedDisks()),
                        repair,
                        newStore,
                        users,
                        directory,
                        new S3Documents(operator),
                        declarations,
                        new KeyAdministration(objects.keys(), secret.secret()),
                        objects.locator(),
                        replication::administration,
                        new Lazy<>(() -> storeBackups.createAdministration(repair))));
        coding.start(admin.settings(), shutdown);
        protection.drainFormerNodes(local.former(), shutdown);
        Runnable refreshNodes = () -> {
            // An earlier refresh could report a ready cluster that lacks nodes or storage formats.
            if (repair.hasRegisteredNodes() && opened.hasInitialLevel()) {
                nodes.refresh();
            }
        };
        Doctor doctor = DoctorFactory.ofCluster(
                system,
                settings,
                secret,
                nodesTls,
                local,
                admin.status(),
                new DoctorFactory.ClusterServices(
                        metadata,
                        nodes.map(),
                        nodes.connected(),
                        objects.keys(),
                        providers,
                        directory,
                        users,
                        replication.createCheck(),
                        new AuditCheck(metrics.registry()),
                        adminPort.access()));
        OtherProcesses others = new OtherProcesses(
                admin.reader(),
                new PeerCalls(secret.secret(), cluster::get, metadata.status().peer()));
        shutdown.runInterruptibly(() -> {
            newStore.awaitComplete(wait -> adminPort.serveDuring(wait, admin, doctor));
            protection.awaitRedundancy(repair);
            if (opened.initial().fetchesData()) {
                adminPort.serveWithPeersDuring(
                        () -> storeBackups.awaitData(launch, admin.status()), admin, doctor, others.calls());
            }
            return true;
        });
        declared.awaitWritable(admin.status(), refreshNodes);
        ClusterTrace trace = new ClusterTrace(s3.endpoint().trace(), others, secret.secret());
        DirectoryBuckets.start(settings, services.buckets(), operator, shutdown);
        s3.serveMinioAdmin(admin, trace, declarations, heap);
        int bound = s3.bind(admin.status(), adminPort, heap, https, shutdown);
        Optional<Check> backups = new BackupFactory(settings, disks, opened).start(state.clusterId(), shutdown);
        return new StartedApi(
                others,
                trace,
                bound,
                s3.endpoint(),
                root,
                root.map(known -> new Logins(known, users, Clock.systemUTC())),
                new BrowserLogins(providers, users),
                new SessionIssuer(users, Clock.systemUTC()),
                admin,
                backups.map(doctor::with).orElse(doctor).with(FailedReadsCheck.create(objects::findUnreadableChunk)),
                () -> Redundancy.of(nodes, metadata),
                opened::hasInitialLevel,
                refreshNodes,
                opened.initial().isFirstStart(),
                isUpgrading && root.isEmpty() ? List.of(RootCredentialsFlag.UPGRADE_WARNING) : List.of());
    }

    private void checkCredentials(DataRole local) {
        if (launch.removesCredentials()) {
            RootCredentialsFlag.remove(opened.metadata(), opened.startupWrites());
            return;
        }
        shutdown.runInterruptibly(() -> {
            RootCredentialsFlag.recordOrRequire(
                    opened.initial().hadRootCredentials(),
                    settings,
                    opened.metadata(),
                    local.nodes().keySet(),
                    opened.startupWrites());
            return true;
        });
    }

    /** Logs the numbers of the nodes whose disks are no longer listed, which only the metadata knows. */
    void warnOfUnlisted(ManagedDisks listed, DataRole local) {
        var _ = opened.metadata().read(new Query.ListNodes()).whenCompleteAsync((nodes, failure) -> {
            if (failure != null) {
                LOG.debug("Cannot look up the nodes of unlisted disks", failure);
                return;
            }
            for (Query.NodeUsage usage : nodes) {
                listed.describeUnlisted(usage.node()).ifPresent(LOG::warn);
                listed.forgetIfRemoved(usage.node());
                local.former().forgetIfRemoved(usage.node());
            }
        });
    }

    Optional<ServedCertificate> certificate() {
        return https.certificate();
    }

    /** Describes the current startup step, as a phrase such as "is opening its ports". */
    String step() {
        return opened.step();
    }
}
