package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.metadata.Command;
import flare.metadata.wire.DropShardOrder;
import flare.metadata.wire.MarkLostOrder;
import flare.metadata.wire.ShardLocationValue;
import flare.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordMapperTest {

    record WrongName(NodeId target) {}

    record WrongType(long node) {}

    record OptionalForAFieldThatIsNeverAbsent(Optional<NodeId> node) {}

    record ListForASingleField(List<NodeId> node) {}

    record Wildcard(List<? extends Record> verified) {}

    record Shards(List<Command.ShardLocation> verified) {}

    record Failing(int node) {
        Failing {
            if (node == 0) {
                throw new OutOfMemoryError();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                WrongName.class,
                WrongType.class,
                OptionalForAFieldThatIsNeverAbsent.class,
                ListForASingleField.class
            })
    void rejectsAComponentWithoutAMatchingField(Class<?> type) {
        assertThatThrownBy(() -> new RecordMapper(type, MarkLostOrder.getDefaultInstance()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("MarkLostOrder has no field", type.getSimpleName());
    }

    @Test
    void doesNotReportAnUnsupportedComponentAsAMalformedEntry() {
        DropShardOrder message = DropShardOrder.getDefaultInstance();
        assertThatThrownBy(() -> Field.of("drop_shard", () -> new RecordMapper(Wildcard.class, message).read(message)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("DropShardOrder has no field", "Wildcard");
    }

    @Test
    void distinguishesAnAbsentValueFromZero() throws Exception {
        RecordMapper mapper = new RecordMapper(Command.MarkLost.class, MarkLostOrder.getDefaultInstance());
        for (OptionalLong term : List.of(OptionalLong.empty(), OptionalLong.of(0))) {
            Command.MarkLost command = new Command.MarkLost(new NodeId(1), term);
            assertThat(mapper.read(MarkLostOrder.parseFrom(mapper.write(command).toByteString())))
                    .isEqualTo(command);
        }
    }

    @Test
    void namesThePathOfAnInvalidValue() {
        DropShardOrder message = DropShardOrder.newBuilder()
                .addVerified(ShardLocationValue.newBuilder().setNode(-1))
                .build();
        assertThatThrownBy(() -> new RecordMapper(Shards.class, message).read(message))
                .isInstanceOf(MalformedEntryException.class)
                .hasMessage("Field verified.node: Node id must be positive: -1");
    }

    @Test
    void passesOnAnErrorOfTheConstructor() {
        MarkLostOrder message = MarkLostOrder.getDefaultInstance();
        assertThatThrownBy(() -> new RecordMapper(Failing.class, message).read(message))
                .isInstanceOf(OutOfMemoryError.class);
    }
}
