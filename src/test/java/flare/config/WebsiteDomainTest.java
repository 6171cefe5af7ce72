package flare.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebsiteDomainTest {

    private static Settings load(String websiteDomain, String more) {
        return Settings.load("flare.s3.website-domain = \"" + websiteDomain + "\"\n" + more);
    }

    @ParameterizedTest
    @ValueSource(strings = {"s3.example.com", "web.s3.example.com", "example.com", "web.example.org, example.com"})
    void rejectsOverlapWithTheApiDomain(String domain) {
        assertThatThrownBy(() -> load(domain, "flare.s3.domain = s3.example.com"))
                .hasMessageContaining("flare.s3.website-domain")
                .hasMessageContaining("does not overlap with s3.example.com");
    }

    @Test
    void rejectsAPublicUrlThatWouldBeAWebsite() {
        assertThatThrownBy(() -> load("example.com", "flare.http.public-url = \"https://S3.example.com\""))
                .hasMessageContaining("The host s3.example.com in flare.http.public-url is below");
    }

    @Test
    void acceptsDomainsThatOnlyShareLetters() {
        assertThat(load("web-s3.example.com, web.localhost", "flare.s3.domain = s3.example.com")
                        .s3()
                        .websiteDomain())
                .containsExactly("web-s3.example.com", "web.localhost");
    }
}
