package flare.s3.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import flare.model.Fault;
import flare.model.FlareException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebsiteConfigTest {

    private static final String INDEX = "<IndexDocument><Suffix>index.html</Suffix></IndexDocument>";
    private static final String RULE = "<RoutingRule><Redirect><HostName>a.example</HostName></Redirect></RoutingRule>";
    private static final String ALL = "<RedirectAllRequestsTo><HostName>a.example</HostName></RedirectAllRequestsTo>";

    private static String normalize(String content) {
        String document = "<WebsiteConfiguration>" + content + "</WebsiteConfiguration>";
        return new String(WebsiteConfig.normalize(document.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }

    private static String withRules(String rules) {
        return INDEX + "<RoutingRules>" + rules + "</RoutingRules>";
    }

    private static void assertRejected(String content, Fault fault, String message) {
        assertThatThrownBy(() -> normalize(content))
                .isInstanceOfSatisfying(
                        FlareException.class, error -> assertThat(error.fault()).isEqualTo(fault))
                .hasMessageContaining(message);
    }

    /** Tools such as Terraform report a change if a default is added or an empty value is dropped. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                INDEX,
                ALL,
                "<RedirectAllRequestsTo><HostName>a.example:81</HostName><Protocol>https</Protocol></RedirectAllRequestsTo>",
                INDEX + "<ErrorDocument><Key>fehler/größe &amp; mehr.html</Key></ErrorDocument>",
                INDEX + "<RoutingRules>" + RULE + "<RoutingRule><Condition>"
                        + "<HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals><KeyPrefixEquals></KeyPrefixEquals>"
                        + "</Condition><Redirect><HttpRedirectCode>301</HttpRedirectCode>"
                        + "<ReplaceKeyPrefixWith></ReplaceKeyPrefixWith></Redirect></RoutingRule></RoutingRules>"
            })
    void storesExactlyTheValuesThatWereSent(String content) {
        assertThat(normalize(content)).endsWith("/\">" + content + "</WebsiteConfiguration>");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | must have an IndexDocument or RedirectAllRequestsTo",
                INDEX + ALL + " | cannot be combined",
                "<IndexDocument><Suffix>a/index.html</Suffix></IndexDocument> | without a slash",
                "<IndexDocument><Suffix/></IndexDocument> | Suffix in IndexDocument must have 1 to 1024 bytes",
                INDEX + "<ErrorDocument><Key> </Key></ErrorDocument> | Key in ErrorDocument"
            })
    void rejectsInvalidPages(String content, String message) {
        assertRejected(content, Fault.INVALID_ARGUMENT, message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "<Redirect/> | Redirect must have",
                "<Condition/><Redirect><Protocol>http</Protocol></Redirect> | Condition must have",
                "<Condition><HttpErrorCodeReturnedEquals>200</HttpErrorCodeReturnedEquals></Condition><Redirect/>"
                        + " | HttpErrorCodeReturnedEquals must be",
                "<Redirect><Protocol>ftp</Protocol></Redirect> | Protocol must be http or https",
                "<Redirect><HostName>https://a.example</HostName></Redirect> | HostName must be",
                "<Redirect><HostName>a&#13;&#10;Set-Cookie:b</HostName></Redirect> | HostName must be",
                "<Redirect><HttpRedirectCode>304</HttpRedirectCode></Redirect> | HttpRedirectCode must be",
                "<Redirect><ReplaceKeyWith/><ReplaceKeyPrefixWith/></Redirect> | Redirect may have"
            })
    void namesTheInvalidRule(String rule, String message) {
        assertRejected(
                withRules(RULE + "<RoutingRule>" + rule + "</RoutingRule>"),
                Fault.INVALID_REQUEST,
                "Routing rule 2: " + message);
    }

    @Test
    void limitsTheNumberOfRulesAndTheSize() {
        assertThat(normalize(withRules(RULE.repeat(50)))).contains(RULE.repeat(50));
        assertRejected(withRules(RULE.repeat(51)), Fault.INVALID_REQUEST, "at most 50 routing rules, but has 51");
        assertRejected(
                withRules(RULE.replace("example", "x".repeat(3_000)).repeat(50)),
                Fault.INVALID_REQUEST,
                "but the maximum is 131072");
    }
}
