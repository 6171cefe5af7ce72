package flare.node;

import flare.config.NodeSettings;
import flare.config.S3Settings;
import flare.config.Settings;
import flare.model.DiskClass;
import flare.model.text.Plurals;
import flare.node.disks.DiskState;
import flare.node.process.Hosts;
import flare.telemetry.BuildInfo;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The text that a server prints once it has started. Scripts wait for "started in". It must not contain secrets. */
final class Banner {

    private Banner() {}

    static void print(PrintWriter out, Settings settings, Node node, Duration took) {
        out.printf("Flare %s, started in %.1f s%n", BuildInfo.version(), took.toMillis() / 1000.0);
        node.objectPort().ifPresent(url -> out.printf("  S3 endpoint %s  (%s)%n", url, access(settings.s3())));
        console(settings, node).ifPresent(url -> {
            out.printf("  Console     %s%n", url);
            settings.node()
                    .advertise()
                    .ifPresent(host ->
                            out.printf("              From another machine: %s%n", remoteConsole(settings, host, url)));
        });
        out.printf("  Admin API   %s  (/health/ready, /metrics)%n", node.adminPort());
        if (settings.node().dataOnly()) {
            out.printf(
                    "  Role        data only, in the cluster of %s%n",
                    String.join(", ", settings.node().peers()));
        }
        if (settings.node().disks().isEmpty()) {
            node.dataPorts().forEach(url -> out.printf("  Data node   %s%n", url));
            out.printf(
                    "  Data dir    %s%n",
                    settings.node().dataDir().toAbsolutePath().normalize());
        } else {
            printDisks(out, settings.node(), node);
        }
        node.warnings().forEach(warning -> out.printf("  WARNING     %s%n", warning));
        // Prefer the public URL, because a certificate is valid for the public name and not for the bind address.
        node.objectPort()
                .filter(url -> node.createdCluster())
                .map(url -> settings.http().publicUrl().orElse(url))
                .ifPresent(url -> out.print(example(settings.s3(), url)));
        out.flush();
    }

    private static void printDisks(PrintWriter out, NodeSettings settings, Node node) {
        List<DiskState> disks = node.listedDisks();
        for (int index = 0; index < disks.size(); index++) {
            DiskState disk = disks.get(index);
            out.printf(
                    "  Disk        %s  (%s)%n",
                    disk.path(),
                    disk.online().isPresent() ? node.dataPorts().get(index) : "OUT OF SERVICE: " + disk.reason());
        }
        Optional<String> classes = describeClasses(settings);
        classes.ifPresent(text -> out.printf("  Classes     %s%n", text));
        node.redundancy().ifPresent(redundancy -> {
            boolean hasClasses =
                    classes.isPresent() || redundancy.cluster().declared().isPresent();
            out.printf("  Coding      %s%s%n", redundancy.describeCoding(), hasClasses ? " (default class)" : "");
            out.printf("  Metadata    %s%n", redundancy.describeMetadata());
            if (redundancy.cluster().wantedCopies() == 1 && disks.size() > 1) {
                out.println("  WARNING     The loss of any disk loses objects. Run 'flare protect' to see why.");
            }
            if (redundancy.needsBothDisks()) {
                out.println("  Note        Writes need both disks. Add a third disk to keep serving when one fails.");
            }
        });
    }

    /** Counts the disks of each class from the local settings. Returns empty if no class is declared. */
    private static Optional<String> describeClasses(NodeSettings settings) {
        int declared = settings.disks().size() - settings.defaultDisks();
        if (declared == 0) {
            return Optional.empty();
        }
        DiskClass kind = settings.hddDisks().isEmpty() ? DiskClass.SSD : DiskClass.HDD;
        return Optional.of(kind.opposite().label() + " (default): " + Plurals.count(settings.defaultDisks(), "disk")
                + ", " + kind.label() + ": " + Plurals.count(declared, "disk"));
    }

    /** Returns commands that store and fetch an object with the server's credentials. */
    static String example(S3Settings s3, URI endpoint) {
        URI object = endpoint.resolve("/object/my-object");
        String signature = s3.rootAccessKey()
                .map(key -> " --aws-sigv4 " + quoted("aws:amz:" + s3.region() + ":s3") + " --user " + quoted(key)
                        + " -H x-amz-content-sha256:UNSIGNED-PAYLOAD")
                .orElse("");
        return """
                A new server has a bucket named "object". Try it%s:
                  curl%s -T file.zip %s
                  curl%s %s > out.zip && cmp file.zip out.zip
                """.formatted(
                        signature.isEmpty() ? "" : " (curl asks for a password: enter the secret key)",
                        signature,
                        object,
                        signature,
                        object);
    }

    private static String access(S3Settings s3) {
        return "region " + s3.region() + (s3.hasCredentials() ? "" : ", no credentials needed");
    }

    /** Returns the console's URL. It uses HTTPS if there is a certificate and a specific non-loopback address. */
    private static Optional<URI> console(Settings settings, Node node) {
        if (node.objectPort().isEmpty() || !settings.console().enabled()) {
            return Optional.empty();
        }
        String bind = settings.node().bind();
        boolean here = Hosts.isLoopback(bind) || Hosts.isAny(bind);
        String scheme = !here && settings.http().tls().isOn() ? "https://" : "http://";
        return Optional.of(URI.create(scheme + node.adminPort().getRawAuthority() + "/console/"));
    }

    private static String remoteConsole(Settings settings, String host, URI local) {
        int port = local.getPort();
        return settings.http().tls().isOn()
                ? "https://" + host + ":" + port + "/console/"
                : "ssh -L " + port + ":" + local.getRawAuthority() + " " + host + ", then open http://127.0.0.1:" + port
                        + "/console/";
    }

    private static String quoted(String word) {
        return word.matches("[\\w.:@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
