package flare.auth.ldap;

import static flare.auth.ldap.TestDirectory.password;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.auth.ldap.DirectoryException.Kind;
import flare.http.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorTest extends DirectoryFixture {

    private String connection() {
        return await(directory.search(Searches::describeConnection));
    }

    private void assertUnavailable(String... texts) {
        assertFails(attempt("anna", password("anna")), Kind.UNAVAILABLE, texts);
        assertThat(ldap.passwords).doesNotContain(password("anna"), TestDirectory.LOOKUP_PASSWORD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ldaps", "starttls"})
    void requiresATrustedCertificate(String listener) {
        configure("url = \"%s\", ca-file = null".formatted(ldap.url(listener)));
        assertUnavailable("flare.ldap.ca-file");

        configure("url = \"%s\"".formatted(ldap.url(listener)));
        assertThat(connection()).contains("TLSv1.", "certificate verified", "bound as cn=lookup");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ldaps", "starttls"})
    void requiresTheHostNameInTheCertificate(String listener) throws Exception {
        ldap.close();
        ldap = new TestDirectory("node.crt", "node.key");
        String settings = "url = \"%s\", ca-file = \"%s\"".formatted(ldap.url(listener), TlsFiles.path("nodes-ca.crt"));

        configure(settings);
        assertUnavailable("name in the server's certificate");

        configure(settings + ", skip-verify = true");
        assertThat(connection()).contains("certificate not verified");
    }

    @Test
    void neverFallsBackToPlainText() {
        configure("url = \"%s\"".formatted(ldap.url("plain")));
        assertUnavailable("does not offer StartTLS", "flare.ldap.insecure");

        configure("url = \"%s\", insecure = true".formatted(ldap.url("plain")));
        assertThat(connection()).contains("unencrypted");
    }

    @Test
    void usesTheNextServer() {
        String first = ldap.url("starttls");
        ldap.server.shutDown("starttls", true);
        configure("url = \"%s, %s\"".formatted(first, ldap.url("ldaps")));

        assertThat(logIn("anna").isActive()).isTrue();
    }

    @Test
    void leavesAServerThatHangsOrIsUnavailable() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                TestDirectory down = new TestDirectory()) {
            down.isDown = true;
            configure("timeout = 5s, url = \"localhost:%d, %s, %s\""
                    .formatted(silent.getLocalPort(), down.url("ldaps"), ldap.url("ldaps")));

            assertThat(logIn("anna").isActive()).isTrue();
            assertThat(down.passwords).containsExactly(TestDirectory.LOOKUP_PASSWORD);
        }
    }

    @Test
    void namesTheWrongSetting() {
        assertThatThrownBy(() -> configure("timeout = 1s")).hasMessageContaining("flare.ldap.timeout");
        configure("bind-password = mistaken");
        assertThat(assertFails(attempt("anna", "x"), Kind.UNAVAILABLE, "MINIO_IDENTITY_LDAP_LOOKUP_BIND_PASSWORD"))
                .hasMessageNotContaining("mistaken");
        configure("user-base = \"ou=none,dc=example\"");
        assertFails(attempt("anna", "x"), Kind.UNUSABLE, "flare.ldap.user-base");
        configure("group-base = \"ou=none,dc=example\"");
        assertFails(attempt("anna", password("anna")), Kind.UNUSABLE, "flare.ldap.group-base");
    }

    @Test
    void readsThePasswordFileForEachConnection(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("password");
        configure("bind-password = null, bind-password-file = \"" + file + "\"");
        assertThat(assertFails(attempt("anna", "x"), Kind.UNAVAILABLE, "there is no such file"))
                .hasMessageNotContaining(file.toString());

        Files.writeString(file, "\uFEFF" + TestDirectory.LOOKUP_PASSWORD + "\r\n");
        assertThat(logIn("anna").isActive()).isTrue();
    }
}
