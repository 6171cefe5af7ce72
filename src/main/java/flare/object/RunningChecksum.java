package flare.object;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashStream64;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import flare.model.ChecksumAlgorithm;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** An incremental checksum computation. Not thread-safe. */
public interface RunningChecksum {

    void update(ByteBuffer bytes);

    /** Returns the checksum in big-endian order. Call it only once. */
    byte[] finish();

    static RunningChecksum of(ChecksumAlgorithm algorithm) {
        return switch (algorithm) {
            case CRC32 -> of(new CRC32(), algorithm.bytes());
            case CRC32C -> of(new CRC32C(), algorithm.bytes());
            case CRC64NVME -> of(new Crc64Nvme(), algorithm.bytes());
            case MD5 -> of("MD5");
            case SHA1 -> of("SHA-1");
            case SHA256 -> of("SHA-256");
            case SHA512 -> of("SHA-512");
            case XXHASH64 -> of(Hashing.xxh64().hashStream());
            case XXHASH3 -> of(Hashing.xxh3_64().hashStream());
            case XXHASH128 -> of(Hashing.xxh3_128().hashStream());
        };
    }

    private static RunningChecksum of(Checksum checksum, int bytes) {
        return of(checksum::update, checksum::getValue, bytes);
    }

    private static RunningChecksum of(HashStream64 hash) {
        return of(buffer -> put(buffer, hash::putBytes), hash::getAsLong, Long.BYTES);
    }

    private static RunningChecksum of(HashStream128 hash) {
        return new RunningChecksum() {
            @Override
            public void update(ByteBuffer buffer) {
                put(buffer, hash::putBytes);
            }

            @Override
            public byte[] finish() {
                HashValue128 value = hash.get();
                return ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(value.getMostSignificantBits())
                        .putLong(value.getLeastSignificantBits())
                        .array();
            }
        };
    }

    @FunctionalInterface
    interface ArrayConsumer {
        Object accept(byte[] array, int offset, int length);
    }

    private static void put(ByteBuffer buffer, ArrayConsumer consumer) {
        if (buffer.hasArray()) {
            consumer.accept(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
            buffer.position(buffer.limit());
        } else {
            byte[] copy = new byte[buffer.remaining()];
            buffer.get(copy);
            consumer.accept(copy, 0, copy.length);
        }
    }

    private static RunningChecksum of(Consumer<ByteBuffer> update, LongSupplier value, int bytes) {
        return new RunningChecksum() {
            @Override
            public void update(ByteBuffer buffer) {
                update.accept(buffer);
            }

            @Override
            public byte[] finish() {
                byte[] all = ByteBuffer.allocate(Long.BYTES)
                        .putLong(value.getAsLong())
                        .array();
                return Arrays.copyOfRange(all, Long.BYTES - bytes, Long.BYTES);
            }
        };
    }

    private static RunningChecksum of(String name) {
        MessageDigest digest = Hashes.digest(name);
        return new RunningChecksum() {
            @Override
            public void update(ByteBuffer buffer) {
                digest.update(buffer);
            }

            @Override
            public byte[] finish() {
                return digest.digest();
            }
        };
    }
}
