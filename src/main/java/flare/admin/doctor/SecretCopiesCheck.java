package flare.admin.doctor;

import flare.http.token.ClusterSecretCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks that every healthy disk has the cluster secret, and that other users cannot read the copies. */
public final class SecretCopiesCheck {

    private static final String SUBJECT = "flare.disks";

    private SecretCopiesCheck() {}

    public static Check create(ClusterSecretCopies copies) {
        return Check.of(SecretCheck.NAME, () -> run(copies));
    }

    private static CompletionStage<List<Finding>> run(ClusterSecretCopies copies) {
        ClusterSecretCopies.State state = copies.state();
        String text = SecretCheck.describe(copies.secret()) + "; copies on the disks: "
                + state.stored().size();
        List<Finding> findings = new ArrayList<>();
        state.problems()
                .forEach(problem -> findings.add(Finding.warn(
                        SecretCheck.NAME,
                        SUBJECT,
                        text + "; a copy is unusable: " + problem,
                        "Make the file and its directory accessible to the server, or delete the file. "
                                + "Flare then writes a new copy")));
        state.exposed()
                .forEach(file -> findings.add(Finding.warn(
                        SecretCheck.NAME,
                        file.toString(),
                        text + "; the permissions are too open, only its owner needs to read the file",
                        "Run 'chmod 600 " + file + "'. If others may have read the secret, change it "
                                + "(docs/security.md, Change the cluster secret)")));
        return CompletableFuture.completedFuture(
                findings.isEmpty() ? List.of(Finding.ok(SecretCheck.NAME, SUBJECT, text)) : findings);
    }
}
