package flare.cli;

import flare.cli.usage.LauncherCommands;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Replaces picocli's help command, which only knows top-level commands. */
@Command(
        name = "help",
        helpCommand = true,
        description = "Show the help for a command, such as 'flare help user key add'.")
final class HelpCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "COMMAND", description = "The command and its subcommands.")
    private List<String> names = List.of();

    @Override
    public void run() {
        Optional<String> launcherHelp = names.stream().findFirst().flatMap(LauncherCommands::help);
        if (launcherHelp.isPresent()) {
            spec.commandLine().getOut().print(launcherHelp.get());
            spec.commandLine().getOut().flush();
            return;
        }
        CommandLine command = spec.root().commandLine();
        for (String name : names) {
            if (command.getSubcommands().isEmpty()) {
                break; // The remaining words are arguments, not subcommands.
            }
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new ParameterException(command, "Unknown subcommand '" + name + "'.");
            }
            command = subcommand;
        }
        command.usage(spec.commandLine().getOut());
    }
}
