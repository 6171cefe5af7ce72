package flare.sigv4;

/** An access key. It is not secret: it appears in every presigned URL. */
public record AccessKeyId(String text) {

    public static final int MAX_LENGTH = 128;

    public AccessKeyId {
        if (!isValid(text)) {
            throw new IllegalArgumentException(
                    "An access key must consist of 1 to " + MAX_LENGTH + " letters, digits and . _ - + @ =");
        }
    }

    public static boolean isValid(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_LENGTH
                && text.chars()
                        .allMatch(c -> (c >= 'a' && c <= 'z')
                                || (c >= 'A' && c <= 'Z')
                                || (c >= '0' && c <= '9')
                                || "._-+@=".indexOf(c) >= 0);
    }

    @Override
    public String toString() {
        return text;
    }
}
