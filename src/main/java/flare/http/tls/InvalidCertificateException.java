package flare.http.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Thrown if a certificate or key cannot be used. The message names the file and the problem. */
public final class InvalidCertificateException extends RuntimeException {

    InvalidCertificateException(Path file, String reason, @Nullable Throwable cause) {
        super(file + ": " + reason, cause);
    }
}
