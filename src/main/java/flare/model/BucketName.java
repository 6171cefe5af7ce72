package flare.model;

import java.util.regex.Pattern;

/**
 * A bucket name that follows S3's rules for general purpose buckets. It has 3 to 63 characters from {@code a-z0-9.-}
 * and must not look like an IPv4 address. No dot-separated label may start or end with a hyphen.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html">Bucket naming rules</a>
 */
public record BucketName(String value) {

    private static final Pattern VALID =
            Pattern.compile("[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");
    private static final Pattern IPV4 = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");
    private static final int MIN_LENGTH = 3;
    private static final int MAX_LENGTH = 63;

    public BucketName {
        if (!isValid(value)) {
            throw new FlareException(
                            Fault.INVALID_BUCKET_NAME,
                            "Invalid bucket name '" + value + "': use 3 to 63 characters from a-z, 0-9, '.' and '-'")
                    .with("BucketName", value);
        }
    }

    public static boolean isValid(String value) {
        return value.length() >= MIN_LENGTH
                && value.length() <= MAX_LENGTH
                && VALID.matcher(value).matches()
                && !IPV4.matcher(value).matches();
    }

    @Override
    public String toString() {
        return value;
    }
}
