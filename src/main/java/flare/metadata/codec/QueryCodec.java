package flare.metadata.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.VersionId;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Encodes the queries that one process runs for another, and their responses. This format is never stored. */
public final class QueryCodec {

    record Rejection(Fault fault, String message, Optional<VersionId> deleteMarker, Map<String, String> details) {}

    private static final String RESULT = "result";
    private static final String ERROR = "error";

    private QueryCodec() {}

    public static byte[] encode(Query<?> query) {
        return toBytes(ValueJson.write(query));
    }

    /** Runs an encoded query, and encodes its result or its {@link FlareException}. */
    public static byte[] respond(byte[] request, Function<Query<?>, Object> state) {
        ObjectNode response = ValueJson.JSON.createObjectNode();
        try {
            response.set(RESULT, ValueJson.write(state.apply((Query<?>) ValueJson.read(parse(request), Query.class))));
        } catch (FlareException e) {
            response.set(
                    ERROR,
                    ValueJson.write(
                            new Rejection(e.fault(), String.valueOf(e.getMessage()), e.deleteMarker(), e.details())));
        }
        return toBytes(response);
    }

    /** Returns the result or throws the query's error. Throws {@link IllegalArgumentException} for an unknown format. */
    @SuppressWarnings("unchecked")
    public static <R> R decodeResponse(Query<R> query, byte[] response) {
        JsonNode json = parse(response);
        if (!json.has(ERROR)) {
            return (R) ValueJson.read(json.required(RESULT), resultType(query.getClass()));
        }
        Rejection rejection = (Rejection) ValueJson.read(json.get(ERROR), Rejection.class);
        FlareException error = rejection
                .deleteMarker
                .map(marker -> FlareException.ofDeleteMarker(rejection.fault, rejection.message, marker))
                .orElseGet(() -> new FlareException(rejection.fault, rejection.message));
        rejection.details.forEach(error::with);
        throw error;
    }

    static Type resultType(Class<?> query) {
        return ((ParameterizedType) query.getGenericInterfaces()[0]).getActualTypeArguments()[0];
    }

    private static byte[] toBytes(JsonNode json) {
        try {
            return ValueJson.JSON.writeValueAsBytes(json);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot encode a query or its response", e);
        }
    }

    private static JsonNode parse(byte[] bytes) {
        try {
            return ValueJson.JSON.readTree(bytes);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot parse a query or its response", e);
        }
    }
}
