package flare.admin.declare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AwsJsonTest {

    private static String lifecycle(String json) {
        return AwsJson.toXml("LifecycleConfiguration", json.replace('\'', '"'));
    }

    @Test
    void convertsTheOutputOfTheAwsCli() {
        assertThat(lifecycle("""
                        {'TransitionDefaultMinimumObjectSize': 'all_storage_classes_128K', 'Rules': [
                          {'Filter': {}, 'Transitions': [], 'Expiration': {'ExpiredObjectDeleteMarker': true}},
                          {'Filter': {'And': {'Prefix': 'a&b\\r', 'Tags': []}}, 'Expiration': {'Days': 30}},
                          {'Filter': {'And': {'Tags': [{'Key': 'b', 'Value': ''}, {'Key': 'a', 'Value': '1'}]}}}]}
                        """))
                .isEqualTo("<LifecycleConfiguration><Rule><Filter></Filter><Expiration><ExpiredObjectDeleteMarker>true"
                        + "</ExpiredObjectDeleteMarker></Expiration></Rule><Rule><Filter><And><Prefix>a&amp;b&#13;"
                        + "</Prefix></And></Filter><Expiration><Days>30</Days></Expiration></Rule><Rule><Filter><And>"
                        + "<Tag><Key>b</Key><Value></Value></Tag><Tag><Key>a</Key><Value>1</Value></Tag></And></Filter>"
                        + "</Rule></LifecycleConfiguration>");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'Transitions': [{'StorageClass': 'GLACIER'}]",
                "'Transition': {'StorageClass': 'GLACIER'}",
                "'NoncurrentVersionTransitions': [{'StorageClass': 'GLACIER'}]",
                "'NoncurrentVersionTransition': {'StorageClass': 'GLACIER'}"
            })
    void keepsAMinimumSizeThatAffectsATransition(String action) {
        assertThat(lifecycle("{'TransitionDefaultMinimumObjectSize': 'none', 'Rules': [{" + action + "}]}"))
                .contains("<TransitionDefaultMinimumObjectSize>none</");
    }

    /** XML cannot express these mistakes, so the server would see a valid rule that covers more objects. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'Filter': 'logs/' | Rules[0].Filter must be an object",
                "'Filter': '' | Rules[0].Filter must be an object",
                "'Filter': [[{'Prefix': 'logs/'}]] | Rules[0].Filter[0] must be an object",
                "'Filter': null | Rules[0].Filter is null",
                "'ID': null | Rules[0].ID is null",
                "'Filter': {'Prefix': null} | Rules[0].Filter.Prefix is null",
                "'Filter': {'Prefix': {}} | Rules[0].Filter.Prefix must be a string",
                "'Filter': {'Prefix': [['logs/']]} | Rules[0].Filter.Prefix[0] must be a string",
                "'Filter': {'Prefix': 1.10} | Rules[0].Filter.Prefix must be a string",
                "'Filter': {'Prefix': []} | Rules[0].Filter.Prefix must not be an empty list",
                "'Filter': {'And': {'Tags': 'a=1'}} | Rules[0].Filter.And.Tags must be a list",
                "'Filter': {'Tags': []} | Rules[0].Filter.Tags must not be an empty list",
                "'Filter': {'Prefix': 'logs/'}, 'Filter': {} | Duplicate field 'Filter'",
                "'Filter': {'?x?': 'logs/'} | Rules[0].Filter.?x? is not a known field"
            })
    void rejectsValuesOfTheWrongType(String fields, String message) {
        assertThatThrownBy(() -> lifecycle("{'Rules': [{" + fields + "}]}"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void acceptsCorsRulesAsTheAwsConsoleShowsThem() {
        assertThat(AwsJson.toXml("CORSConfiguration", "[{\"AllowedOrigins\": [\"*\"]}]"))
                .isEqualTo(
                        "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>");
    }

    @Test
    void rejectsContentAfterTheDocument() {
        assertThatThrownBy(() -> lifecycle("{'Rules': [{'Filter': {}}]}\n{'Rules': [{'Prefix': 'logs/'}]}"))
                .hasMessageContaining("line 2: there is more content after the end of the JSON object");
    }
}
