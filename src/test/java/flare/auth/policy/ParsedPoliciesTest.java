package flare.auth.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.iam.Principal;
import flare.auth.iam.Restrictions;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.FlareException;
import flare.model.user.GroupInfo;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import flare.model.user.SharedPolicy;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import flare.model.user.Users;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParsedPoliciesTest {

    private static final String STATEMENT =
            "'Effect': 'Allow', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::photos/*'";

    private final ParsedPolicies policies = new ParsedPolicies();

    private static Document json(String text) {
        return new Document(Policies.json(text));
    }

    private static BucketInfo bucket(String name, Document policy) {
        return new BucketInfo(
                new BucketId(1),
                new BucketName(name),
                "",
                Instant.EPOCH,
                BucketInfo.Versioning.UNVERSIONED,
                Map.of(DocumentKind.POLICY, policy));
    }

    @Test
    void parsesIdenticalJsonOnce() {
        Policy first = parseInline(json("{'Statement': {" + STATEMENT + "}}"));
        assertThat(parseInline(json("{'Statement': {" + STATEMENT + "}}"))).isSameAs(first);
        assertThat(parseInline(json("{'Statement': [{" + STATEMENT + "}]}"))).isNotSameAs(first);
        Document ofBucket = json("{'Statement': {'Principal': '*', " + STATEMENT + "}}");
        BucketAccess photos = policies.of(bucket("photos", ofBucket));
        assertThat(policies.of(bucket("photos", ofBucket)).policy().orElseThrow())
                .isSameAs(photos.policy().orElseThrow());
    }

    @Test
    void cachesPoliciesSeparatelyPerBucketAndForUsers() {
        Document ofBucket = json("{'Statement': {'Principal': '*', " + STATEMENT + "}}");
        assertThat(policies.of(bucket("photos", ofBucket)).policy()).isPresent();
        assertThatThrownBy(() -> policies.of(bucket("others", ofBucket))).isInstanceOf(FlareException.class);
        assertThatThrownBy(() -> parseInline(ofBucket)).isInstanceOf(FlareException.class);
    }

    private static SharedPolicy named(int number, String filling) {
        Document document = json("{'Id': '" + number + "', 'Statement': {" + STATEMENT + "}" + filling + "}");
        return new SharedPolicy(new PolicyName("p" + number), Optional.empty(), Optional.of(document));
    }

    private Policy parseInline(Document json) {
        return parse(Map.of(new PolicyName("inline"), json), List.of()).get(0);
    }

    private List<Policy> parse(List<SharedPolicy> shared) {
        return parse(Map.of(), shared);
    }

    private List<Policy> parse(Map<PolicyName, Document> inline, List<SharedPolicy> shared) {
        UserProfile profile = new UserProfile(
                new CanonicalId(Policies.ALICE), new UserName("alice"), Optional.empty(), Optional.empty());
        UserInfo user = Users.withInlinePolicies(profile, true, Instant.EPOCH, 1, Map.of(), inline);
        return policies.callerOf(new Principal.User(user, shared, Restrictions.NONE)).policies().stream()
                .map(Caller.SourcedPolicy::policy)
                .toList();
    }

    @Test
    void keepsAllNamedPoliciesThatOneUserCanHave() {
        String filling = " ".repeat(NamedPolicy.MAX_BYTES - 200);
        int count = UserInfo.MAX_ATTACHED_POLICIES + UserInfo.MAX_GROUPS * GroupInfo.MAX_POLICIES;
        List<SharedPolicy> shared =
                IntStream.range(0, count).mapToObj(i -> named(i, filling)).toList();

        List<Policy> first = parse(shared);

        assertThat(first)
                .hasSize(count)
                .zipSatisfy(parse(shared), (one, other) -> assertThat(one).isSameAs(other));
    }

    @Test
    void keepsOneVersionOfANamedPolicyAndForgetsRemovedPolicies() {
        Policy first = parse(List.of(named(0, ""))).get(0);
        assertThat(parse(List.of(named(0, " "))).get(0)).isNotSameAs(first);
        assertThat(policies.size()).isOne();

        for (int i = 0; i <= NamedPolicy.MAX_POLICIES; i++) {
            parse(List.of(named(i, "")));
            assertThat(policies.size()).isLessThanOrEqualTo(NamedPolicy.MAX_POLICIES);
        }
    }

    @Test
    void staysWithinItsSizeLimit() {
        String filling = " ".repeat(Policy.MAX_BYTES - 200);
        int fits = (int) (ParsedPolicies.MAX_BYTES / (Policy.MAX_BYTES - 200));
        for (int i = 0; i < 2 * fits; i++) {
            parseInline(json("{'Id': '" + i + "', 'Statement': {" + STATEMENT + "}" + filling + "}"));
            assertThat(policies.size()).isBetween(1, fits);
        }
    }
}
