package flare.model.user;

import java.text.Normalizer;

/** A user name that follows the IAM naming rules. */
public record UserName(String value) implements Comparable<UserName> {

    public static final int MAX_LENGTH = 64;

    public UserName {
        if (!isValid(value)) {
            throw new IllegalArgumentException("Invalid user name '" + value + "': use 1 to " + MAX_LENGTH
                    + " letters, digits and " + NameText.SYMBOLS);
        }
    }

    public static boolean isValid(String text) {
        return NameText.isValid(text, MAX_LENGTH);
    }

    /** Returns a name that resembles any text, and has the ending. */
    public static UserName derive(String text, String ending) {
        String plain = Normalizer.normalize(text, Normalizer.Form.NFD)
                .replaceAll("\\p{M}", "")
                .replaceAll("[^A-Za-z0-9+.@_-]+", "-")
                .replaceFirst("^-+", "");
        String start = plain.isEmpty() ? "user" : plain;
        return new UserName(start.substring(0, Math.min(start.length(), MAX_LENGTH - ending.length())) + ending);
    }

    @Override
    public int compareTo(UserName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
