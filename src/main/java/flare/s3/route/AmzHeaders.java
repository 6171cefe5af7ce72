package flare.s3.route;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.lifecycle.StorageClasses;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Validates the {@code x-amz-*}, {@code x-minio-*} and conditional headers of a request, or the form fields with such
 * names. A header is accepted if Flare supports it, if it has no effect, or if the operator has chosen to ignore it.
 * Unknown headers and headers that belong to other operations are rejected, because the client would otherwise assume
 * that they took effect.
 */
public final class AmzHeaders {

    private static final String EXPRESS_TOKEN = "x-amz-s3session-token";
    /** A MinIO extension header that asks the server to extract an uploaded tar file into separate objects. */
    private static final String AUTO_EXTRACT = HeaderList.META_PREFIX + "snowball-auto-extract";

    /** Headers that are valid only for some operations. Each {@link S3Route.Rule} lists those that it accepts. */
    private static final Set<String> OPERATION_SPECIFIC = Stream.of(
                    ServiceRoute.values(), BucketRoute.values(), ObjectRoute.values())
            .flatMap(Stream::<S3Route>of)
            .flatMap(route -> route.rule().headers().stream())
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> READS = Set.of("GET", "HEAD");

    private final Set<String> ignored;
    private final Set<String> storageClasses;

    /**
     * @param ignored lower-case names of headers that the operator has chosen to ignore
     * @param storageClasses the storage classes that are allowed in addition to STANDARD
     */
    public AmzHeaders(Collection<String> ignored, Collection<String> storageClasses) {
        this.ignored = Set.copyOf(ignored);
        this.storageClasses = Set.copyOf(storageClasses);
    }

    /** Returns the headers in {@code flare.s3.ignored-headers} that this version accepts even without that setting. */
    public List<String> noLongerIgnored() {
        return ignored.stream()
                .filter(name -> HeaderList.isAccepted(name, "") && !name.equals(AUTO_EXTRACT))
                .sorted()
                .toList();
    }

    public void check(Headers headers, S3Route route) {
        for (String name : headers.names()) {
            if (HeaderList.isAmzHeader(name)) {
                check(name, headers.joined(name).orElseThrow());
            } else if (MinioHeaders.isMinioHeader(name)
                    && !MinioHeaders.isAccepted(name, headers.joined(name).orElseThrow(), route)) {
                rejectUnlessIgnored(name, MinioHeaders.advice(name));
            }
            if (isOperationSpecific(name, route.rule())
                    && !route.rule().headers().contains(name)) {
                throw new FlareException(
                                Fault.NOT_IMPLEMENTED,
                                "The header " + name + " is not implemented for " + route.operation())
                        .with("Header", name);
            }
        }
        if (route == ObjectRoute.PUT_OBJECT) {
            rejectAutoExtract(headers);
        }
        headers.first(HeaderList.STORAGE_CLASS)
                .filter(name -> !name.equals(StorageClasses.STANDARD) && !storageClasses.contains(name))
                .ifPresent(name -> {
                    throw new FlareException(
                                    Fault.INVALID_STORAGE_CLASS,
                                    "The storage class '" + name
                                            + "' is neither STANDARD nor in flare.s3.storage-classes, which is "
                                            + storageClasses)
                            .with("StorageClassRequested", name);
                });
    }

    /**
     * Rejects a request to extract an archive. If Flare stored the archive as one object instead, the client would
     * wrongly assume that the files in it exist as objects.
     */
    private void rejectAutoExtract(Headers headers) {
        if (headers.first(AUTO_EXTRACT).orElse("").strip().equalsIgnoreCase("true")
                && !ignored.contains(AUTO_EXTRACT)) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "Flare does not extract archives (" + AUTO_EXTRACT + "). Upload each file as an object,"
                                    + " or remove the header to store the archive itself")
                    .with("Header", AUTO_EXTRACT);
        }
    }

    private static boolean isOperationSpecific(String name, S3Route.Rule rule) {
        return OPERATION_SPECIFIC.contains(name)
                && !(S3Route.Rule.CONDITIONS.contains(name) && READS.contains(rule.method()));
    }

    private void check(String name, String value) {
        // Authentication removes the token of a signed request.
        if (name.equals(HeaderList.SECURITY_TOKEN)) {
            throw new FlareException(
                    Fault.INVALID_TOKEN,
                    "Session token without a signature. Sign the request with the temporary access key and secret key");
        }
        if (name.equals(EXPRESS_TOKEN)) {
            throw new FlareException(
                    Fault.INVALID_TOKEN,
                    "Sessions of S3 Express (" + name + ") are not supported. Use an access key or STS");
        }
        if (!HeaderList.isAccepted(name, value)) {
            rejectUnlessIgnored(name, HeaderList.advice(name));
        }
    }

    private void rejectUnlessIgnored(String name, String advice) {
        if (!ignored.contains(name)) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "The header " + name + " is not implemented. " + advice
                                    + ", or ask the administrator to add the header to flare.s3.ignored-headers")
                    .with("Header", name);
        }
    }
}
