package flare.http;

import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;

/**
 * The value of an {@code If-Match} or {@code If-None-Match} header (RFC 9110 section 13.1): a list of tags without
 * their quotes, or the wildcard {@code *}. Unquoted tags are accepted, as in S3.
 */
record EntityTags(List<Tag> tags) {

    static final String ANY = "*";

    record Tag(boolean weak, String value) {}

    EntityTags {
        tags = List.copyOf(tags);
    }

    /** Parses the header. An invalid value fails with INVALID_ARGUMENT, because a condition must never be ignored. */
    static EntityTags parse(String header) {
        List<Tag> tags = new ArrayList<>();
        int at = 0;
        while (at < header.length()) {
            char c = header.charAt(at);
            if (c == ',' || c == ' ' || c == '\t') {
                at++;
                continue;
            }
            boolean weak = header.startsWith("W/\"", at);
            int start = weak ? at + 2 : at;
            boolean quoted = header.charAt(start) == '"';
            int end = header.indexOf(quoted ? '"' : ',', start + 1);
            if (quoted && end < 0) {
                throw new FlareException(Fault.INVALID_ARGUMENT, "Invalid list of entity tags: '" + header + "'");
            }
            end = end < 0 ? header.length() : end;
            tags.add(new Tag(
                    weak,
                    quoted
                            ? quoted(header, start, end)
                            : header.substring(start, end).strip()));
            at = quoted ? end + 1 : end;
        }
        if (tags.isEmpty()) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "The precondition header contains no entity tag");
        }
        return new EntityTags(tags);
    }

    /** Removes the quotes from a tag. A quoted asterisk keeps them, to distinguish it from the wildcard. */
    private static String quoted(String header, int start, int end) {
        String tag = header.substring(start + 1, end);
        return tag.equals(ANY) ? header.substring(start, end + 1) : tag;
    }

    /** Returns true if a tag matches by strong comparison, in which a weak tag never matches. */
    boolean matchesStrongly(String etag) {
        return tags.stream()
                .anyMatch(tag ->
                        !tag.weak() && (tag.value().equals(etag) || tag.value().equals(ANY)));
    }

    boolean matchesWeakly(String etag) {
        return tags.stream()
                .anyMatch(tag -> tag.value().equals(etag) || tag.value().equals(ANY));
    }

    /** Returns the tags for a strong comparison. Weak tags keep their W/ prefix and therefore match no ETag. */
    List<String> strongValues() {
        return tags.stream()
                .map(tag -> tag.weak() ? "W/" + tag.value() : tag.value())
                .toList();
    }

    List<String> weakValues() {
        return tags.stream().map(Tag::value).toList();
    }
}
