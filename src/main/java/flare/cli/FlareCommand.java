package flare.cli;

import flare.cli.backup.BackupCommand;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.encryption.EncryptionCommand;
import flare.cli.history.BucketHistoryCommand;
import flare.cli.migrate.ImportCommand;
import flare.cli.replication.ReplicationCommand;
import flare.cli.target.TargetCommand;
import flare.cli.usage.CommandList;
import flare.cli.usage.UsageErrors;
import flare.cli.user.GroupCommand;
import flare.cli.user.LdapCommand;
import flare.cli.user.PolicyCommand;
import flare.cli.user.UserCommand;
import flare.telemetry.BuildInfo;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code flare} command. Most of its subcommands manage a running server through the admin API. */
@Command(
        name = "flare",
        versionProvider = FlareCommand.Version.class,
        description = "Flare is an S3-compatible distributed object store.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare server                         Start a server with three data nodes",
            "  flare status                         Show the state of the cluster",
            "  flare status --json                  Show the same as JSON",
            "  flare node list --admin http://127.0.0.1:8001",
            "  flare node drain 3                   Move all data off node 3",
            "  flare reclaim                        Free the space of deleted objects now",
            "  flare raft status                    Show the Raft peers",
            "  flare scrub status                   Show the results of the last scrub",
            "  flare repair status                  Show how many chunks are missing copies",
            "  flare settings set copies=3          Keep three copies of every chunk",
            "  flare cluster up --api 3 --data 5    Start a local test cluster",
            "  flare ready                          Check that the server accepts writes",
            "  flare bucket set photos versioning on",
            "  flare bucket quota photos --max-bytes 50GiB",
            "  flare uploads list                   List incomplete multipart uploads",
            "  flare doctor                         Diagnose problems",
            "  flare fsck                           Check the metadata for consistency",
            "  flare backup run /mnt/nas/flare      Back up the whole store",
            "  flare metadata export FILE           Back up the metadata while online",
            "  flare object locate KEY --verify     Find and verify an object's copies",
            "  flare user add anna                  Create a user with credentials",
            "  flare apply state.conf               Create the declared buckets and users",
            "  flare import http://minio:9000       Copy buckets and users from MinIO",
            "  flare client-config aws              Print a configuration for the AWS CLI",
            "",
            "Exit status: 0 success, 1 the server rejected the request or reported a problem, 2 usage "
                    + "error, 3 server unreachable."
        })
public final class FlareCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    // Every subcommand inherits these two options. The order puts them first in the help of a command that is not
    // sorted.
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = -3,
            description = "Show this help message and exit.")
    boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            scope = ScopeType.INHERIT,
            order = -2,
            description = "Print version information and exit.")
    boolean version;

    private FlareCommand() {}

    /**
     * Builds a parser that registers subcommands lazily, because picocli is slow to inspect all of them.
     *
     * @param extraCommands picocli {@link Command} objects that add or replace commands. The server command is passed
     *     this way because this package must not depend on it
     */
    public static CommandLine create(Object... extraCommands) {
        CommandLine line = new CommandLine(new FlareCommand()) {
            @Override
            public int execute(String... words) {
                addCommands(this, words.length == 0 ? "help" : words[0]);
                configure(this);
                return super.execute(words);
            }
        };
        Stream.of(extraCommands).forEach(line::addSubcommand);
        CommandList.install(line);
        return line;
    }

    /** Builds a parser with all commands, for callers that inspect them. */
    public static CommandLine createWithAll(Object... extraCommands) {
        CommandLine line = create(extraCommands);
        addCommands(line, "help");
        return line;
    }

    /** Adds the named command. Help and unknown words need all commands, to list them or to suggest one. */
    private static void addCommands(CommandLine line, String word) {
        if (line.getSubcommands().containsKey(word)) {
            return;
        }
        Optional<Class<?>> requested = commands()
                .filter(type -> type != HelpCommand.class && hasName(type.getAnnotation(Command.class), word))
                .findFirst();
        for (Class<?> type :
                requested.isPresent() ? List.of(requested.get()) : commands().toList()) {
            if (!line.getSubcommands()
                    .containsKey(type.getAnnotation(Command.class).name())) {
                line.addSubcommand(type);
            }
        }
    }

    private static boolean hasName(Command command, String word) {
        return command.name().equals(word) || List.of(command.aliases()).contains(word);
    }

    /** Returns the command classes. A constant would load them at every server start. */
    private static Stream<Class<?>> commands() {
        return Stream.of(
                StatusCommand.class,
                NodeCommand.class,
                MachineCommand.class,
                ProtectCommand.class,
                TraceCommand.class,
                ReclaimCommand.class,
                RebalanceCommand.class,
                RecodeCommand.class,
                RepairCommand.class,
                ClusterCommand.class,
                BucketCommand.class,
                ChangesCommand.class,
                ReplicationCommand.class,
                UploadsCommand.class,
                ObjectCommand.class,
                DoctorCommand.class,
                FsckCommand.class,
                BackupCommand.class,
                MetadataCommand.class,
                SpaceCommand.class,
                UserCommand.class,
                GroupCommand.class,
                LdapCommand.class,
                PolicyCommand.class,
                TargetCommand.class,
                ApplyCommand.class,
                ImportCommand.class,
                ClientConfigCommand.class,
                RaftCommand.class,
                ScrubCommand.class,
                LifecycleCommand.class,
                BucketHistoryCommand.class,
                EventsCommand.class,
                SettingsCommand.class,
                EncryptionCommand.class,
                VersionCommand.class,
                HelpCommand.class);
    }

    /** Must run after commands are added, because picocli applies a setting only to the existing commands. */
    private static void configure(CommandLine line) {
        everyCommand(line).forEach(command -> command.getCommandSpec().versionProvider(new Version()));
        line.setParameterExceptionHandler((error, words) -> report(error));
        line.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command.getErr()));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // An object key or a secret may start with @, which must not be read as the name of a file of arguments.
        line.setExpandAtFiles(false);
        line.setOut(line.getOut()).setErr(line.getErr());
    }

    private static Stream<CommandLine> everyCommand(CommandLine line) {
        return Stream.concat(
                Stream.of(line), line.getSubcommands().values().stream().flatMap(FlareCommand::everyCommand));
    }

    /** Prints a usage error with suggestions. Omits the full help text, which would push the error off the screen. */
    private static int report(ParameterException error) {
        CommandLine command = error.getCommandLine();
        PrintWriter err = command.getErr();
        err.println("flare: " + UsageErrors.describe(error));
        UnmatchedArgumentException.printSuggestions(error, err);
        err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.USAGE;
    }

    private static int report(Exception failure, PrintWriter err) throws Exception {
        if (failure instanceof CommandFailedException known) {
            err.println("flare: " + known.getMessage());
            return known.exitStatus();
        }
        throw failure;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command.");
    }

    static final class Version implements IVersionProvider {

        @Override
        public String[] getVersion() {
            return new String[] {"flare " + BuildInfo.version()};
        }
    }
}
