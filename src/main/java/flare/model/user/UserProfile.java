package flare.model.user;

import flare.model.CanonicalId;
import java.util.Objects;
import java.util.Optional;

/** The attributes of a new user. The display name defaults to the user name, and the email is informational. */
public record UserProfile(CanonicalId id, UserName name, Optional<String> displayName, Optional<String> email) {

    public static final int MAX_TEXT_LENGTH = 256;

    public UserProfile {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
        displayName.ifPresent(text -> check("display name", text));
        email.ifPresent(text -> check("email address", text));
    }

    /** Returns true if a text from an identity provider is a valid display name or address. */
    public static boolean isStorable(String text) {
        return !text.isBlank()
                && text.length() <= MAX_TEXT_LENGTH
                && text.codePoints()
                        .noneMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE);
    }

    private static void check(String field, String text) {
        if (text.isBlank() || text.length() > MAX_TEXT_LENGTH || text.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
            throw new IllegalArgumentException("Invalid " + field + " '" + text + "': use 1 to " + MAX_TEXT_LENGTH
                    + " characters and no control characters");
        }
    }

    public String effectiveDisplayName() {
        return displayName.orElse(name.value());
    }
}
