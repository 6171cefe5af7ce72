package flare.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.jul.LevelChangePropagator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import flare.config.LogSettings;
import flare.util.Unlogged;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures the logging of a server process. Logs go to standard error, which leaves standard output for command
 * output. Only the server command calls this class; an embedding application keeps its own configuration.
 */
public final class Logging {

    /** Puts each event on one line, even if its message has line breaks, and includes the current request id. */
    private static final String TEXT_PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %X{" + RequestIds.MDC_KEY
            + ":--} %logger{0}: %replace(%msg){'[\\r\\n]+\\s*', ' '}%thrown%n%nopex";

    private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

    /**
     * The loggers of the brokers' client libraries. They log only warnings and errors, and only if the log level is
     * DEBUG. Flare reports their failures itself, and their debug output may contain credentials.
     */
    private static final List<String> BROKER_CLIENTS = List.of("org.apache.kafka", "com.rabbitmq");

    private Logging() {}

    static boolean isOwn(String logger) {
        return logger.equals("flare") || logger.startsWith("flare.");
    }

    /**
     * Replaces the JVM's logging configuration. Does nothing if the logging backend is not Logback.
     *
     * @param hasDisks true if the server has {@code flare.disks}, so that it expects disks and Raft peers to fail
     */
    public static void configure(LogSettings settings, boolean hasDisks) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            configure(context, settings, hasDisks, "System.err");
        }
    }

    static void configure(LoggerContext context, LogSettings settings, boolean hasDisks, String target) {
        context.reset();
        bridgeJavaUtilLogging(context);
        Level level = Level.valueOf(settings.level().name());
        // At the default level, libraries log only warnings and errors.
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level.levelInt == Level.INFO_INT ? Level.WARN : level);
        context.getLogger("flare").setLevel(level);
        Level brokerLevel = settings.level() == LogSettings.Level.DEBUG ? Level.WARN : Level.OFF;
        BROKER_CLIENTS.forEach(client -> context.getLogger(client).setLevel(brokerLevel));
        ConsoleAppender<ILoggingEvent> log = appender(context, "log", encoder(context, settings), target);
        log.addFilter(new WithoutUnlogged());
        if (settings.level() != LogSettings.Level.DEBUG) {
            log.addFilter(new RaftNoise(hasDisks));
            log.addFilter(new LogRateLimiter(REPEAT_AFTER));
        }
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(log);

        Logger access = context.getLogger(AccessLog.LOGGER);
        access.setLevel(Level.INFO);
        access.setAdditive(false);
        // Access log lines are already fully formatted.
        access.addAppender(appender(context, "access", pattern(context, "%msg%n", false), target));
    }

    /**
     * Redirects java.util.logging, which Ratis's gRPC uses, to Logback. The log levels are propagated so that
     * java.util.logging does not create records that would be discarded.
     */
    private static void bridgeJavaUtilLogging(LoggerContext context) {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        LevelChangePropagator levels = new LevelChangePropagator();
        levels.setContext(context);
        levels.setResetJUL(true);
        levels.start();
        context.addListener(levels);
    }

    private static ConsoleAppender<ILoggingEvent> appender(
            LoggerContext context, String name, Encoder<ILoggingEvent> encoder, String target) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setName(name);
        appender.setTarget(target);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    private static final class WithoutUnlogged extends Filter<ILoggingEvent> {

        @Override
        public FilterReply decide(ILoggingEvent event) {
            return Unlogged.isThisThread() && !event.getLevel().isGreaterOrEqual(Level.WARN)
                    ? FilterReply.DENY
                    : FilterReply.NEUTRAL;
        }
    }

    private static Encoder<ILoggingEvent> encoder(LoggerContext context, LogSettings settings) {
        return settings.format() == LogSettings.Format.JSON
                ? json(context)
                : pattern(context, TEXT_PATTERN, settings.level() == LogSettings.Level.DEBUG);
    }

    private static Encoder<ILoggingEvent> json(LoggerContext context) {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context);
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithSequenceNumber(false);
        encoder.setWithNanoseconds(false);
        encoder.setWithContext(false);
        encoder.start();
        return encoder;
    }

    private static Encoder<ILoggingEvent> pattern(LoggerContext context, String pattern, boolean allTraces) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.getInstanceConverterMap().put("thrown", () -> new ShortTraces(allTraces));
        layout.setPattern(pattern);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }
}
