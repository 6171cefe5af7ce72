package flare;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.ReferencedClassObject;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each actor has a handler for every message of its protocol, because the compiler cannot check Pekko's
 * {@code ReceiveBuilder}. The handlers are read from the bytecode, so no actor has to be created.
 */
@Tag("slow")
class ActorProtocolTest {

    private static final List<JavaClass> ACTORS = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS).importPackages("flare").stream()
                    .filter(type -> type.isAssignableTo(AbstractBehavior.class))
                    .toList();

    static List<JavaClass> actors() {
        return ACTORS;
    }

    @Test
    void findsTheActors() {
        assertThat(ACTORS)
                .extracting(JavaClass::getSimpleName)
                .contains("MetadataActor", "PlacementActor", "HealthActor", "NodeMapActor", "WorkerActor");
    }

    @ParameterizedTest
    @MethodSource("actors")
    void handlesEachMessageOfItsProtocol(JavaClass actor) {
        Class<?> protocol = protocol(actor.reflect());
        assertThat(protocol.isSealed()).as("%s is sealed", protocol).isTrue();

        assertThat(handled(actor)).isEqualTo(messages(protocol).collect(Collectors.toCollection(TreeSet::new)));
    }

    private static Class<?> protocol(Class<?> actor) {
        ParameterizedType behavior = (ParameterizedType) actor.getGenericSuperclass();
        Type message = behavior.getActualTypeArguments()[0];
        return (Class<?>) (message instanceof ParameterizedType generic ? generic.getRawType() : message);
    }

    private static Stream<String> messages(Class<?> type) {
        Class<?>[] permitted = type.getPermittedSubclasses();
        return permitted == null || type.isEnum()
                ? Stream.of(type.getName())
                : Stream.of(permitted).flatMap(ActorProtocolTest::messages);
    }

    /** Returns the message classes that the actor registers handlers for, not counting signals. */
    private static Set<String> handled(JavaClass actor) {
        JavaMethod table = actor.getMethod("createReceive");
        Class<?> protocol = protocol(actor.reflect());
        return table.getReferencedClassObjects().stream()
                .map(ReferencedClassObject::getRawType)
                .map(JavaClass::reflect)
                .filter(protocol::isAssignableFrom)
                .map(Class::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
