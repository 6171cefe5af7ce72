package flare.admin.userimport;

import static flare.util.Futures.join;

import flare.admin.identity.LdapAdministration;
import flare.auth.iam.UserService;
import flare.model.FlareException;
import flare.model.user.GroupInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Imports the identities that MinIO has from LDAP, or explains why it cannot. */
record LdapImport(
        UserService users, LdapAdministration ldap, Optional<String> rootAccessKey, Marks marks, Report report) {

    private static final String SUBJECT = "users and groups of LDAP";

    /** Returns empty if the import must leave all LDAP identities unchanged. */
    Optional<LdapExport> lookUp(IamExport export) {
        if (ldap.directory().isEmpty()) {
            if (export.usesLdap()) {
                report.missing(
                        SUBJECT,
                        "left out with their " + export.ldapAccounts().size()
                                + " service accounts, because this server has no LDAP directory."
                                + " Set MinIO's MINIO_IDENTITY_LDAP_* variables or flare.ldap (docs/ldap.md), and import again");
            }
            return Optional.empty();
        }
        try {
            return Optional.of(LdapExport.lookUp(export, ldap, report));
        } catch (FlareException e) {
            report.missing(SUBJECT, "left unchanged. Import again when the directory is available: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Rejects an export that seems to come from another server, because it would withdraw all imported mappings. */
    void requireCommonMapping(LdapExport export) {
        List<String> linked = importedLinks().stream()
                .flatMap(group -> group.ldapDn().stream())
                .toList();
        if (!linked.isEmpty() && linked.stream().map(LdapExport::normalize).noneMatch(export.mappings()::containsKey)) {
            throw marks.otherServer("DNs", linked.getFirst(), "unlink their groups");
        }
    }

    /** Returns the groups that an earlier import has created for DNs. An operator may have linked one of MinIO's own groups. */
    private List<GroupInfo> importedLinks() {
        return join(users.policies().listGroups()).stream()
                .filter(marks::isImported)
                .filter(group -> group.ldapDn()
                        .filter(dn -> group.name()
                                .value()
                                .endsWith(LdapAdministration.groupNameFor(dn).value()))
                        .isPresent())
                .toList();
    }

    void run(IamExport export, LdapExport found, PolicyImport policies, GroupImport groups) {
        LinkImport links = new LinkImport(users.policies(), policies, groups, report);
        links.run(found, importedLinks());
        if (!report.isDryRun()) {
            join(ldap.required().applyLinks());
        }
        new PeopleImport(users, ldap, rootAccessKey, marks, report).run(export, found, links);
        if (export.usesLdap()
                && export.policies().values().stream()
                        .anyMatch(policy -> new String(policy, StandardCharsets.UTF_8).contains("aws:userid"))) {
            report.difference(
                    SUBJECT, "aws:userid is a person's DN in MinIO, and the name in Flare. Use ldap:user for the DN");
        }
    }
}
