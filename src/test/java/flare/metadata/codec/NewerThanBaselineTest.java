package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import flare.config.PlacementSettings.Strategy;
import flare.metadata.Command;
import flare.metadata.Command.WorkerAction;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.ChecksumAlgorithm;
import flare.model.Fault;
import flare.model.NodeState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.Descriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.junit.jupiter.api.Test;

/**
 * Checks that everything unknown to the baseline declares a higher feature level. Otherwise it would reach an old process
 * during an upgrade and stop it. The fixture {@code level-12-knows.txt} lists the field numbers and constants that the
 * release at that level can read, and must never change.
 */
class NewerThanBaselineTest {

    private static final int LEVEL = FeatureLevel.BASELINE;

    private final Set<String> known = known();

    @Test
    void newCommandFieldsDeclareAHigherLevel() {
        Set<String> newer = new TreeSet<>();
        collect(Operation.getDescriptor(), new TreeSet<>(), newer);
        newer.removeAll(known);
        for (Golden golden : Golden.values()) {
            for (Envelope envelope : golden.entry().commands()) {
                CommandSpec<?, ?> spec = CommandSpecs.of(envelope.command());
                Set<String> used = used(EntryBytes.operation(envelope.command()));
                if (!known.containsAll(used)) {
                    assertThat(spec.level(envelope.command()))
                            .as("level of %s", envelope.command())
                            .isGreaterThan(LEVEL);
                    newer.removeAll(used);
                }
            }
        }
        assertThat(newer).as("newer fields that no Golden entry has").isEmpty();
    }

    @Test
    void newEnumValuesDeclareAHigherLevel() {
        // These enums have no feature levels. A new value must add one, and the command specs must check it.
        assertThat(known)
                .containsAll(names(NodeState.values()))
                .containsAll(names(EnumSet.complementOf(EnumSet.of(DocumentKind.DISK_CLASS))
                        .toArray(DocumentKind[]::new)))
                .containsAll(names(ChecksumAlgorithm.values()))
                .containsAll(names(WorkerAction.values()))
                .containsAll(names(Strategy.values()));
        Command.SetDocument diskClass =
                new Command.SetDocument(new BucketId(1), DocumentKind.DISK_CLASS, Optional.empty());
        assertThat(CommandSpecs.of(diskClass).level(diskClass)).isGreaterThan(LEVEL);
    }

    @Test
    void newFaultsOfTheStateMachineDeclareAHigherLevel() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("flare.metadata.codec", "flare.metadata.state");
        Set<String> faults = classes.stream()
                .flatMap(type -> type.getFieldAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().isEquivalentTo(Fault.class))
                .map(JavaFieldAccess::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(faults).contains("BUCKET_NOT_EMPTY");
        for (String name : faults) {
            Fault fault = Fault.valueOf(name);
            assertThat(fault.since() > LEVEL || known.contains("Fault." + name))
                    .as("%s", fault)
                    .isTrue();
            assertThat(known).contains("Fault." + fault.at(LEVEL));
        }
    }

    private static Set<String> names(Enum<?>... values) {
        return Stream.of(values)
                .map(value -> value.getDeclaringClass().getSimpleName() + "." + value.name())
                .collect(Collectors.toSet());
    }

    private static void collect(Descriptor type, Set<String> seen, Collection<String> fields) {
        if (!seen.add(type.getName())) {
            return;
        }
        for (FieldDescriptor field : type.getFields()) {
            fields.add(type.getName() + "." + field.getNumber());
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                collect(field.getMessageType(), seen, fields);
            }
        }
    }

    private static Set<String> used(Message message) {
        Set<String> fields = new TreeSet<>();
        message.getAllFields().forEach((field, value) -> {
            fields.add(message.getDescriptorForType().getName() + "." + field.getNumber());
            for (Object one : value instanceof Collection<?> many ? many : Set.of(value)) {
                if (one instanceof Message part) {
                    fields.addAll(used(part));
                }
            }
        });
        return fields;
    }

    private static Set<String> known() {
        try (InputStream stream =
                NewerThanBaselineTest.class.getResourceAsStream("/flare/metadata/level-12-knows.txt")) {
            return new String(Objects.requireNonNull(stream).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
