package flare.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigUtil;
import flare.config.Settings;
import flare.http.token.ClusterSecret;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminTokensTest {

    @Test
    void storesTheTokenOnceItsFileCanBeWritten(@TempDir Path directory) throws IOException {
        Settings settings = Settings.load("flare.s3 { root-access-key = root, root-secret-key = a-long-secret }\n"
                + "flare.data-dir = " + ConfigUtil.quoteString(directory.toString()));
        ClusterSecret secret = ClusterSecret.of("k3Jd9sLq0vXb7TfMw2ZhR5yNc8GuE1aP");
        AdminTokens tokens = new AdminTokens(settings, secret, new Launch(true, false, List.of(), Optional.empty()));
        Path file = directory.resolve("admin-token");
        Files.createDirectories(file.resolve("obstacle"));

        tokens.store();
        DurableFiles.deleteTree(file);
        tokens.store();

        assertThat(file).hasContent(secret.adminTokens().getFirst());
    }
}
