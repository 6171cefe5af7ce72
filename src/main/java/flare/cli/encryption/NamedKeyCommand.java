package flare.cli.encryption;

import flare.admin.KeyAdministration;
import flare.admin.json.NamedKeyList;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandGroup;
import flare.cli.common.Text;
import flare.model.encryption.NamedKey;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "key",
        description = "Manage the named keys for SSE-KMS.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare encryption key create payroll    Create a key",
            "  flare encryption key disable payroll   Block access to its objects"
        })
public final class NamedKeyCommand extends CommandGroup {

    private static final String NAME = "The name of the key.";

    @Command(name = "list", description = "List the named keys.")
    void list(@Mixin AdminConnection server) {
        server.get(KeyAdministration.KEYS, NamedKeyList.class, NamedKeyCommand::print);
    }

    @Command(name = "create", description = "Create a named key. Keys cannot be deleted.")
    void create(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        change(server, name, NamedKey.Action.CREATE, "Created");
    }

    @Command(
            name = "rotate",
            description = "Use a new version of a key for new objects. Existing objects stay readable.")
    void rotate(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        change(server, name, NamedKey.Action.ROTATE, "Rotated");
    }

    @Command(name = "disable", description = "Reject all downloads, uploads and copies that use a key.")
    void disable(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        change(server, name, NamedKey.Action.DISABLE, "Disabled");
    }

    @Command(name = "enable", description = "Allow the use of a disabled key again.")
    void enable(@Mixin AdminConnection server, @Parameters(paramLabel = "NAME", description = NAME) String name) {
        change(server, name, NamedKey.Action.ENABLE, "Enabled");
    }

    private static void change(AdminConnection server, String name, NamedKey.Action action, String result) {
        server.post(
                KeyAdministration.pathOf(name, action),
                NamedKeyList.Key.class,
                (key, out) -> out.println(result + " the key " + key.name() + "."));
    }

    private static void print(NamedKeyList list, PrintWriter out) {
        if (list.keys().isEmpty()) {
            out.println("No named keys exist. Create one with 'flare encryption key create NAME'.");
            return;
        }
        Text.table(out, List.of("NAME", "STATE", "VERSIONS", "CREATED", "ROTATED"), list.keys(), NamedKeyCommand::row);
    }

    private static List<String> row(NamedKeyList.Key key) {
        return List.of(
                key.name() + (key.defaultKey() ? " (default)" : ""),
                (key.enabled() ? "enabled" : "disabled") + (key.available() ? "" : ", file key MISSING"),
                Integer.toString(key.versions()),
                key.created(),
                key.versions() > 1 ? key.rotated() : "never");
    }
}
