package flare.telemetry;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Log markers. They are separate from {@link Logging}, because an embedding application may not use Logback. */
public final class LogMarkers {

    /** Marks a message that repeats while a condition lasts. It is logged at most once per minute. */
    public static final Marker REPEATING = MarkerFactory.getMarker("repeating");

    private LogMarkers() {}
}
