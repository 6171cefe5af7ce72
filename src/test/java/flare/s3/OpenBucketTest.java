package flare.s3;

import static flare.s3.UsersPort.assertError;
import static flare.s3.UsersPort.policy;
import static org.assertj.core.api.Assertions.assertThat;

import flare.s3.route.BucketRoute;
import flare.s3.route.Router;
import flare.s3.route.RouterTest;
import flare.s3.route.S3Route;
import flare.s3.route.ServiceRoute;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests buckets that a policy or ACL makes public. Their objects are public, but their configuration is not. */
@Tag("slow")
class OpenBucketTest {

    private static final String EVERYBODY = "http://acs.amazonaws.com/groups/global/AllUsers";
    private static final List<String> SETTINGS = List.of(
            "policy",
            "acl",
            "ownershipControls",
            "publicAccessBlock",
            "versioning",
            "cors",
            "tagging",
            "website",
            "requestPayment");

    private static UsersPort users;
    private static String byPolicy;
    private static String byAcl;

    @BeforeAll
    static void open() throws IOException {
        users = new UsersPort();
        byPolicy = users.bucketOf(users.alice);
        assertThat(users.alice.status("PUT", byPolicy + "?policy", policy(byPolicy, "Allow", "'*'", "s3:*", "")))
                .isEqualTo(204);
        byAcl = users.bucketOf(
                users.alice,
                "x-amz-object-ownership",
                "ObjectWriter",
                "x-amz-grant-full-control",
                "uri=\"" + EVERYBODY + "\"");
        for (String bucket : new String[] {byPolicy, byAcl}) {
            assertThat(users.alice.put(bucket + "/source")).isEqualTo(200);
        }
    }

    @AfterAll
    static void close() {
        users.close();
    }

    static Stream<S3Route> routes() {
        return RouterTest.routes();
    }

    private static boolean isOfBucketItself(S3Route route) {
        boolean changes = List.of("PUT", "DELETE").contains(route.rule().method());
        return route instanceof ServiceRoute
                || route == BucketRoute.GET_POLICY
                || route == BucketRoute.GET_IMPORT
                || route == BucketRoute.LISTEN
                || route == BucketRoute.LIST_CHANGES
                || (route instanceof BucketRoute && changes);
    }

    @ParameterizedTest
    @MethodSource("routes")
    void anonymousRequestsAccessObjectsButCannotChangeBucket(S3Route route) throws IOException {
        assertThat(unsigned(route, byPolicy)).isEqualTo(isOfBucketItself(route) ? 403 : 0);
        if (isOfBucketItself(route)) {
            assertThat(unsigned(route, byAcl)).as("by ACL").isEqualTo(403);
        }
    }

    /** Returns the status if access was denied, otherwise 0. Checks that the bucket is unchanged. */
    private static int unsigned(S3Route route, String bucket) throws IOException {
        String before = settings(bucket);
        String target =
                AuthCase.target(route, "upload").replace("/object", bucket).replace("/k", "/key");
        String[] headers = route.rule().copies()
                ? new String[] {Router.COPY_SOURCE, bucket + "/source"}
                : route == BucketRoute.PUT_ACL ? new String[] {"x-amz-acl", "private"} : new String[0];
        RawClient.Response response = users.nobody.send(route.rule().method(), target, "", headers);
        assertThat(settings(bucket)).as(target).isEqualTo(before);
        return response.status() == 403 ? 403 : 0;
    }

    private static String settings(String bucket) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String setting : SETTINGS) {
            String response = users.root.send("GET", bucket + "?" + setting, "").body();
            all.append(response.replaceAll("<(RequestId|HostId)>[^<]*", "")).append('\n');
        }
        return all.toString();
    }

    @Test
    void publicPolicyDoesNotGrantAccessToPolicyItself() throws IOException {
        String mine = policy(byPolicy, "Allow", "'*'", "s3:*", "");
        assertError(users.carol.send("PUT", byPolicy + "?policy", mine), 403, "AccessDenied");
        assertError(users.carol.send("GET", byPolicy + "?policy", ""), 403, "AccessDenied");
        assertError(users.carol.send("DELETE", byPolicy + "?policy", ""), 403, "AccessDenied");
        assertThat(users.carol.get(byPolicy + "?tagging")).as("all else").isEqualTo(404);
        assertThat(users.alice.send("GET", byPolicy + "?policy", "").body()).isEqualTo(mine);
    }

    @Test
    void userNamedInPolicyMayReadAndChangeIt() throws IOException {
        String bucket = users.bucketOf(users.alice);
        String named = "{'AWS': ['*', 'arn:aws:iam:::user/bob']}";
        String forBob = policy(bucket, "Allow", named, "s3:*", "");
        assertThat(users.alice.status("PUT", bucket + "?policy", forBob)).isEqualTo(204);
        assertThat(users.bob.send("GET", bucket + "?policy", "").body()).isEqualTo(forBob);
        assertThat(users.carol.get(bucket + "?policy")).isEqualTo(403);
        assertThat(users.bob.status("DELETE", bucket + "?policy", "")).isEqualTo(204);
    }
}
