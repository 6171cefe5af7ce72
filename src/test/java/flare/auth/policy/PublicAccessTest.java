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

    private static PublicAccess verdict(String action, String principal, String acl, Set<String> block) {
        String policy = """
                {"Statement": [
                  {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/own/*"},
                  {"Sid": "Open", "Effect": "Allow", "Principal": {"AWS": "%s"}, "Action": "%s",
                   "Resource": "arn:aws:s3:::photos/*"}]}""".formatted(principal, action);
        return PublicAccess.of(new BucketAccess(
                BUCKET,
                "",
                Optional.of(Policy.ofBucket(policy.getBytes(UTF_8), BUCKET)),
                Optional.empty(),
                Optional.of(PublicAccessBlock.of(block)),
                Acl.parse(acl).orElseThrow()));
    }
}
