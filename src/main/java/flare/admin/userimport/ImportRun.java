package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.identity.LdapAdministration;
import flare.admin.userimport.IamExport.ServiceAccount;
import flare.auth.iam.UserService;
import flare.metadata.Query.UserPage;
import flare.model.CanonicalId;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One import. It compares each identity with Flare and writes only the difference, so a repeated run changes nothing and
 * a run after an interruption completes the work. A new user gets its keys only after its permissions are complete.
 */
final class ImportRun {

    private static final int PAGE_SIZE = 500;
    private static final String BY_DEFAULT = "unless flare.s3.minio-compatible is on, ";
    private static final String ALL_USERS = "all users";

    private final UserService users;
    private final Optional<String> rootAccessKey;
    private final Marks marks;
    private final Report report;
    private final PolicyImport policies;
    private final GroupImport groups;
    private final LdapImport ldap;

    ImportRun(UserService users, LdapAdministration ldap, Optional<String> rootAccessKey, Marks marks, Report report) {
        this.users = users;
        this.rootAccessKey = rootAccessKey;
        this.marks = marks;
        this.report = report;
        this.policies = new PolicyImport(users.policies(), marks, report);
        this.groups = new GroupImport(users.policies(), policies, marks, report);
        this.ldap = new LdapImport(users, ldap, rootAccessKey, marks, report);
    }

    void run(IamExport export, Optional<String> rootUser) {
        Optional<LdapExport> ldapExport = ldap.lookUp(export);
        disableRemovedUsers(export, ldapExport);
        policies.run(export, ldapExport.isPresent());
        groups.run(export);
        Map<String, Map<String, ServiceAccount>> byParent = new HashMap<>();
        export.serviceAccounts()
                .forEach((accessKey, account) -> byParent.computeIfAbsent(account.parent(), parent -> new TreeMap<>())
                        .put(accessKey, account));
        export.users().forEach((name, user) -> importUser(export, name, user, byParent.getOrDefault(name, Map.of())));
        new RootAccounts(users, rootAccessKey, marks, report).run(export, rootUser);
        ldapExport.ifPresent(found -> ldap.run(export, found, policies, groups));
        reportExternalIdentities(export);
        if (!export.users().isEmpty() || !export.serviceAccounts().isEmpty()) {
            reportGeneralDifferences(export);
        }
    }

    /** Rejects an export that seems to come from another server, because it would disable all imported users. */
    private void disableRemovedUsers(IamExport export, Optional<LdapExport> ldapExport) {
        Map<UserName, CanonicalId> removed = new TreeMap<>();
        boolean hasCommonUser = false;
        for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
            UserPage page = join(users.list(after.get(), PAGE_SIZE));
            for (UserInfo user : page.users()) {
                boolean isExported = export.users().containsKey(user.name().value());
                hasCommonUser |= isExported && marks.isImported(user);
                if (!isExported && user.enabled() && marks.isImported(user)) {
                    removed.put(user.name(), user.id());
                }
            }
            after = page.next();
        }
        if (!removed.isEmpty() && !hasCommonUser) {
            throw marks.otherServer("users", removed.keySet().iterator().next().value(), "disable those users");
        }
        if (!hasCommonUser) {
            ldapExport.ifPresent(ldap::requireCommonMapping);
        }
        removed.forEach((name, id) -> report.disable(
                "user " + name,
                "disable the user, because it is no longer in the export",
                () -> users.enable(id, false)));
    }

    private void importUser(IamExport export, String name, IamExport.User user, Map<String, ServiceAccount> accounts) {
        String subject = "user " + name;
        UserName userName;
        try {
            userName = new UserName(name);
        } catch (IllegalArgumentException e) {
            report.missing(subject, "left out, because Flare does not accept it: " + e.getMessage());
            reportOrphans(name, accounts);
            return;
        }
        CanonicalId id = marks.userId(userName);
        Optional<UserInfo> stored = join(users.find(userName));
        if (stored.isEmpty() && report.baseline(id.value()).keepsRemoval(subject)) {
            return;
        }
        if (!(stored.isPresent() ? isOurs(subject, stored.get()) : create(subject, id, userName))) {
            reportOrphans(name, accounts);
            return;
        }

        Grants grants = policies.resolve(subject, export.userPolicies().getOrDefault(name, List.of()))
                .and(groups.ofMember(name));
        boolean wasEnabled = stored.map(UserInfo::enabled).orElse(true);
        boolean mayWork = user.enabled() && mayWork(name, grants);
        if (wasEnabled && !mayWork) {
            report.disable(subject, "disable the user", () -> users.enable(id, false));
        }
        boolean hasPermissions = new PermissionImport(users, policies, groups, report).run(subject, id, stored, grants);
        if (wasEnabled && mayWork && !hasPermissions) {
            report.disable(subject, "disable the user", () -> users.enable(id, false));
        }

        Map<String, ServiceAccount> keys = new TreeMap<>(accounts);
        keys.values().removeIf(account -> account.ldapName().isPresent());
        keys.put(
                name,
                new ServiceAccount(
                        user.secret(), true, name, false, Optional.empty(), "", Optional.empty(), Optional.empty()));
        KeyImport.Owner owner =
                new KeyImport.Owner(id, stored.map(UserInfo::keys).orElse(Map.of()), true);
        new KeyImport(users, rootAccessKey, report, owner).run(keys);
        if (!wasEnabled && mayWork && hasPermissions) {
            report.enable(subject, "enable the user", () -> users.enable(id, true));
        }
    }

    private boolean isOurs(String subject, UserInfo stored) {
        if (stored.isFromDirectory()) {
            report.missing(
                    subject,
                    "left out, because a person from the LDAP directory has this name in Flare. Rename the user in MinIO");
        } else if (!marks.isImported(stored)) {
            report.missing(
                    subject,
                    "left out, because Flare has a user with this name that was not imported from this source. To"
                            + " replace that user, first run 'flare user remove " + stored.name() + "'");
        }
        return marks.isImported(stored);
    }

    private boolean create(String subject, CanonicalId id, UserName name) {
        UserProfile profile = new UserProfile(id, name, Optional.empty(), Optional.empty());
        return report.change(subject, "create the user", () -> users.createWithDefaults(profile, Optional.empty()));
    }

    private boolean mayWork(String name, Grants grants) {
        String subject = "user " + name;
        Optional<String> disabledGroup = groups.disabledGroupOf(name);
        disabledGroup.ifPresent(group -> report.difference(
                subject, "is disabled, because MinIO denies every request by a member of the disabled group " + group));
        grants.gap().ifPresent(gap -> report.missing(subject, "is disabled, because its " + gap + " was not imported"));
        return disabledGroup.isEmpty() && grants.gap().isEmpty();
    }

    private void reportOrphans(String user, Map<String, ServiceAccount> accounts) {
        accounts.keySet()
                .forEach(key -> report.missing(KeyImport.subject(key), "left out together with its user " + user));
    }

    private void reportExternalIdentities(IamExport export) {
        reportUnknown("user", export.userPolicies(), export.users(), Map.of());
        reportUnknown("user", export.externalPolicies(), export.users(), export.ldapMappings(false));
        reportUnknown("group", export.groupPolicies(), export.groups(), export.ldapMappings(true));
    }

    private void reportUnknown(
            String kind, Map<String, List<String>> mappings, Map<String, ?> known, Map<String, ?> ofLdap) {
        mappings.forEach((name, attached) -> {
            if (!known.containsKey(name) && !ofLdap.containsKey(name) && !attached.isEmpty()) {
                report.missing(
                        kind + " " + name,
                        "left out, because it comes from OpenID Connect, or no longer exists. Its policies in MinIO are "
                                + String.join(", ", attached));
            }
        });
    }

    private void reportGeneralDifferences(IamExport export) {
        if (rootAccessKey.isEmpty()) {
            report.missing(
                    ALL_USERS,
                    "their policies have no effect, because a server without root credentials allows every request."
                            + " Set FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY");
        }
        report.difference(
                ALL_USERS,
                BY_DEFAULT
                        + "ListBuckets shows the buckets that a user owns or may list, even if the user may list only a prefix");
        report.difference(
                ALL_USERS,
                BY_DEFAULT
                        + "a missing key returns 403 instead of 404 without s3:ListBucket, as with MinIO's policy readonly, and"
                        + " ListBuckets can return 403");
        report.difference(
                ALL_USERS, "bucket policies also apply to users. MinIO applies them only to anonymous requests");
        report.difference(
                ALL_USERS,
                BY_DEFAULT
                        + "requests with an ACL are checked as in S3, and a bucket without ACLs rejects a public one. MinIO"
                        + " ignores ACLs");
        report.difference(
                ALL_USERS,
                BY_DEFAULT
                        + "s3:* on an object includes s3:GetObjectAcl and s3:PutObjectAcl. MinIO requires access to the bucket's"
                        + " policy for these requests");
        if (export.omitsExpiry()) {
            report.difference(
                    "service accounts",
                    "they never expire in Flare, because MinIO exports their expiry only since April 2024. Upgrade"
                            + " MinIO and import again, or remove the keys in Flare when they are due");
        }
        if (export.serviceAccounts().values().stream()
                .anyMatch(account ->
                        account.policy().isPresent() || account.expires().isPresent())) {
            report.difference(
                    "service accounts", "a key with a policy or an expiry cannot create keys or change the server");
        }
    }
}
