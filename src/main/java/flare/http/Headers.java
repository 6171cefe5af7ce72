package flare.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/** The headers of a request by lowercase name, with the values in the order received. */
public final class Headers {

    private final Map<String, List<String>> values;

    private Headers(Map<String, List<String>> values) {
        this.values = values;
    }

    public static Headers of(Iterable<HttpHeader> headers) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (HttpHeader header : headers) {
            values.computeIfAbsent(header.lowercaseName(), name -> new ArrayList<>(1))
                    .add(header.value());
        }
        return new Headers(values);
    }

    public static Headers of(Map<String, String> headers) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        headers.forEach((name, value) -> values.put(name.toLowerCase(Locale.ROOT), List.of(value)));
        return new Headers(values);
    }

    /** Returns the first value of a header. The name must be in lowercase. */
    public Optional<String> first(String name) {
        List<String> all = values.get(name);
        return all == null ? Optional.empty() : Optional.of(all.get(0));
    }

    /** Returns all values of a header, joined by commas (RFC 9110 section 5.3). */
    public Optional<String> joined(String name) {
        List<String> all = values.get(name);
        return all == null ? Optional.empty() : Optional.of(String.join(",", all));
    }

    public List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    public Headers with(String name, String value) {
        Map<String, List<String>> copy = new LinkedHashMap<>(values);
        copy.put(name, List.of(value));
        return new Headers(copy);
    }

    public Headers only(Predicate<String> names) {
        Map<String, List<String>> copy = new LinkedHashMap<>(values);
        copy.keySet().removeIf(names.negate());
        return new Headers(copy);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public Iterable<String> names() {
        return values.keySet();
    }
}
