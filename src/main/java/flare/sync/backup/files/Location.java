package flare.sync.backup.files;

import flare.auth.sigv4.AccessKeyId;
import flare.auth.sigv4.SecretKey;
import flare.sync.client.Endpoint;
import flare.sync.client.Proxies;
import flare.sync.client.RetryPolicy;
import flare.sync.client.S3Client;
import flare.util.io.TrustedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address and credentials of a backup destination. The string form omits the secret key.
 *
 * @param address an absolute path, or a URL such as {@code https://s3.example.com/bucket/prefix}
 * @param caFile the path of a file with the certificates that an S3 store's certificate must lead to
 */
public record Location(
        String address,
        @Nullable String accessKey,
        @Nullable String secretKey,
        @Nullable String caFile) {

    /** The results of five runs must fit into one worker cursor. */
    private static final int MAX_ADDRESS_LENGTH = 300;

    private static final Pattern URL = Pattern.compile("(?i)(https?://[^/?#]+)/([^/?#]+)((?:/[^/?#]+)*)");

    /** Throws {@link IllegalArgumentException} with the reason. */
    public Location {
        if (address.length() > MAX_ADDRESS_LENGTH) {
            throw new IllegalArgumentException(
                    "The destination must have at most " + MAX_ADDRESS_LENGTH + " characters");
        }
        if (!isUrl(address) && !address.startsWith("/")) {
            throw new IllegalArgumentException("The destination must be an absolute path or a URL");
        }
        address = isUrl(address)
                ? address.replaceFirst("/+$", "")
                : Path.of(address).normalize().toString();
        if (isUrl(address)) {
            Endpoint.parse(parseUrl(address).group(1));
        }
    }

    public static boolean isUrl(String address) {
        return address.matches("(?s)\\w+://.*");
    }

    private static Matcher parseUrl(String address) {
        Matcher url = URL.matcher(address);
        if (!url.matches()) {
            throw new IllegalArgumentException(
                    "A bucket is named by its store's URL, such as https://s3.example.com/BUCKET or"
                            + " https://s3.example.com/BUCKET/PREFIX");
        }
        return url;
    }

    public Repository open() throws IOException {
        if (!isUrl(address)) {
            return new Repository(address, new DirectoryDestination(Path.of(address)));
        }
        if (accessKey == null || secretKey == null) {
            throw new IOException(
                    "Set FLARE_BACKUP_ACCESS_KEY and FLARE_BACKUP_SECRET_KEY to the credentials for " + address);
        }
        Matcher url = parseUrl(address);
        S3Client.Connection connection = new S3Client.Connection(
                Endpoint.parse(url.group(1)),
                Optional.of(new S3Client.Credentials(new AccessKeyId(accessKey), SecretKey.of(secretKey))),
                caFile == null ? Optional.empty() : Optional.of(TrustedCertificates.read(Path.of(caFile))),
                false,
                Proxies.fromEnvironment());
        String prefix = url.group(3).isEmpty() ? "" : url.group(3).substring(1) + "/";
        return new Repository(
                address,
                new BucketDestination(
                        new S3Client(connection, RetryPolicy.DEFAULT, Clock.systemUTC()), url.group(2), prefix));
    }

    @Override
    public String toString() {
        return address;
    }
}
