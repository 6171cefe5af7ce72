package flare.cli.migrate;

import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.migrate.ImportOptions.Flag;
import flare.model.ByteSize;
import flare.sync.client.Endpoint;
import flare.sync.client.Proxies;
import flare.sync.client.RemoteException;
import flare.sync.client.RetryPolicy;
import flare.sync.client.S3Client;
import flare.sync.copy.InvalidListingException;
import flare.sync.copy.RateLimit;
import flare.util.io.SecretFile;
import flare.util.io.TrustedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "import",
        description = {
            "Copy buckets, versions and users from MinIO or another S3 store.",
            "The command only reads from the source. You can interrupt and repeat it, and each run copies only what"
                    + " has changed. It reads the source's credentials from FLARE_SOURCE_ACCESS_KEY and"
                    + " FLARE_SOURCE_SECRET_KEY, and Flare's from FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY."
                    + " Temporary credentials of the source also need FLARE_SOURCE_SESSION_TOKEN."
                    + " docs/from-minio.md describes the steps."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare import https://minio:9000 --dry-run          Show what would happen",
            "  flare import https://minio:9000                    Copy while MinIO is in use",
            "  flare import https://minio:9000 --final --remove   After stopping all writers",
            "",
            "The exit status is 0 only if the report lists nothing as missing."
        })
public final class ImportCommand implements Callable<Integer> {

    private static final int MAX_PARALLELISM = 128;

    @Spec
    private CommandSpec spec;

    @Mixin
    private AdminConnection server;

    @Parameters(paramLabel = "URL", description = "S3 endpoint of the source.")
    private String url;

    @Option(
            names = "--bucket",
            paramLabel = "NAME",
            description = "Import only this bucket, and no users. Can be repeated.")
    private List<String> buckets = new ArrayList<>();

    @Option(names = "--skip-bucket", paramLabel = "NAME", description = "Leave out this bucket. Can be repeated.")
    private List<String> skippedBuckets = new ArrayList<>();

    @Option(names = "--skip-users", description = "Leave out MinIO's users, groups and policies.")
    private boolean skipUsers;

    @Option(names = "--allow-http", description = "Transfer the users' secret keys between machines without TLS.")
    private boolean allowHttp;

    @Option(names = "--skip-key-search", description = "Do not search MinIO's drives for keys that it does not list.")
    private boolean skipKeySearch;

    @Option(
            names = "--user-source",
            paramLabel = "NAME",
            description = "Label that keeps the users of several MinIO servers apart.")
    private @Nullable String userSource;

    @Option(names = "--dry-run", description = "Check both sides and print the report, but change nothing.")
    private boolean dryRun;

    @Option(names = "--remove", description = "Delete imported versions that the source no longer has.")
    private boolean remove;

    @Option(
            names = "--final",
            description = "Copy the last changes, compare both sides, and then set default retention,"
                    + " notification rules, lifecycle rules and quotas. This ends the import.")
    private boolean isFinal;

    @Option(
            names = "--force",
            description =
                    "With --final: end the import even if the two sides differ, and leave out unreadable versions.")
    private boolean force;

    @Option(names = "--verify-bytes", description = "After copying, read all data from both sides and compare it.")
    private boolean verifyBytes;

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Also import keys that the source does not list. Each line is BUCKET/KEY.")
    private @Nullable Path keys;

    @Option(names = "--rate", paramLabel = "SIZE", description = "Maximum data per second, such as 50MB.")
    private @Nullable String rate;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            defaultValue = "16",
            description = "Number of keys to copy at a time (default: ${DEFAULT-VALUE}).")
    private int parallelism;

    @Option(names = "--report", paramLabel = "FILE", description = "Write the full report to a file, as JSON lines.")
    private @Nullable Path reportFile;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "S3 endpoint of Flare (default: as reported by the admin API).")
    private @Nullable String endpoint;

    @Option(
            names = "--previous-url",
            paramLabel = "URL",
            description = "URL that earlier runs have used, if the source's address has changed.")
    private @Nullable String previousUrl;

    @Option(names = "--ca-file", paramLabel = "FILE", description = "Additional certificates to trust, in PEM format.")
    private @Nullable Path caFile;

    @Option(
            names = "--virtual-hosts",
            description = "Address the source's buckets as BUCKET.HOST instead of HOST/BUCKET.")
    private boolean virtualHosts;

    @Option(
            names = "--use-proxy",
            description = "Connect to the source through the proxy in HTTPS_PROXY or HTTP_PROXY.")
    private boolean useProxy;

    private final Map<String, String> environment;
    private final RetryPolicy retries;

    public ImportCommand() {
        this(System.getenv(), RetryPolicy.DEFAULT);
    }

    ImportCommand(Map<String, String> environment, RetryPolicy retries) {
        this.environment = environment;
        this.retries = retries;
    }

    @Override
    public Integer call() {
        ImportOptions options = options();
        CredentialVariables variables = new CredentialVariables(environment);
        Optional<SSLContext> trust = trust();
        Endpoint sourceEndpoint = parseEndpoint(url, "source URL");
        if (virtualHosts && !sourceEndpoint.allowsVirtualHosts()) {
            throw usage("--virtual-hosts needs a source URL with a host name instead of an IP address.");
        }
        Optional<Endpoint> givenEndpoint = Optional.ofNullable(endpoint).map(text -> parseEndpoint(text, "--endpoint"));
        S3Client.Credentials sourceCredentials = variables.source();
        Optional<S3Client.Credentials> rootCredentials = variables.root();
        AdminTarget admin =
                new AdminTarget(server, sourceCredentials.accessKey().text(), userSource);
        admin.requireMetadata();
        S3Client source = client(new S3Client.Connection(
                sourceEndpoint,
                Optional.of(sourceCredentials),
                trust,
                virtualHosts,
                new Proxies(environment).enabledIf(useProxy)));
        // Like the admin API, Flare's S3 endpoint is reached without the proxy variables.
        S3Client target =
                client(new S3Client.Connection(givenEndpoint.orElseGet(admin::findS3Endpoint), rootCredentials, trust));
        try (ReportFile file = ReportFile.open(reportFile)) {
            ImportReport report = new ImportReport(file::write);
            int status = run(
                    new ImportContext(source, target, admin, options, report, new ImportProgress(), Clock.systemUTC()));
            ImportReport.Summary summary = report.summarize();
            summary.buckets().forEach(file::write);
            server.show(summary, new ReportPrinter(options.flags(), !buckets.isEmpty(), reportFile)::print);
            return status == 0 && summary.missing() > 0 ? ExitCode.FAILURE : status;
        }
    }

    /** Returns the exit status of a run that was cut short, or 0. */
    private int run(ImportContext context) {
        ProgressPrinter progress =
                new ProgressPrinter(context.progress(), spec.commandLine().getErr());
        try (progress) {
            new Importer(context).run();
            return 0;
        } catch (ImportRejectedException e) {
            String problems = ReportPrinter.printable(String.valueOf(e.getMessage()), "\n  ");
            throw new CommandFailedException("Nothing was imported.\n  " + problems);
        } catch (RemoteException | InvalidListingException | CommandFailedException e) {
            boolean isUnreachable = e instanceof RemoteException remote && remote.isTransient();
            int ownStatus = e instanceof CommandFailedException failed ? failed.exitStatus() : ExitCode.FAILURE;
            int status = isUnreachable ? ExitCode.UNREACHABLE : ownStatus;
            String message = String.valueOf(e.getMessage());
            if (context.report().summarize().buckets().isEmpty()) {
                throw new CommandFailedException(status, ReportPrinter.printable(message, " "));
            }
            context.report().add(ImportReport.Kind.MISSING, "import", "The run has stopped early. " + message);
            return status;
        }
    }

    private S3Client client(S3Client.Connection connection) {
        return new S3Client(connection, retries, Clock.systemUTC());
    }

    private ImportOptions options() {
        for (String bucket : buckets) {
            if (bucket.contains(",") || bucket.contains("/")) {
                throw usage("Invalid --bucket '" + bucket
                        + "': expected the name of one whole bucket. Repeat the option for several buckets.");
            }
        }
        if (force && !isFinal) {
            throw usage("--force applies only together with --final.");
        }
        if (parallelism < 1 || parallelism > MAX_PARALLELISM) {
            throw usage("Invalid --parallel " + parallelism + ": expected 1 to " + MAX_PARALLELISM + ".");
        }
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> !isSet(flag));
        ImportOptions.Selection selection = new ImportOptions.Selection(
                buckets, Set.copyOf(skippedBuckets), keys == null ? Map.of() : KeysFile.read(keys));
        Optional<Endpoint> previous =
                Optional.ofNullable(previousUrl).map(text -> parseEndpoint(text, "--previous-url"));
        return new ImportOptions(selection, flags, parallelism, rateLimit(), previous);
    }

    private boolean isSet(Flag flag) {
        return switch (flag) {
            case DRY_RUN -> dryRun;
            case REMOVE -> remove;
            case FINAL -> isFinal;
            case FORCE -> force;
            case VERIFY_BYTES -> verifyBytes;
            case SKIP_USERS -> skipUsers;
            case ALLOW_HTTP -> allowHttp;
            case SKIP_KEY_SEARCH -> skipKeySearch;
        };
    }

    private RateLimit rateLimit() {
        try {
            return new RateLimit(
                    rate == null
                            ? Long.MAX_VALUE
                            : ByteSize.parse(rate.strip().replaceFirst("/s$", ""))
                                    .bytes());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw usage("Invalid --rate " + rate + ": expected a whole number with a unit, such as 50MB, and at least "
                    + RateLimit.MIN_BYTES_PER_SECOND / 1024 + "KiB.");
        }
    }

    private Endpoint parseEndpoint(String text, String label) {
        try {
            return Endpoint.parse(text);
        } catch (IllegalArgumentException e) {
            String remedy = text.contains("@")
                    ? " Set them in environment variables."
                    : text.matches("\\w+://[^/]+/+[^/].*") ? " Select a bucket with --bucket." : "";
            throw usage("Invalid " + label + ": " + e.getMessage() + "." + remedy);
        }
    }

    private Optional<SSLContext> trust() {
        if (caFile == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(TrustedCertificates.read(caFile));
        } catch (IOException e) {
            throw new CommandFailedException(ExitCode.USAGE, SecretFile.explain(caFile, e));
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
