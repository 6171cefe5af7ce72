package flare.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the report of space usage and of space that has not been reclaimed yet. */
class BucketRoutesTest extends AdminPortFixture {

    @Test
    void reportsUsageAndUnreclaimedSpace() {
        JsonNode space = json(get(LOOPBACK, "/admin/space?limit=2&after=a-"));

        assertThat(space.path("totals").path("stored").path("objectBytes").asLong())
                .isEqualTo(5_000);
        assertThat(space.path("totals").path("raw").path("copyBytes").asLong()).isEqualTo(6 * 4_096);
        assertThat(space.path("totals").path("raw").path("totalBytes").asLong()).isEqualTo(300);
        assertThat(space.path("totals").path("raw").path("freedCopies").asLong())
                .isEqualTo(3);
        assertThat(space.path("totals").path("raw").path("trashBytes").asLong()).isEqualTo(13);
        assertThat(space.path("totals").path("room").path("totalBytes").asLong())
                .isEqualTo(80);
        assertThat(space.path("totals").path("room").path("freeBytes").asLong())
                .as("three copies, two usable nodes")
                .isZero();
        assertThat(space.path("nodes").get(0).path("freedBytes").asLong()).isEqualTo(90);
        assertThat(space.path("buckets").get(1).path("name").asText()).isEqualTo("b-bucket");
        assertThat(space.path("buckets").get(1).path("uploadBytes").asLong()).isEqualTo(70);
        assertThat(space.path("next").asText()).isEqualTo("b-bucket");
        assertThat(space.path("waiting").toString())
                .contains(
                        "3 copies (90 bytes) await deletion on node 1: 1 of the 2 copies checked may still be read by session 17"
                                + " (process " + FixedMetadata.PROCESS
                                + "). Its reads may use metadata as old as log entry 90")
                .contains("600 bytes are in noncurrent object versions")
                .contains("At least 20 bytes are unused")
                .contains("7 bytes are in the trash of node 3");
        assertThat(json(get(LOOPBACK, "/admin/space?after=b-bucket"))
                        .path("next")
                        .isNull())
                .isTrue();
    }

    @Test
    void reportsThatDeletionIsSuspendedAfterRestore() {
        metadata.restored = true;

        assertThat(json(get(LOOPBACK, "/admin/space")).path("waiting").toString())
                .contains(
                        "3 copies (90 bytes) await deletion on node 1: nothing is deleted from disks because the metadata was")
                .doesNotContain("being deleted");
    }

    @Test
    void omitsTotalsUntilCountingHasFinished() {
        metadata.counted = false;

        assertThat(json(get(LOOPBACK, "/admin/space")).path("waiting").toString())
                .contains("is still being counted");
        assertThat(text(get(LOOPBACK, "/metrics")))
                .contains("flare_space_stored_object_bytes NaN")
                .contains("flare_space_copy_bytes 24576.0")
                .contains("flare_bucket_objects{bucket=\"a-bucket\"} 7.0")
                .doesNotContain("flare_bucket_bytes{");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=0", "limit=10001", "limit=x", "before=a"})
    void rejectsInvalidPageParameters(String query) {
        HttpResponse response = get(LOOPBACK, "/admin/space?" + query);

        assertThat(response.status().intValue()).isEqualTo(400);
        assertThat(json(response).path("error").asText()).contains(query.substring(0, query.indexOf('=')));
    }
}
