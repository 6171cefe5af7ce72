package flare.cli.backup;

import flare.admin.json.BackupRequest;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.Text;
import flare.sync.backup.BlobFetch;
import flare.sync.backup.files.BackupKey;
import flare.sync.backup.files.Location;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that go with the destination of whole-store backups. */
public final class DestinationOptions {

    static final String DESCRIPTION = "A directory, or https://HOST/BUCKET/PREFIX. For a bucket, set"
            + " FLARE_BACKUP_ACCESS_KEY and FLARE_BACKUP_SECRET_KEY.";

    private static final int MAX_KEY_BYTES = 64 * 1024;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            defaultValue = "${env:FLARE_BACKUP_KEY_FILE}",
            description = "The backup key (default: FLARE_BACKUP_KEY_FILE). Making a backup needs only FILE.pub, and"
                    + " only the first time.")
    private @Nullable Path keyFile;

    @Option(names = "--ca-file", paramLabel = "FILE", description = "The certificate authority of the S3 store.")
    private @Nullable Path caFile;

    Location location(String destination) {
        try {
            boolean isBucket = Location.isUrl(destination);
            return new Location(
                    isBucket
                            ? destination
                            : Path.of(destination).toAbsolutePath().toString(),
                    isBucket ? variable("FLARE_BACKUP_ACCESS_KEY") : null,
                    isBucket ? variable("FLARE_BACKUP_SECRET_KEY") : null,
                    caFile == null ? null : caFile.toAbsolutePath().toString());
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(ExitCode.USAGE, "Invalid destination: " + e.getMessage() + ".");
        }
    }

    private static @Nullable String variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .map(SecretFile::clean)
                .filter(value -> !value.isEmpty())
                .orElse(null);
    }

    private Optional<BackupKey> key() {
        if (keyFile == null) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(keyFile)) {
            return Optional.of(BackupKey.parse(SecretFile.decodeLeniently(in.readNBytes(MAX_KEY_BYTES))));
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.USAGE, SecretFile.explain(keyFile, e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(ExitCode.USAGE, keyFile + " is not a backup key: " + e.getMessage() + ".");
        }
    }

    @Nullable
    String publicKey(AdminConnection server) {
        Optional<BackupKey> key = key();
        if (key.filter(BackupKey::hasPrivateHalf).isPresent()) {
            server.err()
                    .println(
                            "flare: warning: " + keyFile + " is the private key. Only its public half is sent. Keep the"
                                    + " file away from the servers, so that it survives their loss.");
        }
        return key.map(BackupKey::publicPem).orElse(null);
    }

    BackupKey privateKey() {
        return key().filter(BackupKey::hasPrivateHalf)
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.USAGE,
                        keyFile == null
                                ? "Reading a backup needs its private key. Add --key FILE."
                                : keyFile + " has only the public half of the key. Pass the file without .pub."));
    }

    /** Returns the body of an admin call. It refuses to send a secret over a connection that others could read. */
    AdminConnection.Body request(
            AdminConnection server,
            @Nullable String destination,
            @Nullable String key,
            RunOptions run,
            long intervalSeconds) {
        Optional<Location> location = Optional.ofNullable(destination).map(this::location);
        boolean hasSecret = location.map(Location::secretKey).isPresent() || (key != null && key.contains("PRIVATE"));
        if (hasSecret && !AdminConnection.isPrivate(server.url())) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    "This command would send a secret key unencrypted to " + server.url()
                            + ". Run it on that machine.");
        }
        return AdminConnection.Body.json(new BackupRequest(
                location.map(Location::address).orElse(null),
                location.map(Location::accessKey).orElse(null),
                location.map(Location::secretKey).orElse(null),
                location.map(Location::caFile).orElse(null),
                key,
                run.keep,
                run.bytesPerSecond(),
                intervalSeconds,
                run.startOver));
    }

    /** Asks the server to replace its unreadable data with that in the newest backup. */
    public void repair(AdminConnection server, String destination) {
        byte[] response = server.postAndWait(
                "/admin/backup/repair",
                request(server, destination, privateKey().privatePem(), new RunOptions(), 0));
        BlobFetch.Result result = server.read(response, BlobFetch.Result.class);
        server.printText(out -> {
            result.damage().forEach(problem -> out.println("backup: " + problem));
            out.println("Fetched " + (result.found() - result.left()) + " of "
                    + Text.count(result.found(), "unreadable blob") + " from the backup");
        });
    }
}
