package flare.metadata.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;

/**
 * The non-public members of Ratis that the workarounds in decision 0018 need. They are used only after rare failures, so
 * they are listed here, where a test can check all of them after an upgrade of Ratis.
 */
final class RatisMember {

    private static final String PACKAGE = "org.apache.ratis.server.impl.";

    private RatisMember() {}

    @SuppressWarnings("ImmutableEnumChecker") // The list is immutable
    enum Methods {
        START_AS_PEER("RaftServerImpl", "startAsPeer", RaftPeerRole.class),
        SET_ROLE("RaftServerImpl", "setRole", RaftPeerRole.class, Object.class),
        CHANGE_TO_FOLLOWER(
                "RaftServerImpl",
                "changeToFollower",
                long.class,
                boolean.class,
                boolean.class,
                Object.class,
                AtomicBoolean.class),
        GET_STATE("RaftServerImpl", "getState"),
        GET_UPDATER("ServerState", "getStateMachineUpdater"),
        STOP_AND_JOIN("StateMachineUpdater", "stopAndJoin");

        private final String owner;
        private final String member;
        private final List<Class<?>> parameters;

        Methods(String owner, String member, Class<?>... parameters) {
            this.owner = owner;
            this.member = member;
            this.parameters = List.of(parameters);
        }

        Method resolve() throws ReflectiveOperationException {
            Method method =
                    Class.forName(PACKAGE + owner).getDeclaredMethod(member, parameters.toArray(Class<?>[]::new));
            method.setAccessible(true);
            return method;
        }
    }

    /** The fields of the object that applies log entries. */
    enum UpdaterFields {
        THREAD("updater"),
        STOP_INDEX("stopIndex"),
        STATE("state");

        private final String member;

        UpdaterFields(String member) {
            this.member = member;
        }

        Field resolve() throws ReflectiveOperationException {
            Field field = Class.forName(PACKAGE + "StateMachineUpdater").getDeclaredField(member);
            field.setAccessible(true);
            return field;
        }
    }
}
