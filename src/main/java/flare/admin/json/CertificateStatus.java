package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The certificate of this process's S3 endpoint.
 *
 * @param names the DNS names for which the certificate is valid
 * @param notAfter the expiry time in ISO 8601
 * @param problem the reason why the current certificate files cannot be loaded, or null
 */
public record CertificateStatus(
        List<String> names,
        String notAfter,
        boolean expired,
        @Nullable String problem) {

    public CertificateStatus {
        names = List.copyOf(names);
    }
}
