package flare.admin.identity;

import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import java.security.SecureRandom;

/** Generates unguessable ids and credentials. They are alphanumeric so that they can be pasted without escaping. */
final class RandomKeys {

    private static final String CAPITALS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int ACCESS_KEY_LENGTH = 20;
    private static final int SECRET_LENGTH = 40;

    private final SecureRandom random = new SecureRandom();

    AccessCredentials credentials() {
        return new AccessCredentials(text(CAPITALS, ACCESS_KEY_LENGTH), text(LETTERS, SECRET_LENGTH));
    }

    CanonicalId id() {
        return CanonicalId.random(random);
    }

    private String text(String letters, int length) {
        StringBuilder text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            text.append(letters.charAt(random.nextInt(letters.length())));
        }
        return text.toString();
    }
}
