package flare.cli.history;

import flare.admin.json.history.HistoryList;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** Builds and sends one request below {@code /admin/history}. */
final class HistoryCall {
    private final AdminConnection server;
    private AdminPath target;

    HistoryCall(AdminConnection server, String path) {
        this.server = server;
        this.target = new AdminPath("/admin/history" + path);
    }

    /** Adds a parameter, unless its value is null. */
    HistoryCall with(String name, @Nullable Object value) {
        target = target.with(name, value);
        return this;
    }

    /** Adds a time, and prints how it was understood. A relative time counts from the server's clock. */
    HistoryCall withTime(String name, @Nullable String text) {
        if (text == null) {
            return this;
        }
        ZoneId zone = ZoneId.systemDefault();
        Instant time;
        try {
            time = TimeText.parse(
                    text,
                    () -> Instant.parse(new HistoryCall(server, "")
                            .fetch("GET", HistoryList.class)
                            .now()),
                    zone);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
        String understood = "Time: " + TimeText.format(time, zone) + " (" + zone + ")";
        server.printText(out -> out.println(understood));
        server.printToErrorIfJson(understood);
        return with(name, time);
    }

    String target() {
        return target.text();
    }

    <T> T fetch(String method, Class<T> type) {
        return server.read(send(method), type);
    }

    <T> T print(String method, Class<T> type, AdminConnection.Printer<T> printer) {
        return server.show(send(method), type, printer);
    }

    private byte[] send(String method) {
        return server.sendAndWait(method, target(), AdminConnection.Body.EMPTY);
    }
}
