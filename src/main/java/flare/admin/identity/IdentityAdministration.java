package flare.admin.identity;

import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.config.Settings;
import flare.metadata.Metadata;
import java.time.InstantSource;
import java.util.Optional;

/** The services for users, keys, policies and groups, which all admin interfaces share. */
public record IdentityAdministration(
        UserAdministration users,
        AccessKeyAdministration keys,
        OwnKeys ownKeys,
        PolicyAdministration policies,
        GroupAdministration groups,
        LdapAdministration ldap,
        AccessExplainer explainer) {

    public static IdentityAdministration of(
            UserService service,
            Optional<LdapDirectory> directory,
            Metadata metadata,
            Settings settings,
            InstantSource clock) {
        KeyRules rules =
                new KeyRules(settings.s3().rootAccessKey(), settings.admin().providerKeyLifetime());
        UserAdministration users = new UserAdministration(service, rules, settings, clock);
        AccessKeyAdministration keys = new AccessKeyAdministration(service, users, rules, clock);
        return new IdentityAdministration(
                users,
                keys,
                new OwnKeys(keys, clock),
                new PolicyAdministration(service.policies()),
                new GroupAdministration(service.policies(), users),
                new LdapAdministration(directory, service.policies()),
                new AccessExplainer(service, users, metadata, settings.s3(), clock));
    }
}
