package flare.access;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Text of a policy: perhaps with {@code *} for any characters and {@code ?} for one, perhaps with variables {@code ${key}}
 * for facts of the request. What a variable stands for has no wildcards of its own.
 *
 * <p>Matching goes back to the last star only, so that its time is bounded by the product of the two lengths.
 */
final class WildcardPattern {

    static final int MAX_LENGTH = 2048;

    private static final int ANY = -1;
    private static final int ONE = -2;

    private final String source;
    private final List<Part> parts;
    private final int[] fixed;

    private sealed interface Part {
        record Fixed(int[] tokens) implements Part {}

        record Variable(ConditionKey key, Optional<String> otherwise) implements Part {}
    }

    enum Wildcards {
        YES,
        NO
    }

    private WildcardPattern(String source, List<Part> parts) {
        this.source = source;
        this.parts = List.copyOf(parts);
        this.fixed = parts.size() == 1 && parts.get(0) instanceof Part.Fixed only ? only.tokens() : new int[0];
    }

    /** Without variables. */
    static WildcardPattern of(String text, Wildcards wildcards) {
        return new WildcardPattern(text, List.of(new Part.Fixed(tokens(text, wildcards))));
    }

    /** Throws {@link MalformedPolicyException} for a variable that is none. */
    static WildcardPattern withVariables(String text, Wildcards wildcards) {
        List<Part> parts = new ArrayList<>();
        int at = 0;
        for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", at)) {
            int close = text.indexOf('}', open);
            if (close < 0) {
                throw new MalformedPolicyException("the variable in '" + text + "' has no end");
            }
            parts.add(new Part.Fixed(tokens(text.substring(at, open), wildcards)));
            parts.add(variable(text.substring(open + 2, close)));
            at = close + 1;
        }
        parts.add(new Part.Fixed(tokens(text.substring(at), wildcards)));
        return new WildcardPattern(text, parts);
    }

    private static Part variable(String inner) {
        if (inner.equals("*") || inner.equals("?") || inner.equals("$")) {
            return new Part.Fixed(tokens(inner, Wildcards.NO));
        }
        int comma = inner.indexOf(',');
        String name = (comma < 0 ? inner : inner.substring(0, comma)).strip();
        Optional<String> otherwise = Optional.empty();
        if (comma >= 0) {
            String quoted = inner.substring(comma + 1).strip();
            if (quoted.length() < 2 || !quoted.startsWith("'") || !quoted.endsWith("'")) {
                throw new MalformedPolicyException("the variable ${" + inner + "} has a default that is not quoted");
            }
            otherwise = Optional.of(quoted.substring(1, quoted.length() - 1));
        }
        return new Part.Variable(
                ConditionKey.known(name)
                        .orElseThrow(() -> new MalformedPolicyException("the variable ${" + inner + "} is not known")),
                otherwise);
    }

    private static int[] tokens(String text, Wildcards wildcards) {
        IntStream points = text.codePoints();
        return wildcards == Wildcards.NO
                ? points.toArray()
                : points.map(c -> c == '*' ? ANY : c == '?' ? ONE : c).toArray();
    }

    /** The same with letters in lower case, for what does not tell case. */
    WildcardPattern lowerCase() {
        return new WildcardPattern(
                source,
                parts.stream()
                        .map(part -> part instanceof Part.Fixed known
                                ? new Part.Fixed(IntStream.of(known.tokens())
                                        .map(c -> c < 0 ? c : Character.toLowerCase(c))
                                        .toArray())
                                : part)
                        .toList());
    }

    /** False also where a variable stands for nothing. */
    boolean matches(String text, RequestContext facts) {
        if (parts.size() == 1) {
            return matches(fixed, text.codePoints().toArray());
        }
        Optional<int[]> resolved = resolved(facts);
        return resolved.isPresent() && matches(resolved.get(), text.codePoints().toArray());
    }

    /** What text it is, if it has no wildcards and all of its variables stand for something. */
    Optional<String> text(RequestContext facts) {
        return resolved(facts)
                .filter(tokens -> IntStream.of(tokens).allMatch(c -> c >= 0))
                .map(tokens -> new String(tokens, 0, tokens.length));
    }

    /** Returns a shortest matching text, or empty if a variable has no value. */
    Optional<String> example(RequestContext facts) {
        return resolved(facts)
                .map(tokens -> IntStream.of(tokens)
                        .filter(c -> c != ANY)
                        .map(c -> c == ONE ? 'x' : c)
                        .toArray())
                .map(text -> new String(text, 0, text.length));
    }

    /** Whether each variable stands for something. */
    boolean isResolved(RequestContext facts) {
        return parts.size() == 1 || resolved(facts).isPresent();
    }

    /** Returns true if a variable names such a key. */
    boolean uses(Predicate<ConditionKey> keys) {
        return parts.stream().anyMatch(part -> part instanceof Part.Variable variable && keys.test(variable.key()));
    }

    /** Returns true if every matching text contains the character. */
    boolean alwaysContains(char c) {
        return countLiteral(c) > 0;
    }

    /** Returns true if some matching text contains the character. */
    boolean canContain(char c) {
        return alwaysContains(c) || !isFixed();
    }

    /** Counts the occurrences of a character outside of variables. */
    long countLiteral(char c) {
        return parts.stream()
                .flatMapToInt(
                        part -> part instanceof Part.Fixed known ? IntStream.of(known.tokens()) : IntStream.empty())
                .filter(token -> token == c)
                .count();
    }

    /** Whether it can match one text only, whatever the request. */
    boolean isFixed() {
        return parts.stream()
                .allMatch(part -> part instanceof Part.Fixed known
                        && IntStream.of(known.tokens()).allMatch(c -> c >= 0));
    }

    private Optional<int[]> resolved(RequestContext facts) {
        IntStream all = IntStream.empty();
        for (Part part : parts) {
            if (part instanceof Part.Variable variable) {
                Optional<String> value = facts.one(variable.key()).or(variable::otherwise);
                if (value.isEmpty()) {
                    return Optional.empty();
                }
                all = IntStream.concat(all, value.get().codePoints());
            } else if (part instanceof Part.Fixed known) {
                all = IntStream.concat(all, IntStream.of(known.tokens()));
            }
        }
        return Optional.of(all.toArray());
    }

    private static boolean matches(int[] pattern, int[] text) {
        int p = 0;
        int t = 0;
        int star = -1;
        int behindStar = 0;
        while (t < text.length) {
            if (p < pattern.length && (pattern[p] == ONE || pattern[p] == text[t])) {
                p++;
                t++;
            } else if (p < pattern.length && pattern[p] == ANY) {
                star = p++;
                behindStar = t;
            } else if (star >= 0) {
                p = star + 1;
                t = ++behindStar;
            } else {
                return false;
            }
        }
        while (p < pattern.length && pattern[p] == ANY) {
            p++;
        }
        return p == pattern.length;
    }

    /** Whether it can match a text that begins so; a variable may stand for anything. */
    boolean canBegin(String prefix) {
        for (boolean reached : behind(prefix)) {
            if (reached) {
                return true;
            }
        }
        return false;
    }

    /** Whether it can match this text; a variable may stand for anything. */
    boolean canBe(String text) {
        boolean[] behind = behind(text);
        return behind[behind.length - 1];
    }

    /** Before which tokens a match can stand behind this text, and last, whether it can be at the end. */
    private boolean[] behind(String text) {
        boolean[] at = new boolean[1];
        at[0] = true;
        List<Integer> tokens = new ArrayList<>();
        for (Part part : parts) {
            if (part instanceof Part.Fixed known) {
                IntStream.of(known.tokens()).forEach(tokens::add);
            } else {
                tokens.add(ANY);
            }
        }
        at = reached(tokens, at);
        for (int c : text.codePoints().toArray()) {
            boolean[] next = new boolean[tokens.size() + 1];
            for (int i = 0; i < tokens.size(); i++) {
                int token = tokens.get(i);
                if (at[i] && token == ANY) {
                    next[i] = true;
                } else if (at[i] && (token == ONE || token == c)) {
                    next[i + 1] = true;
                }
            }
            at = reached(tokens, next);
        }
        return at;
    }

    /** With what can be reached without a character, since a star may stand for none. */
    private static boolean[] reached(List<Integer> tokens, boolean[] at) {
        boolean[] all = Arrays.copyOf(at, tokens.size() + 1);
        for (int i = 0; i < tokens.size(); i++) {
            if (all[i] && tokens.get(i) == ANY) {
                all[i + 1] = true;
            }
        }
        return all;
    }

    static String lowerCase(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return source;
    }
}
