package flare.backup;

/**
 * The summary of a backup that was read completely and verified.
 *
 * @param files the number of state files
 * @param bytes their total size
 */
public record BackupReport(BackupHeader header, int files, long bytes) {}
