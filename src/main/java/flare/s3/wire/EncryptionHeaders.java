package flare.s3.wire;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.Origin;
import flare.model.encryption.KmsKey;
import flare.model.encryption.ServerEncryption;
import flare.model.encryption.WrappedKey;
import flare.object.CustomerKey;
import flare.object.Encryption;
import flare.s3.route.HeaderList;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Parses and renders the server-side encryption headers. Error messages never include a customer key. */
public final class EncryptionHeaders {

    private static final String AES256 = "AES256";
    private static final String KMS = KmsKey.ALGORITHM;
    private static final String ALGORITHM = "algorithm";
    private static final String KEY = "key";
    private static final String KEY_MD5 = "key-md5";
    private static final List<String> KMS_HEADERS = List.of(HeaderList.KMS_KEY, HeaderList.KMS_CONTEXT);

    private EncryptionHeaders() {}

    /**
     * Returns the encryption that a write requests, if any. Throws INVALID_ARGUMENT, INVALID_REQUEST or
     * INVALID_ENCRYPTION_ALGORITHM for invalid headers, and NOT_IMPLEMENTED for dual-layer encryption.
     */
    public static Optional<Encryption> of(Headers headers, Origin origin) {
        Optional<String> mode = headers.first(HeaderList.ENCRYPTION).map(String::strip);
        Optional<CustomerKey> key = customerKey(headers, origin);
        if (mode.isEmpty()) {
            requireNoKmsKey(headers);
            return key.map(customerKey -> new Encryption(Optional.of(customerKey)));
        }
        if (key.isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The request specifies both " + (mode.get().equals(KMS) ? "SSE-KMS" : "SSE-S3")
                            + " and a customer key (SSE-C). Use only one of them");
        }
        requireKnown(mode.get());
        if (mode.get().equals(KMS)) {
            return Optional.of(Encryption.of(FlareException.validated(() -> new KmsKey(
                    headers.first(HeaderList.KMS_KEY).orElse("").strip(),
                    headers.first(HeaderList.KMS_CONTEXT).orElse("").strip()))));
        }
        requireNoKmsKey(headers);
        return Optional.of(Encryption.SSE_S3);
    }

    /** Throws unless the algorithm is AES256 or aws:kms. */
    public static void requireKnown(String mode) {
        if (mode.equals(KMS + ":dsse")) {
            throw new FlareException(
                            Fault.NOT_IMPLEMENTED,
                            "Dual-layer encryption (" + mode + ") is not implemented. Use AES256 or aws:kms")
                    .with("Header", HeaderList.ENCRYPTION);
        }
        if (!mode.equals(AES256) && !mode.equals(KMS)) {
            throw FlareException.ofArgument(
                    HeaderList.ENCRYPTION,
                    mode,
                    "Invalid encryption method '" + mode + "'; expected AES256 or aws:kms");
        }
    }

    private static void requireNoKmsKey(Headers headers) {
        for (String name : KMS_HEADERS) {
            if (headers.has(name)) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT, name + " is valid only with " + HeaderList.ENCRYPTION + ": " + KMS);
            }
        }
    }

    /** Returns the SSE-C key of a read request. Rejects the SSE-S3 and SSE-KMS headers, which apply only to writes. */
    public static Optional<CustomerKey> keyForRead(Headers headers, Origin origin) {
        if (headers.has(HeaderList.ENCRYPTION)) {
            throw FlareException.ofArgument(
                    HeaderList.ENCRYPTION,
                    headers.first(HeaderList.ENCRYPTION).orElse(""),
                    HeaderList.ENCRYPTION + " is not valid in a read request. Remove the header");
        }
        requireNoKmsKey(headers);
        return customerKey(headers, origin);
    }

    private static Optional<CustomerKey> customerKey(Headers headers, Origin origin) {
        return key(headers, HeaderList.CUSTOMER_KEY_PREFIX, origin);
    }

    public static Optional<CustomerKey> sourceKey(Headers headers, Origin origin) {
        return key(headers, HeaderList.SOURCE_KEY_PREFIX, origin);
    }

    private static Optional<CustomerKey> key(Headers headers, String prefix, Origin origin) {
        Optional<String> algorithm = headers.first(prefix + ALGORITHM);
        Optional<String> key = headers.first(prefix + KEY);
        Optional<String> md5 = headers.first(prefix + KEY_MD5);
        if (algorithm.isEmpty() && key.isEmpty() && md5.isEmpty()) {
            return Optional.empty();
        }
        if (!origin.secure()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    "A customer key (SSE-C) is accepted over HTTPS only. " + proxyAdvice(headers));
        }
        if (algorithm.isPresent() && !algorithm.get().strip().equals(AES256)) {
            throw new FlareException(
                    Fault.INVALID_ENCRYPTION_ALGORITHM,
                    prefix + ALGORITHM + " must be AES256, but is '" + algorithm.get() + "'");
        }
        for (String part : List.of(ALGORITHM, KEY, KEY_MD5)) {
            if (headers.first(prefix + part).isEmpty()) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        prefix + part + " is missing. SSE-C requires the algorithm, the key and the key's MD5");
            }
        }
        byte[] bytes = ObjectHeaders.decodeBase64(key.orElseThrow());
        if (bytes.length != CustomerKey.BYTES) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, prefix + KEY + " must be " + CustomerKey.BYTES + " bytes in base64");
        }
        CustomerKey known = CustomerKey.of(bytes);
        byte[] declaredMd5 = ObjectHeaders.decodeBase64(md5.orElseThrow());
        if (!MessageDigest.isEqual(declaredMd5, ObjectHeaders.decodeBase64(known.md5()))) {
            throw new FlareException(Fault.INVALID_ARGUMENT, prefix + KEY_MD5 + " does not match the key");
        }
        return Optional.of(known);
    }

    private static String proxyAdvice(Headers headers) {
        boolean hasAddress = headers.has("x-forwarded-for");
        if (hasAddress != headers.has("x-forwarded-proto")) {
            String missing = hasAddress ? "X-Forwarded-Proto" : "X-Forwarded-For";
            return "The request came through a proxy but has no " + missing
                    + " header. Make the proxy send it, and list the proxy in flare.http.trusted-proxies";
        }
        return "If a proxy terminates TLS, list it in flare.http.trusted-proxies and make it send X-Forwarded-For and"
                + " X-Forwarded-Proto, or the header that flare.http.proxy-header names";
    }

    public static boolean needsCustomerKey(ObjectExtras extras) {
        return extras.encryption()
                .filter(key -> key.mode() == WrappedKey.Mode.SSE_C)
                .isPresent();
    }

    /**
     * Checks the encryption header of a request that uploads a part or completes a multipart upload. Amazon S3 rejects the
     * header in these requests, but minio-go sends it to all servers other than Amazon's. Flare therefore accepts the
     * header if it matches the upload, and otherwise throws {@link FlareException} with INVALID_ARGUMENT.
     */
    public static void requireMatch(Headers headers, ObjectExtras upload) {
        Optional<String> sent = headers.first(HeaderList.ENCRYPTION).map(String::strip);
        if (sent.isEmpty()) {
            return;
        }
        Optional<String> name = upload.encryption().flatMap(WrappedKey::kms).map(KmsKey::name);
        Optional<String> sentName = headers.first(HeaderList.KMS_KEY).map(id -> KmsKey.nameOf(id.strip()));
        String actual;
        if (upload.encryption().isEmpty()) {
            actual = "is not encrypted";
        } else if (needsCustomerKey(upload)) {
            actual = "uses a customer key";
        } else if (sent.get().equals(KMS) != name.isPresent()) {
            actual = name.map(key -> "uses the KMS key '" + key + "'").orElse("uses SSE-S3");
        } else if (sentName.isPresent() && !sentName.equals(name)) {
            throw mismatch(
                    headers,
                    HeaderList.KMS_KEY,
                    name.map(key -> "uses the KMS key '" + key + "'").orElse("uses SSE-S3"));
        } else {
            return;
        }
        throw mismatch(headers, HeaderList.ENCRYPTION, actual);
    }

    private static FlareException mismatch(Headers headers, String name, String actual) {
        String sent = headers.first(name).orElseThrow().strip();
        return FlareException.ofArgument(
                name,
                sent,
                "The request has " + name + ": " + sent + ", but the upload " + actual
                        + ". Choose the encryption in CreateMultipartUpload");
    }

    /** Returns the encryption headers of a response. A customer key is identified by its MD5. */
    public static List<HttpHeader> responseHeaders(ObjectInfo info, Optional<CustomerKey> key) {
        return responseHeaders(info.extras().encryption(), key);
    }

    public static List<HttpHeader> responseHeaders(Optional<WrappedKey> stored, Optional<CustomerKey> key) {
        return stored.map(own -> render(own.mode(), own.kms(), key)).orElse(List.of());
    }

    public static List<HttpHeader> responseHeaders(Optional<Encryption> encryption) {
        return encryption
                .map(chosen -> render(chosen.mode(), chosen.kms(), chosen.key()))
                .orElse(List.of());
    }

    private static List<HttpHeader> render(WrappedKey.Mode mode, Optional<KmsKey> kms, Optional<CustomerKey> key) {
        List<HttpHeader> headers = new ArrayList<>();
        if (mode != WrappedKey.Mode.SSE_C) {
            new ServerEncryption(kms).headers().forEach((name, value) -> headers.add(RawHeader.create(name, value)));
            return headers;
        }
        headers.add(RawHeader.create(HeaderList.CUSTOMER_KEY_PREFIX + ALGORITHM, AES256));
        key.ifPresent(customerKey ->
                headers.add(RawHeader.create(HeaderList.CUSTOMER_KEY_PREFIX + "key-MD5", customerKey.md5())));
        return headers;
    }
}
