package flare.model.encryption;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file key as Vault's transit engine has encrypted it.
 *
 * @param key the name of the transit key at that time, which the settings may no longer name
 * @param ciphertext the text that Vault has returned, which begins with the version of the transit key
 * @param retired the fingerprints of the file keys that Vault has replaced. Each process deletes their files.
 */
public record VaultWrapping(String mount, String key, String ciphertext, List<String> retired) {

    private static final Pattern CIPHERTEXT = Pattern.compile("[!-~]{1,1024}");

    public VaultWrapping {
        if (!CIPHERTEXT.matcher(ciphertext).matches()) {
            throw new IllegalArgumentException("Invalid ciphertext of " + ciphertext.length() + " characters");
        }
        retired = List.copyOf(retired);
    }

    public VaultWrapping withRetired(Collection<String> fingerprints) {
        return new VaultWrapping(mount, key, ciphertext, List.copyOf(fingerprints));
    }
}
