package flare.metadata.codec;

import flare.metadata.Command;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * An encoded command. It is kept so that retries do not encode the command again.
 *
 * @param level the feature level that the command needs
 */
public record CommandBytes(int level, ByteString bytes) {

    /** The maximum overhead per command: three numbers with their tags, plus the operation's tag and length. */
    private static final int OPERATION_BYTES = 3 * 11 + 6;

    /** Validates and encodes a command. Throws {@link flare.model.FlareException} if it is invalid. */
    public static CommandBytes of(Command<?> command) {
        CommandSpec<?, ?> spec = CommandSpecs.of(command);
        spec.check(command);
        return new CommandBytes(spec.level(command), spec.write(command));
    }

    /** Returns an upper bound on the command's size in a log entry, including its operation id. */
    public long size() {
        return OPERATION_BYTES + (long) bytes.size();
    }
}
