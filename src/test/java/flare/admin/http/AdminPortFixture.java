package flare.admin.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.admin.ApiProcess;
import flare.admin.BackgroundWork;
import flare.admin.ClusterDoctor;
import flare.admin.ClusterNodes;
import flare.admin.ClusterStatus;
import flare.admin.ClusterTrace;
import flare.admin.KeyAdministration;
import flare.admin.Locations;
import flare.admin.MetadataReader;
import flare.admin.OtherProcesses;
import flare.admin.PeerCalls;
import flare.admin.ServingCheck;
import flare.admin.SettingsAdministration;
import flare.admin.doctor.Doctor;
import flare.admin.doctor.ReadyCheck;
import flare.admin.identity.IdentityAdministration;
import flare.admin.json.ApplyResult;
import flare.admin.json.DiskStatus;
import flare.admin.json.NodeHealth;
import flare.admin.json.S3Address;
import flare.auth.iam.UserService;
import flare.background.repair.ReadabilityCheck;
import flare.background.worker.BlockingMetadata;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.metadata.InMemoryMetadata;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.object.service.ObjectLocator;
import flare.telemetry.Metrics;
import flare.telemetry.audit.RequestTrace;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** The admin API of an API process, with fake metadata and nodes that a test can make fail. */
abstract class AdminPortFixture {

    static final S3Address S3_ADDRESS = new S3Address(8000, false, null);

    static final AdminAccess LOOPBACK = new AdminAccess(Optional.empty(), true);
    static final AdminAccess TOKEN = new AdminAccess(Optional.of("swordfish"), false);

    static ActorTestKit kit;

    final FixedMetadata metadata = new FixedMetadata();
    final FixedBuckets buckets = new FixedBuckets();
    final List<NodeHealth> health = new ArrayList<>(List.of(
            healthy(1),
            slow(2),
            new NodeHealth(
                    new NodeId(3),
                    false,
                    true,
                    "full",
                    "",
                    10,
                    100,
                    20,
                    7,
                    "",
                    "",
                    Optional.empty(),
                    DiskClass.DEFAULT)));
    final List<String> localReasons = new ArrayList<>();
    final ServingCheck serving = new ServingCheck(
            metadata::status,
            () -> localReasons,
            () -> CompletableFuture.completedStage(List.of()),
            Duration.ofSeconds(30),
            System::nanoTime);
    final Doctor doctor = new Doctor(
            List.of(ReadyCheck.create(() -> CompletableFuture.completedStage(List.of("data-1: its disk failed")))),
            Duration.ofSeconds(5));

    private final IdentityAdministration users =
            identity(new InMemoryMetadata(), Settings.load(), InstantSource.system());
    private final List<Metrics> opened = new ArrayList<>();

    @BeforeAll
    static void startActors() {
        kit = ActorTestKit.create();
    }

    @AfterAll
    static void stopActors() {
        kit.shutdownTestKit();
    }

    @AfterEach
    void closeMetrics() {
        opened.forEach(Metrics::close);
    }

    AdminPort port(AdminAccess access) {
        return portOf(access, process(users));
    }

    AdminPort portOf(AdminAccess access, ApiProcess api) {
        ClusterDoctor alone = new ClusterDoctor(api.status(), doctor, Optional.empty(), Runnable::run);
        ClusterSecret secret = ClusterSecret.of("s".repeat(32));
        ClusterTrace trace = new ClusterTrace(
                new RequestTrace(System::nanoTime),
                new OtherProcesses(api.reader(), new PeerCalls(secret, UUID::randomUUID, "a")),
                secret);
        return new AdminPort(kit.system(), access, api, S3_ADDRESS, alone, exporter(), Optional.of(trace));
    }

    static IdentityAdministration identity(InMemoryMetadata metadata, Settings settings, InstantSource clock) {
        return IdentityAdministration.of(
                new UserService(metadata, Duration.ofSeconds(5)), Optional.empty(), metadata, settings, clock);
    }

    ApiProcess process(IdentityAdministration identity) {
        MetadataReader reader = new MetadataReader(metadata, Duration.ofMillis(200));
        ClusterNodes nodes = new ClusterNodes(
                reader, () -> List.copyOf(health), (node, state) -> CompletableFuture.completedStage(node), 0);
        BackgroundWork work = new IdleWork();
        KeyAdministration keys = FixedKeys.administration();
        return new ApiProcess(
                reader,
                new ClusterStatus(
                        reader,
                        nodes,
                        work,
                        keys,
                        Optional::empty,
                        () -> localReasons,
                        all -> List.of(),
                        false,
                        serving),
                nodes,
                new SettingsAdministration(reader, nodes, CompletableFuture::completedStage),
                work,
                new Locations(this::locate, () -> List.copyOf(health)),
                identity,
                buckets,
                (request, dryRun) -> CompletableFuture.completedStage(new ApplyResult(List.of(), List.of())),
                (request, dryRun) -> CompletableFuture.failedStage(new UnsupportedOperationException("no import")),
                keys,
                () -> {
                    throw new UnsupportedOperationException("no replication");
                },
                () -> {
                    throw new UnsupportedOperationException("no backups");
                },
                new ReadabilityCheck(new BlockingMetadata(reader.metadata(), reader.timeout()), chunks -> Map.of()),
                false);
    }

    /** Fails unless a test overrides it. */
    CompletionStage<ObjectLocator.Page> locate(ObjectLocator.Request question) {
        return CompletableFuture.failedStage(new UnsupportedOperationException("no object to locate: " + question));
    }

    MetricsExporter exporter() {
        return new MetricsExporter(
                metrics(),
                2,
                () -> CompletableFuture.completedStage(
                        List.of(new DiskStatus("a", "full", 40, 100, 7), new DiskStatus("b", "unknown", -1, -1, -1))));
    }

    private Metrics metrics() {
        Metrics metrics = new Metrics();
        opened.add(metrics);
        return metrics;
    }

    HttpResponse get(AdminAccess access, String path) {
        return send(access, HttpRequest.GET(path));
    }

    HttpResponse send(AdminAccess access, HttpRequest request) {
        return await(port(access).handle(request));
    }

    static HttpResponse await(CompletionStage<HttpResponse> response) {
        return response.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
    }

    static String text(HttpResponse response) {
        return response.entity()
                .toStrict(30_000, kit.system())
                .toCompletableFuture()
                .join()
                .getData()
                .utf8String();
    }

    static JsonNode json(HttpResponse response) {
        try {
            return new ObjectMapper().readTree(text(response));
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    static NodeHealth healthy(int node) {
        return usable(node, "");
    }

    private static NodeHealth slow(int node) {
        return usable(node, "reads");
    }

    private static NodeHealth usable(int node, String lags) {
        return new NodeHealth(
                new NodeId(node), true, true, "", lags, 50, 100, 20, 3, "", "", Optional.empty(), DiskClass.DEFAULT);
    }
}
