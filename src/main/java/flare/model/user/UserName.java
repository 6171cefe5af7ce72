package flare.model.user;

/** A user name that follows the IAM naming rules. */
public record UserName(String value) implements Comparable<UserName> {

    public static final int MAX_LENGTH = 64;

    public UserName {
        if (!NameText.isValid(value, MAX_LENGTH)) {
            throw new IllegalArgumentException("Invalid user name '" + value + "': use 1 to " + MAX_LENGTH
                    + " letters, digits and " + NameText.SYMBOLS);
        }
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
