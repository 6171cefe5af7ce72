package flare.metadata.backup;

import java.io.IOException;

/** Reports that a backup is damaged, incomplete or in an unsupported format. */
public final class BackupException extends IOException {

    public BackupException(String message) {
        super(message);
    }
}
