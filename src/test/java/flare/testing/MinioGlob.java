package flare.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Matches the files on a drive as MinIO's {@code inspect-data} does. */
public final class MinioGlob {

    private MinioGlob() {}

    /** Returns the file if it matches, or its matching ancestor with a trailing slash. */
    public static Optional<String> match(String pattern, String file) {
        assertThat(pattern).as("MinIO rejects or misreads these").doesNotContain("[", "\\", "..", "//", "**");
        String regex = pattern.replace(".", "[.]").replace("?", "[^/]").replace("*", "[^/]*");
        Matcher matcher = Pattern.compile(regex + "(/|$)").matcher(file);
        return matcher.lookingAt() ? Optional.of(matcher.group()) : Optional.empty();
    }
}
