package flare.harness;

import static flare.harness.GoldenServer.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Optional;

/** SSE-KMS objects under both versions of a rotated key and under a disabled key (feature level 12), for the tests of stored data. */
record GoldenKeys(GoldenServer server, URI admin) {
    static final String BUCKET = "named-keys";

    private static final String PATH = "/" + BUCKET;
    private static final String ALGORITHM = "x-amz-server-side-encryption";
    private static final String KEY_ID = ALGORITHM + "-aws-kms-key-id";
    private static final String IN_A_CHUNK = GoldenServer.text("first version", 5_000);

    void write() throws Exception {
        change("create", "payroll");
        change("create", "archive");
        server.put(PATH, "");
        server.put(PATH + "?encryption", """
                <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>aws:kms</SSEAlgorithm>
                <KMSMasterKeyID>payroll</KMSMasterKeyID></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>""");
        server.put(PATH + "/first", IN_A_CHUNK);
        change("rotate", "payroll");
        server.put(PATH + "/second", "second version");
        server.answer(
                Optional.of(ROOT),
                "PUT",
                PATH + "/archived",
                "archived",
                Map.of(ALGORITHM, "aws:kms", KEY_ID, "archive"));
        change("disable", "archive");
    }

    void assertIntact() throws Exception {
        assertThat(server.send(ROOT, "GET", PATH + "?encryption", "")).contains("aws:kms", "payroll");
        assertObject("first", IN_A_CHUNK, "payroll");
        assertObject("second", "second version", "payroll");
        assertThat(get("archived").body()).contains("KMS.DisabledException");
    }

    /** Enables the disabled key, so it must run after {@link #assertIntact}. */
    void assertDisabledKeyStillDecrypts() throws Exception {
        change("enable", "archive");
        assertObject("archived", "archived", "archive");
    }

    private void assertObject(String key, String content, String keyId) throws Exception {
        HttpResponse<String> response = get(key);
        assertThat(response.body()).isEqualTo(content);
        assertThat(response.headers().firstValue(KEY_ID)).hasValue(keyId);
    }

    private HttpResponse<String> get(String key) throws Exception {
        return server.answer(Optional.of(ROOT), "GET", PATH + "/" + key, "");
    }

    private void change(String action, String name) throws IOException {
        Admin.post(admin, "/admin/encryption/keys/" + action + "?name=" + name);
    }
}
