package flare.auth.oidc;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The public keys with which a provider signs tokens. */
record SigningKeys(JWKSet set) {

    private static final int MIN_RSA_BITS = 2048;

    /** Reads a JSON Web Key Set, and omits keys that are unreadable, weak, symmetric or meant for encryption. */
    static SigningKeys of(ProviderClient.Response response) {
        if (!(response.json().get("keys") instanceof List<?> entries)) {
            throw OidcException.unavailable(
                    response.url() + " did not return a JSON Web Key Set: it has no list 'keys'");
        }
        List<JWK> keys = new ArrayList<>();
        String unreadable = "";
        for (Object entry : entries) {
            try {
                // The library rejects a whole set if it cannot read one of the keys.
                JWKSet.parse(Map.of("keys", Collections.singletonList(entry))).getKeys().stream()
                        .filter(key -> key instanceof ECKey ec
                                ? ECKey.SUPPORTED_CURVES.contains(ec.getCurve())
                                : key instanceof RSAKey && key.size() >= MIN_RSA_BITS)
                        .filter(key -> !KeyUse.ENCRYPTION.equals(key.getKeyUse()))
                        .forEach(keys::add);
            } catch (ParseException | RuntimeException e) {
                unreadable = ". One key is unreadable: " + OidcException.quote(e.getMessage());
            }
        }
        if (keys.isEmpty()) {
            throw OidcException.unavailable(response.url() + " has no usable signing key. Configure the provider to"
                    + " sign with an elliptic curve key, or an RSA key of at least " + MIN_RSA_BITS + " bits"
                    + unreadable);
        }
        return new SigningKeys(new JWKSet(keys));
    }

    boolean has(JWKMatcher key) {
        return !set.filter(key).isEmpty();
    }
}
