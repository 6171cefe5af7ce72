package flare.object;

import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The checksums to compute and verify while a body is stored.
 *
 * @param compute the algorithms to compute
 * @param stored the algorithm whose checksum is stored with the object or part
 * @param expected supplies the client's checksums. It is called after the last byte, because checksums may arrive in a
 *     trailer. The upload fails with BAD_DIGEST if a checksum does not match, and with INVALID_REQUEST if its algorithm
 *     is not in {@code compute}.
 */
public record BodyChecks(
        Set<ChecksumAlgorithm> compute, Optional<ChecksumAlgorithm> stored, Supplier<List<Expected>> expected) {

    public static final BodyChecks NONE = new BodyChecks(Set.of(), Optional.empty(), List::of);

    /** A checksum that the client sent, in base64. */
    public record Expected(ChecksumAlgorithm algorithm, String value) {}

    public BodyChecks {
        compute = Set.copyOf(compute);
        if (stored.isPresent() && !compute.contains(stored.get())) {
            throw new IllegalArgumentException(
                    "The stored checksum " + stored.get() + " must be among the computed ones");
        }
    }

    /** Returns these checks with {@code algorithm} set for the stored checksum, unless an algorithm is already set. */
    public BodyChecks orStoring(ChecksumAlgorithm algorithm) {
        if (stored.isPresent()) {
            return this;
        }
        Set<ChecksumAlgorithm> algorithms = new HashSet<>(compute);
        algorithms.add(algorithm);
        return new BodyChecks(algorithms, Optional.of(algorithm), expected);
    }

    /** Verifies a buffered body as an upload would, and returns the checksum to store. */
    public Optional<Checksum> verify(ByteString whole) {
        Run run = start();
        run.update(whole);
        run.verify();
        return run.stored();
    }

    public Run start() {
        return new Run(this);
    }

    /** The checksum computation for one body. Not thread-safe. */
    public static final class Run {

        private final BodyChecks checks;
        private final Map<ChecksumAlgorithm, RunningChecksum> running = new EnumMap<>(ChecksumAlgorithm.class);
        private final Map<ChecksumAlgorithm, String> computed = new EnumMap<>(ChecksumAlgorithm.class);

        private Run(BodyChecks checks) {
            this.checks = checks;
            checks.compute.forEach(algorithm -> running.put(algorithm, RunningChecksum.of(algorithm)));
        }

        public Source<ByteString, ?> attachTo(Source<ByteString, ?> body) {
            return running.isEmpty()
                    ? body
                    : body.map(bytes -> {
                        update(bytes);
                        return bytes;
                    });
        }

        public void update(ByteString bytes) {
            running.values().forEach(checksum -> bytes.getByteBuffers().forEach(checksum::update));
        }

        public void verify() {
            running.forEach((algorithm, checksum) ->
                    computed.put(algorithm, Base64.getEncoder().encodeToString(checksum.finish())));
            for (Expected expected : checks.expected.get()) {
                String value = computed.get(expected.algorithm());
                if (value == null) {
                    throw new FlareException(
                            Fault.INVALID_REQUEST,
                            "The " + expected.algorithm() + " checksum was not declared in the request headers");
                }
                if (!MessageDigest.isEqual(ascii(value), ascii(expected.value()))) {
                    throw new FlareException(
                            Fault.BAD_DIGEST,
                            "The " + expected.algorithm() + " you specified (" + expected.value()
                                    + ") does not match the calculated checksum (" + value + ")");
                }
            }
        }

        private static byte[] ascii(String text) {
            return text.getBytes(StandardCharsets.US_ASCII);
        }

        public Optional<Checksum> stored() {
            return checks.stored.map(algorithm ->
                    new Checksum(algorithm, String.valueOf(computed.get(algorithm)), Checksum.Type.FULL_OBJECT));
        }
    }
}
