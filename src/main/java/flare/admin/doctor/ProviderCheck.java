package flare.admin.doctor;

import flare.auth.oidc.Provider;
import flare.model.FlareException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Checks that this process can load the discovery document and the signing keys of an OpenID Connect provider. */
public final class ProviderCheck {

    private static final String NAME = "identity provider";

    private ProviderCheck() {}

    public static Check create(Provider provider) {
        return Check.of(NAME, () -> run(provider));
    }

    private static CompletionStage<List<Finding>> run(Provider provider) {
        return provider.probe()
                .handle((keys, failure) -> List.of(
                        failure == null
                                ? Finding.ok(NAME, provider.name(), provider.issuer() + ", signing keys: " + keys)
                                : Finding.fail(
                                        NAME,
                                        provider.name(),
                                        String.valueOf(
                                                FlareException.unwrap(failure).getMessage()),
                                        "Check the provider and its settings in flare.oidc. Access keys and root's"
                                                + " login are not affected")));
    }
}
