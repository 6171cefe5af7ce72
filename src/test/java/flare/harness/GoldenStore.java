package flare.harness;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.ConfigUtil;
import flare.Flare;
import flare.auth.oidc.MockProvider;
import flare.config.Settings;
import flare.harness.GoldenServer.Scheme;
import flare.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The archives in {@code src/test/resources/flare/harness}. Each holds the directories of a server that was killed.
 * {@link GoldenWriter} writes them, and the README next to them says which commit wrote what.
 */
enum GoldenStore {
    LEVEL_1("0.1.0", 1),
    LEVEL_2("5fea186", 2),
    LEVEL_4("level-4", 4),
    LEVEL_6("level-6", 6),
    LEVEL_7("level-7", 7),
    LEVEL_8("level-8", 8),
    LEVEL_9("level-9", 9),
    LEVEL_10("level-10", 10),
    LEVEL_11("level-11-final", 11),
    LEVEL_11_DISKS("1c16713a-disks", 11, Part.SIX_DISKS, Part.LOGINS, Part.SESSIONS),
    LEVEL_11_REVOKED("be222317-level-11", 11, Part.LOGINS, Part.REVOCATION_TIMES, Part.SESSIONS),
    LEVEL_12_DISKS(
            "be222317-disks",
            12,
            Part.SIX_DISKS,
            Part.LOGINS,
            Part.REVOCATION_TIMES,
            Part.SESSIONS,
            Part.HISTORY,
            Part.NAMED_KEYS),
    LEVEL_13("level-13", 13, Part.LOGINS, Part.REVOCATION_TIMES);

    /** Contents that do not follow from the feature level. */
    enum Part {
        /** Listed disks with the defaults of such a server: its coding, five voters, and the secrets on the disks. */
        SIX_DISKS,
        /** The users of {@link GoldenLogins}. */
        LOGINS,
        /** The version that revoked the logins recorded when it did so. */
        REVOCATION_TIMES,
        /** The credentials of {@link GoldenSessions}. */
        SESSIONS,
        /** The buckets of {@link GoldenHistory}. */
        HISTORY,
        /** The bucket and keys of {@link GoldenKeys}. */
        NAMED_KEYS
    }

    private static final int DISKS = 6;
    /** Enough for the Raft peers on all disks. */
    private static final int RAFT_PORTS = 4 * DISKS;

    private final String name;
    private final int level;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Part> parts;

    GoldenStore(String name, int level, Part... parts) {
        this.name = name;
        this.level = level;
        this.parts = List.of(parts);
    }

    String archive() {
        return "server-" + name + ".zip";
    }

    int level() {
        return level;
    }

    boolean has(Part part) {
        return parts.contains(part);
    }

    Scheme scheme() {
        return has(Part.SIX_DISKS) ? new Scheme("auto", "4+2") : new Scheme("2+1", "2+1");
    }

    void unpack(Path directory) throws IOException {
        Files.createDirectories(directory);
        try (InputStream stored = GoldenStore.class.getResourceAsStream(archive())) {
            GoldenServer.unpack(Objects.requireNonNull(stored, archive()), directory);
        }
    }

    /** Starts this build in this JVM. */
    Flare start(Path directory, Map<String, String> moreSettings) {
        Map<String, String> settings = new HashMap<>(testSettings(moreSettings));
        settings.putAll(Map.of(
                "flare.data-dir", directory.toString(),
                "flare.http.port", "0",
                "flare.admin.port", "0",
                "flare.data.port", "0",
                // With port 0, the peers would return to their recorded ports, which other tests may need.
                "flare.raft.port", Integer.toString(FreePorts.run(RAFT_PORTS))));
        String text = settings.entrySet().stream()
                .map(setting -> setting.getKey() + " = " + ConfigUtil.quoteString(setting.getValue()) + "\n")
                .collect(joining());
        String disks = disks(directory).stream().map(ConfigUtil::quoteString).collect(joining(", "));
        return Flare.start(Settings.load(text + "flare.disks = [" + disks + "]"));
    }

    /** Creates a process of this build without starting it. */
    ServerProcess process(Path directory, Map<String, String> moreSettings) {
        ServerProcess server = bareProcess(directory);
        testSettings(moreSettings).forEach(server::set);
        return server;
    }

    /** Creates a process with only the store's directories and secrets. */
    ServerProcess bareProcess(Path directory) {
        ServerProcess server =
                new ServerProcess("golden", directory).withPortsForDisks(DISKS).arguments(disks(directory));
        secrets().forEach(server::set);
        return server;
    }

    /** Returns the settings for the logins of {@link GoldenLogins}. */
    static Map<String, String> providerSettings(MockProvider provider) {
        return Map.of(
                "flare.oidc.corp.issuer",
                provider.issuer(),
                "flare.oidc.corp.audience",
                MockProvider.CLIENT_ID,
                "flare.oidc.corp.policy-claim",
                "policy");
    }

    /** Checks all objects and settings, and changes none of them. */
    void assertWhole(URI objects, URI admin) throws Exception {
        GoldenServer server = new GoldenServer(objects);
        server.assertIntact();
        if (level >= 4) {
            server.assertLevel4Intact();
        }
        if (level >= 7) {
            server.assertLevel7Intact(admin, scheme());
        } else if (level == 6) {
            server.assertLevel6Intact(admin, scheme());
        }
        if (level >= 8) {
            server.assertLevel8Intact(admin);
        }
        if (level >= 9) {
            server.assertLevel9Intact(admin);
        }
        if (level >= 10) {
            new GoldenImport(server).assertIntact();
        }
        if (level >= 11) {
            new GoldenEvents(objects, admin).assertIntact();
        }
        if (level >= 13) {
            new GoldenGrants(admin).assertIntact();
        }
        if (has(Part.HISTORY)) {
            new GoldenHistory(server, admin).assertIntact();
        }
        if (has(Part.NAMED_KEYS)) {
            new GoldenKeys(server, admin).assertIntact();
        }
    }

    private List<String> disks(Path directory) {
        return IntStream.rangeClosed(1, has(Part.SIX_DISKS) ? DISKS : 0)
                .mapToObj(number -> directory.resolve("disk" + number).toString())
                .toList();
    }

    private Map<String, String> secrets() {
        Map<String, String> secrets = new HashMap<>(
                Map.of("flare.s3.root-access-key", "root", "flare.s3.root-secret-key", GoldenServer.ROOT_SECRET));
        if (!has(Part.SIX_DISKS)) {
            secrets.put("flare.cluster-secret", Topology.SECRET);
        }
        return secrets;
    }

    private Map<String, String> testSettings(Map<String, String> more) {
        Map<String, String> settings = secrets();
        settings.putAll(Map.of(
                "flare.repair.interval", "200ms",
                // The stores contain a multipart upload, which must not expire as they age.
                "flare.repair.upload-max-age", "36500d",
                "flare.session.renew-every", "500ms",
                "flare.session.expire-after", "3s"));
        settings.putAll(more);
        return settings;
    }
}
