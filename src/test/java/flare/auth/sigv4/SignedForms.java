package flare.auth.sigv4;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Signs the policy of a POST form, as a client does. */
public final class SignedForms {

    private static final String TOKEN = "x-amz-security-token";

    private SignedForms() {}

    /** Returns the form fields that contain the policy and its signature. The policy must allow these fields. */
    public static Map<String, String> fields(Signer signer, String base64Policy, Instant time) {
        Credential credential = signer.credential(time);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("x-amz-algorithm", SigningKey.ALGORITHM);
        fields.put("x-amz-credential", credential.text());
        fields.put("x-amz-date", AmzDate.format(time));
        // A signer reveals its session token only in the requests that it signs.
        signer.sign(Examples.PLAIN, Payload.UNSIGNED, time).values(TOKEN).forEach(token -> fields.put(TOKEN, token));
        fields.put("policy", base64Policy);
        fields.put("x-amz-signature", signer.key(credential).sign(base64Policy).text());
        return fields;
    }
}
