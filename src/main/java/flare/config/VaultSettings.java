package flare.config;

import flare.config.oidc.ProviderUrls;
import flare.config.value.Allowed;
import flare.config.value.NotAllowedException;
import flare.config.value.Secret;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The transit key in Vault or OpenBao that wraps the file key. Vault is not used without an address.
 *
 * @param address secret, because an invalid address may contain a password
 * @param tokenFile secret, because it may be set to the token by mistake
 */
public record VaultSettings(
        @Secret Optional<URI> address,
        @Secret Optional<Path> tokenFile,
        Optional<Path> caFile,
        Optional<String> namespace,
        String mount,
        String key,
        Duration checkInterval,
        Duration timeout) {

    private static final String NAME = "\\w[\\w.-]*";
    private static final Pattern PATH = Pattern.compile(NAME + "(/" + NAME + ")*/?");
    private static final Pattern TOKEN = Pattern.compile("(hv[sbr]|[sbr])\\.[\\w.-]{20,}");

    public VaultSettings {
        if (address.isEmpty() && tokenFile.isPresent()) {
            throw new IllegalArgumentException(
                    "address is not set, but token-file is. Set FLARE_VAULT_ADDRESS, or remove both to use a key file.");
        }
        if (address.filter(url -> !ProviderUrls.isSecure(url) || url.getRawQuery() != null || url.getPort() > 65_535)
                .isPresent()) {
            throw new NotAllowedException(
                    "address",
                    "a URL such as https://vault.example.com:8200. Plain http:// is allowed only for localhost");
        }
        if (address.isPresent() && tokenFile.isEmpty()) {
            throw new IllegalArgumentException(
                    "token-file is not set. Set FLARE_VAULT_TOKEN_FILE to a file that contains a token for Vault.");
        }
        if (tokenFile
                .filter(path -> TOKEN.matcher(path.toString().strip()).matches())
                .isPresent()) {
            throw new NotAllowedException("token-file", "the path of a file, not the token itself");
        }
        if (namespace.filter(PATH.asMatchPredicate().negate()).isPresent()) {
            throw new NotAllowedException("namespace", "a path such as engineering/storage");
        }
        if (!PATH.matcher(mount).matches()) {
            throw new NotAllowedException("mount", "a path such as transit");
        }
        if (!key.matches(NAME)) {
            throw new NotAllowedException("key", "a name that consists of letters, digits, '_', '-' and '.'");
        }
        Allowed.positive("check-interval", checkInterval);
        if (checkInterval.compareTo(Duration.ofMinutes(4)) > 0) {
            throw new NotAllowedException("check-interval", "at most 4 minutes");
        }
        Allowed.positive("timeout", timeout);
        if (timeout.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new NotAllowedException("timeout", "at most 1 minute");
        }
        mount = mount.replaceFirst("/$", "");
        namespace = namespace.map(path -> path.replaceFirst("/$", ""));
    }

    /** Returns the path of the transit key in Vault, including its namespace. */
    public String keyPath() {
        return namespace.map(path -> path + "/").orElse("") + mount + "/keys/" + key;
    }
}
