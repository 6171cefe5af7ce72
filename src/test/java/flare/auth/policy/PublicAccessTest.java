package flare.auth.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import flare.model.BucketName;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicAccessTest {

    private static final BucketName BUCKET = new BucketName("photos");

    @ParameterizedTest
    @CsvSource({
        "s3:GetObject, *, private, , READ",
        "s3:GetObject, *, private, IgnorePublicAcls, READ",
        "s3:GetObject, *, private, RestrictPublicBuckets, PRIVATE",
        "s3:GetObject, arn:aws:iam:::user/anna, private, , PRIVATE",
        "s3:*, *, private, , OTHER",
        "s3:PutObject, *, private, , OTHER",
        "s3:GetObject, *, public-read, RestrictPublicBuckets, OTHER",
        "s3:GetObject, arn:aws:iam:::user/anna, public-read, IgnorePublicAcls, PRIVATE",
    })
    void countsOnlyTheGrantsThatApply(
            String action, String principal, String acl, String block, PublicAccess.Level level) {
        PublicAccess access = verdict(action, principal, acl, block == null ? Set.of() : Set.of(block));

        assertThat(access.level()).isEqualTo(level);
        assertThat(access.reasons().isEmpty()).isEqualTo(level == PublicAccess.Level.PRIVATE);
    }

    @Test
    void namesTheIgnoredGrants() {
        PublicAccess access =
                verdict("s3:GetObject", "*", "public-read", Set.of("RestrictPublicBuckets", "IgnorePublicAcls"));

        assertThat(access.statements()).containsExactly(2);
        assertThat(access.notes())
                .containsExactly(
                        "Statement 2 (Open) of the bucket policy is public, but is ignored because of Block public access.",
                        "The access control list is public, but is ignored because of Block public access.");
    }

    @Test
    void reportsAnonymousAccessFromAnAddressRange() {
        String policy = """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
                  "Resource": "arn:aws:s3:::photos/*", "Condition": %s}}""";
        String network = "{\"IpAddress\": {\"aws:SourceIp\": \"192.168.0.0/16\"}}";
        String user = "{\"StringEquals\": {\"aws:username\": \"anna\"}}";

        // Block Public Access does not regard a narrow range as public, so the statement still applies.
        PublicAccess access = verdict(policy.formatted(network), "private", Set.of("RestrictPublicBuckets"));

        assertThat(access.level()).isEqualTo(PublicAccess.Level.OTHER);
        assertThat(access.statements()).containsExactly(1);
        assertThat(access.reasons())
                .containsExactly(
                        "Statement 1 of the bucket policy lets anyone read objects from certain IP addresses.");
        assertThat(verdict(policy.formatted(user), "private", Set.of()).level()).isEqualTo(PublicAccess.Level.PRIVATE);
    }

    @Test
    void doesNotReportAccessToTheSettingsAsReadOnly() {
        PublicAccess access = verdict("s3:GetObject\", \"s3:PutBucketPolicy", "*", "private", Set.of());

        assertThat(access.level()).isEqualTo(PublicAccess.Level.OTHER);
        assertThat(access.reasons().get(0)).contains("change the bucket");
    }

    private static PublicAccess verdict(String action, String principal, String acl, Set<String> block) {
        String policy = """
                {"Statement": [
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/own/*"},
                  {"Sid": "Open", "Effect": "Allow", "Principal": {"AWS": "%s"}, "Action": ["%s"],
                   "Resource": ["arn:aws:s3:::photos", "arn:aws:s3:::photos/*"]}]}""".formatted(principal, action);
        return verdict(policy, acl, block);
    }

    private static PublicAccess verdict(String policy, String acl, Set<String> block) {
        return PublicAccess.of(new BucketAccess(
                BUCKET,
                "",
                Optional.of(Policy.ofBucket(policy.getBytes(UTF_8), BUCKET)),
                Optional.empty(),
                Optional.of(PublicAccessBlock.of(block)),
                Acl.parse(acl).orElseThrow()));
    }
}
