package flare.cli.usage;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code flare help}, grouped by task. */
public final class CommandList {

    private record Group(String heading, List<String> commands) {}

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Common commands",
                    List.of("server", "status", "doctor", "trace", "bucket", "user", "client-config")),
            new Group(
                    "Configuration and access", List.of("apply", "settings", "group", "policy", "ldap", "encryption")),
            new Group(
                    "Objects and disk space", List.of("space", "history", "object", "uploads", "lifecycle", "reclaim")),
            new Group(
                    "Migration, replication and events",
                    List.of("import", "replication", "target", "events", "changes")),
            new Group("Disks and nodes", List.of("machine", "node", "protect", "rebalance", "recode", "raft")),
            new Group("Backup, checks and repair", List.of("backup", "metadata", "ready", "scrub", "fsck", "repair")),
            new Group("Other commands", List.of("cluster", "package", "version", "help")));

    private static final int NAME_WIDTH = 18;

    private CommandList() {}

    /** Replaces picocli's flat list in the help of the top-level command. */
    public static void install(CommandLine root) {
        root.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
    }

    private static String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
                    new Column(help.commandSpec().usageMessage().width() - NAME_WIDTH, 2, Column.Overflow.WRAP));
            group.commands().forEach(name -> addRow(table, help, name));
            text.append(String.format("%n%s:%n%s", group.heading(), table));
        }
        return text.toString();
    }

    private static void addRow(TextTable table, Help help, String name) {
        CommandLine command = help.commandSpec().subcommands().get(name);
        if (command == null) {
            LauncherCommands.summary(name).ifPresent(summary -> table.addRowValues("@|bold " + name + "|@", summary));
        } else {
            String names = String.join(", ", command.getCommandSpec().names());
            table.addRowValues(
                    "@|bold " + names + "|@",
                    command.getCommandSpec().usageMessage().description()[0]);
        }
    }
}
