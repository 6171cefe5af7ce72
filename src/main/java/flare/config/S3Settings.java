package flare.config;

import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import flare.model.CanonicalId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Settings of the S3 protocol, including the root credentials. */
public record S3Settings(
        String region,
        Duration clockSkew,
        boolean presignedV2,
        boolean minioApi,
        List<String> domain,
        List<String> websiteDomain,
        List<String> ignoredHeaders,
        List<String> storageClasses,
        Optional<String> rootAccessKey,
        @Secret Optional<String> rootSecretKey,
        Optional<Path> rootSecretKeyFile,
        String rootId,
        String rootDisplayName,
        String defaultObjectOwnership,
        MinioBehavior.Choice minioCompatible,
        List<String> minioCorsOrigins,
        boolean minioPublicMetrics,
        Optional<Boolean> minioSessionPolicies,
        Optional<Boolean> anyRegion) {

    private static final Pattern HOST_NAME =
            Pattern.compile("(?!(.*\\.)?[0-9]+$)[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");

    private static final Pattern IGNORABLE_HEADER = Pattern.compile("x-(amz|minio)-[a-z0-9-]+");

    private static final Pattern STORAGE_CLASS = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private static final List<String> OWNERSHIPS =
            List.of("BucketOwnerEnforced", "BucketOwnerPreferred", "ObjectWriter");

    public S3Settings {
        domain = Allowed.matching(
                "domain", domain, HOST_NAME, "lower-case host names without scheme or port, such as s3.example.com");
        websiteDomain = Allowed.matching(
                "website-domain",
                websiteDomain,
                HOST_NAME,
                "lower-case host names without scheme or port, such as web.example.com");
        for (String name : websiteDomain) {
            checkWebsiteDomain(name, domain);
        }
        ignoredHeaders = Allowed.matching(
                "ignored-headers",
                ignoredHeaders,
                IGNORABLE_HEADER,
                "lower-case header names that start with x-amz- or x-minio-");
        minioCorsOrigins = List.copyOf(minioCorsOrigins);
        storageClasses = Allowed.matching(
                "storage-classes",
                storageClasses,
                STORAGE_CLASS,
                "names of up to 64 letters, digits, _ and -, such as STANDARD_IA");
        Allowed.notBlank("region", region, "a name such as us-east-1");
        Allowed.positive("clock-skew", clockSkew);
        if (!CanonicalId.isValid(rootId)) {
            throw new NotAllowedException("root-id", CanonicalId.LENGTH + " lower-case hexadecimal digits");
        }
        Allowed.notBlank("root-display-name", rootDisplayName, "a name such as root");
        if (!OWNERSHIPS.contains(defaultObjectOwnership)) {
            throw new NotAllowedException("default-object-ownership", "one of " + String.join(", ", OWNERSHIPS));
        }
        if (rootSecretKey.isPresent() && rootSecretKeyFile.isPresent()) {
            throw new NotAllowedException(
                    "root-secret-key-file", "only one of root-secret-key and root-secret-key-file");
        }
        // Strip surrounding whitespace, such as a trailing newline, as is done for a key read from a file.
        rootAccessKey = rootAccessKey.map(String::strip);
        rootSecretKey = rootSecretKey.map(String::strip);
        boolean hasSecret = rootSecretKey.isPresent() || rootSecretKeyFile.isPresent();
        if (hasSecret && rootAccessKey.isEmpty()) {
            throw new NotAllowedException(
                    "root-access-key", "an access key (FLARE_ROOT_ACCESS_KEY), because the root secret key is set");
        }
        if (!hasSecret && rootAccessKey.isPresent()) {
            throw new NotAllowedException(
                    "root-secret-key",
                    "a secret key (FLARE_ROOT_SECRET_KEY or FLARE_ROOT_SECRET_KEY_FILE), because "
                            + "root-access-key is set");
        }
    }

    /** Requires separate domains, because a host name must belong either to a website or to the S3 API. */
    private static void checkWebsiteDomain(String name, List<String> apiDomains) {

        for (String api : apiDomains) {
            if (name.equals(api) || name.endsWith("." + api) || api.endsWith("." + name)) {
                throw new NotAllowedException(
                        "website-domain",
                        "a domain that does not overlap with " + api + " in flare.s3.domain, such as web.example.com"
                                + " next to s3.example.com");
            }
        }
    }

    /** Returns true if requests must be signed. */
    public boolean hasCredentials() {
        return rootAccessKey.isPresent();
    }

    @Override
    public String toString() {
        return "S3Settings[region=" + region + ", clockSkew=" + clockSkew + ", presignedV2=" + presignedV2 + ", domain="
                + domain + ", rootAccessKey=" + rootAccessKey + "]";
    }
}
