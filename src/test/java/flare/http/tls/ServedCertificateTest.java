package flare.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServedCertificateTest {

    @TempDir
    private Path dir;

    private Instant modified = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "ec.crt, ec.key",
        "ec.crt, ec-sec1.key",
        "rsa.crt, rsa.key",
        "rsa.crt, rsa-pkcs1.key",
        "ed25519.crt, ed25519.key",
        "chain.crt, chain.key",
        "expired.crt, ec.key"
    })
    void acceptsAllCommonKeyFormats(String chain, String key) {
        ServerCertificate certificate = ServerCertificate.load(TlsFiles.path(chain), TlsFiles.path(key));
        assertThat(certificate.names()).containsExactly("localhost", "*.s3.example");
        assertThat(certificate.engine().getEnabledProtocols()).containsExactly("TLSv1.3", "TLSv1.2");
        assertThat(certificate.engine().getEnabledCipherSuites())
                .isNotEmpty()
                .noneMatch(suite -> suite.contains("_CBC_") || suite.startsWith("TLS_RSA_"));
    }

    @Test
    void acceptsAChainThatRepeatsTheLeaf() throws IOException {
        String chain = Files.readString(TlsFiles.path("chain.crt"));
        String leaf = chain.substring(0, chain.indexOf("-----BEGIN", chain.indexOf("-----END")));
        Path file = Files.writeString(dir.resolve("repeated.crt"), leaf + chain);

        assertThat(ServerCertificate.load(file, TlsFiles.path("chain.key")).names())
                .contains("localhost");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ec.crt | rsa.key | rsa.key: the key is corrupt or does not match the certificate's EC key",
                "ec.crt | chain.key | chain.key: the key does not match the certificate",
                "ec.crt | rsa-pkcs1.key | rsa-pkcs1.key: the key is corrupt or does not match the certificate's EC key",
                "ec.crt | ec.crt | ec.crt: no private key found (-----BEGIN PRIVATE KEY-----, RSA PRIVATE KEY or EC"
                        + " PRIVATE KEY)",
                "ec.key | ec.key | ec.key: no certificate found (-----BEGIN CERTIFICATE-----)",
                "ec.crt | encrypted.key | encrypted.key: the key is encrypted; decrypt it with 'openssl pkey -in FILE -out OTHER'",
                "none.crt | ec.key | none.crt: no such file",
                "ec.crt | none.key | none.key: no such file",
                "make.sh | ec.key | make.sh: no PEM data found (-----BEGIN …-----); convert DER and PKCS#12 files"
                        + " to PEM",
                "backwards.crt | ec.key | backwards.crt: invalid certificate chain: the leaf certificate must come first,"
                        + " and each certificate must be followed by its issuer",
            })
    void rejectsInvalidFilesWithAMessageThatNamesTheFile(String chain, String key, String message) {
        assertThatThrownBy(() -> ServerCertificate.load(TlsFiles.path(chain), TlsFiles.path(key)))
                .isInstanceOf(InvalidCertificateException.class)
                .hasMessageEndingWith("/" + message);
    }

    @Test
    void rejectsACorruptCertificate() throws IOException {
        String text = Files.readString(TlsFiles.path("ec.crt"));
        int middle = text.length() / 2;
        Path damaged =
                Files.writeString(dir.resolve("damaged.crt"), text.substring(0, middle) + text.substring(middle + 65));
        assertThatThrownBy(() -> ServerCertificate.load(damaged, TlsFiles.path("ec.key")))
                .hasMessageStartingWith(damaged + ": certificate 1 is corrupt: ");
        Path noBase64 = Files.writeString(
                dir.resolve("odd.crt"), "-----BEGIN CERTIFICATE-----\nA\n-----END CERTIFICATE-----\n");
        assertThatThrownBy(() -> ServerCertificate.load(noBase64, TlsFiles.path("ec.key")))
                .hasMessageStartingWith(noBase64 + ": ");
    }

    @Test
    void rejectsATruncatedChain() throws IOException {
        String text = Files.readString(TlsFiles.path("chain.crt"));
        Path cut = Files.writeString(dir.resolve("cut.crt"), text.substring(0, text.length() - 100));
        assertThatThrownBy(() -> ServerCertificate.load(cut, TlsFiles.path("chain.key")))
                .hasMessage(cut + ": a PEM block has no end line (-----END …-----)");
    }

    @Test
    void expiresWithTheEarliestCertificateOfItsChain() {
        Instant ofAuthority = ServerCertificate.load(TlsFiles.path("ec.crt"), TlsFiles.path("ec.key"))
                .notAfter();
        assertThat(ServerCertificate.load(TlsFiles.path("chain.crt"), TlsFiles.path("chain.key"))
                        .notAfter())
                .isEqualTo(ofAuthority);
    }

    /**
     * Replaces a file by renaming, as tools do. Sets its time explicitly, so that timestamp granularity does not
     * matter.
     */
    private void put(String source, String target) throws IOException {
        Path temporary = Files.copy(TlsFiles.path(source), dir.resolve("temporary"));
        modified = modified.plusSeconds(1);
        Files.setLastModifiedTime(temporary, FileTime.from(modified));
        Files.move(temporary, dir.resolve(target), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private ServedCertificate served() throws IOException {
        put("ec.crt", "tls.crt");
        put("ec.key", "tls.key");
        return new ServedCertificate(dir.resolve("tls.crt"), dir.resolve("tls.key"), Clock.systemUTC());
    }

    @Test
    void servesNewFilesOnceBothAreThere() throws IOException {
        ServedCertificate served = served();
        Instant before = served.state().notAfter();
        served.refresh();
        put("rsa.crt", "tls.crt");
        served.refresh();
        put("rsa.key", "tls.key");
        served.refresh();
        assertThat(served.state().notAfter()).isEqualTo(before);
        served.refresh();
        assertThat(served.state().notAfter())
                .isEqualTo(ServerCertificate.load(TlsFiles.path("rsa.crt"), TlsFiles.path("rsa.key"))
                        .notAfter());
        assertThat(served.state().problem()).isEmpty();
    }

    @Test
    void keepsTheOldCertificateWhileTheNewFilesAreInvalid() throws IOException {
        ServedCertificate served = served();
        Instant before = served.state().notAfter();
        put("rsa.key", "tls.key");
        served.refresh();
        served.refresh();
        assertThat(served.state().problem())
                .hasValueSatisfying(problem ->
                        assertThat(problem).contains("tls.key: the key is corrupt or does not match the certificate"));
        assertThat(served.state().notAfter()).isEqualTo(before);
        Files.delete(dir.resolve("tls.crt"));
        served.refresh();
        served.refresh();
        assertThat(served.state().problem())
                .hasValueSatisfying(problem -> assertThat(problem).contains("tls.crt: no such file"));
        put("rsa.crt", "tls.crt");
        served.refresh();
        served.refresh();
        assertThat(served.state().problem()).isEmpty();
    }

    @Test
    void retriesRejectedFilesWithUnchangedAttributes() throws IOException {
        ServedCertificate served = served();
        put("rsa.crt", "tls.crt");
        put("rsa.key", "tls.key");
        Path key = dir.resolve("tls.key");
        String good = Files.readString(key);
        FileTime time = Files.getLastModifiedTime(key);
        Files.writeString(key, " ".repeat(good.length()));
        Files.setLastModifiedTime(key, time);
        served.refresh();
        served.refresh();
        assertThat(served.state().problem()).isPresent();
        Files.writeString(key, good);
        Files.setLastModifiedTime(key, time);
        served.refresh();
        assertThat(served.state().problem()).isEmpty();
    }
}
