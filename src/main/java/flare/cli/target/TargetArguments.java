package flare.cli.target;

import flare.admin.json.target.TargetRequest;
import flare.model.target.TargetKind;
import flare.sync.targets.TargetOption;
import flare.util.io.IoReason;
import flare.util.io.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Collects the values of {@link TargetFlags}, and reads the files and variables that they name. The server validates them. */
final class TargetArguments {

    private static final String STDIN = "-";

    /** Matches {@code env:VARIABLE} and {@code file:PATH}, but not a broker address such as {@code env:9092}. */
    private static final Pattern ADDRESS_SOURCE = Pattern.compile("(env|file):(?![0-9]+(?:,|$))(.+)");

    @Option(
            names = {"--bucket", "--buckets"},
            paramLabel = "BUCKET",
            split = ",",
            hideParamSyntax = true,
            description =
                    "Notifications: allow these buckets, or '*' for all. May be repeated. By default, a new target allows the buckets that root owns.")
    private @Nullable List<String> buckets;

    @Option(
            names = "--pair",
            paramLabel = "LOCAL:REMOTE",
            split = ",",
            hideParamSyntax = true,
            description = "Replication: allow the bucket LOCAL to replicate to the bucket REMOTE. May be repeated.")
    private @Nullable List<String> pairs;

    @Parameters(index = "0", paramLabel = "NAME", description = TargetCommand.NAME)
    private String name = "";

    /** Unexpected arguments. They may be URLs with secrets, so they must not reach picocli's error message. */
    @Parameters(index = "1..*", hidden = true)
    private @Nullable List<String> unexpected;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    private boolean hasReadStandardInput;

    String name() {
        return name;
    }

    TargetRequest toDefinition() {
        if (findKind().isEmpty()) {
            throw usageError("Missing address: expected one of " + kindFlags() + ".");
        }
        return toChange(List.of());
    }

    TargetRequest toChange(List<String> unset) {
        Map<String, Object> options = new LinkedHashMap<>();
        Optional<String> kind = findKind();
        kind.ifPresent(label -> options.put(TargetOption.URL.key(), readAddress("--" + label)));
        for (TargetOption option : EnumSet.complementOf(EnumSet.of(TargetOption.URL))) {
            read(option).ifPresent(value -> options.put(option.key(), value));
        }
        for (String key : Set.copyOf(unset)) {
            if (options.put(key, "") != null) {
                throw usageError("Cannot both set and unset " + key + ".");
            }
        }
        if (find("--token").isPresent() && !options.containsKey(TargetOption.AUTH_TOKEN.key())) {
            command.commandLine()
                    .getErr()
                    .println(
                            "flare: Note that --token is Flare's admin token. To send a token to the target, use --auth-token-file.");
        }
        if (options.isEmpty() && buckets == null && pairs == null) {
            throw usageError("Nothing to change. Add at least one option.");
        }
        return new TargetRequest(kind.orElse(null), options, buckets, pairs);
    }

    private Optional<String> findKind() {
        if (unexpected != null) {
            throw usageError("Unexpected argument after the name. An address must follow one of " + kindFlags() + ".");
        }
        List<String> kinds = Stream.of(TargetKind.values())
                .map(TargetKind::label)
                .filter(label -> find("--" + label).isPresent())
                .toList();
        if (kinds.size() > 1) {
            throw usageError("A target has one address. Use only one of " + kindFlags() + ".");
        }
        return kinds.stream().findFirst();
    }

    private static String kindFlags() {
        return Stream.of(TargetKind.values()).map(kind -> "--" + kind.label()).collect(Collectors.joining(", "));
    }

    private String readAddress(String flag) {
        String text = find(flag).orElseThrow();
        Matcher source = ADDRESS_SOURCE.matcher(text);
        if (source.matches()) {
            return source.group(1).equals("env")
                    ? readVariable(flag, source.group(2))
                    : readFile(flag, source.group(2));
        }
        return text.equals(STDIN) ? readFile(flag, STDIN) : text;
    }

    private Optional<String> read(TargetOption option) {
        String flag = "--" + option.key();
        if (option.type() == TargetOption.Type.TEXT || option.type() == TargetOption.Type.FLAG) {
            return find(flag);
        }
        String fileFlag = flag + "-file";
        String variableFlag = flag + "-env";
        if (find(flag).isPresent()) {
            throw usageError(flag + " is not accepted, because other users can see it in the process list. Use "
                    + fileFlag + " FILE (- for standard input) or " + variableFlag + " VARIABLE.");
        }
        if (find(fileFlag).isPresent() && find(variableFlag).isPresent()) {
            throw usageError(fileFlag + " and " + variableFlag + " cannot be used together.");
        }
        return find(fileFlag)
                .map(file -> readFile(fileFlag, file))
                .or(() -> find(variableFlag).map(name -> readVariable(variableFlag, name)));
    }

    /**
     * Reads a file or standard input. Errors omit the file name, because the user may have passed the secret instead.
     */
    private String readFile(String flag, String file) {
        if (file.equals(STDIN) && hasReadStandardInput) {
            throw usageError("Only one option can read standard input.");
        }
        hasReadStandardInput |= file.equals(STDIN);
        try {
            String text = file.equals(STDIN) ? SecretFile.read(System.in) : SecretFile.read(Path.of(file));
            if (text.isEmpty()) {
                throw usageError("The input of " + flag + " is empty.");
            }
            return text;
        } catch (IOException e) {
            if (flag.equals("--ca-file") && e.getCause() instanceof IllegalArgumentException) {
                throw usageError(
                        "The file of --ca-file is not in PEM format. Convert a DER file with 'openssl x509 -inform der -in FILE -out ca.pem'.");
            }
            throw usageError(
                    "Cannot read the file of " + flag + ": " + IoReason.of(e).replace(file + ": ", "") + ".");
        }
    }

    private String readVariable(String flag, String name) {
        String text = SecretFile.clean(System.getenv().getOrDefault(name, ""));
        if (text.isEmpty()) {
            throw usageError("The variable of " + flag + " is empty or not exported. Pass its name, without '$'.");
        }
        return text;
    }

    private Optional<String> find(String flag) {
        return Optional.ofNullable(command.commandLine().getParseResult().matchedOption(flag))
                .map(option -> option.<Object>getValue().toString());
    }

    private ParameterException usageError(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
