package flare.object.service;

import flare.chunk.CrcCombiner;
import flare.metadata.Command;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.PartInfo;
import flare.model.UploadInfo;
import flare.model.replica.Replica;
import flare.object.BodyChecks;
import flare.object.CustomerKey;
import flare.object.MultipartService.CompleteRequest;
import flare.object.MultipartService.CompletedPart;
import flare.object.RunningChecksum;
import flare.util.Hashes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Validates the parts that a client lists against the stored parts, and builds the command that completes the upload.
 * The object's ETag is the MD5 of the parts' MD5s, followed by the number of parts. The object's checksum is derived
 * from the parts' checksums.
 */
final class MultipartCompletion {

    private static final Pattern MD5 = Pattern.compile("[0-9a-f]{32}");

    private final CompleteRequest request;
    private final UploadInfo upload;
    private final Map<Integer, PartInfo> known = new HashMap<>();
    private final long minPartBytes;

    MultipartCompletion(CompleteRequest request, UploadInfo upload, List<PartInfo> parts, long minPartBytes) {
        this.request = request;
        this.upload = upload;
        this.minPartBytes = minPartBytes;
        parts.forEach(part -> known.put(part.number(), part));
    }

    Command.CompleteUpload command() {
        if (upload.algorithm().isPresent() || request.customerKey().isPresent()) {
            CustomerKey.requireForPart(upload.extras().encryption(), request.customerKey());
        }
        List<PartInfo> parts = parts();
        long size = parts.stream().mapToLong(PartInfo::size).sum();
        if (request.size().isPresent() && request.size().get() != size) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The specified object size of " + request.size().get()
                            + " bytes does not match the parts' total of " + size + " bytes");
        }
        boolean otherType =
                request.type().filter(type -> type != upload.checksumType()).isPresent();
        if (otherType && upload.algorithm().isPresent()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The upload was created with checksum type " + upload.checksumType() + ", not "
                            + request.type().get());
        }
        Optional<Checksum> checksum = checksum(parts);
        verifyExpected(checksum);
        return new Command.CompleteUpload(
                request.upload(),
                parts.stream()
                        .map(part -> new Command.PartRef(part.number(), part.version()))
                        .toList(),
                etag(request.parts()),
                checksum,
                request.condition(),
                request.replica());
    }

    /** Returns the stored parts that the request lists. */
    List<PartInfo> parts() {
        if (request.parts().isEmpty()) {
            throw new FlareException(Fault.INVALID_REQUEST, "You must specify at least one part");
        }
        List<PartInfo> parts = new ArrayList<>();
        int before = 0;
        for (CompletedPart listed : request.parts()) {
            if (listed.number() <= before) {
                throw new FlareException(
                        Fault.INVALID_PART_ORDER,
                        "The list of parts is not in ascending order: part " + listed.number() + " follows part "
                                + before);
            }
            before = listed.number();
            parts.add(part(listed));
        }
        for (PartInfo part : parts.subList(0, parts.size() - 1)) {
            if (part.size() < minPartBytes) {
                throw new FlareException(
                                Fault.ENTITY_TOO_SMALL,
                                "Part " + part.number() + " has " + part.size()
                                        + " bytes, but every part except the last must have at least " + minPartBytes
                                        + " bytes")
                        .with("ProposedSize", part.size())
                        .with("MinSizeAllowed", minPartBytes)
                        .with("PartNumber", part.number())
                        .with("ETag", part.etag());
            }
        }
        return parts;
    }

    private PartInfo part(CompletedPart listed) {
        PartInfo part = known.get(listed.number());
        boolean same = part != null
                && part.etag().equals(listed.etag())
                && listed.checksum()
                        .map(value -> part.checksum()
                                .map(kept -> kept.value().equals(value))
                                .orElse(false))
                        .orElse(true);
        if (part == null || !same) {
            throw new FlareException(
                            Fault.INVALID_PART,
                            "Part " + listed.number() + " with ETag " + listed.etag()
                                    + (part == null
                                            ? " was not uploaded"
                                            : " does not match the uploaded part, whose ETag is " + part.etag()))
                    .with("PartNumber", listed.number())
                    .with("ETag", listed.etag());
        }
        return part;
    }

    /** Returns true if the request would create this object. An earlier request may have completed the upload. */
    static boolean matches(CompleteRequest request, ObjectInfo completed) {
        Optional<Replica> replica = request.replica();
        return completed.etag().equals(replica.flatMap(Replica::etag).orElseGet(() -> etag(request.parts())))
                && completed.provenance().equals(replica.map(Replica::provenance))
                && replica.map(Replica::id).orElse(completed.versionId()).equals(completed.versionId());
    }

    static String etag(List<CompletedPart> parts) {
        MessageDigest md5 = Hashes.md5();
        boolean allMd5 =
                parts.stream().allMatch(part -> MD5.matcher(part.etag()).matches());
        for (CompletedPart part : parts) {
            md5.update(
                    allMd5 ? HexFormat.of().parseHex(part.etag()) : part.etag().getBytes(StandardCharsets.US_ASCII));
        }
        return HexFormat.of().formatHex(md5.digest()) + "-" + parts.size();
    }

    /** Returns the object's checksum, or empty if the upload has no algorithm or a part lacks that checksum. */
    private Optional<Checksum> checksum(List<PartInfo> parts) {
        Optional<ChecksumAlgorithm> algorithm = upload.algorithm();
        boolean allHave = algorithm.isPresent()
                && parts.stream()
                        .allMatch(part -> part.checksum()
                                .map(kept -> kept.algorithm() == algorithm.get())
                                .orElse(false));
        if (!allHave) {
            return Optional.empty();
        }
        return upload.checksumType() == Checksum.Type.COMPOSITE
                ? Optional.of(composite(algorithm.orElseThrow(), parts))
                : Optional.of(full(algorithm.orElseThrow(), parts));
    }

    private static byte[] value(PartInfo part) {
        return Base64.getDecoder().decode(part.checksum().orElseThrow().value());
    }

    private static Checksum composite(ChecksumAlgorithm algorithm, List<PartInfo> parts) {
        RunningChecksum running = RunningChecksum.of(algorithm);
        parts.forEach(part -> running.update(ByteBuffer.wrap(value(part))));
        String value = Base64.getEncoder().encodeToString(running.finish()) + "-" + parts.size();
        return new Checksum(algorithm, value, Checksum.Type.COMPOSITE);
    }

    private static Checksum full(ChecksumAlgorithm algorithm, List<PartInfo> parts) {
        if (!algorithm.isCrc()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST, algorithm + " does not support full-object checksums in multipart uploads");
        }
        CrcCombiner combiner = CrcCombiner.of(algorithm);
        long crc = 0;
        for (PartInfo part : parts) {
            crc = combiner.combine(crc, number(value(part)), part.size());
        }
        return new Checksum(algorithm, combiner.toBase64(crc), Checksum.Type.FULL_OBJECT);
    }

    private static long number(byte[] value) {
        long number = 0;
        for (byte b : value) {
            number = number << 8 | (b & 0xff);
        }
        return number;
    }

    /** Returns true if the request has a checksum that only {@link UnannouncedChecksum} can verify. */
    boolean hasUnannouncedChecksum() {
        return request.checksum().isPresent() && upload.algorithm().isEmpty();
    }

    private void verifyExpected(Optional<Checksum> checksum) {
        if (request.checksum().isEmpty() || hasUnannouncedChecksum()) {
            return;
        }
        BodyChecks.Expected expected = request.checksum().get();
        boolean same = checksum.filter(kept -> kept.algorithm() == expected.algorithm())
                .map(Checksum::value)
                .filter(kept -> kept.equals(expected.value())
                        || kept.equals(expected.value() + "-" + request.parts().size()))
                .isPresent();
        if (!same) {
            throw wrongChecksum(
                    expected,
                    checksum.map(kept -> kept.algorithm() + " " + kept.value()).orElse("unknown"));
        }
    }

    static FlareException wrongChecksum(BodyChecks.Expected expected, String actual) {
        return new FlareException(
                Fault.BAD_DIGEST,
                "The checksum you specified (" + expected.algorithm() + " " + expected.value()
                        + ") does not match the object's checksum (" + actual + ")");
    }
}
