package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.userimport.IamExport.ServiceAccount;
import flare.admin.userimport.Names.State;
import flare.auth.iam.RootKeys;
import flare.auth.iam.UserService;
import flare.auth.policy.BuiltinPolicy;
import flare.model.user.Change;
import flare.model.user.PolicyName;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Imports the service accounts whose parent is not a user of the export. Those of MinIO's root become keys of one user
 * with access to all buckets. The export does not name root, and guessing could revive the accounts of a former root or
 * of a removed user, which have no permissions in MinIO.
 */
final class RootAccounts {

    private static final String USER_NAME = RootKeys.USER.value();
    private static final String SUBJECT = "root's service accounts";

    private final UserService users;
    private final Optional<String> rootAccessKey;
    private final Marks marks;
    private final Report report;

    RootAccounts(UserService users, Optional<String> rootAccessKey, Marks marks, Report report) {
        this.users = users;
        this.rootAccessKey = rootAccessKey;
        this.marks = marks;
        this.report = report;
    }

    /** @param givenRoot the name of MinIO's root. It is ignored if it is the name of another identity. */
    void run(IamExport export, Optional<String> givenRoot) {
        Optional<UserInfo> stored = join(users.find(marks.rootKeysId()));
        Optional<String> root = givenRoot.filter(name ->
                !export.users().containsKey(name) && !export.serviceAccounts().containsKey(name));
        Map<String, ServiceAccount> accounts = new TreeMap<>();
        export.serviceAccounts().forEach((accessKey, account) -> {
            if (export.users().containsKey(account.parent())
                    || account.ldapName().isPresent()) {
                return;
            }
            boolean wasImported = stored.flatMap(user -> user.key(accessKey)).isPresent();
            boolean namesRoot = root.or(() -> rootAccessKey).equals(Optional.of(account.parent()));
            if (!account.external() && (namesRoot || (root.isEmpty() && wasImported))) {
                accounts.put(accessKey, account);
            } else {
                report.missing(KeyImport.subject(accessKey), explainUnknownParent(account));
            }
        });
        if (accounts.isEmpty() || prepareUser(export, stored)) {
            KeyImport.Owner owner = new KeyImport.Owner(
                    marks.rootKeysId(), stored.map(UserInfo::keys).orElse(Map.of()), false);
            new KeyImport(users, rootAccessKey, report, owner).run(accounts);
        } else {
            accounts.keySet()
                    .forEach(
                            key -> report.missing(KeyImport.subject(key), "left out, because it has no user in Flare"));
        }
    }

    private static String explainUnknownParent(ServiceAccount account) {
        return account.external()
                ? "left out, because it belongs to a user of OpenID Connect"
                : "left out, because the export has no user " + account.parent() + ". If that is MinIO's root user,"
                        + " use its credentials for 'flare import', or run 'flare user import' with --root-user "
                        + account.parent();
    }

    /** Leaves the permissions unchanged once the user has keys or policies, because an operator may have set them. */
    private boolean prepareUser(IamExport export, Optional<UserInfo> stored) {
        Names names = new Names(
                marks,
                export.users().keySet(),
                name -> export.users().containsKey(name)
                                || join(users.find(new UserName(name))).isPresent()
                        ? State.UNAVAILABLE
                        : State.FREE);
        Optional<UserName> name =
                stored.map(UserInfo::name).or(() -> names.choose(USER_NAME).map(UserName::new));
        if (name.isEmpty()) {
            report.missing("user " + USER_NAME, names.explainFailure(USER_NAME));
            return false;
        }
        report.difference(
                SUBJECT,
                "belong to the user " + name.get() + ", which cannot administer the server unless you attach the"
                        + " policy admin");
        UserProfile profile =
                new UserProfile(marks.rootKeysId(), name.get(), Optional.of(RootKeys.DISPLAY_NAME), Optional.empty());
        String subject = "user " + name.get();
        if (stored.isEmpty()
                && !report.change(
                        subject, "create the user", () -> users.createWithDefaults(profile, Optional.empty()))) {
            return false;
        }
        if (!report.isDryRun()) {
            rootAccessKey.ifPresent(rootName -> join(users.rootKeys().bindTo(rootName)));
        }
        Change<PolicyName> readWrite = Change.adding(List.of(new PolicyName(BuiltinPolicy.READWRITE.label())));
        return stored.filter(user -> !user.keys().isEmpty() || user.hasPermissions())
                        .isPresent()
                || report.change(
                        subject,
                        "attach readwrite",
                        () -> users.policies().changeUser(profile.id(), readWrite, Change.none()));
    }
}
