package flare.auth.policy;

import flare.auth.iam.Principal;
import flare.auth.iam.Restrictions;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.model.user.Users;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Builders for test policies. Single quotes in the JSON stand for double quotes. */
final class Policies {

    static final BucketName BUCKET = new BucketName("photos");
    static final String ALICE = "a".repeat(64);
    static final String BOB = "b".repeat(64);

    private Policies() {}

    static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    static Policy ofUser(String statements) {
        return Policy.ofUser(json("{'Version': '2012-10-17', 'Statement': [" + statements + "]}"));
    }

    static Policy ofBucket(String statements) {
        return Policy.ofBucket(json("{'Version': '2012-10-17', 'Statement': [" + statements + "]}"), BUCKET);
    }

    static Caller user(String name, Policy... policies) {
        CanonicalId id = new CanonicalId(name.equals("alice") ? ALICE : BOB);
        UserProfile profile = new UserProfile(id, new UserName(name), Optional.empty(), Optional.empty());
        UserInfo user = Users.withInlinePolicies(profile, true, Instant.EPOCH, 1, Map.of(), Map.of());
        PolicySource source = new PolicySource(PolicySource.Kind.INLINE, "given", Optional.empty());
        return new Caller(
                new Principal.User(user, List.of(), Restrictions.NONE),
                Stream.of(policies)
                        .map(policy -> new Caller.SourcedPolicy(source, policy))
                        .toList(),
                List.of());
    }

    static RequestContext facts(String... keysAndValues) {
        RequestContext.Builder context = RequestContext.builder();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            context.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return context.build();
    }

    static AccessRequest get(Caller caller, String key, String... keysAndValues) {
        return new AccessRequest(caller, "s3:GetObject", "arn:aws:s3:::photos/" + key, facts(keysAndValues));
    }

    static BucketAccess bucket(String owner, Optional<Policy> policy) {
        return new BucketAccess(BUCKET, owner, policy, Optional.empty(), Optional.empty(), Acl.DEFAULT);
    }
}
