package flare.cli;

import flare.admin.declare.BucketSetting;
import flare.admin.declare.StoredSetting;
import flare.admin.json.BucketSettings;
import flare.admin.json.PrefixSpace;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.Text;
import flare.model.prefix.PrefixRule;
import flare.util.io.IoReason;
import flare.util.io.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands {@code flare bucket show} and {@code flare bucket set}. */
final class BucketSettingCommands {

    private static final String PATH = "/admin/buckets/settings?bucket=";

    private BucketSettingCommands() {}

    @Command(
            name = "show",
            description = {"Show a bucket's settings.", "With SETTING, print that setting's full S3 document."})
    static final class Show implements Runnable {

        @Spec
        private CommandSpec spec;

        @Mixin
        private AdminConnection server;

        @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
        private String bucket;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "SETTING",
                description = "Setting name, such as lifecycle or policy.")
        private @Nullable String setting;

        @Override
        public void run() {
            String path = PATH + Text.encoded(bucket);
            if (setting == null) {
                server.get(path, BucketSettings.class, BucketSettingCommands::printWithUsage);
                return;
            }
            if (setting.equals(PrefixCalls.SETTING)) {
                new PrefixCalls(server, bucket).show(PrefixRule.MAX_PER_BUCKET);
                return;
            }
            String name = find(spec, setting).cliName();
            String document =
                    server.fetch(path, BucketSettings.class).documents().get(name);
            if (document == null) {
                throw new CommandFailedException("Bucket " + bucket + " has no " + name + " setting.");
            }
            server.out().println(document);
        }
    }

    @Command(
            name = "set",
            description = {
                "Change or remove a bucket setting, such as versioning or encryption.",
                "FILE contains the setting as S3 XML or AWS CLI JSON. Use '-' for standard input."
            },
            footerHeading = "%nSettings and their values:%n")
    static final class Set implements Runnable {

        @SuppressWarnings("NullAway.Init") // set by picocli through setSpec
        private CommandSpec spec;

        @Mixin
        private AdminConnection server;

        @Parameters(index = "0", paramLabel = "BUCKET", description = "Bucket name.")
        private String bucket;

        @Parameters(index = "1", paramLabel = "SETTING", description = "Setting name; see below.")
        private String setting;

        @Parameters(index = "2", paramLabel = "VALUE", description = "New value; see below.")
        private String value;

        @Option(names = "--weaken", description = "Replace the setting even if the new value protects less.")
        private boolean weaken;

        @Spec
        void setSpec(CommandSpec itself) {
            spec = itself;
            spec.usageMessage().footer(values());
        }

        @Override
        public void run() {
            if (setting.equals(PrefixCalls.SETTING)) {
                new PrefixCalls(server, bucket).set(value, weaken);
                return;
            }
            BucketSetting changed = find(spec, setting);
            String path = PATH + Text.encoded(bucket) + "&setting=" + changed.cliName();
            Optional<String> document = newDocument(changed);
            AdminConnection.Body body = document.map(
                            text -> new AdminConnection.Body(text.getBytes(StandardCharsets.UTF_8)))
                    .orElse(AdminConnection.Body.EMPTY);
            server.request(
                    document.isEmpty() ? "DELETE" : "PUT",
                    path,
                    body,
                    BucketSettings.class,
                    BucketSettingCommands::print);
        }

        /** Returns the document to store, or empty to remove the setting. */
        private Optional<String> newDocument(BucketSetting changed) {
            if (changed.isRemovedBy(value)) {
                return changed == BucketSetting.OBJECT_LOCK ? Optional.of(changed.document("on")) : Optional.empty();
            }
            String wanted = document(changed);
            Optional<StoredSetting> stored =
                    weaken || !StoredSetting.PROTECTIONS.contains(changed) ? Optional.empty() : readStored(changed);
            if (stored.isPresent() && stored.get().isWeakenedBy(wanted)) {
                throw new CommandFailedException("Bucket " + bucket + " has " + changed.cliName() + " "
                        + changed.summarize(stored.get().document()) + ", and " + value
                        + " protects less. To replace it anyway, add --weaken.");
            }
            return Optional.of(stored.map(current -> current.merge(wanted)).orElse(wanted));
        }

        private Optional<StoredSetting> readStored(BucketSetting changed) {
            Map<String, String> documents = server.fetch(PATH + Text.encoded(bucket), BucketSettings.class)
                    .documents();
            return Optional.ofNullable(documents.get(changed.cliName()))
                    .map(document -> new StoredSetting(changed, document));
        }

        private String document(BucketSetting changed) {
            try {
                return changed.document(
                        changed.isFileName(value) ? TextFile.decode(read(spec, changed, value)) : value);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(
                        spec.commandLine(),
                        changed.isFileName(value)
                                ? "Cannot parse " + value + ": " + e.getMessage()
                                : "Invalid value '" + value + "' for " + changed.cliName() + ": " + changed.explain(e),
                        e);
            }
        }
    }

    private static String[] values() {
        String line = "  %-20s %s";
        return Stream.concat(
                        Arrays.stream(BucketSetting.values())
                                .map(each -> line.formatted(each.cliName(), each.allowed())),
                        Stream.of(line.formatted(
                                PrefixCalls.SETTING, "folders to count, such as 'logs/,teams/*/', or none")))
                .toArray(String[]::new);
    }

    private static void print(BucketSettings settings, PrintWriter out) {
        List<List<String>> rows = new ArrayList<>();
        for (BucketSetting each : BucketSetting.values()) {
            String document = settings.documents().get(each.cliName());
            rows.add(List.of(each.cliName(), document == null ? "-" : each.summarize(document)));
        }
        String patterns = settings.prefixes().stream().map(PrefixSpace::prefix).collect(Collectors.joining(","));
        rows.add(List.of(PrefixCalls.SETTING, patterns.isEmpty() ? "-" : patterns));
        Text.table(out, List.of("SETTING", "VALUE"), rows);
    }

    private static void printWithUsage(BucketSettings settings, PrintWriter out) {
        print(settings, out);
        if (!settings.prefixes().isEmpty()) {
            out.println();
            PrefixCalls.table(settings.prefixes(), out);
        }
    }

    private static BucketSetting find(CommandSpec spec, String name) {
        return Arrays.stream(BucketSetting.values())
                .filter(each -> each.cliName().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "Unknown setting '" + name + "': expected one of "
                                + Arrays.stream(BucketSetting.values())
                                        .map(BucketSetting::cliName)
                                        .collect(Collectors.joining(", "))
                                + ", " + PrefixCalls.SETTING + ". To set a quota, use 'flare bucket quota'."));
    }

    private static byte[] read(CommandSpec spec, BucketSetting setting, String file) {
        try {
            return file.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(file));
        } catch (NoSuchFileException | InvalidPathException e) {
            throw new ParameterException(
                    spec.commandLine(), "File not found: " + file + ". Expected " + setting.allowed(), e);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "Cannot read " + file + ": " + IoReason.of(e), e);
        }
    }
}
