package flare.s3.wire;

import flare.http.Headers;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectExtras;
import flare.model.PercentCode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The tags of an object, as a header and as a document have them.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/object-tagging.html">Object tagging</a>
 */
public final class TagSet {

    public static final String HEADER = "x-amz-tagging";

    private TagSet() {}

    /** {@code key=value&…}, encoded as a query; none without the header. Throws {@link FlareException} with INVALID_TAG, TOO_MANY_TAGS. */
    public static Map<String, String> ofHeader(Headers headers) {
        Map<String, String> tags = new TreeMap<>();
        for (String pair : headers.first(HEADER).orElse("").split("&", -1)) {
            if (!pair.isEmpty()) {
                int equals = pair.indexOf('=');
                String key = PercentCode.decodeQuery(equals < 0 ? pair : pair.substring(0, equals));
                if (tags.containsKey(key)) {
                    throw FlareException.ofArgument(
                            HEADER,
                            headers.first(HEADER).orElseThrow(),
                            HEADER + " has more than one tag with the key '" + key + "'");
                }
                add(tags, key, equals < 0 ? "" : PercentCode.decodeQuery(pair.substring(equals + 1)));
            }
        }
        return bounded(tags, ObjectExtras.MAX_TAGS);
    }

    /** As {@link #ofHeader} reads it. */
    public static String header(Map<String, String> tags) {
        StringBuilder header = new StringBuilder();
        tags.forEach((key, value) -> header.append(header.isEmpty() ? "" : "&")
                .append(URLEncoder.encode(key, StandardCharsets.UTF_8))
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return header.toString();
    }

    /** A {@code Tagging} document. Throws {@link FlareException} with MALFORMED_XML or INVALID_TAG. */
    public static Map<String, String> ofDocument(byte[] document) {
        return ofDocument(document, ObjectExtras.MAX_TAGS);
    }

    /** The same of what may have more tags than an object. */
    public static Map<String, String> ofDocument(byte[] document, int maxTags) {
        return of(XmlElement.parse(document, "Tagging").knowing("TagSet").only("TagSet"), maxTags);
    }

    /** Returns the tags inside an element, in document order. */
    public static Map<String, String> of(XmlElement set, int maxTags) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (XmlElement tag : set.knowing("Tag").all("Tag")) {
            tag.knowing("Key", "Value");
            add(tags, tag.only("Key").text(), tag.only("Value").text());
        }
        return bounded(tags, maxTags);
    }

    private static void add(Map<String, String> tags, String key, String value) {
        if (key.isEmpty()
                || key.codePointCount(0, key.length()) > ObjectExtras.MAX_TAG_KEY
                || value.codePointCount(0, value.length()) > ObjectExtras.MAX_TAG_VALUE
                || (key + value).chars().anyMatch(Character::isISOControl)) {
            throw new FlareException(
                            Fault.INVALID_TAG,
                            "a tag has a key of 1 to " + ObjectExtras.MAX_TAG_KEY
                                    + " characters and a value of at most " + ObjectExtras.MAX_TAG_VALUE)
                    .with("TagKey", key)
                    .with("TagValue", value);
        }
        if (tags.put(key, value) != null) {
            throw new FlareException(Fault.INVALID_TAG, "there is more than one tag with the key '" + key + "'")
                    .with("TagKey", key);
        }
    }

    private static Map<String, String> bounded(Map<String, String> tags, int maxTags) {
        if (tags.size() > maxTags) {
            // Of a bucket's tags S3's code for too many is not known.
            throw new FlareException(
                    maxTags == ObjectExtras.MAX_TAGS ? Fault.TOO_MANY_TAGS : Fault.INVALID_TAG,
                    "there may be " + maxTags + " tags at most, here are " + tags.size());
        }
        return tags;
    }
}
