package flare.cli;

import flare.admin.json.BucketSettings;
import flare.io.IoReason;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flare bucket show} and {@code set}. */
final class BucketSettingCommands {

    private static final String PATH = "/admin/buckets/settings?bucket=";

    private BucketSettingCommands() {}

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description = {
                "Shows a bucket's settings, as 'flare bucket set' takes them.",
                "With the name of one: that setting's whole document, as S3 has it."
            })
    @SuppressWarnings("NullAway.Init") // set by picocli
    static final class Show implements Runnable {

        @Spec
        private CommandSpec spec;

        @Mixin
        private AdminConnection server;

        @Parameters(index = "0", paramLabel = "BUCKET", description = "Its name.")
        private String bucket;

        @Parameters(index = "1", arity = "0..1", paramLabel = "SETTING", description = "Such as lifecycle or policy.")
        private @Nullable String setting;

        @Override
        public void run() {
            String path = PATH + Text.encoded(bucket);
            if (setting == null) {
                server.get(path, BucketSettings.class, BucketSettingCommands::print);
                return;
            }
            String name = find(spec, setting).spelling();
            String document = server.ask(path, BucketSettings.class).documents().get(name);
            if (document == null) {
                throw new CommandFailedException(FlareCommand.REFUSED, "bucket " + bucket + " has no " + name);
            }
            PrintWriter out = spec.commandLine().getOut();
            out.println(document);
            out.flush();
        }
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = {
                "Changes a setting of a bucket, or takes it away.",
                "A file holds S3's document, or the JSON of the AWS CLI; - is what comes on standard input."
            },
            footerHeading = "%nSettings and their values:%n")
    @SuppressWarnings("NullAway.Init") // set by picocli
    static final class Set implements Runnable {

        private CommandSpec spec;

        @Mixin
        private AdminConnection server;

        @Parameters(index = "0", paramLabel = "BUCKET", description = "Its name.")
        private String bucket;

        @Parameters(index = "1", paramLabel = "SETTING", description = "Its name, as below.")
        private String setting;

        @Parameters(index = "2", paramLabel = "VALUE", description = "Its value, as below.")
        private String value;

        @Spec
        void setSpec(CommandSpec itself) {
            spec = itself;
            spec.usageMessage().footer(values());
        }

        @Override
        public void run() {
            BucketSetting changed = find(spec, setting);
            String path = PATH + Text.encoded(bucket) + "&setting=" + changed.spelling();
            if (changed.isRemovedBy(value)) {
                server.order(
                        "DELETE",
                        path,
                        AdminConnection.Order.NOTHING,
                        BucketSettings.class,
                        BucketSettingCommands::print);
                return;
            }
            byte[] document = document(changed).getBytes(StandardCharsets.UTF_8);
            server.order(
                    "PUT",
                    path,
                    new AdminConnection.Order(document),
                    BucketSettings.class,
                    BucketSettingCommands::print);
        }

        private String document(BucketSetting changed) {
            try {
                return changed.document(changed.isInFile(value) ? DocumentFile.decode(read(spec, value)) : value);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(
                        spec.commandLine(),
                        changed.isInFile(value)
                                ? value + " can't be read as a document: " + e.getMessage()
                                : changed.spelling() + " = " + value + " is not allowed: " + changed.allowed(),
                        e);
            }
        }
    }

    /** The lines below the help of {@code set}. */
    private static String[] values() {
        return Arrays.stream(BucketSetting.values())
                .map(each -> String.format("  %-20s %s", each.spelling(), each.allowed()))
                .toArray(String[]::new);
    }

    private static void print(BucketSettings settings, PrintWriter out) {
        Text.table(
                out,
                List.of("SETTING", "VALUE"),
                Arrays.stream(BucketSetting.values())
                        .map(each -> {
                            String document = settings.documents().get(each.spelling());
                            return List.of(each.spelling(), document == null ? "-" : each.shown(document));
                        })
                        .toList());
    }

    private static BucketSetting find(CommandSpec spec, String name) {
        return Arrays.stream(BucketSetting.values())
                .filter(each -> each.spelling().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "there is no setting '" + name + "': "
                                + Arrays.stream(BucketSetting.values())
                                        .map(BucketSetting::spelling)
                                        .collect(Collectors.joining(", "))
                                + " are; how much it may hold is set by 'flare bucket quota'"));
    }

    private static byte[] read(CommandSpec spec, String file) {
        try {
            return file.equals("-") ? System.in.readAllBytes() : Files.readAllBytes(Path.of(file));
        } catch (NoSuchFileException | InvalidPathException e) {
            throw new ParameterException(spec.commandLine(), "there is no file " + file, e);
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), file + " can't be read: " + IoReason.of(e), e);
        }
    }
}
