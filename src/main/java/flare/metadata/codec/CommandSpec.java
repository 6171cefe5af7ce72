package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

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

    interface Writer<C> {
        void write(C command, Operation.Builder to);
    }

    interface Reader<C> {
        C read(Operation from) throws MalformedEntryException;
    }

    private final Class<C> type;
    private final CommandCase wireCase;
    private final Writer<C> writer;
    private final Reader<C> reader;
    private final Consumer<C> check;
    private final ToIntFunction<C> level;
    private final Optional<Function<C, Command<R>>> fallback;
    private final Set<Trait> traits;

    private CommandSpec(
            Class<C> type,
            CommandCase wireCase,
            Writer<C> writer,
            Reader<C> reader,
            Consumer<C> check,
            ToIntFunction<C> level,
            Optional<Function<C, Command<R>>> fallback,
            Set<Trait> traits) {
        this.type = type;
        this.wireCase = wireCase;
        this.writer = writer;
        this.reader = reader;
        this.check = check;
        this.level = level;
        this.fallback = fallback;
        this.traits = traits;
    }

    /** Creates a spec with feature level 1, no validation and no traits. */
    static <R, C extends Command<R>> CommandSpec<R, C> of(
            Class<C> type, CommandCase wireCase, Writer<C> writer, Reader<C> reader) {
        return new CommandSpec<>(
                type, wireCase, writer, reader, any -> {}, any -> 1, Optional.empty(), EnumSet.noneOf(Trait.class));
    }

    /** Sets the validator, which throws {@link FlareException} for a command that is invalid in every state. */
    CommandSpec<R, C> checked(Consumer<C> validator) {
        return new CommandSpec<>(type, wireCase, writer, reader, validator, level, fallback, traits);
    }

    CommandSpec<R, C> since(int featureLevel) {
        return since(any -> featureLevel);
    }

    /** Sets a function that computes the required feature level, for commands that gained fields or values later. */
    CommandSpec<R, C> since(ToIntFunction<C> featureLevel) {
        return new CommandSpec<>(type, wireCase, writer, reader, check, featureLevel, fallback, traits);
    }

    /** Sets the command to use instead in a cluster whose feature level is too low. */
    CommandSpec<R, C> withFallback(Function<C, Command<R>> command) {
        return new CommandSpec<>(type, wireCase, writer, reader, check, level, Optional.of(command), traits);
    }

    CommandSpec<R, C> with(Trait first, Trait... others) {
        return new CommandSpec<>(type, wireCase, writer, reader, check, level, fallback, EnumSet.of(first, others));
    }

    Class<C> type() {
        return type;
    }

    CommandCase wireCase() {
        return wireCase;
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Validates a command. Throws a {@link FlareException}, usually INVALID_ARGUMENT, that names the invalid field. */
    public void check(Command<?> command) {
        check.accept(type.cast(command));
    }

    /** Returns the lowest feature level that supports the command and its content. */
    public int level(Command<?> command) {
        return level.applyAsInt(type.cast(command));
    }

    /**
     * Returns the command, or its fallback if the cluster's feature level is too low. Throws {@link FlareException}
     * with NOT_IMPLEMENTED if the cluster supports neither.
     */
    public Command<R> allowedAt(int clusterLevel, Command<R> command) {
        if (level(command) <= clusterLevel) {
            return command;
        }
        Command<R> replacement =
                fallback.map(replacing -> replacing.apply(type.cast(command))).orElse(command);
        // The fallback can also be too new for the cluster.
        int needed = CommandSpecs.of(replacement).level(replacement);
        if (needed <= clusterLevel) {
            return replacement;
        }
        throw new FlareException(
                Fault.NOT_IMPLEMENTED,
                type.getSimpleName() + " needs feature level " + needed + ", but the cluster is at level "
                        + clusterLevel
                        + " because it may still contain an older version of Flare. " + FeatureLevel.HOW_TO_RAISE
                        + ".");
    }

    void write(Command<?> command, Operation.Builder to) {
        writer.write(type.cast(command), to);
    }

    /** Decodes a command. Invalid values are reported with the name of their field. */
    C read(Operation from) throws MalformedEntryException {
        return Field.of(wireCase.name().toLowerCase(Locale.ROOT), () -> reader.read(from));
    }
}
