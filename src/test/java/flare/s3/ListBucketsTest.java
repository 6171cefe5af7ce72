package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import flare.auth.policy.BuiltinPolicy;
import flare.model.BucketName;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** ListBuckets shows a user's own buckets and the buckets that the user's policies allow it to list. */
class ListBucketsTest {

    private static final UsersPort users = new UsersPort();

    @BeforeAll
    static void createBuckets() throws IOException {
        assertThat(users.root.status("PUT", "/team-root", "")).isEqualTo(200);
        assertThat(users.alice.status("PUT", "/team-alice", "")).isEqualTo(200);
        assertThat(users.bob.status("PUT", "/team-bob", "")).isEqualTo(200);
    }

    @AfterAll
    static void stop() {
        users.close();
    }

    @Test
    void builtinPoliciesShowTheBucketsThatTheyAllowToList() throws IOException {
        char id = '0';
        for (BuiltinPolicy policy : List.of(BuiltinPolicy.READONLY, BuiltinPolicy.READWRITE, BuiltinPolicy.ADMIN)) {
            TestCaller user = users.user(policy.label(), id++, Optional.of(policy.json()));
            assertThat(teamBuckets(user)).containsExactly("team-alice", "team-bob", "team-root");
        }
        assertThat(teamBuckets(users.alice)).containsExactly("team-alice");
        assertThat(teamBuckets(users.root)).containsExactly("team-alice", "team-bob", "team-root");
        TestCaller writer = users.user("writer", id, Optional.of(BuiltinPolicy.WRITEONLY.json()));
        for (TestCaller denied : List.of(writer, users.carol, users.nobody)) {
            UsersPort.assertError(denied.send("GET", "/", ""), 403, "AccessDenied");
        }
    }

    @Test
    void aPolicyForOneBucketShowsThatBucketWithoutListAllMyBuckets() throws IOException {
        assertThat(teamBuckets(user('4', statement("Allow", "s3:*", "team-root"))))
                .containsExactly("team-root");
        assertThat(
                        teamBuckets(
                                user(
                                        '5',
                                        "{'Effect': 'Allow', 'Action': 's3:ListBucket', 'Resource': 'arn:aws:s3:::team-bob',"
                                                + " 'Condition': {'StringEquals': {'s3:prefix': ['', 'home/'], 's3:delimiter': '/'}}}")))
                .containsExactly("team-bob");
    }

    @Test
    void aPolicyForOnePrefixShowsThatBucket() throws IOException {
        String onPrefix = "{'Effect': '%s', 'Action': 's3:ListBucket', 'Resource': 'arn:aws:s3:::%s',"
                + " 'Condition': {'%s': {'s3:prefix': '%s'}}}";
        String home = onPrefix.formatted("Allow", "team-*", "StringLike", "home/${aws:username}/?*");
        assertThat(teamBuckets(user(
                        'd',
                        home,
                        statement("Deny", "s3:ListBucket", "team-bob"),
                        onPrefix.formatted("Deny", "team-root", "StringLike", "home/*"))))
                .containsExactly("team-alice");
        assertThat(teamBuckets(user(
                        'e',
                        statement("Allow", "s3:ListBucket", "team-bob"),
                        onPrefix.formatted("Deny", "*", "StringNotEquals", "shared/"))))
                .containsExactly("team-bob");
    }

    @Test
    void anExplicitDenyRejectsTheRequestOrHidesTheBucket() throws IOException {
        String all = statement("Allow", "s3:*", "*");
        TestCaller denied = user('6', all, statement("Deny", "s3:ListAllMyBuckets", "*"));
        UsersPort.assertError(denied.send("GET", "/", ""), 403, "AccessDenied");
        assertThat(teamBuckets(user('7', all, statement("Deny", "s3:ListBucket", "team-bob"))))
                .containsExactly("team-alice", "team-root");
    }

    @Test
    void listAllMyBucketsAloneShowsOnlyOwnBuckets() throws IOException {
        TestCaller user =
                user('8', statement("Allow", "s3:ListAllMyBuckets", "*"), statement("Allow", "s3:CreateBucket", "*"));
        assertThat(user.status("PUT", "/created", "")).isEqualTo(200);
        assertThat(elements("Name", user.send("GET", "/", "").body())).containsExactly("created");
    }

    @Test
    void pagesSkipHiddenBuckets() throws IOException {
        for (int i = 0; i < 2500; i++) {
            users.port.objects.buckets.create(new BucketName("many-%04d".formatted(i)), "", Map.of(), false);
        }
        TestCaller user = user(
                '9',
                statement("Allow", "s3:ListBucket", "many-?999"),
                statement("Allow", "s3:ListBucket", "many-2400"));
        List<List<String>> pages = new ArrayList<>();
        List<String> token = List.of("");
        while (!token.isEmpty()) {
            String query =
                    "/?max-buckets=2&continuation-token=" + URLEncoder.encode(token.get(0), StandardCharsets.UTF_8);
            String body = user.send("GET", query, "").body();
            pages.add(elements("Name", body));
            token = elements("ContinuationToken", body);
        }
        assertThat(pages).containsExactly(List.of("many-0999", "many-1999"), List.of("many-2400"));
    }

    private static TestCaller user(char id, String... statements) {
        return users.user("user-" + id, id, Optional.of(UsersPort.policy(statements)));
    }

    private static String statement(String effect, String action, String bucket) {
        return "{'Effect': '%s', 'Action': '%s', 'Resource': 'arn:aws:s3:::%s'}".formatted(effect, action, bucket);
    }

    private static List<String> teamBuckets(TestCaller who) throws IOException {
        RawClient.Response response = who.send("GET", "/?prefix=team-", "");
        assertThat(response.status()).isEqualTo(200);
        return elements("Name", response.body());
    }

    private static List<String> elements(String name, String xml) {
        return Pattern.compile("<" + name + ">([^<]*)<")
                .matcher(xml)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
