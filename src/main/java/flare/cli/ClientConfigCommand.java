package flare.cli;

import flare.cli.common.CommandFailedException;
import flare.config.InvalidSettingException;
import flare.config.S3Settings;
import flare.config.Settings;
import flare.config.UncheckedSettings;
import flare.config.minio.MinioEnvironment;
import flare.config.minio.MinioServer;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "client-config",
        description = {
            "Print the configuration for an S3 client.",
            "This command does not contact a server. Defaults come from the settings and environment "
                    + "variables that 'flare server' would read."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare client-config aws",
            "  flare client-config rclone --endpoint https://s3.example.com --virtual-host",
            "  flare client-config curl --show-secret --bucket photos",
        })
final class ClientConfigCommand implements Callable<Integer> {

    /** The placeholder for a secret key that is hidden or unknown. */
    static final String SECRET = "SECRET-KEY";

    /** Dummy credentials for a server without authentication, because clients insist on having some. */
    private static final String ANY = "anybody";

    @Parameters(paramLabel = "CLIENT", description = "One of aws, rclone, s3cmd, restic, boto3, s3fs, mc or curl.")
    private ClientTool client;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "URL of the S3 endpoint (default: the configured domain or bind address).")
    private @Nullable String endpoint;

    @Option(
            names = "--virtual-host",
            negatable = true,
            description = "Use virtual-hosted-style addressing (default: on if the endpoint's host is in "
                    + "flare.s3.domain).")
    private @Nullable Boolean virtualHost;

    @Option(names = "--region", paramLabel = "NAME", description = "Region (default: flare.s3.region).")
    private @Nullable String region;

    @Option(
            names = "--access-key",
            paramLabel = "KEY",
            description = "Access key to use (default: the root access key). A placeholder is printed instead of "
                    + "its secret key.")
    private @Nullable String accessKey;

    @Option(names = "--show-secret", description = "Print the root secret key instead of " + SECRET + ".")
    private boolean showSecret;

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            defaultValue = "object",
            description = "Bucket to use in the examples (default: ${DEFAULT-VALUE}).")
    private String bucket;

    @Spec
    private CommandSpec command;

    @Override
    public Integer call() {
        Settings settings = settings();
        S3Settings s3 = settings.s3();
        URI url = endpoint == null ? ownEndpoint(settings) : parsed(endpoint);
        boolean virtualHosted = virtualHost == null ? s3.domain().contains(url.getHost()) : virtualHost;
        String key = accessKey != null ? accessKey : s3.rootAccessKey().orElse(ANY);
        String secret = secret(s3);
        PrintWriter out = command.commandLine().getOut();
        if (secret.equals(SECRET)) {
            out.println("# Replace " + SECRET + " with the secret key of " + key
                    + (accessKey == null ? " (--show-secret prints it)" : ""));
        }
        out.print(client.text(
                new ClientTool.Server(url, virtualHosted, region == null ? s3.region() : region, key, secret, bucket)));
        out.flush();
        return 0;
    }

    private static Settings settings() {
        try {
            return MinioServer.settings(MinioEnvironment.actual(), UncheckedSettings.load(""));
        } catch (InvalidSettingException e) {
            throw new CommandFailedException(String.valueOf(e.getMessage()));
        }
    }

    private static URI ownEndpoint(Settings settings) {
        String bind = settings.node().bind();
        String address = bind.equals("0.0.0.0") || bind.equals("::") ? "127.0.0.1" : bind;
        String host = settings.s3().domain().isEmpty()
                ? (address.contains(":") ? "[" + address + "]" : address)
                : settings.s3().domain().get(0);
        String scheme = settings.http().tls().isOn() ? "https" : "http";
        int port = settings.http().port();
        boolean defaultPort = port == (settings.http().tls().isOn() ? 443 : 80);
        return URI.create(scheme + "://" + host + (defaultPort ? "" : ":" + port));
    }

    private URI parsed(String text) {
        try {
            URI uri = URI.create(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
            String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
            boolean http = scheme.equals("http") || scheme.equals("https");
            if (http && uri.getHost() != null && uri.getRawPath().isEmpty() && uri.getRawQuery() == null) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            throw notAllowed(text);
        }
        throw notAllowed(text);
    }

    private ParameterException notAllowed(String text) {
        return new ParameterException(
                command.commandLine(),
                "Invalid --endpoint " + text + ": expected a URL without a path, such as https://s3.example.com:8000");
    }

    private String secret(S3Settings s3) {
        if (accessKey != null || (s3.hasCredentials() && !showSecret)) {
            return SECRET;
        }
        Optional<Path> file = s3.rootSecretKeyFile();
        try {
            return file.isPresent()
                    ? SecretFile.read(file.get())
                    : s3.rootSecretKey().orElse(ANY);
        } catch (IOException e) {
            throw new CommandFailedException(
                    "flare.s3.root-secret-key-file: " + SecretFile.explain(file.orElseThrow(), e));
        }
    }
}
