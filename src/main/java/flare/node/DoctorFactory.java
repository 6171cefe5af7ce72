package flare.node;

import flare.admin.HistoryUsage;
import flare.admin.MetadataReader;
import flare.admin.ProcessStatus;
import flare.admin.doctor.ApiClocksCheck;
import flare.admin.doctor.Check;
import flare.admin.doctor.CheckedDirectory;
import flare.admin.doctor.CodingCheck;
import flare.admin.doctor.DataNodeReport;
import flare.admin.doctor.DiskCheck;
import flare.admin.doctor.DiskClassCheck;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.EncryptionKeyCheck;
import flare.admin.doctor.HistoryCheck;
import flare.admin.doctor.InodeCheck;
import flare.admin.doctor.LdapCheck;
import flare.admin.doctor.ListedDisksCheck;
import flare.admin.doctor.MetadataSizeCheck;
import flare.admin.doctor.MinioPoliciesCheck;
import flare.admin.doctor.NodeCertificateCheck;
import flare.admin.doctor.NodesCheck;
import flare.admin.doctor.NotificationsCheck;
import flare.admin.doctor.OpenFilesCheck;
import flare.admin.doctor.ProviderCheck;
import flare.admin.doctor.ProviderMappingCheck;
import flare.admin.doctor.ProviderNameCheck;
import flare.admin.doctor.RaftCheck;
import flare.admin.doctor.ReadyCheck;
import flare.admin.doctor.RemovedUsersCheck;
import flare.admin.doctor.SecretCheck;
import flare.admin.doctor.SecretCopiesCheck;
import flare.admin.doctor.WeightsCheck;
import flare.admin.http.AdminAccess;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.auth.oidc.Providers;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.data.DataNode;
import flare.data.DataNodeException;
import flare.data.DataNodes;
import flare.data.health.NodeMap;
import flare.data.health.NodeView;
import flare.metadata.ClusterSettings;
import flare.metadata.ClusterState;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeInfo;
import flare.model.NodeState;
import flare.model.layout.Coding;
import flare.node.disks.DiskState;
import flare.object.EncryptionKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Assembles the doctor's checks for the role of this process. */
final class DoctorFactory {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);
    private static final Path SELF = Path.of("/proc/self");

    /** File descriptors to allow for libraries, logs, metadata tables and chunk files that are being read. */
    private static final int OTHER_FILES = 4096;

    private DoctorFactory() {}

    record ClusterServices(
            Metadata metadata,
            NodeMap nodeMap,
            DataNodes dataNodes,
            EncryptionKeys keys,
            Providers providers,
            Optional<LdapDirectory> directory,
            UserService users,
            Check replication,
            Check audit,
            AdminAccess adminAccess) {}

    static Doctor ofProcess(
            ActorSystem<?> system,
            Settings settings,
            Secrets.Loaded secret,
            NodesTls tls,
            DataRole data,
            ProcessStatus process,
            Supplier<Set<UUID>> removedNodes) {
        List<Check> checks = localChecks(system, settings, secret, tls, data::checkedDirectories, process);
        listedDisks(data, () -> CompletableFuture.completedStage(removedNodes.get()))
                .ifPresent(checks::add);
        return new Doctor(checks, CHECK_TIMEOUT);
    }

    private static Optional<Check> listedDisks(DataRole data, Supplier<CompletionStage<Set<UUID>>> removedNodes) {
        return data.listedDisks().isEmpty()
                ? Optional.empty()
                : Optional.of(ListedDisksCheck.create(
                        () -> data.listedDisks().stream()
                                .map(DoctorFactory::listedDisk)
                                .toList(),
                        removedNodes));
    }

    private static ListedDisksCheck.Disk listedDisk(DiskState state) {
        return new ListedDisksCheck.Disk(
                state.path(),
                state.node(),
                state.online().map(online -> online.disk().volume()).orElse(""),
                state.online().filter(DiskState.Online::rootVolume).isPresent(),
                state.online().isPresent() ? Optional.empty() : Optional.of(state.describeFailure()));
    }

    private static CompletionStage<Set<UUID>> removedNodes(Metadata metadata, Duration timeout) {
        return metadata.read(new Query.ListNodes())
                .thenApply(nodes -> nodes.stream()
                        .map(Query.NodeUsage::node)
                        .filter(node -> node.state() == NodeState.REMOVED)
                        .map(NodeInfo::uuid)
                        .collect(Collectors.toSet()))
                .toCompletableFuture()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Omits the metadata on data disks, which are checked anyway, and missing directories, which the peers report. */
    static Stream<CheckedDirectory> metadataDirectories(Settings settings) {
        Stream<Path> paths = settings.node().disks().isEmpty()
                ? Stream.of(settings.node().dataDir().resolve("meta"))
                : settings.node().metadataDirs().stream().filter(Files::isDirectory);
        return paths.map(path -> new CheckedDirectory(
                "metadata", path, "flare.raft.reserve", settings.raft().reserve()));
    }

    static Doctor ofCluster(
            ActorSystem<?> system,
            Settings settings,
            Secrets.Loaded secret,
            NodesTls tls,
            DataRole data,
            ProcessStatus process,
            ClusterServices services) {
        Supplier<List<CheckedDirectory>> directories =
                () -> Stream.concat(metadataDirectories(settings), data.checkedDirectories().stream())
                        .toList();
        List<Check> checks = localChecks(system, settings, secret, tls, directories, process);
        listedDisks(
                        data,
                        () -> removedNodes(services.metadata(), settings.raft().readTimeout()))
                .ifPresent(checks::add);
        checks.add(DiskClassCheck.create(
                () -> data.listedDisks().stream().map(DoctorFactory::listedDisk).toList(),
                settings.node()::classOf,
                system.dispatchers().lookup(DispatcherSelector.blocking())));
        checks.add(DiskClassCheck.ofSize(services.metadata()));
        checks.add(new RaftCheck(
                services.metadata(),
                settings.raft().bootstrapsAlone(),
                !settings.node().disks().isEmpty(),
                !settings.node().peers().isEmpty()));
        checks.add(MetadataSizeCheck.create(services.metadata()));
        checks.add(new NodesCheck(
                services.metadata(),
                () -> services.nodeMap().nodes().stream()
                        .map(view -> node(view, services.dataNodes()))
                        .toList(),
                settings.object().writeQuorum(),
                Clock.systemUTC()));
        checks.add(CodingCheck.create(services.metadata(), services.nodeMap()::nodes));
        checks.add(EncryptionKeyCheck.create(services.keys()));
        services.providers().all().forEach(provider -> checks.add(ProviderCheck.create(provider)));
        services.directory().map(LdapCheck::create).ifPresent(checks::add);
        if (!settings.oidc().providers().isEmpty()) {
            checks.add(new ProviderMappingCheck(settings.oidc(), services.users()));
            checks.add(new RemovedUsersCheck(
                    services.metadata(), settings.oidc().providers().keySet()));
            checks.add(ProviderNameCheck.create(settings.oidc(), services.users()));
        }
        if (settings.s3().minioApi()
                || MinioBehavior.withCredentials(settings.s3(), true).has(MinioBehavior.Rule.SESSION_POLICIES)) {
            checks.add(new MinioPoliciesCheck(services.users()));
        }
        checks.add(services.replication());
        checks.add(services.audit());
        MetadataReader reader =
                new MetadataReader(services.metadata(), settings.raft().readTimeout());
        checks.add(new HistoryCheck(
                () -> HistoryUsage.read(reader).thenApply(HistoryUsage::totals),
                services.adminAccess().hasToken(),
                services.adminAccess().isUsable()));
        checks.add(new NotificationsCheck(services.metadata(), Clock.systemUTC()));
        checks.add(new ApiClocksCheck(services.metadata(), Clock.systemUTC()));
        checks.add(new WeightsCheck(
                () -> services.metadata()
                        .read(new Query.GetCluster())
                        .thenApply(cluster -> cluster.map(ClusterState::settings)
                                .map(DoctorFactory::nodesPerWrite)
                                .orElse(1)),
                services.nodeMap()::nodes));
        return new Doctor(checks, CHECK_TIMEOUT);
    }

    private static int nodesPerWrite(ClusterSettings settings) {
        return settings.coding().scheme().map(Coding::width).orElse(settings.wantedCopies());
    }

    private static List<Check> localChecks(
            ActorSystem<?> system,
            Settings settings,
            Secrets.Loaded secret,
            NodesTls tls,
            Supplier<List<CheckedDirectory>> directories,
            ProcessStatus process) {
        List<Check> checks = new ArrayList<>();
        checks.add(ReadyCheck.create(process::notReadyReasons));
        checks.add(new DiskCheck(directories, system.dispatchers().lookup(DispatcherSelector.blocking())));
        checks.add(InodeCheck.create(directories, system.dispatchers().lookup(DispatcherSelector.blocking())));
        checks.add(new OpenFilesCheck(SELF, neededFiles(settings)));
        checks.add(secret.copies()
                .map(SecretCopiesCheck::create)
                .orElseGet(() -> new SecretCheck(secret.secret(), secret.file())));
        tls.certificate().ifPresent(used -> checks.add(NodeCertificateCheck.create(used::state, Clock.systemUTC())));
        return checks;
    }

    private static long neededFiles(Settings settings) {
        long clients = settings.node().isApi() ? settings.http().maxConnections() : 0;
        int dirs = settings.data().dirs().size() + settings.node().disks().size();
        long nodes = settings.node().isData() ? (dirs == 0 ? settings.data().nodes() : dirs) : 0;
        return clients + nodes * settings.data().maxConnections() + OTHER_FILES;
    }

    private static DataNodeReport.Node node(NodeView view, DataNodes dataNodes) {
        Optional<String> unusable = view.usable()
                ? Optional.empty()
                : Optional.of(view.reason().isEmpty() ? "the node is not active" : view.reason());
        return new DataNodeReport.Node(
                view.node(),
                view.space().directory(),
                unusable,
                () -> queryHealth(view, dataNodes),
                dataNodes.isLocal(view.node().id())
                        ? Optional.empty()
                        : Optional.of(() -> find(view, dataNodes).measureSyncs()));
    }

    private static CompletionStage<DataNodeReport> queryHealth(NodeView view, DataNodes dataNodes) {
        return find(view, dataNodes)
                .health()
                .thenApply(health -> new DataNodeReport(
                        health.clockMillis(),
                        disk(health, dataNodes.isLocal(view.node().id())),
                        health.setAside()))
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(translate(failure)));
    }

    /**
     * Converts a data node's rejection to ACCESS_DENIED, because the doctor package cannot use
     * {@link DataNodeException}.
     */
    private static Throwable translate(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof DataNodeException error && error.kind() == DataNodeException.Kind.REFUSED
                ? new FlareException(Fault.ACCESS_DENIED, String.valueOf(error.getMessage()), error)
                : cause;
    }

    /** Returns the disk state. Only remote disks are reported as filling up; {@link DiskCheck} covers local ones. */
    private static String disk(DataNode.NodeHealth health, boolean local) {
        if (!health.packsReady()) {
            return DataNodeReport.PACKS_NOT_READY;
        }
        boolean isFilling =
                !local && health.disk() == DataNode.DiskState.OK && health.freeBytes() < 2 * health.reserveBytes();
        return isFilling ? DataNodeReport.FILLING : health.disk().name().toLowerCase(Locale.ROOT);
    }

    private static DataNode find(NodeView view, DataNodes dataNodes) {
        return dataNodes
                .find(view.node().id())
                .orElseThrow(
                        () -> new FlareException(Fault.UNAVAILABLE, "this process has not connected to the node yet"));
    }
}
