package flare.admin.doctor;

import flare.http.token.ClusterSecret;
import flare.http.token.ClusterSecretFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks that other users cannot read the cluster secret. Anyone who has it can read and delete every chunk. */
public final class SecretCheck implements Check {

    static final String NAME = "cluster secret";

    private final ClusterSecret secret;
    private final Optional<ClusterSecretFile> file;
    private final String user;

    /** @param file the secret's file, or empty if the settings contain the secret itself */
    public SecretCheck(ClusterSecret secret, Optional<ClusterSecretFile> file) {
        this(secret, file, System.getProperty("user.name"));
    }

    SecretCheck(ClusterSecret secret, Optional<ClusterSecretFile> file, String user) {
        this.secret = secret;
        this.file = file;
        this.user = user;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return CompletableFuture.completedFuture(List.of(file.map(this::evaluate)
                .orElseGet(() -> Finding.ok(
                        NAME,
                        "flare.cluster-secret",
                        describe(secret)
                                + "; the secret is not read from a file, so changing it requires a restart"))));
    }

    /** Describes the secrets by fingerprint, which lets operators compare processes without revealing a secret. */
    static String describe(ClusterSecret secret) {
        List<String> fingerprints = secret.fingerprints();
        return "signing with " + fingerprints.get(0)
                + (fingerprints.size() == 1
                        ? ""
                        : ", also accepted: " + String.join(", ", fingerprints.subList(1, fingerprints.size())));
    }

    private Finding evaluate(ClusterSecretFile watched) {
        Path path = watched.file();
        if (watched.problem().isPresent()) {
            return Finding.warn(
                    NAME,
                    path.toString(),
                    describe(secret) + "; the file cannot be loaded: "
                            + watched.problem().get(),
                    "Fix the file, or the next start of this process will fail");
        }
        try {
            Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
            permissions.addAll(Files.getPosixFilePermissions(path));
            boolean byGroup = needsGroupAccess(path);
            Set<PosixFilePermission> others =
                    EnumSet.copyOf(PosixFilePermissions.fromString(byGroup ? "----wxrwx" : "---rwxrwx"));
            others.retainAll(permissions);
            String text = describe(secret) + "; " + PosixFilePermissions.toString(permissions);
            return others.isEmpty()
                    ? Finding.ok(NAME, path.toString(), text)
                    : Finding.warn(
                            NAME,
                            path.toString(),
                            text + ": the permissions are too open, only " + (byGroup ? "its group" : "its owner")
                                    + " needs to read the file",
                            "Run 'chmod " + (byGroup ? "640 " : "600 ") + path
                                    + "'. If others may have read the secret, change it (docs/security.md, Change the"
                                    + " cluster secret)");
        } catch (UnsupportedOperationException e) {
            return Finding.ok(NAME, path.toString(), describe(secret) + "; the file system has no POSIX permissions");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns true if this process can read the file only through its group, because another user owns the file. */
    private boolean needsGroupAccess(Path path) throws IOException {
        boolean unknown = user.equals("?");
        return !unknown
                && !user.equals("root")
                && !user.equals(Files.getOwner(path).getName());
    }
}
