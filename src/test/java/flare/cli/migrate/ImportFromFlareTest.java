package flare.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import flare.cli.migrate.ImportServer.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ImportFromFlareTest {
    private static final Pattern FIELD =
            Pattern.compile("<(Key|VersionId|IsLatest|LastModified|ETag|Size|UserMetadata|UserTags)>.*?</\\1>");

    @Test
    void copiesAChangingBucketAndFinishesIt(@TempDir Path directory) {
        try (ImportServer source = new ImportServer(directory.resolve("source"));
                ImportServer target = new ImportServer(directory.resolve("target"))) {
            source.send("PUT", "/vault", "", "x-amz-bucket-object-lock-enabled", "true");
            String first = source.send("PUT", "/vault/page", "first")
                    .header("x-amz-version-id")
                    .orElseThrow();
            source.send("DELETE", "/vault/page", "");
            source.send("PUT", "/vault/page", "x".repeat(300_000), "x-amz-server-side-encryption", "AES256");
            source.send("PUT", "/vault/a/../b//c%20d", "odd", "x-amz-tagging", "a=1%2B1", "x-amz-meta-color", "red");
            source.send("PUT", "/vault/empty", "", "x-amz-object-lock-legal-hold", "ON");
            run(source, target);
            assertThat(listing(target)).contains("<Key>page</Key>").isEqualTo(listing(source));
            assertThat(target.send("GET", "/vault/page?versionId=" + first, "").text())
                    .isEqualTo("first");
            assertThat(run(source, target)).doesNotContain("Changes").containsPattern("vault +5 +\\S+ KiB +0 +0 +0");

            source.send("DELETE", "/vault/page?versionId=" + first, "");
            source.send("PUT", "/vault/page?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
            source.send("PUT", "/vault?object-lock", """
                    <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                    <Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>""");
            source.send("PUT", "/vault/page", "locked");
            assertThat(run(source, target, "--final", "--remove", "--verify-bytes"))
                    .contains("The import is finished");
            assertThat(listing(target)).isEqualTo(listing(source));
            assertThat(target.send("GET", "/vault?object-lock", "").text()).contains("GOVERNANCE");
            assertThat(run(source, target, "--final")).doesNotContain("Changes");

            source.send("PUT", "/vault/late", "late");
            assertThat(target.importFrom(source.url()).output()).contains("was finished earlier");
        }
    }

    @Test
    void raisesARetentionToComplianceMode(@TempDir Path directory) {
        try (ImportServer source = new ImportServer(directory.resolve("source"));
                ImportServer target = new ImportServer(directory.resolve("target"))) {
            source.send("PUT", "/vault", "", "x-amz-bucket-object-lock-enabled", "true");
            source.send("PUT", "/vault/page", "text");
            source.send("PUT", "/vault/page?retention", retention("GOVERNANCE", 2090));
            run(source, target);
            source.send(
                    "PUT",
                    "/vault/page?retention",
                    retention("COMPLIANCE", 2095),
                    "x-amz-bypass-governance-retention",
                    "true");

            run(source, target, "--final");

            assertThat(target.send("GET", "/vault/page?retention", "").text()).contains("COMPLIANCE", "2095");
        }
    }

    @Test
    void obeysTheRulesOfAnExistingBucket(@TempDir Path directory) {
        try (ImportServer source = new ImportServer(directory.resolve("source"));
                ImportServer target = new ImportServer(directory.resolve("target"))) {
            source.send("PUT", "/vault", "");
            source.send(
                    "PUT",
                    "/vault?versioning",
                    "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
            source.send("PUT", "/vault/page", "text");
            target.send("PUT", "/vault", "", "x-amz-bucket-object-lock-enabled", "true");
            target.send("PUT", "/vault?object-lock", """
                    <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                    <Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>""");
            target.send("PUT", "/vault?encryption", """
                    <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                    <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>
                    </ServerSideEncryptionConfiguration>""");

            run(source, target);
            assertThat(run(source, target, "--final", "--verify-bytes")).contains("The import is finished");

            var imported = target.send("GET", "/vault/page", "");
            assertThat(imported.header("x-amz-server-side-encryption")).contains("AES256");
            assertThat(imported.header("x-amz-object-lock-mode")).contains("GOVERNANCE");
        }
    }

    private static String retention(String mode, int year) {
        return "<Retention><Mode>" + mode + "</Mode><RetainUntilDate>" + year
                + "-01-01T00:00:00Z</RetainUntilDate></Retention>";
    }

    private static String run(ImportServer source, ImportServer target, String... options) {
        Result result = target.importFrom(source.url(), options);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private static List<String> listing(ImportServer server) {
        return FIELD.matcher(
                        server.send("GET", "/vault?versions&metadata=true", "").text())
                .results()
                .map(MatchResult::group)
                // A download returns the default type, which the replica then stores explicitly.
                .map(field -> field.replace("<content-type>binary/octet-stream</content-type>", ""))
                .toList();
    }
}
