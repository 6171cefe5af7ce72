package flare.node;

import flare.StartFailedException;
import flare.io.IoReason;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** The ports of a process, each with the settings that move it: another program may have the default one. */
enum ListenPort {
    OBJECTS("object port", "flare.http.port", "FLARE_PORT"),
    ADMIN("admin port", "flare.admin.port", "FLARE_ADMIN_PORT"),
    RAFT("metadata port", "flare.raft.port", "FLARE_RAFT_PORT"),
    DATA("data node port", "flare.data.port", "FLARE_DATA_PORT");

    private final String name;
    private final String setting;
    private final String variable;

    ListenPort(String name, String setting, String variable) {
        this.name = name;
        this.setting = setting;
        this.variable = variable;
    }

    /** Waits for it to be bound; throws {@link StartFailedException} saying what to set where another program has it. */
    <T> T bound(int port, CompletionStage<T> binding, Duration limit) {
        try {
            return Await.started(name + " " + port, binding, limit);
        } catch (StartFailedException e) {
            throw isInUse(e) ? refusal(port, e) : e;
        }
    }

    /** For Ratis, which ends the whole JVM where it can't bind its port. Throws {@link StartFailedException}, as above. */
    void requireFree(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // As a server would bind it: what a closed connection left behind is no obstacle.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw isInUse(e)
                    ? refusal(port, e)
                    : new StartFailedException(name + " " + port + ": " + IoReason.of(e), e);
        }
    }

    private StartFailedException refusal(int port, Exception failure) {
        String several = this == DATA ? " (the first data node's; the next ones follow it)" : "";
        return new StartFailedException(
                name + " " + port + " is in use by another program: set " + setting + ", or the variable " + variable
                        + ", to a free port" + several,
                failure);
    }

    private static boolean isInUse(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException
                    && String.valueOf(cause.getMessage())
                            .toLowerCase(Locale.ROOT)
                            .contains("in use")) {
                return true;
            }
        }
        return false;
    }
}
