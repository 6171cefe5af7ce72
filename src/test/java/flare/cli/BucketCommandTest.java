package flare.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests bucket quotas. */
class BucketCommandTest extends FlareCommandFixture {

    @ParameterizedTest
    @CsvSource({"5, 5", "500MB, 500000000", "50GiB, 53687091200", "50gib, 53687091200", "2K, 2000", "7B, 7"})
    void parsesSizesWithUnits(String size, long bytes) {
        response = "{\"bucket\":\"photos\",\"maxBytes\":" + bytes + ",\"maxObjects\":null}";
        assertThat(run("bucket", "quota", "photos", "--max-bytes", size)).isZero();
        assertThat(requests).containsExactly("POST /admin/buckets/quota?bucket=photos&max-bytes=" + bytes + " null");
        assertThat(out.toString()).startsWith("Quota of bucket photos: ");
    }

    @Test
    void rejectsInvalidQuota() {
        assertThat(run("bucket", "quota", "photos")).isEqualTo(2);
        assertThat(run("bucket", "quota", "photos", "--none", "--max-objects", "3"))
                .isEqualTo(2);
        assertThat(run("bucket", "quota", "photos", "--max-bytes", "much")).isEqualTo(2);
        assertThat(run("bucket", "quota", "photos", "--max-bytes", "999999PiB")).isEqualTo(2);
        assertThat(err.toString()).contains("a whole number with an optional unit", "is too large");
        assertThat(requests).isEmpty();
    }

    @Test
    void removesQuota() {
        response = "{\"bucket\":\"photos\",\"maxBytes\":null,\"maxObjects\":null}";
        assertThat(run("bucket", "quota", "photos", "--none")).isZero();
        assertThat(requests).containsExactly("POST /admin/buckets/quota?bucket=photos null");
        assertThat(out.toString()).contains("Quota of bucket photos: no size limit");
    }
}
