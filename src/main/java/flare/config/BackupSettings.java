package flare.config;

import flare.config.value.Allowed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Settings of the scheduled metadata backups. Each is described under {@code flare.backup} in reference.conf. */
public record BackupSettings(Schedule schedule, Optional<Path> dir, Duration interval, int keep) {
    public enum Schedule {
        AUTO,
        ALWAYS,
        NEVER
    }

    public BackupSettings {
        dir.ifPresent(path -> Allowed.notBlank("dir", path.toString(), "the path of a directory"));
        Allowed.positive("interval", interval);
        Allowed.atLeast("keep", keep, 1);
    }
}
