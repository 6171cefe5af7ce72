package flare.admin.identity;

import flare.admin.json.user.LdapReport;
import flare.auth.iam.PolicyService;
import flare.auth.ldap.DirectoryException;
import flare.auth.ldap.LdapDirectory;
import flare.auth.ldap.Searches;
import flare.config.ldap.LdapKey;
import flare.config.ldap.LdapSyntax;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.GroupInfo;
import flare.model.user.GroupName;
import flare.model.user.UserName;
import flare.util.Hashes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Links groups to the LDAP directory, and tests logins. Methods throw INVALID_REQUEST if they need a directory that is not configured. */
public final class LdapAdministration {

    private final Optional<LdapDirectory> directory;
    private final PolicyService policies;

    public LdapAdministration(Optional<LdapDirectory> directory, PolicyService policies) {
        this.directory = directory;
        this.policies = policies;
    }

    public Optional<LdapDirectory> directory() {
        return directory;
    }

    public CompletionStage<LdapReport> test(String name) {
        return new LdapTrial(required(), policies, name.strip()).run();
    }

    /** Runs searches for an administrator, who may see the cause of a failure. */
    public <T> CompletionStage<T> search(Function<Searches, T> work) {
        return required()
                .search(work)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FlareException.unwrap(failure) instanceof DirectoryException error
                                ? new FlareException(Fault.UNAVAILABLE, String.valueOf(error.getMessage()))
                                        .shownToClients()
                                : failure));
    }

    /**
     * Links a group to a person or a group in the directory, and creates the group if necessary. The change applies to
     * existing keys and sessions before the stage completes.
     */
    public CompletionStage<Void> link(GroupName name, String dn) {
        return link(name, dn, false);
    }

    /** @param replaces true if the DN may replace another one */
    public CompletionStage<Void> link(GroupName name, String dn, boolean replaces) {
        LdapDirectory configured = required();
        FlareException.validated(() -> LdapSyntax.parseDn(dn));
        return search(searches -> searches.findDn(dn))
                .thenApply(found -> found.orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "The directory has no entry '" + dn + "' that is a group below " + LdapKey.GROUP_BASE
                                + " or a person below "
                                + LdapKey.USER_BASE
                                + ". Run 'flare ldap test USER' to see the DNs of a person and their groups")))
                .thenCombine(
                        policies.findGroup(name), (found, group) -> replaces ? found : requireUnlinked(group, found))
                .thenCompose(found -> policies.linkGroup(name, Optional.of(found)))
                .thenCompose(done -> configured.applyLinks());
    }

    /** Returns the name of the group that stands for MinIO's mapping of a DN, such as {@code ldap-staff-5d41402a}. */
    public static GroupName groupNameFor(String dn) {
        String normalized = LdapSyntax.normalizedDn(dn);
        String ending = "-" + Hashes.sha256Hex(normalized).substring(0, 8);
        return new GroupName(UserName.derive("ldap-" + LdapSyntax.firstValue(normalized), ending)
                .value()
                .replace("--", "-"));
    }

    /** Removes a group's link, and the members that came from it. */
    public CompletionStage<Void> unlink(GroupName name) {
        return policies.linkGroup(name, Optional.empty())
                .thenCompose(done -> directory.map(LdapDirectory::applyLinks).orElseGet(CompletableFuture::allOf));
    }

    /** A second link would replace the first one, although it looks like an addition. */
    private static String requireUnlinked(Optional<GroupInfo> group, String dn) {
        group.flatMap(GroupInfo::ldapDn)
                .filter(linked -> !LdapSyntax.parseDn(linked).equals(LdapSyntax.parseDn(dn)))
                .ifPresent(linked -> {
                    throw new FlareException(
                            Fault.IN_USE,
                            "Group " + group.orElseThrow().name() + " is linked to '" + linked
                                    + "'. Create another group, or run 'flare group unlink' first");
                });
        return dn;
    }

    public LdapDirectory required() {
        return directory.orElseThrow(() -> new FlareException(
                Fault.INVALID_REQUEST, "This server has no LDAP directory. Set FLARE_LDAP_URL, as in docs/ldap.md"));
    }
}
