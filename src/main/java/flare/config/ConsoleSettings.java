package flare.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the web console on the admin port.
 *
 * @param dir the directory of the console's files, or empty to use the built-in ones
 */
public record ConsoleSettings(boolean enabled, Optional<Path> dir) {}
