package flare.auth.policy.minio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.iam.Principal;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.Caller;
import flare.auth.policy.Caller.SourcedPolicy;
import flare.auth.policy.Policy;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.PolicySource;
import flare.auth.policy.RequestContext;
import flare.auth.policy.minio.Translation.Kind;
import flare.testing.Seed;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares translated policies with a model of MinIO. The job import-users of compat/run uses MinIO itself. */
class PolicyTranslatorTest {

    private static final List<String> ACTIONS = Stream.of(
                    "*",
                    "Get*",
                    "*Object",
                    "List*",
                    "Put*",
                    "GetObject",
                    "GetObjectVersion",
                    "PutObject",
                    "ListBucket",
                    "ListBucketVersions",
                    "DeleteObject",
                    "DeleteObjectVersion",
                    "GetObjectTagging",
                    "PutObjectTagging",
                    "GetObjectVersionTagging",
                    "DeleteBucket",
                    "ListenNotification")
            .map(name -> "s3:" + name)
            .toList();
    private static final List<String> RESOURCES = List.of(
            "*",
            "*/*",
            "app",
            "app/",
            "app/*",
            "app*",
            "app*/*",
            "app/a*",
            "*-logs",
            "*-logs/*",
            "ap?",
            "app?",
            "app?*",
            "*/a",
            "a*s/*",
            "App/*");
    private static final List<String> BUCKETS = List.of("app", "app-logs", "docs");
    private static final List<String> KEYS = List.of("a", "b/x-logs");

    private record MinioStatement(
            boolean allows, boolean notAction, List<String> actions, boolean notResource, List<String> resources) {

        boolean appliesTo(String action, String bucket, String key) {
            boolean hasAction = actions.stream().anyMatch(pattern -> matches(pattern, action))
                    || (action.equals("s3:GetObject") && actions.contains("s3:GetObjectVersion"));
            boolean hasResource = resources.stream()
                    .anyMatch(pattern ->
                            matches(pattern, bucket + "/" + key) || (key.isEmpty() && pattern.equals(bucket)));
            return hasAction != notAction && hasResource != notResource;
        }

        private static boolean matches(String pattern, String text) {
            return text.matches(pattern.replace("*", ".*").replace('?', '.'));
        }

        String json() {
            return "{'Effect': '%s', '%s': [%s], '%s': [%s]}"
                    .formatted(
                            allows ? "Allow" : "Deny",
                            notAction ? "NotAction" : "Action",
                            actions.stream().map(name -> "'" + name + "'").collect(Collectors.joining(",")),
                            notResource ? "NotResource" : "Resource",
                            resources.stream()
                                    .map(name -> "'arn:aws:s3:::" + name + "'")
                                    .collect(Collectors.joining(",")));
        }
    }

    private record Minio(List<MinioStatement> statements, String bucket, String key) {

        boolean has(boolean allows, String action) {
            return statements.stream()
                    .anyMatch(statement -> statement.allows() == allows && statement.appliesTo(action, bucket, key));
        }

        boolean allows(String action) {
            return has(true, action) && !has(false, action);
        }
    }

    /** A translated policy as the limit of a key, which Flare evaluates like any other policy. */
    private record Translated(Translation translation, Policy policy) {

        static Translated of(String... statements) {
            Translation translation = PolicyTranslator.translate(policyOf(statements), true);
            return new Translated(
                    translation, Policy.ofUser(PolicyTranslator.document(translation.statements(), Optional.empty())));
        }

        boolean allows(String action, String resource, String... keysAndValues) {
            RequestContext.Builder context = RequestContext.builder().put("aws:username", "anna");
            for (int i = 0; i < keysAndValues.length; i += 2) {
                context.put(keysAndValues[i], keysAndValues[i + 1]);
            }
            PolicySource source = new PolicySource(PolicySource.Kind.KEY_LIMIT, "", Optional.empty());
            Caller caller = new Caller(Principal.ROOT, List.of(), List.of(new SourcedPolicy(source, policy)));
            return PolicyEvaluator.explain(
                            new AccessRequest(caller, action, AccessRequest.bucketArn(resource), context.build()))
                    .allowed();
        }

        List<String> notes(Kind kind) {
            return translation.notes().stream()
                    .filter(note -> note.kind() == kind)
                    .map(Translation.Note::message)
                    .toList();
        }
    }

    @Test
    void allowsTheSameRequestsAsMinioForRandomPolicies() {
        Random random = new Random(Seed.VALUE);
        for (int round = 0; round < 250; round++) {
            List<MinioStatement> statements = Stream.generate(() -> new MinioStatement(
                            random.nextInt(3) > 0,
                            random.nextInt(6) == 0,
                            pick(random, ACTIONS),
                            random.nextInt(6) == 0,
                            pick(random, RESOURCES)))
                    .limit(1 + random.nextInt(3))
                    .toList();
            Translated flare =
                    Translated.of(statements.stream().map(MinioStatement::json).toArray(String[]::new));
            assertThat(flare.notes(Kind.MISSING)).allMatch(note -> note.contains("the admin API"));
            assertThat(flare.policy().gaps()).as("%s", statements).isEmpty();
            for (String bucket : BUCKETS) {
                compareBucketRequests(new Minio(statements, bucket, ""), flare);
                KEYS.forEach(key -> compareObjectRequests(new Minio(statements, bucket, key), flare));
            }
        }
    }

    static byte[] policyOf(String... statements) {
        return ("{'Version': '2012-10-17', 'Statement': [" + String.join(", ", statements) + "]}")
                .replace('\'', '"')
                .getBytes(UTF_8);
    }

    static String statement(String effect, String action, String resource) {
        return "{'Effect': '%s', 'Action': ['%s'], 'Resource': ['arn:aws:s3:::%s']}"
                .formatted(effect, action, resource);
    }

    private static List<String> pick(Random random, List<String> all) {
        return random.ints(1 + random.nextInt(2), 0, all.size())
                .mapToObj(all::get)
                .toList();
    }

    private static void compareBucketRequests(Minio minio, Translated flare) {
        assertThat(Stream.of("s3:ListBucket", "s3:DeleteBucket").map(action -> flare.allows(action, minio.bucket())))
                .as("%s", minio)
                .containsExactly(minio.allows("s3:ListBucket"), minio.allows("s3:DeleteBucket"));
        boolean inMinio = minio.allows("s3:ListBucket") || minio.allows("s3:ListBucketVersions");
        if (flare.allows("s3:ListBucketVersions", minio.bucket()) != inMinio) {
            assertThat(inMinio).as("%s", minio).isTrue();
            assertThat(flare.notes(Kind.DIFFERENCE)).anyMatch(note -> note.contains("s3:ListBucketVersions"));
        }
    }

    private static void compareObjectRequests(Minio minio, Translated flare) {
        String object = minio.bucket() + "/" + minio.key();
        String[] write = {"s3:ObjectCreationOperation", "true"};
        assertThat(List.of(
                        flare.allows("s3:GetObject", object),
                        flare.allows("s3:GetObjectVersion", object),
                        flare.allows("s3:DeleteObject", object),
                        flare.allows("s3:DeleteObjectVersion", object),
                        flare.allows("s3:GetObjectVersionTagging", object),
                        flare.allows("s3:PutObjectTagging", object),
                        flare.allows("s3:PutObject", object, write)
                                && flare.allows("s3:PutObjectTagging", object, write),
                        flare.allows("s3:GetObject", object, write)
                                && flare.allows("s3:GetObjectTagging", object, write)))
                .as("%s", minio)
                .containsExactly(
                        minio.allows("s3:GetObject"),
                        minio.allows("s3:GetObject"),
                        minio.allows("s3:DeleteObject"),
                        minio.allows("s3:DeleteObject") && !minio.has(false, "s3:DeleteObjectVersion"),
                        minio.allows("s3:GetObjectTagging"),
                        minio.allows("s3:PutObjectTagging"),
                        minio.allows("s3:PutObject"),
                        minio.allows("s3:GetObject"));
    }

    @Test
    void keepsCommonPoliciesShortAndNamesTheAdditions() {
        Translation translation =
                Translated.of(statement("Allow", "s3:*", "photos/*")).translation();

        assertThat(translation.statements().toString())
                .isEqualTo("[{\"Effect\":\"Allow\",\"Action\":[\"s3:*\"],"
                        + "\"Resource\":[\"arn:aws:s3:::photos\",\"arn:aws:s3:::photos/*\"]}]");
        assertThat(translation.describeRewriting()).isEqualTo(", adding arn:aws:s3:::photos (implied in MinIO)");
    }

    @Test
    void ignoresTheOrderOfLists() {
        String template = "{'Effect': 'Allow', 'Action': [%s], 'Resource': [%s], 'Condition': {'StringLike': {%s}}}";
        Translated one = Translated.of(template.formatted(
                "'s3:ListBucket', 's3:GetObject'",
                "'arn:aws:s3:::a', 'arn:aws:s3:::b/*'",
                "'s3:prefix': ['x', 'y'], 's3:delimiter': ['/']"));
        Translated other = Translated.of(template.formatted(
                "'s3:GetObject', 's3:ListBucket'",
                "'arn:aws:s3:::b/*', 'arn:aws:s3:::a'",
                "'s3:delimiter': '/', 's3:prefix': ['y', 'x']"));

        assertThat(one.translation().statements().toString())
                .isEqualTo(other.translation().statements().toString());
    }

    @Test
    void narrowsAnAllowAndWidensADenyThatItCannotTranslate() {
        String conditional = "{'Effect': '%s', 'Action': '%s', 'Resource': 'arn:aws:s3:::app/*', 'Condition':"
                + " {'StringEquals': {'aws:groups': 'dev', 'aws:Referer': 'r'}}}";
        Translated flare = Translated.of(
                statement("Allow", "s3:PutObject", "*"),
                conditional.formatted("Allow", "s3:GetObject"),
                conditional.formatted("Deny", "s3:PutObject"),
                statement("Allow", "s3:DeleteObject", "app/${ldap:mail}/*"),
                statement("Deny", "s3:PutObject", "docs/home/${ldap:mail}/*"));

        assertThat(flare.allows("s3:GetObject", "app/a", "aws:Referer", "r")).isFalse();
        assertThat(flare.allows("s3:PutObject", "app/a", "aws:Referer", "r")).isFalse();
        assertThat(flare.allows("s3:PutObject", "app/a", "aws:Referer", "other"))
                .isTrue();
        assertThat(flare.allows("s3:DeleteObject", "app/anna/a")).isFalse();
        assertThat(flare.allows("s3:PutObject", "docs/home/ben/a")).isFalse();
        assertThat(flare.allows("s3:PutObject", "docs/a")).isTrue();
        assertThat(flare.notes(Kind.MISSING)).hasSize(4);
    }

    @Test
    void treatsTheUserIdAsTheUserName() {
        String home = statement("Allow", "s3:GetObject", "home/${aws:userid}/*");

        assertThat(Translated.of(home).allows("s3:GetObject", "home/anna/a")).isTrue();
        assertThat(PolicyTranslator.translate(policyOf(home), false).notes())
                .singleElement()
                .matches(note -> note.kind() == Kind.MISSING);
    }

    @Test
    void grantsAdministrationOnlyForAllAdminActions() {
        String all = "{'Effect': 'Allow', 'Action': ['admin:*']}";
        Translated single = Translated.of("{'Effect': 'Allow', 'Action': ['admin:ServerInfo', 'admin:Heal']}");
        Translated implied = Translated.of(statement("Allow", "*", "*"));

        assertThat(Stream.of(
                                Translated.of(all),
                                Translated.of(all, statement("Deny", "s3:*", "*")),
                                Translated.of(all, statement("Deny", "*", "*")),
                                Translated.of(all, "{'Effect': 'Deny', 'Action': ['admin:CreateUser']}"),
                                Translated.of(
                                        all, "{'Effect': 'Deny', 'NotAction': ['s3:GetObject'], 'Resource': '*'}"),
                                single,
                                implied)
                        .map(flare -> flare.allows(PolicyEvaluator.ADMINISTER, "*")))
                .containsExactly(true, true, false, false, false, false, false);
        assertThat(single.notes(Kind.MISSING)).singleElement().asString().contains("admin:Heal");
        assertThat(single.allows("flare:MinioServerInfo", "*")).isTrue();
        assertThat(implied.allows("flare:MinioServerInfo", "*")).isFalse();
        assertThat(implied.notes(Kind.MISSING)).hasSize(1);
    }

    @Test
    void rejectsAStatementThatItDoesNotUnderstand() {
        for (String statement : List.of(
                "{'Effect': 'deny', 'Action': 's3:*', 'Resource': '*'}",
                "{'Effect': 'Allow', 'Action': 's3:*', 'Resource': '*', 'Conditions': {}}",
                "{'Effect': 'Allow', 'Action': 's3:*', 'Resource': '*', 'Condition': 'x'}")) {
            assertThatThrownBy(() -> Translated.of(statement)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
