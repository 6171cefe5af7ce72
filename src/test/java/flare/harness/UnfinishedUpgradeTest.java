package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.Flare;
import flare.cli.FlareCommand;
import flare.metadata.FeatureLevel;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A store at feature level 12, whose state machine neither applies a bucket's rules to stored objects nor records downtime. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnfinishedUpgradeTest {
    private static final String REMEDY = "feature-level=" + FeatureLevel.SUPPORTED;
    private static final String ENCRYPTION = """
            <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>
            </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>""";

    private static Flare flare;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        GoldenStore.LEVEL_12_DISKS.unpack(directory);
        flare = GoldenStore.LEVEL_12_DISKS.start(directory, Map.of());
    }

    @AfterAll
    static void stop() {
        flare.close();
    }

    @Test
    void refusesARenameOrForkOfAnObjectThatLacksTheBucketsEncryption() throws Exception {
        send("PUT", "/plain", "", Map.of());
        send("PUT", "/plain/a", "text", Map.of());
        assertThat(rename("plain", "a", "b")).startsWith("200");
        assertThat(run("bucket fork plain plain-fork")).startsWith("0");
        send("PUT", "/plain?encryption", ENCRYPTION, Map.of());

        assertThat(run("bucket fork plain encrypted-fork")).startsWith("1").contains(REMEDY);
        assertThat(rename("plain", "b", "c")).startsWith("400").contains("not encrypted");
    }

    @Test
    void refusesToSelectChangesByUser() throws Exception {
        send("PUT", "/authors", "", Map.of());
        assertThat(run("history enable authors --keep 1d")).startsWith("0");
        assertThat(send("PUT", "/authors/a", "text", Map.of())).startsWith("200");

        assertThat(run("history list authors")).containsPattern("created .* client ");
        assertThat(run("history list authors --user root")).startsWith("1").contains(REMEDY);
        assertThat(run("history restore authors --at now --user root"))
                .startsWith("1")
                .contains(REMEDY);
    }

    @Test
    void refusesARenameThatWouldKeepABlockedGrant() throws Exception {
        send("PUT", "/shared", "", Map.of("x-amz-object-ownership", "ObjectWriter"));
        send("DELETE", "/shared?publicAccessBlock", "", Map.of());
        assertThat(send("PUT", "/shared/a", "text", Map.of("x-amz-acl", "public-read")))
                .startsWith("200");
        send("PUT", "/shared?publicAccessBlock", """
                <PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls></PublicAccessBlockConfiguration>""", Map.of());

        assertThat(rename("shared", "a", "b")).contains(REMEDY);
    }

    @Test
    void refusesAnImportThatWouldMissTheDefaultRetention() throws Exception {
        send("PUT", "/retaining", "", Map.of("x-amz-bucket-object-lock-enabled", "true"));
        send("PUT", "/retaining?flare-import", "<Import><Source>store</Source></Import>", Map.of());
        assertThat(send("PUT", "/retaining/a", "text", imported(""))).startsWith("200");
        send("PUT", "/retaining?object-lock", """
                <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>
                <Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>""", Map.of());

        assertThat(send("PUT", "/retaining/b", "text", imported("&mode=GOVERNANCE&until=32472144000000")))
                .startsWith("200");
        assertThat(send("PUT", "/retaining/c", "text", imported(""))).contains(REMEDY);
        String upload = "/retaining/d?uploadId="
                + GoldenServer.all("UploadId", send("POST", "/retaining/d?uploads", "", Map.of()))
                        .get(0);
        send("PUT", upload + "&partNumber=1", "text", Map.of());
        assertThat(send("POST", upload, """
                <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>1cb251ec0d568de6a929b520c4aed8d1</ETag></Part>
                </CompleteMultipartUpload>""", imported(""))).contains(REMEDY);
    }

    /** The store was down from the time at which the fixture was written. */
    @Test
    @Order(Integer.MAX_VALUE)
    void confirmsTheDowntimeOfTheUpgradeOnceItIsFinished() {
        assertThat(run("metadata confirm-time --yes " + LocalDate.now(ZoneOffset.UTC)))
                .startsWith("1")
                .contains(REMEDY);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> run("settings set " + REMEDY).startsWith("0"));

        assertThat(run("metadata confirm-time " + LocalDate.now(ZoneOffset.UTC).plusDays(3)))
                .startsWith("1")
                .contains("Correct the servers' clocks");
        assertThat(run("metadata confirm-time " + LocalDate.now(ZoneOffset.UTC)))
                .startsWith("2")
                .contains("end locks", "--yes");
        String first = run("metadata confirm-time --yes " + LocalDate.now(ZoneOffset.UTC));
        String second = run("metadata confirm-time --yes " + LocalDate.now(ZoneOffset.UTC));
        assertThat(first).startsWith("0 Downtime that now counts toward expiry").isNotEqualTo(second);
        assertThat(second).containsPattern("expiry: 0 ?m?s");
    }

    private static Map<String, String> imported(String lock) {
        return Map.of("x-amz-flare-replica", "provenance=imported&time=1500000000123&id=null" + lock);
    }

    private static String rename(String bucket, String from, String to) throws Exception {
        return send("PUT", "/" + bucket + "/" + to + "?renameObject", "", Map.of("x-amz-rename-source", from));
    }

    /** Returns the status and the body. */
    private static String send(String method, String target, String body, Map<String, String> headers)
            throws Exception {
        HttpResponse<String> response =
                new GoldenServer(flare.objects()).answer(Optional.of(GoldenServer.ROOT), method, target, body, headers);
        return response.statusCode() + " " + response.body();
    }

    /** Returns the exit status and the output. */
    private static String run(String command) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status = FlareCommand.create()
                .setOut(writer)
                .setErr(writer)
                .execute((command + " --admin " + flare.admin()).split(" ", -1));
        return status + " " + output;
    }
}
