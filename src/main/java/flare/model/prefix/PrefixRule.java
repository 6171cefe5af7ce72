package flare.model.prefix;

import flare.model.Quota;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A prefix whose usage a bucket counts.
 *
 * @param pattern a folder such as {@code logs/}. An asterisk in place of a folder's name matches every name.
 * @param quota applies to each matched folder separately
 */
public record PrefixRule(String pattern, Quota quota) {

    public static final int MAX_PER_BUCKET = 20;

    /** The number of folders of one pattern that get their own counter. Log entries depend on this value. */
    public static final int MAX_FOLDERS = 10_000;

    private static final int MAX_PATTERN_BYTES = 256;

    public PrefixRule {
        require(pattern.endsWith("/"), pattern, "it must end with a slash, as in logs/ or teams/*/");
        require(
                Stream.of(pattern.split("/")).allMatch(name -> name.equals("*") || !name.contains("*")),
                pattern,
                "* must replace the whole name of a folder, as in teams/*/");
        require(
                pattern.codePoints()
                        .noneMatch(c ->
                                c == ',' || Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE),
                pattern,
                "it must not contain commas or control characters");
        require(
                pattern.getBytes(StandardCharsets.UTF_8).length <= MAX_PATTERN_BYTES,
                pattern,
                "it is longer than " + MAX_PATTERN_BYTES + " bytes");
    }

    /** Creates a rule from a user's input. It also rejects forms that are valid in a key, but are usually mistakes. */
    public static PrefixRule ofInput(String pattern, Quota quota) {
        require(
                !pattern.startsWith("/") && !pattern.startsWith("s3://"),
                pattern,
                "write it like the start of a key, without a leading slash or the bucket, as in logs/");
        return new PrefixRule(pattern, quota);
    }

    /** Returns the patterns of a list with commas, or none for the word {@code none}. */
    public static List<String> parsePatterns(String list) {
        return List.of("none", "off").contains(list)
                ? List.of()
                : Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    /** Returns a copy of the rules, after checking that one bucket can have them all. */
    public static List<PrefixRule> checked(List<PrefixRule> rules) {
        if (rules.size() > MAX_PER_BUCKET) {
            throw new IllegalArgumentException("A bucket can have at most " + MAX_PER_BUCKET + " prefixes, not "
                    + rules.size() + ". One pattern such as teams/*/ covers many folders");
        }
        Set<String> seen = new HashSet<>();
        rules.forEach(rule -> require(seen.add(rule.pattern), rule.pattern, "it is listed twice"));
        return List.copyOf(rules);
    }

    /** Returns the quota that the rules have for a pattern. */
    public static Quota quotaOf(List<PrefixRule> rules, String pattern) {
        return rules.stream()
                .filter(rule -> rule.pattern.equals(pattern))
                .map(PrefixRule::quota)
                .findAny()
                .orElse(Quota.NONE);
    }

    public boolean hasWildcard() {
        return pattern.contains("*");
    }

    private static void require(boolean condition, String pattern, String problem) {
        if (!condition) {
            throw new IllegalArgumentException("Invalid prefix '" + pattern + "': " + problem);
        }
    }
}
