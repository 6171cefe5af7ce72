package flare.model.user;

public record PolicyName(String value) implements Comparable<PolicyName> {

    public static final int MAX_LENGTH = 128;

    public PolicyName {
        if (!NameText.isValid(value, MAX_LENGTH)) {
            throw new IllegalArgumentException("Invalid policy name '" + value + "': use 1 to " + MAX_LENGTH
                    + " letters, digits and " + NameText.SYMBOLS);
        }
    }

    @Override
    public int compareTo(PolicyName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
