package flare.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Marker;

/**
 * Suppresses repeated log messages from libraries, so that each appears at most once per period. Messages that differ
 * only in numbers or in the suffix of a local peer count as the same. Ratis, for example, warns several times per second while a peer is down. Flare's
 * own messages are limited only if they are marked {@link LogMarkers#REPEATING}.
 */
final class LogRateLimiter extends Filter<ILoggingEvent> {

    /** Only this many leading characters of a message are compared to detect repeats. */
    private static final int KIND_LENGTH = 80;

    private static final int MAX_KINDS = 256;

    private final long periodMillis;
    private final Map<String, Long> lastMillis = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MAX_KINDS;
        }
    };

    LogRateLimiter(Duration period) {
        this.periodMillis = period.toMillis();
    }

    @Override
    public synchronized FilterReply decide(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        boolean repeating = markers != null && markers.contains(LogMarkers.REPEATING);
        if (Logging.isOwn(event.getLoggerName()) && !repeating) {
            return FilterReply.NEUTRAL;
        }
        String message = event.getFormattedMessage().replaceAll("~[0-9a-f]{8}|[0-9]+", "");
        String kind = event.getLevel()
                + event.getLoggerName()
                + message.substring(0, Math.min(KIND_LENGTH, message.length()));
        Long last = lastMillis.get(kind);
        if (last != null) {
            long sinceMillis = event.getTimeStamp() - last;
            // The elapsed time is negative if the clock was set back. Do not suppress the message in that case.
            if (sinceMillis >= 0 && sinceMillis < periodMillis) {
                return FilterReply.DENY;
            }
        }
        lastMillis.put(kind, event.getTimeStamp());
        return FilterReply.NEUTRAL;
    }
}
