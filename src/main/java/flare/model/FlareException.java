package flare.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An expected error that callers can handle. It carries a {@link Fault} and a message with the relevant values. */
public final class FlareException extends RuntimeException {

    private final Fault fault;
    private final @Nullable VersionId deleteMarker;
    private Map<String, String> details = Map.of();
    private boolean shownToClients;

    public FlareException(Fault fault, String message) {
        this(fault, message, null);
    }

    public FlareException(Fault fault, String message, @Nullable Throwable cause) {
        this(fault, message, cause, null);
    }

    private FlareException(Fault fault, String message, @Nullable Throwable cause, @Nullable VersionId deleteMarker) {
        super(message, cause);
        this.fault = Objects.requireNonNull(fault);
        this.deleteMarker = deleteMarker;
    }

    public static FlareException ofDeleteMarker(Fault fault, String message, VersionId marker) {
        return new FlareException(fault, message, null, marker);
    }

    /** Creates an error for an invalid parameter, header or XML element. */
    public static FlareException ofArgument(String name, String value, String message) {
        return new FlareException(Fault.INVALID_ARGUMENT, message)
                .with("ArgumentName", name)
                .with("ArgumentValue", value);
    }

    /** Constructs a value, and turns the constructor's {@link IllegalArgumentException} into INVALID_ARGUMENT. */
    public static <T> T validated(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new FlareException(Fault.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Adds a machine-readable detail to the error response. Call it before throwing. Errors that the state machine
     * returns through the Raft log carry no details.
     *
     * @param name the element name in S3's error document
     */
    public FlareException with(String name, Object value) {
        Map<String, String> extended = new LinkedHashMap<>(details);
        extended.put(name, value.toString());
        details = extended;
        return this;
    }

    /**
     * Lets clients see the message of this server-side failure. Call it before throwing, and only if the message contains no path
     * and no text from another exception.
     */
    public FlareException shownToClients() {
        shownToClients = true;
        return this;
    }

    /**
     * Returns the message to show to callers who are not administrators. By default, the message of a server-side
     * failure is replaced with a fixed text, because it may contain internal errors from a disk, a database or another
     * node.
     */
    public String clientMessage() {
        return replacementMessage().orElse(String.valueOf(getMessage()));
    }

    /** Returns true if the message is hidden from clients. The caller must then log it. */
    public boolean isHiddenFromClients() {
        return replacementMessage().isPresent();
    }

    private Optional<String> replacementMessage() {
        Optional<String> fixed = switch (fault) {
            case INTERNAL, DATA_DAMAGED, NO_SUCH_NODE ->
                Optional.of("The server encountered an internal error. Its log has the cause.");
            case UNAVAILABLE ->
                Optional.of("The server cannot reach its data or metadata now. Try again later. See the server log.");
            case SLOW_DOWN -> Optional.of("The server is busy. Try again later. See the server log.");
            case INSUFFICIENT_STORAGE ->
                Optional.of("The server's disks are full. Delete objects, or ask an administrator to add space.");
            default -> Optional.empty();
        };
        return shownToClients ? Optional.empty() : fixed;
    }

    /** Returns the cause inside any {@link CompletionException} or {@link ExecutionException} wrappers. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns true if the failure, once {@linkplain #unwrap unwrapped}, is an error with the given fault. */
    public static boolean hasFault(@Nullable Throwable failure, Fault fault) {
        return failure != null && unwrap(failure) instanceof FlareException error && error.fault == fault;
    }

    /** Returns the failure, followed by its chain of causes. */
    public static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    /** Returns the message of the root cause, or its class name if it has no message. */
    public static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }

    /** Returns the delete marker that the request found instead of an object. */
    public Optional<VersionId> deleteMarker() {
        return Optional.ofNullable(deleteMarker);
    }

    /** Returns the details added by {@link #with}, in insertion order. */
    public Map<String, String> details() {
        return Collections.unmodifiableMap(details);
    }

    public Fault fault() {
        return fault;
    }
}
