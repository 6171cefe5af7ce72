package flare.auth.iam;

import flare.model.user.ExternalIdentity;
import flare.model.user.ProviderGrants;
import flare.model.user.UserInfo;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the time of a user's last login that removed grants, so that a token with the same issue time, or none, cannot
 * restore them. Only stores from below feature level 12 have these records. Later logins keep the time in the user's row.
 */
record ReducingLogins(CursorStore cursors) {

    private static final String MILLIS = "millis";
    private static final String PREVIOUS_MILLIS = "previous-millis";
    private static final String ISSUED_MILLIS = "issued-millis";

    /**
     * Returns the cutoff: a token that was issued at or before this time must not add grants.
     *
     * <p>If the recorded login was never applied to {@code user}, the previous cutoff still applies. A retry of that login
     * could otherwise remove a Deny without adding its replacement.
     */
    CompletionStage<Long> findCutoff(UserInfo user) {
        long issuedMillis = user.origin().map(ExternalIdentity::issuedMillis).orElse(0L);
        return cursors.read("reduced/" + user.id().value()).thenApply(stored -> {
            boolean isOlder = issuedMillis > 0 && issuedMillis < stored.number(ISSUED_MILLIS);
            boolean isApplied = !isOlder && !stored.position().equals(fingerprint(user.providerGrants()));
            return stored.number(isApplied ? MILLIS : PREVIOUS_MILLIS);
        });
    }

    private static String fingerprint(ProviderGrants grants) {
        String names = Stream.concat(
                        grants.policies().stream().map(policy -> "policy/" + policy.value()),
                        grants.groups().stream().map(group -> "group/" + group.value()))
                .sorted()
                .collect(Collectors.joining("\n"));
        return UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
