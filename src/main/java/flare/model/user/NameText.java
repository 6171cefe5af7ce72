package flare.model.user;

/** Validation of names that appear unescaped in paths and headers. */
final class NameText {

    static final String SYMBOLS = "+ = , . @ _ -";
    private static final String ALLOWED = "+=,.@_-";

    private NameText() {}

    static boolean isValid(String text, int maxLength) {
        return !text.isEmpty()
                && text.length() <= maxLength
                && text.chars().allMatch(c -> isLetter(c) || (c >= '0' && c <= '9') || ALLOWED.indexOf(c) >= 0)
                && text.chars().anyMatch(c -> c != '.');
    }

    private static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
}
