package flare.metadata.state;

import flare.metadata.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Which method carries out which command: one for each. Every class of commands registers its own, and {@link EntryApplier} has
 * all of them.
 *
 * @param <T> what has the methods
 */
final class HandlerTable<T> {

    private final Map<Class<?>, BiFunction<T, Command<?>, Object>> handlers = new HashMap<>();

    /** @param handler answers the command's result, or throws {@link flare.model.FlareException} before it writes anything */
    <R, C extends Command<R>> HandlerTable<T> on(Class<C> command, BiFunction<T, C, R> handler) {
        add(command, (target, one) -> handler.apply(target, command.cast(one)));
        return this;
    }

    /** @param part answers what has the others' methods */
    <U> HandlerTable<T> onAll(HandlerTable<U> others, Function<T, U> part) {
        others.handlers.forEach(
                (command, handler) -> add(command, (target, one) -> handler.apply(part.apply(target), one)));
        return this;
    }

    private void add(Class<?> command, BiFunction<T, Command<?>, Object> handler) {
        if (handlers.put(command, handler) != null) {
            throw new AssertionError("two effects of " + command);
        }
    }

    Set<Class<?>> types() {
        return handlers.keySet();
    }

    Object handle(Command<?> command, T target) {
        BiFunction<T, Command<?>, Object> handler = handlers.get(command.getClass());
        if (handler == null) {
            throw new AssertionError("no effect of " + command.getClass());
        }
        return handler.apply(target, command);
    }
}
