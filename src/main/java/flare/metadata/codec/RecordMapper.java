package flare.metadata.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;

/**
 * Converts a record to and from a Protocol Buffers message, by pairing each component with the field of the same name.
 *
 * <ul>
 *   <li>The component {@code maxBytes} needs the field {@code max_bytes}. The field of an {@link Instant} or a {@link
 *       Duration} also ends with {@code _millis}.
 *   <li>An {@link Optional} or {@link OptionalLong} needs a field that can be absent. Other components are always set.
 *   <li>A {@link List} or {@link Set} needs a repeated field.
 *   <li>A value uses the {@link Converter} of its type. A record without one is mapped by these same rules.
 * </ul>
 *
 * <p>A field without a component is neither written nor read, because some commands share a message.
 */
final class RecordMapper {

    private enum Shape {
        REQUIRED,
        OPTIONAL,
        OPTIONAL_LONG,
        LIST,
        SET
    }

    private record Pair(Method accessor, FieldDescriptor field, Shape shape, Converter converter) {}

    private final Message prototype;
    private final Type type;
    private final List<Pair> pairs = new ArrayList<>();
    private final Constructor<?> constructor;

    /**
     * Throws {@link AssertionError} if a component has no matching field, so that the bug is not reported as a
     * malformed entry.
     *
     * @param type a record class, with at most one type argument
     * @param prototype any message of the wanted type
     */
    RecordMapper(Type type, Message prototype) {
        this.type = type;
        this.prototype = prototype;
        RecordComponent[] components = classOf(type).getRecordComponents();
        Class<?>[] parameters = new Class<?>[components.length];
        for (int i = 0; i < components.length; i++) {
            try {
                pairs.add(pair(components[i]));
            } catch (RuntimeException unsupported) {
                throw (AssertionError) unmatched(components[i]).initCause(unsupported);
            }
            parameters[i] = components[i].getType();
        }
        try {
            constructor = classOf(type).getDeclaredConstructor(parameters);
        } catch (NoSuchMethodException e) {
            throw new AssertionError(type + " has no canonical constructor", e);
        }
    }

    Message write(Object record) {
        Message.Builder to = prototype.newBuilderForType();
        for (Pair pair : pairs) {
            for (Object value : values(record, pair)) {
                Object encoded = pair.converter().encode(value);
                if (pair.field().isRepeated()) {
                    to.addRepeatedField(pair.field(), encoded);
                } else {
                    to.setField(pair.field(), encoded);
                }
            }
        }
        return to.build();
    }

    /** Throws the exception of the record's constructor if that rejects the values. */
    Object read(Message from) throws MalformedEntryException {
        Object[] arguments = new Object[pairs.size()];
        for (int i = 0; i < arguments.length; i++) {
            Pair pair = pairs.get(i);
            arguments[i] = Field.of(pair.field().getName(), () -> read(from, pair));
        }
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw unwrap(e);
        }
    }

    /** Converts a Java name such as {@code maxBytes} or {@code PutObject} to the style of Protocol Buffers. */
    static String fieldName(String name) {
        StringBuilder converted = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (i > 0 && Character.isUpperCase(c)) {
                converted.append('_');
            }
            converted.append(Character.toLowerCase(c));
        }
        return converted.toString();
    }

    private Pair pair(RecordComponent component) {
        Shape shape = shapeOf(component.getType());
        Type value = switch (shape) {
            case REQUIRED -> component.getGenericType();
            case OPTIONAL_LONG -> Long.class;
            case OPTIONAL, LIST, SET -> argumentOf(component.getGenericType());
        };
        String unit = value.equals(Instant.class) || value.equals(Duration.class) ? "_millis" : "";
        FieldDescriptor field = prototype
                .getDescriptorForType()
                .findFieldByName(fieldName(component.getName()).concat(unit));
        if (field == null || !fits(shape, field)) {
            throw unmatched(component);
        }
        Converter converter = converter(value instanceof TypeVariable ? argumentOf(type) : value, field)
                .orElseThrow(() -> unmatched(component));
        return new Pair(component.getAccessor(), field, shape, converter);
    }

    private static Shape shapeOf(Class<?> type) {
        return Map.of(
                        Optional.class, Shape.OPTIONAL,
                        OptionalLong.class, Shape.OPTIONAL_LONG,
                        List.class, Shape.LIST,
                        Set.class, Shape.SET)
                .getOrDefault(type, Shape.REQUIRED);
    }

    private static boolean fits(Shape shape, FieldDescriptor field) {
        return switch (shape) {
            case REQUIRED -> !field.isRepeated();
            case OPTIONAL, OPTIONAL_LONG -> field.hasPresence();
            case LIST, SET -> field.isRepeated();
        };
    }

    private Optional<Converter> converter(Type value, FieldDescriptor field) {
        Class<?> valueClass = classOf(value);
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return Converter.between(valueClass, Converter.scalarClass(field.getJavaType()));
        }
        Message nested = prototype.newBuilderForType().newBuilderForField(field).getDefaultInstanceForType();
        Optional<Converter> converter = Converter.between(valueClass, nested.getClass());
        if (converter.isPresent() || !valueClass.isRecord()) {
            return converter;
        }
        RecordMapper mapper = new RecordMapper(value, nested);
        return Optional.of(Converter.of(Object.class, Message.class, mapper::write, mapper::read));
    }

    private AssertionError unmatched(RecordComponent component) {
        return new AssertionError(prototype.getDescriptorForType().getName() + " has no field that matches "
                + component.getGenericType().getTypeName() + " " + component.getName() + " of " + type.getTypeName());
    }

    private static Iterable<?> values(Object record, Pair pair) {
        Object value;
        try {
            value = pair.accessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw unwrap(e);
        }
        return switch (pair.shape()) {
            case REQUIRED -> List.of(value);
            case OPTIONAL -> ((Optional<?>) value).isPresent() ? List.of(((Optional<?>) value).get()) : List.of();
            case OPTIONAL_LONG ->
                ((OptionalLong) value).isPresent() ? List.of(((OptionalLong) value).getAsLong()) : List.of();
            case LIST, SET -> (Iterable<?>) value;
        };
    }

    private static Object read(Message from, Pair pair) throws MalformedEntryException {
        Object encoded = from.getField(pair.field());
        return switch (pair.shape()) {
            case REQUIRED -> pair.converter().decode(encoded);
            case OPTIONAL ->
                from.hasField(pair.field()) ? Optional.of(pair.converter().decode(encoded)) : Optional.empty();
            case OPTIONAL_LONG -> from.hasField(pair.field()) ? OptionalLong.of((Long) encoded) : OptionalLong.empty();
            case LIST -> List.copyOf(decodeAll(encoded, pair));
            case SET -> new LinkedHashSet<>(decodeAll(encoded, pair));
        };
    }

    private static List<Object> decodeAll(Object encoded, Pair pair) throws MalformedEntryException {
        List<Object> values = new ArrayList<>();
        for (Object element : (List<?>) encoded) {
            values.add(pair.converter().decode(element));
        }
        return values;
    }

    private static Class<?> classOf(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    private static Type argumentOf(Type type) {
        return ((ParameterizedType) type).getActualTypeArguments()[0];
    }

    /** An error such as a full heap must stay an error, because it says nothing about the entry. */
    private static RuntimeException unwrap(ReflectiveOperationException failure) {
        if (failure.getCause() instanceof RuntimeException thrown) {
            return thrown;
        }
        throw failure.getCause() instanceof Error error ? error : new AssertionError(failure);
    }
}
