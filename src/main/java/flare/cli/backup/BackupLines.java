package flare.cli.backup;

import flare.admin.json.BackupStatus;
import flare.cli.common.Text;
import flare.model.text.Durations;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The text that describes whole-store backups. */
public final class BackupLines {

    static final String STATIC_KEY =
            "Encrypted objects need a key that is not in the backup, such as the static key or the transit key in Vault. Keep that key too.";

    private BackupLines() {}

    static void print(BackupStatus status, PrintWriter out) {
        BackupStatus.Schedule schedule = status.schedule();
        out.println("schedule  "
                + (schedule == null
                        ? "none"
                        : "every " + Durations.format(Duration.ofSeconds(schedule.intervalSeconds())) + " to "
                                + schedule.destination()
                                + (schedule.next() == null ? "" : ", next at " + schedule.next())));
        out.println("last      " + (status.lastGood() == null ? "none" : describe(status.lastGood())));
        Stream.concat(Stream.ofNullable(status.failure()), Stream.ofNullable(status.result()))
                .filter(run -> run.error() != null)
                .filter(run -> status.lastGood() == null
                        || run.ageSeconds() <= status.lastGood().ageSeconds())
                .distinct()
                .forEach(run -> out.println("failed    " + run.time() + " at " + run.destination() + ": "
                        + Text.printable(String.valueOf(run.error()))));
        if (status.running() != null) {
            out.println("running   " + describe(status.running()));
        }
        if (status.rehearsal()) {
            out.println("paused    Events, replication, lifecycle rules and backups, until 'flare backup resume'");
        }
    }

    /** Returns the line for {@code flare status}, or empty if the store does not use whole-store backups. */
    public static Optional<String> summarize(BackupStatus status) {
        BackupStatus.Schedule schedule = status.schedule();
        BackupStatus.Run good = status.lastGood();
        BackupStatus.Running running = status.running();
        if (schedule == null && good == null && running == null) {
            return Optional.empty();
        }
        String last = good != null
                ? Text.duration(good.ageSeconds()) + " old, at " + good.destination()
                : "none yet" + (schedule == null ? "" : " at " + schedule.destination());
        return Optional.of(last
                + (schedule == null
                        ? ""
                        : ", every " + Durations.format(Duration.ofSeconds(schedule.intervalSeconds())))
                + (status.rehearsal() ? ", paused" : "")
                + (running == null ? "" : "; running: " + describe(running)));
    }

    public static String describe(BackupStatus.Run good) {
        return "backup " + good.number() + " at " + good.destination() + ", " + Text.duration(good.ageSeconds())
                + " old";
    }

    public static String describe(BackupStatus.Running running) {
        return Text.bytes(running.doneBytes()) + " of " + Text.bytes(running.totalBytes()) + " at "
                + running.destination() + ", " + Text.bytes(running.sentBytes()) + " sent";
    }
}
