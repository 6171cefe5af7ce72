package flare.object;

import static org.assertj.core.api.Assertions.assertThat;

import flare.model.ChecksumAlgorithm;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The expected values come from zlib and from Python's hashlib and xxhash. */
class RunningChecksumTest {

    @ParameterizedTest
    @CsvSource({
        "CRC32, 00000000, cbf43926",
        "CRC32C, 00000000, e3069283",
        "CRC64NVME, 0000000000000000, ae8b14860a799888",
        "MD5, d41d8cd98f00b204e9800998ecf8427e, 25f9e794323b453885f5181f1b624d0b",
        "XXHASH64, ef46db3751d8e999, 8cb841db40e6ae83",
        "XXHASH3, 2d06800538d394c2, 72dcb18b67a17dff",
        "XXHASH128, 99aa06d3014798d86001c324468d497f, 33119477ede5dcd5e9716427681d5860"
    })
    void matchesReferenceValues(ChecksumAlgorithm algorithm, String ofNothing, String ofDigits) {
        assertThat(hex(algorithm, new byte[0], 1)).isEqualTo(ofNothing);
        assertThat(hex(algorithm, "123456789".getBytes(StandardCharsets.US_ASCII), 9))
                .isEqualTo(ofDigits);
    }

    /** XXH3 uses different code for long inputs. */
    @ParameterizedTest
    @CsvSource({"XXHASH64, f58c52a3c9c8f26d", "XXHASH3, 6abe8be5abcb2760", "XXHASH128, a4ba2a60fb07e0166abe8be5abcb2760"
    })
    void matchesReferenceValuesForLongInput(ChecksumAlgorithm algorithm, String value) {
        byte[] bytes = new byte[5000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 7);
        }
        assertThat(hex(algorithm, bytes, bytes.length)).isEqualTo(value);
    }

    @ParameterizedTest
    @EnumSource
    void doesNotDependOnBufferBoundaries(ChecksumAlgorithm algorithm) {
        byte[] bytes = new byte[3000];
        new Random(1).nextBytes(bytes);
        String whole = hex(algorithm, bytes, bytes.length);
        assertThat(whole).hasSize(2 * algorithm.bytes());
        assertThat(hex(algorithm, bytes, 7)).isEqualTo(whole);
        assertThat(hex(algorithm, bytes, 1024)).isEqualTo(whole);
    }

    private static String hex(ChecksumAlgorithm algorithm, byte[] bytes, int piece) {
        RunningChecksum running = RunningChecksum.of(algorithm);
        for (int at = 0; at < bytes.length; at += piece) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes, at, Math.min(piece, bytes.length - at));
            running.update(at % 2 == 0 ? buffer : direct(buffer));
            assertThat(buffer.hasRemaining()).isFalse();
        }
        return HexFormat.of().formatHex(running.finish());
    }

    private static ByteBuffer direct(ByteBuffer buffer) {
        return ByteBuffer.allocateDirect(buffer.remaining()).put(buffer).flip();
    }
}
