package flare.model.user;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The account at an identity provider that a user was created for.
 *
 * @param provider the provider's name in the settings
 * @param subject the {@code sub} claim
 * @param claims other claims, as of the last login
 * @param groups the groups of a {@link DirectoryAccount}
 */
public record ExternalIdentity(String provider, String subject, Map<String, String> claims, List<String> groups) {

    public static final int MAX_SUBJECT_LENGTH = 255;

    /** The claim with the issue time of the last token that was written to the user, in seconds since the epoch. */
    public static final String ISSUED_AT = "iat";

    /** The allowed difference between the clocks of a provider and Flare. Applying log entries depends on this value. */
    public static final int MAX_CLOCK_SKEW_SECONDS = 60;

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

    public ExternalIdentity {
        Claims.checkProvider(provider);
        NameText.requirePlain("subject", subject, MAX_SUBJECT_LENGTH);
        claims = Claims.copyOf(claims);
        if (groups.size() > DirectoryAccount.MAX_GROUPS) {
            throw new IllegalArgumentException(
                    "There are " + groups.size() + " groups, but the limit is " + DirectoryAccount.MAX_GROUPS);
        }
        groups.forEach(DirectoryAccount::checkDn);
        groups = List.copyOf(groups);
    }

    public ExternalIdentity(String provider, String subject, Map<String, String> claims) {
        this(provider, subject, claims, List.of());
    }

    public boolean isFromDirectory() {
        return provider.equals(DirectoryAccount.PROVIDER);
    }

    /** Returns the reason why the directory's account gives no access now. */
    public Optional<String> suspension() {
        return Optional.ofNullable(claims.get(DirectoryAccount.SUSPENSION));
    }

    /** Returns the issue time of the token that the claims are from, or 0 if it is unknown. */
    public long issuedMillis() {
        String seconds = claims.getOrDefault(ISSUED_AT, "");
        return SECONDS.matcher(seconds).matches() ? Long.parseLong(seconds) * 1000 : 0;
    }
}
