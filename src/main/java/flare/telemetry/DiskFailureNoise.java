package flare.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Drops the messages that follow from the failure of a disk in {@code flare.disks}, or from the replacement of its Raft
 * peer. Flare logs one line for the disk and one for the peer itself. Messages that match no rule are kept.
 */
final class DiskFailureNoise extends Filter<ILoggingEvent> {

    /**
     * @param logger a prefix of the logger's name
     * @param text is searched for in the message, followed by the messages of the exception and its causes
     */
    private record Rule(String logger, Pattern text) {
        Rule(String logger, String text) {
            this(logger, Pattern.compile(text, Pattern.DOTALL));
        }
    }

    private static final String RATIS = "org.apache.ratis.";
    private static final String GRPC = RATIS + "grpc.";
    private static final String SAME_PROCESS = "^([^~@\\s]+)(~\\p{XDigit}{8})?@group-\\w+->\\1(~\\p{XDigit}{8})?";

    private static final List<Rule> RULES = List.of(
            // A peer has stopped.
            new Rule(GRPC, "CANCELLED: client cancelled|is already CLOSED"),
            new Rule(GRPC, SAME_PROCESS + "-AppendLogResponseHandler: Failed appendEntries.*Connection refused"),
            new Rule(RATIS, "is not in \\[STARTING, RUNNING]: current state is CLOS"),
            // The leadership has moved to another disk.
            new Rule(RATIS, "received NOT_LEADER reply|Failed to recognize \\S+ as leader"),
            // The log cannot be written. Ratis also passes this error to the state machine, which stops the peer.
            new Rule(RATIS, "Failed to write log entry|SegmentedRaftLogWorker: shutdown timeout"),
            new Rule(
                    RATIS,
                    "(appendEntries\\*? failed|Failed appendEntries|Failed APPEND_ENTRIES).*(Log already failed|was deleted or moved"
                            + "|was replaced|Input/output error|Read-only file system)"),
            // The leader's thread ends because the log is closed. The process does not exit, whatever Ratis says.
            new Rule(RATIS + "util.ExitUtils", "SegmentedRaftLog is expected to be opened but it is CLOSED"),
            // The disk's monitor has found this failure, and logs it with the remedy.
            new Rule("flare.data.disk.FailStopDisk", "files are missing$|removed, replaced or unmounted$"));

    @Override
    public FilterReply decide(ILoggingEvent event) {
        boolean noise = RULES.stream()
                .anyMatch(rule -> event.getLoggerName().startsWith(rule.logger)
                        && rule.text.matcher(text(event)).find());
        return noise ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private static String text(ILoggingEvent event) {
        StringBuilder text = new StringBuilder(String.valueOf(event.getFormattedMessage()));
        for (IThrowableProxy cause = event.getThrowableProxy(); cause != null; cause = cause.getCause()) {
            text.append(": ").append(cause.getMessage());
        }
        return text.toString();
    }
}
