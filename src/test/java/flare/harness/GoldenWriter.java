package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.auth.oidc.MockProvider;
import flare.harness.GoldenStore.Part;
import flare.model.TimeGaps;
import flare.util.io.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Lets a build of Flare write the archive of a {@link GoldenStore}.
 *
 * <pre>GoldenWriter OUTPUT-DIRECTORY STORE [BUILD [NEXT-BUILD]]</pre>
 *
 * A build is a directory that {@code bin/upgrade --build} has created. The default is this build. A second build takes
 * over the store without raising its feature level, and revokes the credentials.
 */
record GoldenWriter(GoldenStore store, Path directory, MockProvider provider) {

    private static final Duration LIMIT = Duration.ofMinutes(10);

    /** Files that a start doesn't need: RocksDB's library, its log (which names the machine), and the random reserve files. */
    private static final Pattern LEFT_OUT =
            Pattern.compile("(.*/)?(native(/.*)?|LOG(\\.old\\..*)?|packs/spare|\\.reserve.*)");

    public static void main(String[] arguments) throws Exception {
        GoldenStore store = GoldenStore.valueOf(arguments[1]);
        List<String> builds = new ArrayList<>();
        for (String build : List.of(arguments).subList(2, arguments.length)) {
            builds.add(Path.of(build, "classes")
                    + File.pathSeparator
                    + Files.readString(Path.of(build, "classpath")).strip());
        }
        if (builds.isEmpty()) {
            builds.add(System.getProperty("java.class.path"));
        }
        Path parent = Files.createTempDirectory("golden");
        Path directory = parent.resolve("server");
        try (MockProvider provider = new MockProvider(Clock.systemUTC())) {
            new GoldenWriter(store, directory, provider).write(builds.get(0), builds.getLast());
        }
        pack(directory, Path.of(arguments[0]).resolve(store.archive()));
        DurableFiles.deleteTree(parent);
    }

    private void write(String firstBuild, String lastBuild) throws Exception {
        try (ServerProcess server = process(firstBuild)) {
            writeData(server);
            URI objects = server.object("/");
            URI admin = server.admin("/");
            GoldenLogins logins = new GoldenLogins(provider, objects, admin);
            GoldenSessions sessions = new GoldenSessions(logins, directory);
            if (store.has(Part.LOGINS)) {
                logins.createUsers();
            }
            if (store.has(Part.SESSIONS)) {
                sessions.issue();
            }
            if (!lastBuild.equals(firstBuild)) {
                server.stop();
                start(server.classPath(lastBuild));
            }
            if (store.has(Part.LOGINS)) {
                logins.revoke();
            }
            if (store.has(Part.SESSIONS)) {
                sessions.revoke();
            }
            assertThat(Admin.featureLevel(admin)).isEqualTo(store.level());
        }
    }

    private void writeData(ServerProcess process) throws Exception {
        URI objects = process.object("/");
        URI admin = process.admin("/");
        GoldenServer server = new GoldenServer(objects);
        int level = store.level();
        if (level >= 13) {
            process.set("flare.http.long-answer-after", "1ms");
        }
        start(process);
        await().atMost(LIMIT).until(() -> Admin.featureLevel(admin) == level);
        server.write(admin);
        if (level >= 13) {
            server.writeAnnouncedVersion();
            // The downtime is stored as a gap in the log time.
            process.unset("flare.http.long-answer-after").stop();
            Sleep.millis(TimeGaps.TOLERANCE.toMillis());
            start(process);
            new GoldenGrants(admin).write();
        }
        // No release had a level from 3 to 10.
        if (level >= 11) {
            server.writeLevel6(admin, store.scheme());
            server.writeLevel7(admin, store.scheme());
            server.writeLevel4(admin);
            server.writeLevel8(admin);
            GoldenIdentities.write(admin);
            new GoldenImport(server).write();
            new GoldenEvents(objects, admin).write();
        }
        if (level >= 12) {
            new GoldenOrdering(objects, admin).write();
        }
        if (store.has(Part.HISTORY)) {
            new GoldenHistory(server, admin).write();
        }
        if (store.has(Part.NAMED_KEYS)) {
            new GoldenKeys(server, admin).write();
        }
    }

    private static void start(ServerProcess server) {
        server.start();
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(
                        () -> assertThat(server.isAlive()).as(server.logTail()).isTrue())
                .until(server::isReady);
    }

    private ServerProcess process(String build) {
        // The store gets more log entries than this, so that it contains both a snapshot and later entries.
        int snapshotEntries = store.level() >= 11 ? 120 : 20;
        ServerProcess server = store.bareProcess(directory)
                .classPath(build)
                .set("flare.chunk-size", GoldenServer.CHUNK_BYTES)
                .set("flare.min-part-size", GoldenServer.CHUNK_BYTES)
                .set("flare.raft.segment-size", "1MiB")
                .set("flare.raft.snapshot-entries", snapshotEntries);
        if (!store.has(Part.SIX_DISKS)) {
            server.set("flare.copies", 2);
        }
        if (store.level() >= 11) {
            GoldenStore.providerSettings(provider).forEach(server::set);
            server.set("flare.oidc.k8s.issuer", provider.issuer()).set("flare.oidc.k8s.audience", "pods");
            if (!store.has(Part.SIX_DISKS)) {
                server.set("flare.coding", store.scheme().setting());
            }
        }
        return server;
    }

    static void pack(Path directory, Path archive) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive), StandardCharsets.UTF_8);
                Stream<Path> found = Files.walk(directory)) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path file : found.sorted().toList()) {
                String name = directory.relativize(file).toString();
                if (name.isEmpty() || LEFT_OUT.matcher(name).matches()) {
                    continue;
                }
                boolean isDirectory = Files.isDirectory(file);
                zip.putNextEntry(new ZipEntry(isDirectory ? name + "/" : name));
                if (!isDirectory) {
                    Files.copy(file, zip);
                }
            }
        }
    }
}
