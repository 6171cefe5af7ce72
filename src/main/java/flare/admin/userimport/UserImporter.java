package flare.admin.userimport;

import flare.admin.UserImports;
import flare.admin.identity.LdapAdministration;
import flare.admin.json.user.UserImportRequest;
import flare.admin.json.user.UserImportResult;
import flare.auth.iam.UserService;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Runs imports one at a time, which also bounds their memory. */
public final class UserImporter implements UserImports {

    private final UserService users;
    private final Optional<String> rootAccessKey;
    private final LdapAdministration ldap;
    private final Executor blocking;

    public UserImporter(UserService users, LdapAdministration ldap, Optional<String> rootAccessKey, Executor blocking) {
        this.ldap = ldap;
        this.users = users;
        this.rootAccessKey = rootAccessKey;
        this.blocking = blocking;
    }

    @Override
    public CompletionStage<UserImportResult> run(UserImportRequest request, boolean dryRun) {
        return CompletableFuture.supplyAsync(() -> runNow(request, dryRun), blocking);
    }

    private synchronized UserImportResult runNow(UserImportRequest request, boolean dryRun) {
        byte[] zip = request.export();
        if (zip == null) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "The request needs the zip file in the field export");
        }
        Marks marks = new Marks(Objects.requireNonNullElse(request.source(), Marks.DEFAULT_SOURCE));
        IamExport export = ExportReader.read(zip);
        Report report = new Report(dryRun, request.overwrite(), users.importRecords());
        new ImportRun(users, ldap, rootAccessKey, marks, report).run(export, Optional.ofNullable(request.rootUser()));
        return new UserImportResult(
                dryRun,
                export.users().size(),
                export.serviceAccounts().size(),
                export.groups().size(),
                export.policies().size(),
                report.entries());
    }
}
