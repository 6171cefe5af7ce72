package flare.auth.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelegatedActionTest {

    private static Policy allowing(String action) {
        return Policy.ofUser("""
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "%s", "Resource": "*"}]}
                """.formatted(action).getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*Policy", "*Create*", "*:*Delete*", "*List*"})
    void aPatternThatIsMeantForS3GrantsNoAdministration(String action) {
        assertThatThrownBy(() -> allowing(action)).hasMessageContaining("Unknown Action '" + action + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"flare:MinioListUsers", "FLARE:Minio*", "flare:*List*"})
    void aPatternWithFlaresPrefixNamesIt(String action) {
        assertThat(allowing(action).hasAllowFor(DelegatedAction.LIST_USERS.inFlare()))
                .isTrue();
    }
}
