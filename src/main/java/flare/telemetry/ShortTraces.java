package flare.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;

/**
 * Formats the exception of a log event. A library's warning gets a one-line summary, because it usually reports a
 * routine peer or leader change. Errors, Flare's own events and debug logging get the full stack trace.
 */
final class ShortTraces extends ThrowableProxyConverter {

    private final boolean always;

    ShortTraces(boolean always) {
        this.always = always;
    }

    @Override
    public String convert(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown == null) {
            return "";
        }
        if (always || event.getLevel().isGreaterOrEqual(Level.ERROR) || Logging.isOwn(event.getLoggerName())) {
            return System.lineSeparator() + super.convert(event).stripTrailing();
        }
        StringBuilder words = new StringBuilder();
        for (IThrowableProxy cause = thrown; cause != null; cause = cause.getCause()) {
            String message =
                    String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
            String name = cause.getClassName();
            words.append(": ").append(name.substring(name.lastIndexOf('.') + 1));
            if (cause.getMessage() != null) {
                words.append(": ").append(message);
            }
        }
        return words.toString();
    }
}
