package flare.admin;

import static org.assertj.core.api.Assertions.assertThat;

import flare.http.GuardHeaders;
import flare.http.token.ClusterSecret;
import flare.http.token.NodeToken;
import flare.metadata.Command.OpenSession;
import flare.testing.SetClock;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;

/** Tests which admin calls a node token authorizes. */
class PeerCallsTest {

    private static final UUID CLUSTER = new UUID(1, 2);
    private static final ClusterSecret SECRET = ClusterSecret.of("a secret for tests only, 32 bytes and more");

    private final SetClock clock = new SetClock();
    private final PeerCalls calls = new PeerCalls(SECRET, () -> CLUSTER, "a", clock);

    private Optional<HttpResponse> authorize(String method, String target, String token) {
        return calls.authorize(HttpRequest.create(target)
                .withMethod(HttpMethods.lookup(method).orElseThrow())
                .addHeader(RawHeader.create(GuardHeaders.RAW_TARGET, target))
                .addHeader(RawHeader.create(NodeToken.HEADER, token)));
    }

    private String token(ClusterSecret secret, UUID cluster, String method, String target, String peer) {
        NodeToken.Call call = new NodeToken.Call(method, target, OpenSession.processOf(peer));
        return NodeToken.issue(secret, cluster, call, clock.millis() + 20_000);
    }

    private String token(String method, String target) {
        return token(SECRET, CLUSTER, method, target, "a");
    }

    @Test
    void authorizesListedCalls() {
        assertThat(authorize("GET", "/admin/status", token("GET", "/admin/status")))
                .isEmpty();
        assertThat(authorize("POST", "/admin/reclaim", token("POST", "/admin/reclaim")))
                .isEmpty();
    }

    @Test
    void aMachineThatKnowsOnlyTheSecretCanOnlyJoin() {
        String join = PeerCalls.JOIN_PATH + "?host=node4";
        ClusterSecret other = ClusterSecret.of("another secret, for tests only: 32 bytes and more");

        assertThat(authorize("POST", join, newcomerToken(SECRET, join))).isEmpty();
        assertThat(authorize("POST", join, newcomerToken(other, join))).isPresent();
        assertThat(authorize("POST", join + "5", newcomerToken(SECRET, join))).isPresent();
        assertThat(authorize("POST", "/admin/reclaim", newcomerToken(SECRET, "/admin/reclaim")))
                .isPresent();
    }

    private String newcomerToken(ClusterSecret secret, String target) {
        NodeToken.Call call = new NodeToken.Call("POST", target, PeerCalls.UNKNOWN);
        return NodeToken.issue(secret, PeerCalls.UNKNOWN, call, clock.millis() + 20_000);
    }

    @Test
    void rejectsAllOtherCalls() {
        for (String target :
                new String[] {"/admin/users", "/admin/metadata/export", "/admin/statuses", "/admin/raft"}) {
            assertThat(authorize("GET", target, token("GET", target)))
                    .as(target)
                    .isPresent();
        }
        assertThat(authorize("GET", "/admin/status", token("GET", "/admin/repair")))
                .isPresent();
    }

    @Test
    void requiresMatchingSecretProcessClusterAndTime() {
        String other = "another secret, for tests only: 32 bytes and more";
        String status = "/admin/status";
        assertThat(authorize("GET", status, token(ClusterSecret.of(other), CLUSTER, "GET", status, "a")))
                .isPresent();
        assertThat(authorize("GET", status, token(SECRET, new UUID(3, 4), "GET", status, "a")))
                .isPresent();
        assertThat(authorize("GET", status, token(SECRET, CLUSTER, "GET", status, "b")))
                .isPresent();
        assertThat(authorize("GET", status, "")).isPresent();
        String old = token("GET", status);
        clock.move(Duration.ofSeconds(21));
        HttpResponse late = authorize("GET", status, old).orElseThrow();
        assertThat(late.status().intValue()).isEqualTo(401);
        assertThat(late.getHeader("flare-clock").orElseThrow().value()).isEqualTo(Long.toString(clock.millis()));
    }
}
