package flare.auth.policy.minio;

import static flare.auth.policy.minio.PolicyTranslator.parse;
import static flare.auth.policy.minio.PolicyTranslatorTest.policyOf;
import static flare.auth.policy.minio.PolicyTranslatorTest.statement;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.auth.iam.Principal;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.Caller;
import flare.auth.policy.Policy;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.PolicySource;
import flare.auth.policy.RequestContext;
import flare.model.CanonicalId;
import flare.model.FlareException;
import flare.model.user.KeyOptions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SentPolicyTest {

    private static final String ALLOW_ALL = statement("Allow", "s3:*", "*");

    private static byte[] stored(String... statements) {
        return SentPolicy.parse(policyOf(statements), true)
                .toStored(KeyOptions.MAX_LIMIT_BYTES, Optional.empty())
                .document();
    }

    private static boolean allows(byte[] policy, String action, String resource) {
        return allows(policy, action, resource, RequestContext.builder());
    }

    private static boolean allows(byte[] policy, String action, String resource, RequestContext.Builder context) {
        PolicySource source = new PolicySource(PolicySource.Kind.KEY_LIMIT, "", Optional.empty());
        Caller caller =
                new Caller(Principal.ROOT, List.of(), List.of(new Caller.SourcedPolicy(source, Policy.ofUser(policy))));
        RequestContext upload =
                context.put("s3:ObjectCreationOperation", "true").build();
        return PolicyEvaluator.explain(new AccessRequest(caller, action, AccessRequest.bucketArn(resource), upload))
                .allowed();
    }

    @ParameterizedTest
    @CsvSource({
        "s3:DeleteObject, app/*, s3:DeleteObjectVersion, app/a",
        "s3:GetObject, app/*, s3:GetObjectVersion, app/a",
        "s3:*, app/*, s3:PutBucketPolicy, app",
        "s3:DeleteBucket, app/*, s3:DeleteBucket, app",
        "s3:DeleteBucket, *-logs, s3:DeleteBucket, app-logs",
        "s3:PutBucketAcl, app, s3:PutBucketAcl, app",
        "s3:DeleteObjectVersionTagging, app/*, s3:DeleteObjectVersionTagging, app/a"
    })
    void deniesWhatMinioDeniesAndWhatTheDenyNames(String action, String resource, String requested, String target) {
        byte[] policy = stored(ALLOW_ALL, statement("Deny", action, resource));

        assertThat(allows(policy, requested, target)).isFalse();
        assertThat(allows(policy, requested, "other")).isTrue();
        assertThat(Policy.ofUser(policy).gaps()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"flare:Replicate, app, app", "s3:GetBucketAcl, app, app", "s3:GetObject, app/${*}, app/*"})
    void keepsWhatOnlyFlareSupports(String action, String resource, String target) {
        assertThat(allows(stored(statement("Allow", action, resource)), action, target))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Effect': 'Allow', 'Action': 'admin:*', 'Condition': {'Bool': {'aws:SecureTransport': 'true'}}} \
            | {'Effect': 'Allow', 'Action': ['flare:Administer'], 'Resource': '*', \
               'Condition': {'Bool': {'aws:SecureTransport': ['true']}}}
            {'Effect': 'Deny', 'Action': ['admin:DeleteUser']} \
            | {'Effect': 'Deny', 'Action': ['flare:Administer'], 'Resource': '*'}
            {'Effect': 'Deny', 'Action': ['admin:CreateServiceAccount']} \
            | {'Effect': 'Deny', 'Action': ['flare:Administer', 'flare:ManageOwnKeys'], 'Resource': '*'}
            {'Effect': 'Deny', 'Principal': '*', 'Action': ['s3:DeleteBucket', 's3:ForceDeleteBucket'], 'Resource': '*'} \
            | {'Effect': 'Deny', 'Action': ['s3:DeleteBucket'], 'Resource': ['arn:aws:s3:::*']}
            {'Effect': 'Allow', 'Action': 'kms:Decrypt', 'Condition': {'StringLike': {'kms:ViaService': 's3.*'}}} \
            | {'Effect': 'Allow', 'Action': 'none:NoPermissions', 'Resource': '*'}
            """)
    void translatesFormsThatOnlyMinioAccepts(String sent, String expected) {
        assertThat(parse(stored(sent)).path("Statement"))
                .isEqualTo(parse(policyOf(expected)).path("Statement"));
        assertThat(OriginalDocument.ofKeyLimit(stored(sent))).isEqualTo(parse(policyOf(sent)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'Action': 's3:DeleteObjects', 'Resource': '*'                         | Correct the spelling
            'Action': 's3:DeleteObject', 'Resource': 'app/*'                      | must begin with
            'Action': 's3:DeleteObject', 'Resource': 'arn:aws:s3:::app'           | does not apply
            'Action': 's3:DeleteObject'                                           | Resource
            'Action': 's3:DeleteObject', 'Action': 's3:PutObject', 'Resource': '*' | Duplicate field
            'Action': 's3:*', 'Resource': 'arn:aws:s3:::app/${ldap:mail}/*'       | ldap:mail
            'Action': 's3:*', 'Resource': '*', 'Condition': {'StringEquals': {'aws:PrincipalType': 'AssumedRole'}} | aws:PrincipalType
            'Action': 's3:*', 'Resource': '*', 'Condition': {'StringLike': {'s3:x-amz-copy-source': 'app/a%20b'}} | copy-source
            """)
    void rejectsADenyThatWouldNotWorkAsWritten(String fields, String message) {
        assertThatThrownBy(() -> stored("{'Effect': 'Deny', " + fields + "}"))
                .isInstanceOf(FlareException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({
        "Deny, StringNotLike, s3:x-amz-copy-source, app/public/*, app/public/a, app/b",
        "Deny, StringLike, s3:x-amz-copy-source, /app/secret/*, app/b, app/secret/a",
        "Allow, Null, s3:x-amz-copy-source, true, , app/a",
        "Allow, StringEquals, aws:PrincipalType, User, User, Account",
        "Deny, Null, s3:prefix, true, '', ",
        "Deny, Null, s3:VersionId, false, , v1",
        "Deny, StringNotEquals, s3:VersionId, '', , v1",
        "Deny, StringEquals, aws:Referer, '', site, ",
        "Allow, StringLike, aws:Referer, *, site, ",
        "Deny, ForAnyValue:StringNotEquals, s3:RequestObjectTagKeys, team, team, other",
        "Allow, StringEquals, aws:Referer, ${aws:Referer}, site, "
    })
    void acceptsConditionsThatDifferInMinio(
            String effect, String operator, String key, String value, String allowed, String denied) {
        String statement = "{'Effect': '%s', 'Action': 's3:*', 'Resource': '*', 'Condition': {'%s': {'%s': '%s'}}}"
                .formatted(effect, operator, key, value);
        byte[] policy = effect.equals("Deny") ? stored(ALLOW_ALL, statement) : stored(statement);

        assertThat(allows(
                        policy,
                        "s3:PutObject",
                        "app/a",
                        RequestContext.builder().put(key, Optional.ofNullable(allowed))))
                .isTrue();
        assertThat(allows(
                        policy,
                        "s3:PutObject",
                        "app/a",
                        RequestContext.builder().put(key, Optional.ofNullable(denied))))
                .isFalse();
    }

    @Test
    void keepsAConditionOnACanonicalId() {
        String id = "a".repeat(CanonicalId.LENGTH);

        acceptsConditionsThatDifferInMinio("Deny", "StringEquals", "aws:userid", id, "other", id);
    }

    @Test
    void acceptsFlaresVariablesInResources() {
        byte[] policy = stored(statement("Allow", "s3:GetObject", "app/${aws:SourceIp}/*"));
        RequestContext.Builder context = RequestContext.builder().put("aws:SourceIp", "192.0.2.1");

        assertThat(allows(policy, "s3:GetObject", "app/192.0.2.1/a", context)).isTrue();
        assertThat(allows(policy, "s3:GetObject", "app/192.0.2.2/a", context)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'NotAction': 's3:DeleteObjectVersion', 'Resource': '*' | s3:DeleteObjectVersion | app/a
            'NotAction': 's3:*Acl', 'Resource': '*'                | s3:PutBucketAcl        | app
            'Action': 's3:*', 'NotResource': 'arn:aws:s3:::*-logs' | s3:PutBucketPolicy     | app-logs
            """)
    void neverAllowsWhatAnAllowExcludes(String fields, String action, String target) {
        byte[] policy = stored("{'Effect': 'Allow', " + fields + "}");

        assertThat(allows(policy, action, target)).isFalse();
        assertThat(allows(policy, "s3:DeleteObject", "app/a")).isTrue();
    }

    @Test
    void acceptsAPolicyNearTheLimitAndStillTranslatesItsDeny() {
        String buckets = IntStream.range(0, 150)
                .mapToObj(i -> "'arn:aws:s3:::app-" + i + "/*'")
                .collect(Collectors.joining(","));
        byte[] policy = stored(
                "{'Effect': 'Allow', 'Action': 's3:*', 'Resource': [" + buckets + "]}",
                statement("Deny", "s3:DeleteObject", "app-0/*"));

        assertThat(allows(policy, "s3:DeleteObjectVersion", "app-149/a")).isTrue();
        assertThat(allows(policy, "s3:DeleteObjectVersion", "app-0/a")).isFalse();
    }

    @Test
    void showsTheStoredStatementsIfTheOriginalDoesNotDescribeThem() {
        String read = statement("Allow", "s3:GetObject", "app/*");
        byte[] edited =
                new String(stored(read), UTF_8).replace("app/*", "docs/*").getBytes(UTF_8);
        ObjectNode mismatched = OriginalDocument.embed(parse(policyOf(read)), (ObjectNode) parse(policyOf(ALLOW_ALL)));

        assertThat(OriginalDocument.of(edited)).isEqualTo(parse(edited));
        assertThat(OriginalDocument.ofKeyLimit(PolicyTranslator.bytes(mismatched)))
                .isEqualTo(mismatched);
    }

    @ParameterizedTest
    @CsvSource({"40, true", "90, false"})
    void shortensALargeTranslationWithoutLosingADeny(int buckets, boolean allowsTags) {
        byte[] policy = stored(uploadsTo(buckets));

        assertThat(allows(policy, "s3:PutObject", "app-1/a")).isTrue();
        assertThat(allows(policy, "s3:PutObject", "app-0/a")).isFalse();
        assertThat(allows(policy, "s3:PutObjectTagging", "app-1/a")).isEqualTo(allowsTags);
        assertThat(OriginalDocument.ofKeyLimit(policy)).isEqualTo(parse(policyOf(uploadsTo(buckets))));
        assertThatThrownBy(() -> stored(uploadsTo(200))).hasMessageContaining("that MinIO implies");
    }

    private static String[] uploadsTo(int buckets) {
        return Stream.concat(
                        IntStream.range(0, buckets)
                                .mapToObj(i -> statement("Allow", "s3:PutObject", "app-" + i + "/*")),
                        Stream.of(statement("Deny", "s3:PutObject", "app-0/*")))
                .toArray(String[]::new);
    }
}
