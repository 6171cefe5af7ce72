package flare.node;

import flare.StartFailedException;
import flare.admin.LocalProcess;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.RequiredFilesCheck;
import flare.config.Settings;
import flare.config.minio.CertificateFiles;
import flare.data.wire.DataNodeClients;
import flare.data.wire.NodeCredentials;
import flare.http.token.SteadyClock;
import flare.node.disks.DataDirRecords;
import flare.node.disks.DiskState;
import flare.node.disks.ManagedDisks;
import flare.node.disks.MountRecord;
import flare.node.process.Hosts;
import flare.node.process.Preloader;
import flare.node.process.ShutdownStack;
import flare.telemetry.Metrics;
import flare.telemetry.audit.AuditLog;
import flare.util.io.DiskSet;
import flare.util.io.IoReason;
import flare.util.io.ScratchSpace;
import flare.util.io.TrustedCertificates;
import flare.util.rocksdb.BackgroundThreads;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.LoggerFactory;

/**
 * Wires all components of one process together. They start in dependency order, beginning with the disks, and stop in
 * reverse order: the process reports that it is not ready, the ports drain, the session ends, and Raft and the stores
 * close.
 */
public final class Node implements AutoCloseable {

    private final ShutdownStack shutdown;
    private final Optional<URI> objectPort;
    private final URI adminPort;
    private final DataRole data;
    private final Supplier<Optional<Redundancy>> redundancy;
    private final RequiredFilesCheck requiredFiles;
    private final boolean createdCluster;
    private final List<String> warnings;

    private Node(
            ShutdownStack shutdown,
            Optional<URI> objectPort,
            URI adminPort,
            DataRole data,
            Supplier<Optional<Redundancy>> redundancy,
            RequiredFilesCheck requiredFiles,
            boolean createdCluster,
            List<String> warnings) {
        this.shutdown = shutdown;
        this.objectPort = objectPort;
        this.adminPort = adminPort;
        this.data = data;
        this.redundancy = redundancy;
        this.requiredFiles = requiredFiles;
        this.createdCluster = createdCluster;
        this.warnings = warnings;
    }

    /**
     * Starts a process's components.
     *
     * @param shutdown an initially empty stack that collects the started components. Another thread can close it to
     *     abort the startup, which may otherwise wait hours for other processes
     * @param onFailure called on a fatal error, after which this process's state cannot be trusted
     */
    public static Node start(Settings settings, ShutdownStack shutdown, Consumer<Throwable> onFailure) {
        return start(settings, Launch.EMBEDDED, shutdown, onFailure, metrics -> {});
    }

    /** @param warmUp called on an API node once it is wired; the node is not ready until the call returns */
    static Node start(
            Settings settings,
            Launch launch,
            ShutdownStack shutdown,
            Consumer<Throwable> onFailure,
            Consumer<Metrics> warmUp) {
        try {
            return wire(settings, launch, shutdown, onFailure, warmUp);
        } catch (RuntimeException | Error e) {
            shutdown.close();
            throw e;
        }
    }

    private static Node wire(
            Settings settings,
            Launch launch,
            ShutdownStack shutdown,
            Consumer<Throwable> onFailure,
            Consumer<Metrics> warmUp) {
        if (settings.node().isApi()) {
            Preloader.start();
        }
        DeclaredStartup declared = new DeclaredStartup(settings, launch.targets());
        Optional<ManagedDisks> listed = openDirectories(settings, shutdown);
        Optional<DiskSet> disks = listed.map(DiskSet.class::cast);
        Secrets.Loaded secret = Secrets.load(settings, disks);
        Metrics metrics = new Metrics();
        shutdown.add("metrics", metrics);
        AuditLog audit = startAuditLog(settings, metrics);
        shutdown.add("audit log", audit);
        ActorSystem<Void> system = ActorSystemFactory.start(settings, shutdown, onFailure);
        if (settings.node().isApi()) {
            Preloader.await();
        }
        secret.watch(settings.node().clusterSecretReloadInterval(), metrics, shutdown);
        AdminTokens tokens = new AdminTokens(settings, secret.secret(), launch);
        tokens.start(shutdown);
        AdminServer admin = new AdminServer(system, settings, metrics, audit, tokens);
        shutdown.add("admin port", admin::close);
        NodesTls tls = NodesTls.start(settings, launch, secret.secret(), metrics, shutdown);
        ClusterIdentity cluster = new ClusterIdentity();
        DataNodeClients clients = new DataNodeClients(
                system,
                new NodeCredentials(
                        secret.secret(), cluster::get, settings.data().tokenTtl(), new SteadyClock()),
                settings.data(),
                tls.certificate());
        shutdown.add("connections to data nodes", clients);
        DataRole data = settings.node().isData()
                ? DataRole.start(system, settings, listed, secret.secret(), cluster, clients, tls, shutdown)
                : DataRole.none();
        RequiredFilesCheck files = RequiredFiles.start(system, metrics, shutdown);
        RequiredFiles.add(files, settings, secret, data);
        if (!settings.node().isApi()) {
            Optional<ClusterJoin> join = settings.node().dataOnly()
                    ? Optional.of(ClusterJoin.start(settings, secret.secret(), data, shutdown))
                    : Optional.empty();
            LocalProcess process = LocalProcess.dataOnly(
                    () -> data.disks()
                            .notReadyReasons()
                            .thenApply(reasons -> Stream.concat(
                                            reasons.stream(), join.flatMap(ClusterJoin::problem).stream())
                                    .toList()),
                    settings.node().peers());
            Supplier<Set<UUID>> removed =
                    () -> join.map(ClusterJoin::removedNodes).orElse(Set.of());
            Doctor doctor = DoctorFactory.ofProcess(system, settings, secret, tls, data, process, removed)
                    .with(files);
            URI adminPort = admin.open(process, doctor, data.disks(), Optional.empty());
            shutdown.add("readiness", admin::stopping);
            shutdown.add("stop notice", data::announceStop);
            return new Node(shutdown, Optional.empty(), adminPort, data, Optional::empty, files, false, List.of());
        }
        ApiRole api = new ApiRole(system, settings, disks, metrics, audit, tls, launch, shutdown);
        AtomicBoolean warming = new AtomicBoolean();
        LocalProcess starting = LocalProcess.starting(() -> warming.get() ? "is warming up" : api.step());
        URI adminPort = admin.open(
                starting,
                DoctorFactory.ofProcess(system, settings, secret, tls, data, starting, Set::of),
                data.disks(),
                api.certificate());
        StartedApi started = api.start(data, secret, cluster, clients, declared, admin, onFailure);
        started.root().ifPresent(root -> RequiredFiles.addRootSecret(files, settings, root));
        warming.set(true);
        warmUp.accept(metrics);
        admin.serve(started, declared.addCheck(started.doctor().with(files)), secret.secret());
        admin.serveConsole(started, cluster::get, shutdown);
        shutdown.add("readiness", admin::stopping);
        shutdown.add("stop notice", data::announceStop);
        started.awaitReady();
        started.warn();
        listed.ifPresent(managed -> api.warnOfUnlisted(managed, data));
        return new Node(
                shutdown,
                Optional.of(objectUrl(settings, started.objectPort())),
                adminPort,
                data,
                () -> Optional.of(started.redundancy().get()),
                files,
                started.createdCluster(),
                started.bannerWarnings());
    }

    private static SSLContext readAuditTrust(Path path) {
        try {
            return TrustedCertificates.parse(CertificateFiles.read(path, LoggerFactory.getLogger(Node.class)::warn));
        } catch (IOException e) {
            throw new StartFailedException(
                    "Cannot use " + path + " as flare.audit.webhook.ca-file: " + e.getMessage(), e);
        }
    }

    private static AuditLog startAuditLog(Settings settings, Metrics metrics) {
        try {
            Optional<SSLContext> trust = settings.audit().webhook().caFile().map(Node::readAuditTrust);
            return AuditLog.start(
                    settings.audit(),
                    settings.node().dataDir(),
                    trust,
                    System.out,
                    metrics.registry(),
                    Clock.systemUTC());
        } catch (IOException e) {
            throw StartFailedException.misconfigured(
                    "Cannot write the audit log to " + settings.audit().file().orElseThrow() + ": " + IoReason.of(e)
                            + ". Set flare.audit.file to a regular file in a writable directory, or use"
                            + " flare.audit.stdout.",
                    e);
        }
    }

    private static Optional<ManagedDisks> openDirectories(Settings settings, ShutdownStack shutdown) {
        if (settings.node().disks().isEmpty()) {
            DataDirRecords.rejectStoreWithDisks(settings);
            DataDirectory.create(settings.node().dataDir());
            MountRecord.requireMounted(settings);
            return Optional.empty();
        }
        loadRocksLibrary(settings);
        ManagedDisks disks = new ManagedDisks(settings);
        shutdown.add("disks", disks);
        return Optional.of(shutdown.runInterruptibly(disks::start));
    }

    /** Loads the library before the metadata or a pack index can load it from a disk that may fail. */
    private static void loadRocksLibrary(Settings settings) {
        List<Path> parents = new ArrayList<>(ScratchSpace.parents());
        ScratchStore.parent(settings).ifPresent(parents::add);
        try {
            RocksLibrary.preload(parents);
            BackgroundThreads.provideFor(settings.node().disks().size());
        } catch (IOException e) {
            throw StartFailedException.misconfigured(
                    "Cannot load the RocksDB library: " + e.getMessage() + ". Set -Djava.io.tmpdir to a writable "
                            + "directory that is not on a data disk and not mounted with noexec.",
                    e);
        }
    }

    private static URI objectUrl(Settings settings, int port) {
        String scheme = settings.http().tls().isOn() ? "https://" : "http://";
        return URI.create(scheme + Hosts.reachable(settings.node().bind()) + ":" + port);
    }

    public Optional<URI> objectPort() {
        return objectPort;
    }

    public URI adminPort() {
        return adminPort;
    }

    RequiredFilesCheck requiredFiles() {
        return requiredFiles;
    }

    /** Returns true if this start created the cluster. */
    boolean createdCluster() {
        return createdCluster;
    }

    /** Returns the warnings that belong in the banner. */
    List<String> warnings() {
        return warnings;
    }

    List<URI> dataPorts() {
        return data.urls();
    }

    List<DiskState> listedDisks() {
        return data.listedDisks();
    }

    /** Returns the current redundancy of the store, or empty if this process does not have the API role. */
    Optional<Redundancy> redundancy() {
        return redundancy.get();
    }

    @Override
    public void close() {
        shutdown.close();
    }
}
