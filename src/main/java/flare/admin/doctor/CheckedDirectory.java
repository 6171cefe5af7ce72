package flare.admin.doctor;

import java.nio.file.Path;

/**
 * A directory whose disk is checked. {@code reserve} is the fraction of the disk that must stay free, and
 * {@code setting} is the key that configures it.
 */
public record CheckedDirectory(String name, Path directory, String setting, double reserve) {}
