package flare.model.text;

/** Formats a number with the words that agree with it. */
public final class Plurals {

    private Plurals() {}

    /** Formats a count with a regular noun, such as "1 copy", "2 copies" or "2 access keys". */
    public static String count(long count, String noun) {
        return count(count, noun, noun.replaceFirst("(?<![aeou])y$", "ie") + "s");
    }

    /** Formats a count with one of two phrases, such as "1 chunk has" or "2 chunks have". */
    public static String count(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }
}
