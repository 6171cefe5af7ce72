package flare.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Adds defaults to the Logback configuration of an embedding application. It changes only the loggers of Flare and
 * Ratis, keeps the levels that the application has set for them, and does nothing with another logging backend.
 */
public final class EmbeddedLogging {

    private static final String RATIS = "org.apache.ratis";

    private EmbeddedLogging() {}

    /** Makes Ratis as quiet as in a server. Call this again after the application has reset its configuration. */
    public static synchronized void quietLibraries(boolean hasDisks) {
        if (usesLogback()) {
            Logback.quietLibraries(LoggerFactory.getILoggerFactory(), hasDisks);
        }
    }

    /** Limits Flare's own messages to warnings and errors, and omits the pauses that a debugger or a busy machine causes. */
    public static void quietFlare() {
        if (usesLogback()) {
            Logback.quietFlare(LoggerFactory.getILoggerFactory());
        }
    }

    @SuppressWarnings("LockOnNonEnclosingClassLiteral")
    private static boolean usesLogback() {
        // SLF4J holds this lock while another thread initializes it, and would return a substitute meanwhile.
        synchronized (LoggerFactory.class) {
            return LoggerFactory.getILoggerFactory()
                    .getClass()
                    .getName()
                    .equals("ch.qos.logback.classic.LoggerContext");
        }
    }

    /** A separate class, because it cannot be loaded without Logback. */
    static final class Logback {

        private Logback() {}

        static void quietLibraries(ILoggerFactory factory, boolean hasDisks) {
            LoggerContext context = (LoggerContext) factory;
            limit(context, RATIS, Level.WARN);
            if (context.getTurboFilterList().stream()
                    .noneMatch(filter -> filter instanceof NoiseFilter known && known.hasDisks == hasDisks)) {
                context.addTurboFilter(new NoiseFilter(hasDisks));
            }
        }

        static void quietFlare(ILoggerFactory factory) {
            limit(factory, "flare", Level.WARN);
            limit(factory, RATIS + ".util.JvmPauseMonitor", Level.ERROR);
        }

        private static void limit(ILoggerFactory factory, String name, Level level) {
            Logger logger = ((LoggerContext) factory).getLogger(name);
            if (logger.getLevel() == null && !logger.getEffectiveLevel().isGreaterOrEqual(level)) {
                logger.setLevel(level);
            }
        }
    }

    /** Applies {@link RaftNoise} without changing the application's appenders. */
    private static final class NoiseFilter extends TurboFilter {

        private final boolean hasDisks;
        private final RaftNoise noise;

        NoiseFilter(boolean hasDisks) {
            this.hasDisks = hasDisks;
            this.noise = new RaftNoise(hasDisks);
        }

        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            boolean applies = format != null
                    && level.isGreaterOrEqual(Level.WARN)
                    && logger.getName().startsWith(RATIS)
                    && !logger.isDebugEnabled();
            return applies
                    ? noise.decide(new LoggingEvent(Logger.FQCN, logger, level, format, thrown, arguments))
                    : FilterReply.NEUTRAL;
        }
    }
}
