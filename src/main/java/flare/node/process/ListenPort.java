package flare.node.process;

import flare.StartFailedException;
import flare.model.FlareException;
import flare.util.io.IoReason;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** The ports of a process, each with the setting and the environment variable that configure it. */
public enum ListenPort {
    OBJECTS("S3 port", "flare.http.port", "FLARE_PORT"),
    ADMIN("Admin port", "flare.admin.port", "FLARE_ADMIN_PORT"),
    RAFT("Raft port", "flare.raft.port", "FLARE_RAFT_PORT"),
    DATA("Data node port", "flare.data.port", "FLARE_DATA_PORT");

    private final String name;
    private final String setting;
    private final String variable;

    ListenPort(String name, String setting, String variable) {
        this.name = name;
        this.setting = setting;
        this.variable = variable;
    }

    /** Waits for the bind. If the port is in use, the {@link StartFailedException} names the setting to change. */
    public <T> T awaitBound(int port, CompletionStage<T> binding, Duration limit) {
        try {
            return Await.started(name + " " + port, binding, limit);
        } catch (StartFailedException e) {
            throw isInUse(e) ? inUseError(port, e) : e;
        }
    }

    /** Throws {@link StartFailedException} if the port is unavailable. Ratis would exit the JVM in that case. */
    public void requireFree(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            // Bind as a server would, so that connections in TIME_WAIT do not count.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw isInUse(e)
                    ? inUseError(port, e)
                    : new StartFailedException(name + " " + port + ": " + IoReason.of(e), e);
        }
    }

    private StartFailedException inUseError(int port, Exception failure) {
        String note = this == DATA
                ? " (the first data node uses that port, and further data nodes use the following ports)"
                : "";
        return new StartFailedException(
                name + " " + port + " is in use by another program. Set " + setting + " or " + variable
                        + " to a free port" + note + ".",
                failure);
    }

    private static boolean isInUse(Throwable failure) {
        return FlareException.causes(failure)
                .filter(BindException.class::isInstance)
                .anyMatch(cause -> String.valueOf(cause.getMessage())
                        .toLowerCase(Locale.ROOT)
                        .contains("in use"));
    }
}
