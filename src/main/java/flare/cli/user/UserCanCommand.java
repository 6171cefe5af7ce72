package flare.cli.user;

import flare.admin.json.user.AccessAnswer;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "can",
        description = {
            "Check whether a user may perform an action, and show which statement of which policy decides.",
            "The check includes the user's groups, and the policy and ACLs of the bucket. It assumes a request over HTTPS at the current time."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare user can anna s3:GetObject photos/cat.jpg",
            "  flare user can anna s3:ListBucket photos/2030/      List with this prefix",
            "  flare user can anna s3:PutObject photos/cat.jpg --key ACCESSKEY",
            "  flare user can anna s3:GetObject photos/a --context aws:SourceIp=192.0.2.7",
            "",
            "Exit status: 0 allowed, 1 denied, 2 invalid question or other error, 3 server unreachable."
        })
final class UserCanCommand implements Callable<Integer> {

    @Mixin
    private AdminConnection server;

    @Parameters(index = "0", paramLabel = "NAME", description = "User name, or root.")
    private String name;

    @Parameters(index = "1", paramLabel = "ACTION", description = "Action as in a policy, such as s3:GetObject.")
    private String action;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "RESOURCE",
            description = "BUCKET, BUCKET/KEY or an ARN. Omit it for s3:ListAllMyBuckets and flare: actions.")
    private String resource = "";

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Include the limit, expiry and state of this access key.")
    private @Nullable String accessKey;

    @Option(names = "--context", paramLabel = "KEY=VALUE", description = "Value of a condition key. May be repeated.")
    private List<String> context = new ArrayList<>();

    @Override
    public Integer call() {
        AdminPath path = new AdminPath(UserCommand.path(name) + "/can")
                .with("action", action)
                .with("resource", resource)
                .with("key", accessKey)
                .withEach("context", context);
        try {
            AccessAnswer answer = server.get(path.text(), AccessAnswer.class, UserCanCommand::print);
            return answer.allowed() ? 0 : ExitCode.FAILURE;
        } catch (CommandFailedException e) {
            // A script must not mistake a question that got no answer for a denial.
            throw e.exitStatus() == ExitCode.FAILURE
                    ? new CommandFailedException(ExitCode.USAGE, String.valueOf(e.getMessage()))
                    : e;
        }
    }

    private static void print(AccessAnswer answer, PrintWriter out) {
        out.println(answer.reason() + ".");
        answer.notes().forEach(note -> out.println("Note: " + note + "."));
    }
}
