package flare.node;

import flare.StartFailedException;
import flare.auth.iam.RootAccount;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.config.EncryptionSettings;
import flare.config.NodeSettings;
import flare.config.S3Settings;
import flare.config.Settings;
import flare.http.tls.InvalidCertificateException;
import flare.http.token.ClusterSecret;
import flare.http.token.ClusterSecretCopies;
import flare.http.token.ClusterSecretFile;
import flare.node.process.ShutdownStack;
import flare.object.StaticKeys;
import flare.telemetry.Metrics;
import flare.util.io.DiskCopies;
import flare.util.io.DiskSet;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the cluster secret, the root credentials and the static encryption key. */
final class Secrets {

    private static final Logger LOG = LoggerFactory.getLogger(Secrets.class);
    private static final String FILE = "cluster-secret";

    private Secrets() {}

    /**
     * The cluster secret at startup.
     *
     * @param file the single file that contains it
     * @param copies its copies on the disks in {@code flare.disks}
     */
    record Loaded(ClusterSecret secret, Optional<ClusterSecretFile> file, Optional<ClusterSecretCopies> copies) {

        /** Starts reloading the secret when its files change. */
        void watch(Duration interval, Metrics metrics, ShutdownStack shutdown) {
            file.<Runnable>map(watched -> watched::refresh)
                    .or(() -> copies.map(watched -> watched::refresh))
                    .ifPresent(refresh -> {
                        shutdown.repeat("cluster secret", interval, interval, refresh);
                        metrics.gauge(
                                "flare.cluster.secret.stale",
                                "1 if the cluster secret file has changed but cannot be loaded",
                                () -> isStale() ? 1 : 0);
                    });
            metrics.gauge(
                    "flare.cluster.secret.accepted",
                    "Number of accepted cluster secrets; more than one during a rotation",
                    () -> secret.fingerprints().size());
        }

        private boolean isStale() {
            return file.flatMap(ClusterSecretFile::problem).isPresent()
                    || copies.filter(each -> !each.state().problems().isEmpty()).isPresent();
        }
    }

    /**
     * Loads the configured secret, or else the one generated in the data directory or on the disks. Only a standalone server generates
     * a secret, because no other process would know it.
     */
    static Loaded load(Settings settings, Optional<DiskSet> disks) {
        Loaded loaded = read(settings, disks);
        if (!settings.node().peers().isEmpty()) {
            try {
                loaded.secret().rejectPatterns();
            } catch (IllegalArgumentException e) {
                throw StartFailedException.misconfigured(
                        "Cannot start with flare.peers: " + e.getMessage() + ", and use it on all machines.", e);
            }
        }
        return loaded;
    }

    private static Loaded read(Settings settings, Optional<DiskSet> disks) {
        NodeSettings node = settings.node();
        if (disks.isPresent() && node.isApi() && settings.encryption().keyFile().isEmpty()) {
            rejectLink(settings.encryption().keyFileIn(node.dataDir()), "flare.encryption.key-file");
        }
        try {
            if (node.clusterSecret().isPresent()) {
                return new Loaded(ClusterSecret.of(node.clusterSecret().get()), Optional.empty(), Optional.empty());
            }
        } catch (IllegalArgumentException e) {
            throw StartFailedException.misconfigured(String.valueOf(e.getMessage()), e);
        }
        if (disks.isPresent() && node.clusterSecretFile().isEmpty()) {
            ClusterSecretCopies copies = onDisks(settings, new DiskCopies(disks.get(), FILE));
            return new Loaded(copies.secret(), Optional.empty(), Optional.of(copies));
        }
        ClusterSecretFile file = readClusterSecret(node.clusterSecretFile().orElseGet(() -> ownFile(settings)));
        return new Loaded(file.secret(), Optional.of(file), Optional.empty());
    }

    /** Loads the secret from the disks. If they have none, stores the secret of the data directory or a new one. */
    private static ClusterSecretCopies onDisks(Settings settings, DiskCopies copies) {
        Path previous = settings.node().dataDir().toAbsolutePath().resolve(FILE);
        try {
            Optional<ClusterSecretCopies> stored = ClusterSecretCopies.open(copies);
            if (stored.isPresent()) {
                return stored.get();
            }
            rejectLink(previous, "flare.cluster-secret-file");
            Optional<DiskCopies.Content> existing =
                    isReachable(previous) ? copies.readOther(previous) : Optional.empty();
            return ClusterSecretCopies.create(
                    copies, existing.map(ClusterSecretCopies::text).orElseGet(() -> generate(settings)));
        } catch (IOException e) {
            throw new StartFailedException(
                    "Cannot keep the cluster secret on the disks: " + IoReason.of(e)
                            + ". Correct this, or set flare.cluster-secret-file.",
                    e);
        } catch (IllegalArgumentException e) {
            throw StartFailedException.misconfigured(e.getMessage() + ". Correct " + previous + ".", e);
        }
    }

    /**
     * Returns false if the file does not exist or its directory is closed to this user. The latter is normal, because a
     * server with disks does not need its working directory. Throws after an I/O error.
     */
    private static boolean isReachable(Path file) throws IOException {
        try {
            Files.readAttributes(file, BasicFileAttributes.class);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        } catch (AccessDeniedException e) {
            LOG.warn("No permission to look for an earlier cluster secret in {}, so it is not used", file.getParent());
            return false;
        } catch (IOException e) {
            // The JDK has no exception type for a path that leads through a file.
            for (Path parent = file.getParent(); parent != null; parent = parent.getParent()) {
                if (Files.isRegularFile(parent)) {
                    return false;
                }
            }
            throw e;
        }
    }

    /** Rejects a link that an operator made to keep a secret off the data disks, instead of copying its target there. */
    private static void rejectLink(Path file, String setting) {
        if (Files.isSymbolicLink(file)) {
            throw StartFailedException.misconfigured(
                    file + " is a symbolic link, and flare.disks would copy its target to every disk. Set " + setting
                            + " to the link's target, or replace the link with the file itself.",
                    null);
        }
    }

    /** Returns the secret file in the data directory, which the first start creates. */
    private static Path ownFile(Settings settings) {
        Path own = settings.node().dataDir().toAbsolutePath().resolve(FILE);
        try {
            DurableFiles.rejectDanglingLink(own);
            if (Files.notExists(own)) {
                // Sync the secret, so that a crash cannot lose a secret that is already in use.
                DurableFiles.replacePrivate(own, (generate(settings) + "\n").getBytes(StandardCharsets.US_ASCII));
            }
            return own;
        } catch (IOException e) {
            throw new StartFailedException("Cannot create the cluster secret: " + IoReason.of(e), e);
        }
    }

    /** Reads the cluster secret file. Throws {@link StartFailedException} if it is unreadable or invalid. */
    static ClusterSecretFile readClusterSecret(Path path) {
        try {
            return new ClusterSecretFile(path);
        } catch (IOException e) {
            throw unreadable("flare.cluster-secret-file", path, e);
        } catch (IllegalArgumentException e) {
            throw StartFailedException.misconfigured(e.getMessage() + ". Correct " + path + ".", e);
        }
    }

    /**
     * Returns the root credentials, or empty if none are set. Throws {@link StartFailedException} if they are invalid.
     */
    static Optional<RootAccount> root(S3Settings settings) {
        return root(settings, setting -> setting);
    }

    /** @param sourceOf returns the name under which the operator has given a setting, for error messages */
    static Optional<RootAccount> root(S3Settings settings, UnaryOperator<String> sourceOf) {
        if (!settings.hasCredentials()) {
            return Optional.empty();
        }
        String secret = settings.rootSecretKey()
                .orElseGet(() -> readSecret(
                        "flare.s3.root-secret-key-file",
                        settings.rootSecretKeyFile().orElseThrow()));
        String secretSetting =
                "flare.s3.root-secret-key" + (settings.rootSecretKey().isPresent() ? "" : "-file");
        return Optional.of(new RootAccount(
                parse(
                        sourceOf.apply("flare.s3.root-access-key"),
                        () -> new AccessKeyId(settings.rootAccessKey().orElseThrow())),
                parse(sourceOf.apply(secretSetting), () -> SecretKey.of(secret))));
    }

    /** Returns the static keys, or empty if none are set. Throws {@link StartFailedException} if they are invalid. */
    static Optional<StaticKeys> staticKeys(EncryptionSettings settings, UnaryOperator<String> sourceOf) {
        String source = sourceOf.apply(
                "flare.encryption.static-key" + (settings.staticKey().isPresent() ? "" : "-file"));
        return settings.staticKey()
                .or(() -> settings.staticKeyFile().map(file -> readSecret(source, file)))
                .map(text -> parse(source, () -> StaticKeys.parse(text)));
    }

    private static <T> T parse(String source, Supplier<T> credential) {
        try {
            return credential.get();
        } catch (IllegalArgumentException e) {
            throw StartFailedException.misconfigured("Invalid " + source + ": " + e.getMessage(), e);
        }
    }

    /** Warns if the root secret file has several lines, because clients may then be using only one of them as the secret. */
    static void warnOfUnexpectedContent(Path rootSecretFile) {
        try {
            if (Files.isRegularFile(rootSecretFile)
                    && SecretFile.read(rootSecretFile).lines().count() > 1) {
                LOG.warn(
                        "{} has several lines, and all of them are used as the secret key. Remove every "
                                + "line except the key.",
                        rootSecretFile);
            }
        } catch (IOException e) {
            LOG.debug("Cannot read {} again", rootSecretFile, e);
        }
    }

    private static String readSecret(String setting, Path path) {
        try {
            return SecretFile.read(path);
        } catch (IOException e) {
            throw unreadable(setting, path, e);
        }
    }

    /**
     * Creates the startup failure for an unreadable file. Only a permission error counts as a misconfiguration, which
     * tells a supervisor not to retry. Other errors may resolve themselves: after a reboot, a disk may be mounted late,
     * or an agent may not have written the secret yet.
     */
    static StartFailedException unreadable(String setting, Path path, IOException failure) {
        String message = setting + ": " + SecretFile.explain(path, failure);
        return failure instanceof AccessDeniedException
                ? StartFailedException.misconfigured(message, failure)
                : new StartFailedException(message, failure);
    }

    /**
     * Converts a certificate error into a startup failure. An invalid certificate does not count as a misconfiguration,
     * because the cause may be a system clock that has not been set yet.
     */
    static StartFailedException certificateError(String setting, InvalidCertificateException error) {
        if (error.getCause() instanceof FileSystemException failure && failure.getFile() != null) {
            return unreadable(setting, Path.of(failure.getFile()), failure);
        }
        return new StartFailedException(setting + ": " + error.getMessage(), error);
    }

    private static boolean isWholeCluster(Settings settings) {
        NodeSettings node = settings.node();
        return node.isApi()
                && node.isData()
                && node.dataNodes().isEmpty()
                && settings.raft().peers().isEmpty();
    }

    private static String generate(Settings settings) {
        if (!isWholeCluster(settings)) {
            throw StartFailedException.misconfigured(
                    "flare.cluster-secret is not set: all processes of a cluster need the same "
                            + "secret. Set FLARE_CLUSTER_SECRET or FLARE_CLUSTER_SECRET_FILE.",
                    null);
        }
        return ClusterSecret.randomText(new SecureRandom());
    }
}
