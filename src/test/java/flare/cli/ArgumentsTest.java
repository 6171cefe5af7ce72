package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArgumentsTest {

    @Test
    void anArgumentThatStartsWithAnAtSignIsNotReplacedByAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("words"), "--help");
        StringWriter err = new StringWriter();

        int status = FlareCommand.create().setErr(new PrintWriter(err, true)).execute("status", "@" + file);

        assertThat(status).isEqualTo(2);
        assertThat(err.toString()).contains("@" + file);
    }
}
