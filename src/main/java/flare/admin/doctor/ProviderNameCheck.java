package flare.admin.doctor;

import flare.auth.iam.UserService;
import flare.config.oidc.OidcSettings;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Finds local users that an operator has probably created for a person who had not logged in through a provider yet. */
public final class ProviderNameCheck {

    private static final String NAME = "user names";
    private static final int PAGE_SIZE = 100;

    private ProviderNameCheck() {}

    public static Check create(OidcSettings settings, UserService users) {
        return Check.of(NAME, () -> run(settings, users));
    }

    public static boolean isLocalWithoutCredentials(UserInfo user) {
        return user.origin().isEmpty()
                && user.keys().isEmpty()
                && user.trustRules().isEmpty();
    }

    /** Returns a warning if the name of a local user ends like the names of a provider's users. */
    public static Optional<Finding> describe(UserName name, OidcSettings settings) {
        return settings.providers().keySet().stream()
                .filter(provider -> name.value().endsWith("@" + provider))
                .findFirst()
                .map(provider -> Finding.warn(
                        NAME,
                        "user " + name,
                        "is a local user, so its settings do not apply to a person who logs in through " + provider
                                + ". Disabling it blocks only a first login under exactly this name",
                        "After the person's first login, find their user with 'flare user list' and change that one."
                                + " Then remove the local user and its declaration"));
    }

    private static CompletionStage<List<Finding>> run(OidcSettings settings, UserService users) {
        List<Finding> found = new ArrayList<>();
        return users.forEach(PAGE_SIZE, user -> {
                    if (isLocalWithoutCredentials(user)) {
                        describe(user.name(), settings).ifPresent(found::add);
                    }
                })
                .thenApply(done -> Finding.limit(found));
    }
}
