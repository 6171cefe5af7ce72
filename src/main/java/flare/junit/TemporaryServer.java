package flare.junit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import flare.Flare;
import flare.StartFailedException;
import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.auth.sigv4.Signer;
import flare.auth.sigv4.WireRequest;
import flare.config.Settings;
import flare.node.process.Preloader;
import flare.telemetry.EmbeddedLogging;
import flare.util.DaemonThreads;
import flare.util.io.DurableFiles;
import flare.util.io.IoReason;
import flare.util.io.ScratchSpace;
import flare.util.rocksdb.RocksLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** A server with root credentials, whose directory is deleted when it is closed. */
final class TemporaryServer implements AutoCloseable {

    private static final String ACCESS_KEY = "flare.s3.root-access-key";
    private static final String SECRET_KEY = "flare.s3.root-secret-key";
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private static final String DEFAULTS = """
            flare {
              http.port = 0, admin.port = 0, raft.port = 0, data.port = 0
              data.nodes = 1
              # The disks of laptops and build machines are often almost full.
              data.reserve = 0, raft.reserve = 0
              # A test may leave a download open.
              shutdown-limit = 1s
            }
            """;

    /** For the endpoint {@code http://localhost}, the AWS SDK puts the bucket in the host name. */
    private static final Config LOCALHOST_DOMAIN = ConfigFactory.parseMap(Map.of("flare.s3.domain", "localhost"));

    private final Path directory;
    private final Settings settings;
    private final Flare flare;

    private TemporaryServer(Path directory, Config overrides) {
        this.directory = directory;
        Map<String, String> generated = Map.of(
                "flare.data-dir",
                directory.toString(),
                ACCESS_KEY,
                "flare-test",
                SECRET_KEY,
                UUID.randomUUID().toString());
        Config own = overrides.withFallback(ConfigFactory.parseMap(generated));
        Config withDomain = withDefaults(own.withFallback(LOCALHOST_DOMAIN));
        // The usual domain for websites, web.localhost, would overlap with the default domain.
        boolean servesWebsites =
                !withDomain.getAnyRef("flare.s3.website-domain").equals(List.of());
        this.settings = Settings.of(servesWebsites ? withDefaults(own) : withDomain);
        this.flare = Flare.start(settings);
    }

    private static Config withDefaults(Config config) {
        return config.withFallback(ConfigFactory.parseString(DEFAULTS))
                // The reference.conf of another library may refer to system properties.
                .withFallback(ConfigFactory.systemProperties().withoutPath("flare"))
                .withFallback(ConfigFactory.defaultReferenceUnresolved(Flare.class.getClassLoader()))
                .resolve();
    }

    static TemporaryServer start(Config overrides) {
        EmbeddedLogging.quietFlare();
        EmbeddedLogging.quietLibraries(false);
        Preloader.start();
        DaemonThreads.start("flare-preload", TemporaryServer::preloadRocksLibrary);
        try {
            Path directory = Files.createTempDirectory("flare-junit-");
            try {
                return new TemporaryServer(directory, overrides);
            } catch (RuntimeException | Error e) {
                delete(directory);
                throw e;
            }
        } catch (IOException e) {
            throw new StartFailedException("Cannot create a temporary directory: " + IoReason.of(e), e);
        }
    }

    private static void preloadRocksLibrary() {
        try {
            RocksLibrary.preload(ScratchSpace.parents());
        } catch (IOException e) {
            LoggerFactory.getLogger(TemporaryServer.class).debug("Cannot load RocksDB yet. The server tries again.", e);
        }
    }

    Flare flare() {
        return flare;
    }

    String accessKey() {
        return settings.config().getString(ACCESS_KEY);
    }

    String secretKey() {
        return settings.config().getString(SECRET_KEY);
    }

    String region() {
        return settings.s3().region();
    }

    /** Throws if the server has failed, which explains more than the errors that the test's client would get. */
    void prepareForTest() {
        quietLogging();
        CompletableFuture<Throwable> failure = flare.failure().toCompletableFuture();
        if (failure.isDone()) {
            throw new IllegalStateException("The Flare server has failed", failure.join());
        }
    }

    /** Spring Boot resets the logging configuration when it starts an application. */
    private void quietLogging() {
        EmbeddedLogging.quietFlare();
        EmbeddedLogging.quietLibraries(!settings.node().disks().isEmpty());
    }

    void createBucket(String name) {
        URI endpoint = flare.objects();
        WireRequest signed = new Signer(new AccessKeyId(accessKey()), SecretKey.of(secretKey()), region())
                .presign(
                        new WireRequest("PUT", "/" + name, "", Map.of("host", List.of(endpoint.getAuthority()))),
                        Instant.now(),
                        REQUEST_TIMEOUT);
        try {
            // HttpURLConnection initializes faster than HttpClient.
            HttpURLConnection connection =
                    (HttpURLConnection) endpoint.resolve(signed.rawPath() + "?" + signed.rawQuery())
                            .toURL()
                            .openConnection(Proxy.NO_PROXY);
            try {
                connection.setRequestMethod("PUT");
                connection.setReadTimeout((int) REQUEST_TIMEOUT.toMillis());
                int status = connection.getResponseCode();
                if (status != HttpURLConnection.HTTP_OK) {
                    InputStream body =
                            Objects.requireNonNullElse(connection.getErrorStream(), InputStream.nullInputStream());
                    throw new IOException(
                            "status " + status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8));
                }
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a bucket at " + endpoint + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        quietLogging();
        flare.close();
        delete(directory);
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.deleteTree(directory);
        } catch (IOException e) {
            LoggerFactory.getLogger(TemporaryServer.class).warn("Cannot delete {}: {}", directory, IoReason.of(e));
        }
    }
}
