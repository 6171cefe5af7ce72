package flare.cli.user;

import flare.admin.json.user.LdapReport;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandGroup;
import flare.cli.common.ExitCode;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "ldap", description = "Test the login through an LDAP directory.")
public final class LdapCommand extends CommandGroup {

    @Command(
            name = "test",
            description = {
                "Show each step of a person's login: the connection, the search, the entry, its groups and the policies.",
                "It needs no password, and changes nothing. The exit status is 1 if the person could not log in."
            })
    int test(
            @Mixin AdminConnection server,
            @Parameters(paramLabel = "USER", description = "The login name in the directory.") String name) {
        String path = new AdminPath("/admin/ldap/test").with("user", name).text();
        return server.get(path, LdapReport.class, LdapCommand::print).ok() ? 0 : ExitCode.FAILURE;
    }

    private static void print(LdapReport report, PrintWriter out) {
        for (LdapReport.Step step : report.steps()) {
            String heading = "%-12s%-8s".formatted(step.name(), step.ok() ? "ok" : "FAILED");
            for (String line : step.lines()) {
                out.println(heading + line);
                heading = " ".repeat(heading.length());
            }
        }
    }
}
