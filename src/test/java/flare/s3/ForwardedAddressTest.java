package flare.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests conditions on the client's address for requests through a proxy that is not trusted. */
class ForwardedAddressTest {

    private static final UsersPort USERS = new UsersPort("");

    @AfterAll
    static void stop() {
        USERS.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Allow, IpAddress, 127.0.0.0/8, X-Forwarded-For, 203.0.113.9",
        "Allow, IpAddress, 127.0.0.0/8, Forwarded, for=203.0.113.9",
        "Allow, IpAddress, 127.0.0.0/8, X-Real-IP, 203.0.113.9",
        "Allow, IpAddress, 127.0.0.0/8, X-Forwarded-For, 127.0.0.1",
        "Allow, IpAddressIfExists, 127.0.0.0/8, X-Forwarded-For, 203.0.113.9",
        "Allow, NotIpAddress, 203.0.113.0/24, X-Forwarded-For, 203.0.113.9",
        "Deny, IpAddress, 203.0.113.0/24, X-Forwarded-For, 203.0.113.9",
        "Deny, NotIpAddress, 127.0.0.0/8, X-Forwarded-For, 203.0.113.9"
    })
    void aForwardedRequestNeverGainsFromTheProxysAddress(
            String effect, String operator, String block, String header, String value) throws IOException {
        String bucket = USERS.bucketOf(USERS.alice);
        USERS.alice.put(bucket + "/key");
        String statement = "{'Effect': '%s', 'Principal': '*', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::"
                + bucket.substring(1) + "/*'%s}";
        String condition = ", 'Condition': {'%s': {'aws:SourceIp': '%s'}}".formatted(operator, block);
        String statements = statement.formatted(effect, condition)
                + (effect.equals("Deny") ? ", " + statement.formatted("Allow", "") : "");
        String policy = "{'Version': '2012-10-17', 'Statement': [" + statements + "]}";
        assertThat(USERS.alice.status("PUT", bucket + "?policy", policy.replace('\'', '"')))
                .isEqualTo(204);

        assertThat(USERS.port.get(bucket + "/key").statusCode()).isEqualTo(200);
        assertThat(USERS.port.get(bucket + "/key", header, value).body())
                .contains("AccessDenied", "flare.http.trusted-proxies");
        assertThat(USERS.port
                        .send("GET " + bucket + "/key HTTP/1.0\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n")
                        .body())
                .as("the request that nginx sends for a bare proxy_pass")
                .contains("AccessDenied", "flare.http.trusted-proxies");
    }
}
