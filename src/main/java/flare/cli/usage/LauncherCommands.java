package flare.cli.usage;

import java.util.Map;
import java.util.Optional;

/** The help for the commands that the launcher script runs itself, without starting Java. */
public final class LauncherCommands {

    private static final Map<String, String> HELP = Map.of("ready", """
            Usage: flare ready
            Check that the local server accepts writes. Use this command for health checks.
            It connects to FLARE_BIND (default: 127.0.0.1) at FLARE_ADMIN_PORT (default: 8001).
            With MINIO_ROOT_USER, it finds the admin port of a server that uses MinIO's variables.

            Exit status: 0 ready, 1 not ready, 3 server unreachable.
            """, "package", """
            Usage: flare package [--with-runtime] [--deb] [--rpm] [--image] [--rootfs] [--reproducible]
            Build installation packages in target/. This command only works in a source checkout.
            Without options, it builds a tar.gz that needs Java 25 or newer.
                  --with-runtime   A tar.gz that includes Java.
                  --deb            A Debian package with a service. Needs dpkg-deb.
                  --rpm            An RPM package with a service. Needs rpmbuild.
                  --image          A container image for 'docker load' or 'podman load'.
                  --rootfs         The files of the image, for the Dockerfile.
                  --reproducible   Omit the AOT cache, which differs in each build. Servers start more slowly.
            The included Java comes from JAVA_HOME, or else from the PATH.
            """);

    private LauncherCommands() {}

    public static Optional<String> help(String command) {
        return Optional.ofNullable(HELP.get(command));
    }

    /** Returns the line of the help that follows the usage line. */
    static Optional<String> summary(String command) {
        return help(command).flatMap(text -> text.lines().skip(1).findFirst());
    }
}
