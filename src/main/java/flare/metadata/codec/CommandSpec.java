package flare.metadata.codec;

import flare.metadata.Command;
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
 * All that is known of a command without the state: how it is written and read, what is never allowed in it, and how the log
 * treats it. One for each command, in the file of what it is about; {@link CommandSpecs} finds it. What the command does is in
 * {@code metadata.state}.
 *
 * @param <R> the command's result
 */
public final class CommandSpec<R, C extends Command<R>> {

    /** What is so of few commands. */
    public enum Trait {
        /**
         * Goes without an operation id of the live session: it comes before there is one, ends one, or is the coordinator's own.
         * Safe to apply twice.
         */
        WITHOUT_SESSION,

        /** An entry holds nothing else: version 0.1.0 does not see which sessions that very entry begins or ends. */
        ALONE,

        /** Keeps this process's session going; a full queue does not keep it out. */
        KEEPS_SESSION,

        /**
         * Brings rows that stay until someone deletes them. What ends or moves something does not, nor does what the cluster does by
         * itself: that may go on when the disk is nearly full, and makes room.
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

    /** A command that anything its type holds is allowed in, of feature level 1, and without traits. */
    static <R, C extends Command<R>> CommandSpec<R, C> of(
            Class<C> type, CommandCase wireCase, Writer<C> writer, Reader<C> reader) {
        return new CommandSpec<>(
                type, wireCase, writer, reader, any -> {}, any -> 1, Optional.empty(), EnumSet.noneOf(Trait.class));
    }

    /** @param validator throws {@link FlareException} for what is never allowed, whatever the state */
    CommandSpec<R, C> checked(Consumer<C> validator) {
        return new CommandSpec<>(type, wireCase, writer, reader, validator, level, fallback, traits);
    }

    /** The feature level that brought the command. */
    CommandSpec<R, C> since(int featureLevel) {
        return since(any -> featureLevel);
    }

    /** @param featureLevel by what the command has in it: a field or a value may be newer than the command */
    CommandSpec<R, C> since(ToIntFunction<C> featureLevel) {
        return new CommandSpec<>(type, wireCase, writer, reader, check, featureLevel, fallback, traits);
    }

    /** @param command what clusters below the level are told in its place; without it they refuse the command */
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

    /** Throws {@link FlareException} naming the field, INVALID_ARGUMENT if nothing else says it better. */
    public void check(Command<?> command) {
        check.accept(type.cast(command));
    }

    /** The lowest feature level that knows the command and what it has in it. */
    public int level(Command<?> command) {
        return level.applyAsInt(type.cast(command));
    }

    /**
     * The command, or what stands in its place in a cluster that has not reached its level. Throws {@link FlareException}
     * NOT_IMPLEMENTED, saying what an operator can do, where nothing does.
     */
    public Command<R> allowedAt(int clusterLevel, Command<R> command) {
        if (level(command) <= clusterLevel) {
            return command;
        }
        Command<R> replacement =
                fallback.map(replacing -> replacing.apply(type.cast(command))).orElse(command);
        // The replacement can be too new for the cluster as well.
        int needed = CommandSpecs.of(replacement).level(replacement);
        if (needed <= clusterLevel) {
            return replacement;
        }
        throw new FlareException(
                Fault.NOT_IMPLEMENTED,
                type.getSimpleName() + " needs feature level " + needed + " and the cluster is of level "
                        + clusterLevel + ", since an older version of Flare may still run in it. Once all API"
                        + " processes are upgraded the level rises by itself, or at once by 'flare settings set"
                        + " feature-level=" + needed + "'");
    }

    void write(Command<?> command, Operation.Builder to) {
        writer.write(type.cast(command), to);
    }

    /** Whatever a value's constructor refuses is told with the field's name. */
    C read(Operation from) throws MalformedEntryException {
        return Field.of(wireCase.name().toLowerCase(Locale.ROOT), () -> reader.read(from));
    }
}
