package flare.admin.console;

import static flare.admin.console.ConsoleServer.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import flare.Flare;
import flare.admin.console.Browser.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests browsers and S3 clients that are given only the admin port's address. */
@Tag("slow")
class WrongAddressTest {

    @TempDir
    Path directory;

    @Test
    void sendsOnlyBrowsersFromTheRootToTheConsole() throws IOException {
        try (Flare flare = ConsoleServer.withKeys(directory, "")) {
            Page page = new Browser().page(flare.admin(), ROOT_KEY).from("none");

            Browser.Response response =
                    page.send("GET", "/", Map.of("Accept", "text/html,application/xhtml+xml,*/*;q=0.8"), "");
            assertThat(response.status()).isEqualTo(302);
            assertThat(response.header("Location")).isEqualTo("console/");
            assertThat(page.send("GET", "/", Map.of("Accept", "text/html, image/gif, */*; q=.2"), "")
                            .status())
                    .isEqualTo(404);
        }
    }

    @Test
    void tellsAnS3ClientToUseTheS3Port() throws IOException {
        try (Flare flare = ConsoleServer.withKeys(directory, "flare.admin.token = swordfish-swordfish")) {
            Page page = new Browser().page(flare.admin(), ROOT_KEY).from("");
            Map<String, String> signed =
                    Map.of("Authorization", "AWS4-HMAC-SHA256 Credential=key/20270103/us-east-1/s3/aws4_request");

            for (Browser.Response response : List.of(
                    page.send("GET", "/", signed, ""),
                    page.send("PUT", "/photos/a.jpg", signed, "data"),
                    page.get("/photos/a.jpg?X-Amz-Credential=key"))) {
                assertThat(response.status()).isEqualTo(400);
                assertThat(response.text()).contains("<Code>InvalidArgument</Code>", "to the S3 port");
            }
            assertThat(page.send("GET", "/admin/status", signed, "").status()).isEqualTo(401);
            assertThat(page.send("GET", "/health/live", signed, "").status()).isEqualTo(200);
        }
    }
}
