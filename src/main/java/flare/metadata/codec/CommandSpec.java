package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.Converter.Decoder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.model.Fault;
import flare.model.FlareException;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * The stateless properties of a command type: its encoding, validation, feature level and traits. Specs are grouped by
 * subject and looked up with {@link CommandSpecs}. The command's handler is in {@code metadata.state}.
 *
 * @param <R> the command's result type
 */
public final class CommandSpec<R, C extends Command<R>> {

    public enum Trait {
        /** The command has no session and no operation id, so it must be safe to apply twice. */
        WITHOUT_SESSION,

        /**
         * The command must not be batched with other commands in one log entry. A peer that runs release 0.1.0 would
         * not see the session changes that those commands make.
         */
        ALONE,

        /** The command opens, renews or closes this process's session. It is accepted even if the queue is full. */
        KEEPS_SESSION,

        /**
         * The command adds rows that remain until a user deletes them, so it is rejected when the disk is nearly full.
         * Internal commands, deletes and moves do not have this trait, because they are needed to free space.
         */
        GROWS
    }

    /** The conversion between a command and its field of an operation. */
    private record Encoding<C>(
            CommandCase wireCase, Function<C, ? extends Message> writer, Decoder<Operation, C> reader) {}

    /** Builds the mapper at its first use, because building those of all commands would delay the start. */
    private static final class LazyMapper {
        private final Class<?> type;
        private final Function<Operation, Message> field;
        private volatile @Nullable RecordMapper mapper;

        LazyMapper(Class<?> type, Function<Operation, Message> field) {
            this.type = type;
            this.field = field;
        }

        RecordMapper get() {
            RecordMapper built = mapper;
            if (built == null) {
                built = new RecordMapper(type, field.apply(Operation.getDefaultInstance()));
                mapper = built;
            }
            return built;
        }
    }

    private final Class<C> type;
    private final Encoding<C> encoding;
    private final Consumer<C> check;
    private final ToIntFunction<C> level;
    private final Set<Trait> traits;

    private CommandSpec(
            Class<C> type, Encoding<C> encoding, Consumer<C> check, ToIntFunction<C> level, Set<Trait> traits) {
        this.type = type;
        this.encoding = encoding;
        this.check = check;
        this.level = level;
        this.traits = traits;
    }

    /**
     * Creates a spec with the baseline feature level, no validation and no traits. A {@link RecordMapper} encodes the command.
     *
     * @param field the getter of the field that is named after the command. {@link Operation#getField} would load the
     *     classes of all commands.
     */
    static <R, C extends Command<R>> CommandSpec<R, C> of(Class<C> type, Function<Operation, Message> field) {
        LazyMapper mapper = new LazyMapper(type, field);
        return of(
                type,
                field,
                command -> mapper.get().write(command),
                from -> type.cast(mapper.get().read(from)));
    }

    /** Creates a spec with its own encoding, for a command that is frequent or differs in shape from its message. */
    static <R, C extends Command<R>, M extends Message> CommandSpec<R, C> of(
            Class<C> type, Function<Operation, M> field, Function<C, M> writer, Decoder<M, C> reader) {
        CommandCase wireCase =
                CommandCase.valueOf(RecordMapper.fieldName(type.getSimpleName()).toUpperCase(Locale.ROOT));
        Encoding<C> encoding = new Encoding<>(wireCase, writer, from -> reader.decode(field.apply(from)));
        return new CommandSpec<>(type, encoding, any -> {}, any -> FeatureLevel.BASELINE, EnumSet.noneOf(Trait.class));
    }

    /** Sets the validator, which throws {@link FlareException} for a command that is invalid in every state. */
    CommandSpec<R, C> checked(Consumer<C> validator) {
        return new CommandSpec<>(type, encoding, validator, level, traits);
    }

    CommandSpec<R, C> since(int featureLevel) {
        return since(any -> featureLevel);
    }

    /** Sets a function that computes the required feature level, for commands that gained fields or values later. */
    CommandSpec<R, C> since(ToIntFunction<C> featureLevel) {
        return new CommandSpec<>(type, encoding, check, featureLevel, traits);
    }

    /**
     * Allows the command below {@link FeatureLevel#BASELINE}, because the start needs it to raise the level. Every
     * released version must be able to read it.
     */
    CommandSpec<R, C> neededByStart() {
        return since(1);
    }

    CommandSpec<R, C> with(Trait first, Trait... others) {
        return new CommandSpec<>(type, encoding, check, level, EnumSet.of(first, others));
    }

    Class<C> type() {
        return type;
    }

    CommandCase wireCase() {
        return encoding.wireCase();
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Validates a command. Throws a {@link FlareException}, usually INVALID_ARGUMENT, that names the invalid field. */
    public void check(Command<?> command) {
        check.accept(type.cast(command));
    }

    /** Returns the feature level from which the command may be proposed with its content. */
    public int level(Command<?> command) {
        return level.applyAsInt(type.cast(command));
    }

    /** Throws {@link FlareException} if the cluster's level is too low, because an unknown command stops an older peer. */
    public void requireLevel(int clusterLevel, Command<?> command) {
        int needed = level(command);
        if (needed <= clusterLevel) {
            return;
        }

        throw new FlareException(
                Fault.NOT_IMPLEMENTED,
                type.getSimpleName() + " needs feature level " + needed + ", but the cluster is at level "
                        + clusterLevel
                        + " because it may still contain an older version of Flare. " + FeatureLevel.HOW_TO_RAISE
                        + ".");
    }

    /** Returns the bytes of an operation that holds only the command. */
    ByteString write(Command<?> command) {
        Message message = encoding.writer().apply(type.cast(command));
        int number = wireCase().getNumber();
        byte[] bytes = new byte[CodedOutputStream.computeMessageSize(number, message)];
        try {
            CodedOutputStream.newInstance(bytes).writeMessage(number, message);
        } catch (IOException e) {
            throw new AssertionError("A command exceeds its computed size of " + bytes.length + " bytes", e);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Decodes a command. Invalid values are reported with the name of their field. */
    C read(Operation from) throws MalformedEntryException {
        return Field.of(
                wireCase().name().toLowerCase(Locale.ROOT),
                () -> encoding.reader().decode(from));
    }
}
