package flare.s3.op;

import flare.http.Headers;
import flare.model.Checksum;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.wire.ChecksumHeaders;
import flare.util.xml.XmlElement;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Checksum options of multipart uploads. The algorithm and type are chosen when the upload is created. */
final class UploadChecksums {

    private UploadChecksums() {}

    /** Returns the checksum type. As in S3, the default is FULL_OBJECT for CRC64NVME and COMPOSITE otherwise. */
    static Checksum.Type type(Headers headers, Optional<ChecksumAlgorithm> algorithm) {
        Optional<String> requested = headers.first(ChecksumHeaders.TYPE);
        boolean full = requested
                .map("FULL_OBJECT"::equals)
                .orElse(algorithm.filter(ChecksumAlgorithm.CRC64NVME::equals).isPresent());
        boolean known = requested
                .map(text -> text.equals("FULL_OBJECT") || text.equals("COMPOSITE"))
                .orElse(true);
        boolean possible = algorithm
                .map(chosen -> full ? chosen.isCrc() : chosen != ChecksumAlgorithm.CRC64NVME)
                .orElse(requested.isEmpty());
        if (!known || !possible) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "The checksum type '" + requested.orElse("") + "' in " + ChecksumHeaders.TYPE + " cannot be used "
                            + algorithm
                                    .map(name -> "with the algorithm " + name)
                                    .orElse("without " + ChecksumHeaders.ALGORITHM));
        }
        return full ? Checksum.Type.FULL_OBJECT : Checksum.Type.COMPOSITE;
    }

    /** Returns the checksum of a listed part. A part has at most one, so a second checksum could not be verified. */
    static Optional<String> ofPart(XmlElement part) {
        List<String> values = part.children().stream()
                .filter(child -> child.name().startsWith("Checksum")
                        && !child.name().equals("ChecksumType")
                        && !child.name().equals("ChecksumAlgorithm"))
                .map(child -> child.text().strip())
                .filter(value -> !value.isEmpty())
                .toList();
        if (values.size() > 1) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "Part " + part.value("PartNumber") + " has " + values.size()
                            + " checksums, but only one is allowed");
        }
        return values.stream().findFirst();
    }

    static HttpResponse addHeaders(HttpResponse response, Optional<ChecksumAlgorithm> algorithm, Checksum.Type type) {
        return algorithm.isEmpty()
                ? response
                : response.addHeader(RawHeader.create(
                                ChecksumHeaders.ALGORITHM, algorithm.get().name()))
                        .addHeader(RawHeader.create(ChecksumHeaders.TYPE, type.name()));
    }
}
