package flare.sync.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.util.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that restores, forks and replication obey the present rules of the bucket that they write to. */
@Tag("slow")
class DestinationRulesTest extends TwoSitesFixture {
    private static final String ENCRYPTION = "x-amz-server-side-encryption";

    @Test
    void restoreDoesNotPublishAnObjectAfterPublicAclsWereBlocked() throws Exception {
        west.run(0, "history enable " + bucket + " --keep 1d");
        setOwnership("ObjectWriter");
        west.put(path("key"), "text", "x-amz-acl", "public-read");
        assertThat(anonymousStatus("key")).isEqualTo(200);
        west.send("DELETE", path("key"), "");
        west.send(
                "PUT",
                "/" + bucket + "?publicAccessBlock",
                "<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls></PublicAccessBlockConfiguration>");
        String restore = "history restore " + bucket + " --point " + pointBeforeChange(0);

        String output = west.run(0, restore);

        assertThat(anonymousStatus("key")).isEqualTo(403);
        assertThat(west.get(path("key")).text()).isEqualTo("text");
        assertThat(output).contains("1 object came back with fewer grants");
        assertThat(west.run(0, restore)).contains("no differences");
    }

    @Test
    void restoreAndForkWritePlaintextToAnEncryptingBucketOnlyOnRequest() throws IOException {
        west.run(0, "history enable " + bucket + " --keep 1d");
        west.put(path("plain"), "text");
        west.put(path("encrypted"), "text", ENCRYPTION, "AES256");
        west.send("DELETE", path("plain"), "");
        west.send("DELETE", path("encrypted"), "");
        encryptByDefault();
        String point = " --point " + pointBeforeChange(1);
        String restore = "history restore " + bucket + point;

        assertThat(west.run(1, restore))
                .contains("1 object recovered, 1 object rejected", "Not restored: plain", "--ignore-encryption-rules");
        assertThat(west.run(1, "bucket fork " + bucket + " fork-1" + point)).contains("1 object (", ": plain: ");
        assertThat(west.get(path("plain")).status()).isEqualTo(404);

        assertThat(west.run(0, "bucket fork " + bucket + " fork-2 --ignore-encryption-rules" + point))
                .contains("2 objects (");
        assertThat(west.run(0, restore + " --ignore-encryption-rules")).contains("1 object came back unencrypted");
        assertThat(west.get(path("plain")).text()).isEqualTo("text");
    }

    @Test
    void restoredCopiesReturnThroughTwoWayReplicationWithS3Targets() throws IOException {
        west.run(0, "history enable " + bucket + " --keep 1d");
        replicate("--s3 " + west.url, "");
        addTarget(west, bucket, "--s3 " + east.url);
        west.run(0, "replication add " + bucket + " " + bucket);
        east.put(path("a"), "original");
        east.put(path("b"), "original");
        awaitReplication();
        west.send("DELETE", path("a"), "");
        west.put(path("b"), "mistake");
        west.run(0, "replication wait " + bucket + " --timeout 40s");
        String restore = "history restore " + bucket + " --point " + pointBeforeChange(1);

        west.run(0, restore);

        west.run(0, "replication wait " + bucket + " --ignore-failed --timeout 40s");
        assertThat(east.get(path("a")).text()).isEqualTo("original");
        assertThat(east.get(path("b")).text()).isEqualTo("original");
        assertThat(west.run(0, restore)).contains("no differences");
        west.send("DELETE", "/" + bucket + "?replication", "");
    }

    @Test
    void replicaGetsTheEncryptionOfItsDestinationAndNoGrants() throws Exception {
        setOwnership("ObjectWriter");
        encryptByDefault();
        east.send("DELETE", "/" + bucket + "?ownershipControls", "");
        replicate("--flare " + west.url, "");

        east.put(path("key"), "text", "x-amz-acl", "public-read");
        awaitReplication();

        assertThat(west.header(path("key"), ENCRYPTION)).isEqualTo("AES256");
        assertThat(anonymousStatus("key")).isEqualTo(403);
    }

    @Test
    void automaticEncryptionAppliesToRestoresAndRenames() throws IOException {
        Path data = directory.resolve("automatic");
        try (Site site = new Site(data, "")) {
            site.send("PUT", "/plain", "");
            site.run(0, "history enable plain --keep 1d");
            site.put("/plain/kept", "text");
            site.put("/plain/deleted", "text");
            site.send("DELETE", "/plain/deleted", "");
        }
        String key = "default:"
                + Base64.getEncoder()
                        .encodeToString("0123456789abcdef".repeat(2).getBytes(StandardCharsets.UTF_8));
        try (Site site = new Site(data, "flare.encryption { automatic = true, static-key = \"" + key + "\" }")) {
            String point = Json.mapper()
                    .readTree(site.run(0, "history list plain --group none --json"))
                    .at("/changes/0/pointBefore")
                    .asText();

            assertThat(site.run(1, "history restore plain --point " + point))
                    .contains("deleted: The object is not encrypted");
            assertThatThrownBy(() -> site.send("PUT", "/plain/moved?renameObject", "", "x-amz-rename-source", "kept"))
                    .hasMessageContaining("not encrypted");
        }
    }

    /** Returns the point before one of the changes at west, of which the newest has the index 0. */
    private String pointBeforeChange(int index) throws IOException {
        return Json.mapper()
                .readTree(west.run(0, "history list " + bucket + " --group none --json"))
                .at("/changes/" + index + "/pointBefore")
                .asText();
    }

    private void setOwnership(String ownership) {
        west.send(
                "PUT",
                "/" + bucket + "?ownershipControls",
                "<OwnershipControls><Rule><ObjectOwnership>" + ownership
                        + "</ObjectOwnership></Rule></OwnershipControls>");
    }

    private void encryptByDefault() {
        west.send("PUT", "/" + bucket + "?encryption", """
                <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
                <SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>
                </ServerSideEncryptionConfiguration>""");
    }

    private int anonymousStatus(String key) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(west.url + path(key))).build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
