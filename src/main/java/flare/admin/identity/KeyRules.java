package flare.admin.identity;

import static flare.model.FlareException.validated;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.Durations;
import flare.model.user.AccessCredentials;
import flare.model.user.AccessKeyText;
import flare.model.user.KeyExpiry;
import flare.model.user.UserInfo;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The rules for the credentials and the expiry of a new access key. */
final class KeyRules {

    private final Optional<String> rootAccessKey;
    private final Duration providerKeyLifetime;
    private final RandomKeys random = new RandomKeys();

    KeyRules(Optional<String> rootAccessKey, Duration providerKeyLifetime) {
        this.rootAccessKey = rootAccessKey;
        this.providerKeyLifetime = providerKeyLifetime;
    }

    /** Validates the given credentials, or generates credentials if both keys are null. */
    AccessCredentials credentials(@Nullable String accessKey, @Nullable String secretKey) {
        if (accessKey == null && secretKey == null) {
            return random.credentials();
        }
        if (accessKey == null || secretKey == null) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    (accessKey == null
                                    ? "A secret key was given without an access key"
                                    : "Access key " + AccessKeyText.redact(accessKey)
                                            + " was given without a secret key")
                            + ". Specify both or neither");
        }
        if (rootAccessKey.filter(accessKey::equals).isPresent()) {
            throw new FlareException(
                    Fault.ACCESS_KEY_ALREADY_EXISTS,
                    "Access key " + accessKey + " belongs to the root account. Choose another one");
        }
        return validated(() -> new AccessCredentials(accessKey, secretKey));
    }

    /**
     * Returns the expiry of a new key. The key of a user from OpenID Connect always expires, because Flare does
     * not learn when that person loses the account at the provider.
     */
    Optional<Instant> expiry(UserInfo user, @Nullable String requested, Instant now) {
        Optional<Instant> expiry =
                Optional.ofNullable(requested).map(text -> validated(() -> KeyExpiry.parse(text, now)));
        if (user.origin().isEmpty() || user.isFromDirectory()) {
            return expiry;
        }
        Instant latest = now.plus(providerKeyLifetime).truncatedTo(ChronoUnit.SECONDS);
        if (expiry.filter(latest::isBefore).isPresent()) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "User '" + user.name() + "' logs in through an identity provider, so the key must expire within "
                            + Durations.format(providerKeyLifetime) + " (flare.admin.provider-key-lifetime). Choose "
                            + latest + " or earlier");
        }
        return Optional.of(expiry.orElse(latest));
    }
}
