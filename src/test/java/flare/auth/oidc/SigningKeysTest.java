package flare.auth.oidc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import org.junit.jupiter.api.Test;

class SigningKeysTest {

    @Test
    void reportsAKeySetWhoseOnlyKeyHasAnUnsupportedCurve() {
        ProviderClient.Response response = new ProviderClient.Response(URI.create("https://provider/keys"), 200, """
                {"keys": [{"kty": "EC", "crv": "BP-256", "x": "AQ", "y": "Ag"}]}""");

        assertThatThrownBy(() -> SigningKeys.of(response))
                .isInstanceOf(OidcException.class)
                .hasMessageContaining("has no usable signing key");
    }
}
