package flare.telemetry;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** What Flare's own lines of the log may carry. Apart from {@link Logging}, which is for Logback: who embeds Flare may have another. */
public final class LogMarkers {

    /** Of a line that comes again and again while something lasts: it is said once a minute. */
    public static final Marker REPEATING = MarkerFactory.getMarker("repeating");

    private LogMarkers() {}
}
