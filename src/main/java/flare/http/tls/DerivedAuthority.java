package flare.http.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority whose key is derived from a seed, so that all processes with the same seed trust each other
 * (decision 0065). The derivation and the subject must never change, because different versions form one cluster.
 */
final class DerivedAuthority {

    private static final String CURVE = "secp256r1";
    /** The certificates are always valid, so that a wrong clock cannot split the cluster. */
    private static final Instant NOT_BEFORE = Instant.parse("1970-01-01T00:00:00Z");
    /** RFC 5280 reserves this time for certificates that do not expire. */
    private static final Instant NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z");

    private static final int SERIAL_BYTES = 16;

    private final X500Principal subject;
    private final PrivateKey key;
    private final X509Certificate certificate;

    /**
     * @param name identifies the seed in the subject without revealing it
     * @param curve the parameters of {@link #CURVE}
     */
    private DerivedAuthority(String name, byte[] seed, ECParameterSpec curve) throws GeneralSecurityException {
        // Reduce 512 bits to the range from 1 to n - 1, as in FIPS 186-5, appendix A.2.1.
        BigInteger scalar = new BigInteger(
                        1, MessageDigest.getInstance("SHA-512").digest(seed))
                .mod(curve.getOrder().subtract(BigInteger.ONE))
                .add(BigInteger.ONE);
        X9ECParameters parameters = CustomNamedCurves.getByName(CURVE);
        var point = new FixedPointCombMultiplier()
                .multiply(parameters.getG(), scalar)
                .normalize();
        ECPoint coordinates = new ECPoint(
                point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
        KeyFactory factory = KeyFactory.getInstance("EC");
        this.subject = new X500Principal("CN=Flare cluster secret " + name);
        this.key = factory.generatePrivate(new ECPrivateKeySpec(scalar, curve));
        this.certificate = issue(subject, factory.generatePublic(new ECPublicKeySpec(coordinates, curve)), true);
    }

    /** Creates a new key with a certificate from the first secret's authority, and trusts the authorities of all. */
    static NodeKeys createKeys(List<NodeCertificate.Seed> seeds) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            KeyPair own = generator.generateKeyPair();
            List<DerivedAuthority> authorities = new ArrayList<>();
            for (NodeCertificate.Seed seed : seeds) {
                authorities.add(new DerivedAuthority(
                        seed.fingerprint(), seed.bytes(), ((ECPublicKey) own.getPublic()).getParams()));
            }
            return NodeKeys.of(
                    authorities.stream().map(authority -> authority.certificate).toList(),
                    List.of(authorities.get(0).issue(new X500Principal("CN=Flare node"), own.getPublic(), false)),
                    own.getPrivate());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot derive the certificates for TLS between nodes", e);
        }
    }

    @SuppressWarnings("JavaUtilDate") // required by the library
    private X509Certificate issue(X500Principal holder, PublicKey publicKey, boolean isAuthority)
            throws GeneralSecurityException {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(publicKey.getEncoded());
        BigInteger serial = new BigInteger(1, digest, 0, SERIAL_BYTES);
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(new JcaX509v3CertificateBuilder(
                                    subject, serial, Date.from(NOT_BEFORE), Date.from(NOT_AFTER), holder, publicKey)
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(isAuthority ? KeyUsage.keyCertSign : KeyUsage.digitalSignature))
                            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        } catch (IOException | OperatorCreationException e) {
            throw new GeneralSecurityException("Cannot issue the certificate of " + holder, e);
        }
    }
}
