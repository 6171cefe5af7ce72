package flare.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ratis.RatisMember.Methods;
import flare.metadata.ratis.RatisMember.UpdaterFields;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fails if an upgrade of Ratis breaks one of the workarounds in decision 0018. */
class RatisMemberTest {

    @ParameterizedTest
    @EnumSource
    void eachMethodBelongsToTheObjectThatItIsCalledOn(Methods method) throws ReflectiveOperationException {
        Class<?> target = switch (method) {
            case START_AS_PEER, SET_ROLE, CHANGE_TO_FOLLOWER, GET_STATE -> RaftServer.Division.class;
            case GET_UPDATER -> Methods.GET_STATE.resolve().getReturnType();
            case STOP_AND_JOIN -> Methods.GET_UPDATER.resolve().getReturnType();
        };

        assertThat(method.resolve().getDeclaringClass()).isAssignableTo(target);
    }

    @ParameterizedTest
    @EnumSource
    void eachFieldHasTheExpectedType(UpdaterFields field) throws ReflectiveOperationException {
        Class<?> type = switch (field) {
            case THREAD -> Thread.class;
            case STOP_INDEX -> AtomicReference.class;
            case STATE -> Enum.class;
        };

        assertThat(field.resolve().getType()).isAssignableTo(type);
    }

    @Test
    void theUpdaterHasAStateForFailures() throws ReflectiveOperationException {
        assertThat(UpdaterFields.STATE.resolve().getType().getEnumConstants())
                .extracting(Object::toString)
                .contains(FailedApplier.FAILED_STATE);
    }
}
