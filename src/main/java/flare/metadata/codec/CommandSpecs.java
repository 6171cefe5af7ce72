package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/** Finds the spec of a command. */
public final class CommandSpecs {

    /** The subjects are loaded in this order, and only as far as a lookup requires. A start needs the first four. */
    private static final List<Supplier<List<CommandSpec<?, ?>>>> SUBJECTS = List.of(
            () -> ClusterSpecs.ALL,
            () -> SessionSpecs.ALL,
            () -> NodeSpecs.ALL,
            () -> WorkerSpecs.ALL,
            () -> BucketSpecs.ALL,
            () -> ObjectSpecs.ALL,
            () -> UploadSpecs.ALL,
            () -> CopySpecs.ALL,
            () -> ChangeSpecs.ALL,
            () -> HistorySpecs.ALL,
            () -> KeySpecs.ALL,
            () -> UserSpecs.ALL,
            () -> IdentitySpecs.ALL,
            () -> LifecycleSpecs.ALL,
            () -> ReplicaSpecs.ALL,
            () -> RecodeSpecs.ALL);

    private static final Map<Class<?>, CommandSpec<?, ?>> BY_TYPE = new ConcurrentHashMap<>();
    private static final Map<CommandCase, CommandSpec<?, ?>> BY_CASE = new ConcurrentHashMap<>();

    private CommandSpecs() {}

    @SuppressWarnings("unchecked") // The cast is safe because each spec is stored under its own command type.
    public static <R> CommandSpec<R, ? extends Command<R>> of(Command<R> command) {
        CommandSpec<?, ?> spec = find(BY_TYPE, command.getClass());
        if (spec == null) {
            throw new AssertionError("No spec for " + command.getClass());
        }
        return (CommandSpec<R, ? extends Command<R>>) spec;
    }

    static List<CommandSpec<?, ?>> all() {
        return SUBJECTS.stream().flatMap(subject -> subject.get().stream()).toList();
    }

    static Command<?> read(Operation from) throws MalformedEntryException {
        CommandSpec<?, ?> spec = find(BY_CASE, from.getCommandCase());
        if (spec == null) {
            throw Field.missing("command");
        }
        return spec.read(from);
    }

    /** Returns a field of type {@link Operation} that is already encoded, and that holds only the command. */
    static UnknownFieldSet asField(int number, Command<?> command) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(number, of(command).write(command))
                .build();
    }

    private static <K> @Nullable CommandSpec<?, ?> find(Map<K, CommandSpec<?, ?>> index, K key) {
        for (int next = 0; !index.containsKey(key) && next < SUBJECTS.size(); next++) {
            for (CommandSpec<?, ?> spec : SUBJECTS.get(next).get()) {
                BY_TYPE.put(spec.type(), spec);
                BY_CASE.put(spec.wireCase(), spec);
            }
        }
        return index.get(key);
    }
}
