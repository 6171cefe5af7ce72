package flare.admin;

import flare.admin.backup.BackupReports;
import flare.admin.backup.BackupWarnings;
import flare.admin.doctor.SingleVoterRisk;
import flare.admin.json.BackupStatus;
import flare.admin.json.CertificateStatus;
import flare.admin.json.NodeStatus;
import flare.admin.json.RecodeStatus;
import flare.admin.json.SpaceTotals;
import flare.admin.json.Status;
import flare.admin.json.StripeStatus;
import flare.admin.json.Survives;
import flare.admin.json.WorkerStatus;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.PeerIds;
import flare.metadata.Query;
import flare.metadata.RaftStatus;
import flare.metadata.RebuildProgress;
import flare.model.FlareException;
import flare.model.prefix.PrefixUsage;
import flare.telemetry.BuildInfo;
import java.net.URI;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes an API process's readiness and status from the metadata and the health probes of the data nodes. */
public final class ClusterStatus implements ProcessStatus {
    private static final String NOT_INITIALIZED = "the cluster is not initialized yet";

    private final Clock clock = Clock.system(ZoneId.systemDefault());
    private final Metadata metadata;
    private final MetadataReader reader;
    private final ClusterNodes dataNodes;
    private final SurvivalReader survivalReader;
    private final BackgroundWork work;
    private final KeyAdministration keys;
    private final Supplier<Optional<CertificateStatus>> certificate;
    private final Supplier<List<String>> localReasons;
    private final Function<List<NodeStatus>, List<String>> localWarnings;
    private final boolean listedDisks;
    private final ServingCheck serving;

    /**
     * @param localReasons the reasons why other parts of this process, such as its data nodes, are not ready
     * @param localWarnings returns warnings about this process and its disks, except for problems that are visible in
     *     the given node statuses
     * @param listedDisks true if this process has {@code flare.disks}
     */
    public ClusterStatus(
            MetadataReader reader,
            ClusterNodes dataNodes,
            BackgroundWork work,
            KeyAdministration keys,
            Supplier<Optional<CertificateStatus>> certificate,
            Supplier<List<String>> localReasons,
            Function<List<NodeStatus>, List<String>> localWarnings,
            boolean listedDisks,
            ServingCheck serving) {
        this.metadata = reader.metadata();
        this.reader = reader;
        this.dataNodes = dataNodes;
        this.survivalReader = new SurvivalReader(reader);
        this.work = work;
        this.keys = keys;
        this.certificate = certificate;
        this.localReasons = localReasons;
        this.localWarnings = localWarnings;
        this.listedDisks = listedDisks;
        this.serving = serving;
    }

    public ServingCheck serving() {
        return serving;
    }

    @Override
    public CompletionStage<List<String>> notServingReasons() {
        return serving.notServingReasons()
                .thenApply(reasons -> Stream.concat(reasons.stream(), metadata.lostFiles().stream())
                        .toList());
    }

    @Override
    public CompletionStage<List<String>> notReadyReasons() {
        return reader.read(new Query.GetCluster())
                .handle((cluster, failure) -> notReadyReasons(
                        failure == null ? clusterProblem(cluster) : Optional.of(describeReadFailure(failure))));
    }

    /** Lists the reasons why this process is not ready, starting with {@code first} if it is present. */
    private List<String> notReadyReasons(Optional<String> first) {
        List<String> reasons = new ArrayList<>(first.stream().toList());
        metadata.lostFiles().ifPresent(reasons::add);
        if (!metadata.status().sessionLive()) {
            reasons.add("this process has no live metadata session, so it cannot write");
        }
        reasons.addAll(localReasons.get());
        return List.copyOf(reasons);
    }

    private Optional<String> clusterProblem(Optional<ClusterState> cluster) {
        return cluster.isEmpty()
                ? Optional.of(NOT_INITIALIZED)
                : dataNodes.tooFewUsable(cluster.get().settings());
    }

    @Override
    public CompletionStage<Status> status() {
        return statusWithout(Set.of());
    }

    /** Returns the status without the warnings of the given kinds. */
    public CompletionStage<Status> statusWithout(Set<StatusWarning.Kind> omitted) {
        CompletableFuture<Optional<ClusterState>> cluster = reader.read(new Query.GetCluster());
        CompletableFuture<List<NodeStatus>> nodes = dataNodes.list();
        CompletableFuture<Query.Sessions> sessions = reader.read(new Query.ListSessions());
        CompletableFuture<Query.Counts> counts = reader.read(new Query.GetCounts());
        CompletableFuture<Query.Space> space = reader.read(new Query.GetSpace());
        CompletableFuture<Query.StripeCounts> stripes = reader.read(new Query.GetStripeCounts());
        CompletableFuture<Survival> survival = survivalReader.read(cluster, nodes, stripes);
        CompletableFuture<RecodeStatus> recode = new RecodeAdministration(reader).status();
        CompletableFuture<Optional<RebuildProgress>> rebuild = reader.read(new Query.GetWorker(RebuildProgress.CURSOR))
                .thenApply(state -> RebuildProgress.of(state.cursor()));
        CompletableFuture<HistoryUsage> history = HistoryUsage.read(reader);
        CompletableFuture<BackupStatus> backup =
                BackupReports.read(reader::read, clock).toCompletableFuture();
        return CompletableFuture.allOf(
                        cluster, nodes, sessions, counts, space, stripes, rebuild, survival, recode, history, backup)
                .handle((done, failure) -> failure == null
                        ? status(
                                cluster.join(),
                                nodes.join(),
                                sessions.join(),
                                new Stored(
                                        counts.join(),
                                        space.join(),
                                        stripes.join(),
                                        rebuild.join(),
                                        survival.join(),
                                        recode.join(),
                                        history.join(),
                                        backup.join()),
                                omitted)
                        : withoutMetadata(describeReadFailure(failure)));
    }

    private record Stored(
            Query.Counts counts,
            Query.Space space,
            Query.StripeCounts stripes,
            Optional<RebuildProgress> rebuild,
            Survival survival,
            RecodeStatus recode,
            HistoryUsage history,
            BackupStatus backup) {}

    private Status status(
            Optional<ClusterState> cluster,
            List<NodeStatus> nodes,
            Query.Sessions sessions,
            Stored stored,
            Set<StatusWarning.Kind> omitted) {
        Query.Counts counts = stored.counts();
        boolean coded = !stored.stripes().bytesByScheme().isEmpty()
                || cluster.flatMap(state -> state.settings().coding().scheme()).isPresent();
        int copies = cluster.map(state -> state.settings().wantedCopies()).orElse(1);
        List<WorkerStatus> workers = work.workers();
        Survives survives = SurvivalSummary.toJson(stored.survival(), new FailedDisks(nodes, clock).describe());
        SpaceTotals space = SpaceSums.of(stored.space(), nodes, cluster, dataNodes.writeQuorum());
        List<String> warnings = Stream.concat(
                        warnings(copies, coded, nodes, stored)
                                .filter(warning -> !omitted.contains(warning.kind()))
                                .map(StatusWarning::text),
                        stored
                                .history()
                                .warnings(space.room(), metadata.shortage().isPresent())
                                .stream())
                .toList();
        return new Status(
                BuildInfo.version(),
                cluster.map(SettingsAdministration::toJson).orElse(null),
                raft(metadata.status(), sessions.live()),
                nodes,
                sessions(sessions),
                new Status.Counts(
                        counts.objects(),
                        counts.blobs(),
                        counts.chunks(),
                        counts.deadBlobs(),
                        counts.freed(),
                        counts.pending(),
                        counts.repairs() + copiesOnLost(nodes)),
                space,
                stored.history().totals(),
                workers.stream().anyMatch(WorkerStatus::reportsUnreadableData)
                        ? survives.withUnreadableData()
                        : survives,
                stripes(stored.stripes()),
                stored.recode(),
                stored.backup(),
                RebuildReport.of(
                                stored.rebuild(),
                                nodes,
                                stored.stripes().missingShards(),
                                workers.stream().anyMatch(WorkerStatus::healsNothing),
                                clock.instant())
                        .orElse(null),
                SurvivalReader.nodesWithVoters(stored.survival(), nodes),
                workers,
                certificate.get().orElse(null),
                cluster.isPresent() ? null : NOT_INITIALIZED,
                obstacles(cluster),
                warnings,
                cluster.map(state -> ClassReport.of(state.settings(), nodes, space, stored.survival()))
                        .orElse(List.of()));
    }

    /** A full metadata disk prevents uploads. The process stays ready, so that it still receives reads and deletes. */
    private List<String> obstacles(Optional<ClusterState> cluster) {
        Optional<String> shortage = metadata.shortage()
                .map(reason -> "this process rejects new data, but still serves reads and deletes: " + reason);
        return Stream.concat(notReadyReasons(clusterProblem(cluster)).stream(), shortage.stream())
                .toList();
    }

    private static StripeStatus stripes(Query.StripeCounts counts) {
        return new StripeStatus(
                counts.bytesByScheme().entrySet().stream()
                        .collect(Collectors.toMap(scheme -> scheme.getKey().toString(), Map.Entry::getValue)),
                counts.parityBytes(),
                counts.missingShards());
    }

    /** Returns warnings about risks of data loss and about partial outages. */
    private Stream<StatusWarning> warnings(int copies, boolean coded, List<NodeStatus> nodes, Stored stored) {
        List<URI> urls = nodes.stream()
                .filter(node -> !node.wasRemoved())
                .map(node -> URI.create(node.url()))
                .toList();
        Set<String> voters = metadata.status().voters();
        Optional<String> singleVoter = voters.size() == 1 && voters.stream().allMatch(PeerIds::isLocal)
                ? Optional.of(SingleVoterRisk.LOCAL_PEER_WARNING)
                : SingleVoterRisk.risk(voters.size(), copies, coded, urls)
                        .map(risk -> risk + ". " + SingleVoterRisk.remedy(listedDisks));
        Optional<String> diskLoss =
                DiskLossRisk.warning(copies, coded, nodes, BackupWarnings.hasRecentBackup(stored.backup()));
        RecodeStatus recode = stored.recode();
        Stream<String> export = recode.exportNeeded() ? Stream.of(recode.exportWarning()) : Stream.empty();
        return Stream.of(
                        Stream.concat(singleVoter.stream(), export).map(StatusWarning::other),
                        keys.warnings().stream(),
                        BackupWarnings.warning(stored.backup()).stream().map(StatusWarning::other),
                        diskLoss.stream().map(text -> new StatusWarning(StatusWarning.Kind.DISK_LOSS, text)),
                        localWarnings.apply(nodes).stream().map(StatusWarning::other))
                .flatMap(Function.identity());
    }

    /** Counts the copies on lost nodes separately, because their chunks may not be in the repair queue yet. */
    private static long copiesOnLost(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(node -> node.state().equals("lost"))
                .mapToLong(NodeStatus::copies)
                .sum();
    }

    private Status withoutMetadata(String problem) {
        return Status.withoutMetadata(
                BuildInfo.version(),
                raft(metadata.status(), List.of()),
                work.workers(),
                certificate.get().orElse(null),
                problem,
                notReadyReasons(Optional.of(problem)));
    }

    @Override
    public CompletionStage<Query.BucketSpacePage> bucketSpace(int limit) {
        return reader.read(new Query.ListBucketSpace("", limit));
    }

    @Override
    public CompletionStage<List<PrefixUsage>> prefixUsage(Query.ListPrefixUsage query) {
        return reader.read(query);
    }

    private static Status.Raft raft(RaftStatus status, List<Query.SessionInfo> live) {
        Optional<String> leader =
                status.leader().map(peer -> Command.OpenSession.processOf(peer).toString());
        return new Status.Raft(
                status.peer(),
                status.leader().orElse(null),
                status.term(),
                status.leadingTerm().isPresent(),
                status.appliedIndex(),
                status.committedIndex(),
                status.sessionLive(),
                status.voters().size(),
                live.stream()
                        .filter(session ->
                                leader.filter(session.process()::equals).isPresent())
                        .flatMap(session -> session.url().stream())
                        .map(URI::toString)
                        .reduce((older, newer) -> newer)
                        .orElse(null));
    }

    private static Status.Sessions sessions(Query.Sessions sessions) {
        return new Status.Sessions(
                sessions.live().stream()
                        .map(session -> new Status.Session(
                                session.id(),
                                session.process(),
                                session.writeMark(),
                                session.readMark(),
                                session.lastRenewed().toString(),
                                session.url().map(URI::toString).orElse(null)))
                        .toList(),
                sessions.live().isEmpty() ? null : sessions.lowestReadMark());
    }

    private static String describeReadFailure(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return "cannot read the metadata: "
                + (cause instanceof FlareException ? String.valueOf(cause.getMessage()) : cause.toString());
    }
}
