package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.config.InvalidSettingException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the declarations, single quotes stand for double quotes. */
class DeclarationSyntaxTest {

    private static Declaration read(String text) {
        return DeclarationReaderTest.read(text.replace("RULE", "Effect = Deny, Action = '*', Resource = '*'")
                .replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'named-policies':{'y':{'Statement':[{'Effect':'Deny','Action':'s3:DeleteObject','Action':'s3:PutObject','Resource':'*'}]}}}",
                "\uFEFFpolicies.y { Statement = [{RULE}] # }\r\n 'Statement'\n:\n[{RULE}] }",
                "policies.y.Statement {RULE}\npolicies { y { Statement {RULE} } }",
                "policies.y.Statement = [{RULE} {RULE}]",
                "users.a.keys = [{access-key = a, secret-key = ${SECRET}}\n{access-key = b, secret-key = ${SECRET}, limit.Statement {RULE, Effect = Allow}}]",
                "buckets.'a.b'.lifecycle.Rules = [{Status = Enabled, Expiration.Days = 1, Filter {Prefix = tmp/, Prefix = ''}}]"
            })
    void rejectsARepeatedFieldInADocument(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("Duplicate field");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "buckets.abc.lifecycle.Rules = [{Status = Enabled, Expiration.Days = 1, Filter.Prefix = ${?UNSET}}]",
                "policies.y.Statement {RULE, Condition.IpAddress {'aws:SourceIp' = ${?UNSET}}}",
                "policies.y.Statement = [{RULE}, {RULE, Condition = ${?UNSET}}]"
            })
    void rejectsAFieldOfADocumentThatAnUnsetVariableWouldDrop(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("variable is not set");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "policies.y.Statement {RULE, Sid = ${?SECRET}}",
                "policies.y.Statement {RULE, Sid = a, Sid = ${?UNSET}}",
                "policies.y.Statement = [{RULE}\n{RULE}, {RULE},] [{RULE}]",
                "policies.y.Statement {RULE, Sid = a, Sid = ${?SECRET}} // Sid = b",
                "policies.y.Statement {RULE, Sid = '''a'\nSid = [b''''}",
                "policies.y.Statement {RULE, Sid = 'a\\', Sid = b'}",
                "policies.y.Statement {RULE, Condition.Null.'s3:prefix' = true, Condition.Null.'s3:delimiter' = true}",
                "buckets.abc { versioning = off, versioning = on }"
            })
    void acceptsMergedBlocksAndOverriddenSettings(String text) {
        assertThatCode(() -> read(text)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"a=, [, 1, ]", "'', a{, '', }", "'', a., a=1, ''", "a=, ${, a, }", "a=${, a., a}, ''", "'', [, '', ]"})
    void rejectsDeepNesting(String start, String open, String middle, String close) {
        assertThatThrownBy(() -> read(start + open.repeat(20_000) + middle + close.repeat(20_000)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("nested more than");
    }

    @ParameterizedTest
    @CsvSource({"cors, [", "policy, [", "lifecycle, <a>"})
    void rejectsDeepNestingInADocumentThatIsGivenAsText(String setting, String open) {
        assertThatThrownBy(() -> read("buckets.abc." + setting + " = '" + open.repeat(20_000) + "'"))
                .isInstanceOf(InvalidSettingException.class);
    }
}
