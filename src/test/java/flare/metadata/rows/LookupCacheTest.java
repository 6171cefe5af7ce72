package flare.metadata.rows;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Query;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.model.user.Users;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LookupCacheTest {

    private static final Query.FindAccessKey LOOKUP = new Query.FindAccessKey("anna-key", false);

    private final LookupCache cache = LookupCache.ofAccounts();

    @Test
    void returnsTheCachedAccountUntilAnIdentityChanges() {
        cache.get(LOOKUP, () -> account(1, 0));
        assertThat(revision(LOOKUP, 2)).isEqualTo(1);

        cache.suspend();
        assertThat(revision(LOOKUP, 2)).isEqualTo(2);
        assertThat(revision(LOOKUP, 3)).isEqualTo(3);

        cache.resumeEmpty();
        assertThat(revision(LOOKUP, 4)).isEqualTo(4);
        assertThat(revision(LOOKUP, 5)).isEqualTo(4);
    }

    @Test
    void discardsAResultThatAConcurrentChangeOutdated() {
        cache.get(LOOKUP, () -> {
            cache.suspend();
            cache.resumeEmpty();
            return account(1, 0);
        });

        assertThat(revision(LOOKUP, 2)).isEqualTo(2);
    }

    @Test
    void cachesNeitherUnknownKeysNorSharedPolicies() {
        Query.FindAccessKey withPolicies = new Query.FindAccessKey("anna-key", true);
        cache.get(LOOKUP, Optional::empty);
        cache.get(withPolicies, () -> account(1, 0));

        assertThat(revision(LOOKUP, 2)).isEqualTo(2);
        assertThat(revision(withPolicies, 2)).isEqualTo(2);
    }

    @Test
    void evictsAccountsAtItsSizeLimit() {
        int limitBytes = UserInfo.MAX_POLICY_BYTES;
        cache.get(LOOKUP, () -> account(1, 0));
        for (int i = 0; i <= LookupCache.MAX_BYTES / limitBytes; i++) {
            cache.get(new Query.FindAccessKey("key-" + i, false), () -> account(1, limitBytes));
        }

        assertThat(revision(LOOKUP, 2)).isEqualTo(2);
    }

    /** Returns the revision that the cache reports while the store has {@code stored}. */
    private long revision(Query.FindAccessKey query, long stored) {
        return cache.get(query, () -> account(stored, 0)).orElseThrow().user().revision();
    }

    private static Optional<Query.Account> account(long revision, int limitBytes) {
        UserProfile profile = new UserProfile(
                new CanonicalId("a".repeat(64)), new UserName("anna"), Optional.empty(), Optional.empty());
        UserInfo user = Users.withInlinePolicies(profile, true, Instant.EPOCH, revision, Map.of(), Map.of());
        return Optional.of(new Query.Account(user, Optional.of(new Document(new byte[limitBytes])), 0, List.of()));
    }
}
