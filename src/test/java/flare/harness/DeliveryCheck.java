package flare.harness;

import flare.harness.EventReceiver.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Checks that every acknowledged operation has reached a webhook and a replica. The operations of each key must be a
 * subsequence of its events, because operations with an unknown outcome may have events too.
 */
final class DeliveryCheck {

    private final Map<String, Queue<Optional<Body>>> operations = new ConcurrentHashMap<>();

    /** Records an acknowledged operation. The body is empty for a delete. */
    void expect(String key, Optional<Body> body) {
        operations.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(body);
    }

    /** Returns the first operation of each key that has no event. */
    List<String> withoutEvent(EventReceiver hook) {
        return unmatched(hook, DeliveryCheck::describes);
    }

    /** Returns the first operation of each key whose version is missing or different at the replica. */
    List<String> withoutReplica(EventReceiver hook, ObjectClient replica) {
        return unmatched(hook, (event, body) -> describes(event, body) && hasVersion(replica, event, body));
    }

    private List<String> unmatched(EventReceiver hook, BiPredicate<Event, Optional<Body>> matches) {
        Map<String, List<Event>> events =
                hook.firstArrivals().stream().collect(Collectors.groupingBy(event -> event.field("/s3/object/key")));
        List<String> unmatched = new ArrayList<>();
        operations.forEach((key, acknowledged) -> {
            Queue<Optional<Body>> remaining = new ArrayDeque<>(acknowledged);
            for (Event event : events.getOrDefault(key, List.of())) {
                if (!remaining.isEmpty() && matches.test(event, remaining.element())) {
                    remaining.remove();
                }
            }
            if (!remaining.isEmpty()) {
                unmatched.add(
                        key + ": " + remaining.element().map(Body::toString).orElse("delete"));
            }
        });
        return unmatched;
    }

    private static boolean describes(Event event, Optional<Body> body) {
        String name = event.field("/eventName");
        return body.isEmpty()
                ? name.equals("ObjectRemoved:DeleteMarkerCreated")
                : name.startsWith("ObjectCreated:")
                        && Integer.parseInt(event.field("/s3/object/size"))
                                == body.get().length();
    }

    private static boolean hasVersion(ObjectClient replica, Event event, Optional<Body> body) {
        String version = event.field("/s3/object/key") + "?versionId=" + event.field("/s3/object/versionId");
        try {
            // Reading a delete marker by its id fails with 405, and reading a missing version with 404.
            return body.isEmpty()
                    ? replica.send("GET", "/object/" + version, new byte[0]).statusCode() == 405
                    : replica.get(version).filter(body.get()::is).isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
