package flare.cli.local;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import flare.cli.common.CommandFailedException;
import flare.model.text.SyntaxErrors;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.LockFile;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The directory of a local cluster: its plan ({@code cluster.json}), secrets, configuration ({@code conf/}), logs
 * ({@code log/}), process ids ({@code run/}) and each node's data.
 */
final class ClusterDirectory {

    static final String ROOT_ACCESS_KEY = "flare";

    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
    private static final int SECRET_BYTES = 20;
    private static final long TAIL_BYTES = 64 * 1024;
    private static final int TAIL_LINES = 20;

    private final Path root;

    ClusterDirectory(Path root) {
        try {
            this.root = real(root.toAbsolutePath());
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    Path root() {
        return root;
    }

    Path clusterSecret() {
        return root.resolve("cluster-secret");
    }

    Path adminToken() {
        return root.resolve("admin-token");
    }

    Path rootSecret() {
        return root.resolve("root-secret-key");
    }

    Path tls() {
        return root.resolve("tls");
    }

    Path caCertificate() {
        return tls().resolve("ca.crt");
    }

    Path certificate(LocalNode node) {
        return tls().resolve(node.name() + ".crt");
    }

    Path key(LocalNode node) {
        return tls().resolve(node.name() + ".key");
    }

    Path config(LocalNode node) {
        return root.resolve("conf").resolve(node.name() + ".conf");
    }

    Path log(LocalNode node) {
        return root.resolve("log").resolve(node.name() + ".log");
    }

    Path pid(LocalNode node) {
        return root.resolve("run").resolve(node.name() + ".pid");
    }

    /** Returns the marker file that is created when the node first becomes ready. */
    Path ready(LocalNode node) {
        return root.resolve("run").resolve(node.name() + ".ready");
    }

    /** Returns the file that an API node creates at its first start. Without it, the node's Raft state is unusable. */
    Path identity(LocalNode node) {
        return data(node).resolve("meta").resolve("identity");
    }

    Path data(LocalNode node) {
        return root.resolve(node.name());
    }

    /** Returns the stored plan, or empty if the directory has no cluster. */
    Optional<ClusterPlan> plan() {
        Path file = root.resolve("cluster.json");
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(JSON.readValue(Files.readAllBytes(file), ClusterPlan.class));
        } catch (JacksonException e) {
            throw new CommandFailedException(file + " is damaged: " + SyntaxErrors.json(e.getOriginalMessage()), e);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /**
     * Writes all files that the nodes need. The plan is written last, so that a partly written directory is not
     * mistaken for an existing cluster.
     */
    void write(ClusterPlan plan) {
        try {
            for (String name : List.of("conf", "log", "run")) {
                Files.createDirectories(root.resolve(name));
            }
            createSecret(clusterSecret());
            if (plan.network().separatesNodes()) {
                createSecret(adminToken());
                createSecret(rootSecret());
            }
            if (plan.tls()) {
                new NodeKeyFiles(this).create(plan.nodes());
            }
            ConfigText texts = new ConfigText(plan, this);
            replacePrivate(root.resolve("conf").resolve(ConfigText.SHARED), texts.shared());
            for (LocalNode node : plan.nodes()) {
                Files.createDirectories(data(node));
                Files.writeString(config(node), texts.own(node));
            }
            replacePrivate(root.resolve("cluster.json"), JSON.writeValueAsString(plan) + "\n");
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    void markReady(LocalNode node) {
        try {
            if (!Files.exists(ready(node))) {
                Files.createFile(ready(node));
            }
        } catch (IOException e) {
            throw unusable(ready(node), e);
        }
    }

    String readSecret(Path file) {
        try {
            return SecretFile.read(file);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    /** Locks the cluster, so that only one command changes it at a time. */
    LockFile lock() throws IOException {
        Files.createDirectories(root);
        return LockFile.tryAcquire(root.resolve("lock"))
                .orElseThrow(() -> new CommandFailedException("Another 'flare cluster' command is running in " + root));
    }

    /** Returns the last lines of the node's log after {@code offset}, for an error message. */
    String logTail(LocalNode node, long offset) {
        try (RandomAccessFile file = new RandomAccessFile(log(node).toFile(), "r")) {
            long from = Math.max(offset, file.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) Math.max(0, file.length() - from)];
            file.seek(Math.min(from, file.length()));
            file.readFully(bytes);
            List<String> lines =
                    new String(bytes, StandardCharsets.UTF_8).lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "(" + e + ")";
        }
    }

    long logLength(LocalNode node) {
        return log(node).toFile().length();
    }

    /** Creates a random secret. An existing one is kept, because the nodes already use it. */
    static void createSecret(Path file) throws IOException {
        DurableFiles.rejectDanglingLink(file);
        if (!Files.exists(file)) {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            replacePrivate(file, HexFormat.of().formatHex(random) + "\n");
        }
    }

    static void replacePrivate(Path file, String content) throws IOException {
        DurableFiles.replacePrivate(file, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Resolves symbolic links in the existing part of a path, so that a cluster always has the same path. */
    private static Path real(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : real(parent).resolve(path.getName(path.getNameCount() - 1)).normalize();
    }

    static CommandFailedException unusable(Path path, IOException e) {
        return new CommandFailedException("Cannot use " + path + ": " + IoReason.of(e), e);
    }
}
