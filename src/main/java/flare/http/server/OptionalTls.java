package flare.http.server;

import flare.http.tls.PortTls;
import flare.http.tls.ServedCertificate;
import javax.net.ssl.SSLEngine;

/** TLS for a port that also accepts plain HTTP. */
public record OptionalTls(ServedCertificate certificate) implements PortTls {

    @Override
    public SSLEngine engine() {
        return certificate.engine();
    }

    @Override
    public boolean isOptional() {
        return true;
    }
}
