package flare.s3;

import static flare.s3.UsersPort.assertError;
import static flare.s3.UsersPort.policy;
import static flare.s3.UsersPort.statement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.RawClient.Response;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests static websites over HTTP. All buckets of the in-memory store share the same objects. */
class WebsiteTest {

    private static final String DOMAIN = "flare.s3.website-domain = web.example";
    private static final String INDEX = "<IndexDocument><Suffix>index.html</Suffix></IndexDocument>";
    private static final String PAGES = INDEX + "<ErrorDocument><Key>error.html</Key></ErrorDocument>";
    private static final String REDIRECT = "x-amz-website-redirect-location";

    private static UsersPort users;
    private static String site;

    @BeforeAll
    static void open() throws IOException {
        users = new UsersPort(DOMAIN);
        site = publicSite(PAGES + "<RoutingRules>"
                + rule("KeyPrefixEquals", "old/", "<ReplaceKeyPrefixWith>docs/</ReplaceKeyPrefixWith>")
                + rule("KeyPrefixEquals", "old", "<ReplaceKeyWith>/new page.html</ReplaceKeyWith>")
                + rule("KeyPrefixEquals", "strip/", "<ReplaceKeyPrefixWith/>")
                + rule("KeyPrefixEquals", "app/", "<ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith>")
                + rule("KeyPrefixEquals", "tls", "<Protocol>https</Protocol>")
                + rule(
                        "KeyPrefixEquals",
                        "away",
                        "<HostName>b.example/</HostName><HttpRedirectCode>307</HttpRedirectCode>")
                + "</RoutingRules>");
        for (String key : List.of("index.html", "error.html", "docs/index.html", "gr%C3%BC%20n/index.html", "a+b")) {
            assertThat(users.root.status("PUT", site + "/" + key, "page " + key, "content-type", "text/html"))
                    .isEqualTo(200);
        }
        users.root.status("PUT", site + "/secret/index.html", "confidential", "x-amz-tagging", "private=yes");
        users.root.status("PUT", site + "/secret/link", "", REDIRECT, "/confidential");
        users.root.status("PUT", site + "/moved", "unused", REDIRECT, "/docs/");
        users.root.status("PUT", site + "/external", "", REDIRECT, "https://c.example/x?y");
    }

    @AfterAll
    static void close() {
        users.close();
    }

    private static String rule(String condition, String value, String redirect) {
        return "<RoutingRule><Condition><%1$s>%2$s</%1$s></Condition><Redirect>%3$s</Redirect></RoutingRule>"
                .formatted(condition, value, redirect);
    }

    private static String document(String content) {
        return "<WebsiteConfiguration>" + content + "</WebsiteConfiguration>";
    }

    private static String privateSite(String content) throws IOException {
        String bucket = users.bucketOf(users.alice);
        assertThat(users.alice.status("PUT", bucket + "?website", document(content)))
                .isEqualTo(200);
        return bucket;
    }

    private static String publicSite(String content) throws IOException {
        String bucket = privateSite(content);
        setPolicy(bucket, allow(bucket, "*", ""));
        return bucket;
    }

    private static String allow(String bucket, String keys, String condition) {
        return "{'Effect': 'Allow', 'Principal': '*', 'Action': 's3:GetObject', 'Resource': 'arn:aws:s3:::"
                + bucket.substring(1) + "/" + keys + "'" + condition + "}";
    }

    private static void setPolicy(String bucket, String... statements) throws IOException {
        assertThat(users.alice.status("PUT", bucket + "?policy", policy(statements)))
                .isEqualTo(204);
    }

    private static String host(String bucket) {
        return bucket.substring(1) + ".web.example";
    }

    private static Response visit(String method, String bucket, String target, String... fields) throws IOException {
        return users.port.send(
                RawClient.head(method + " " + target, fields).replace("Host: x", "Host: " + host(bucket)));
    }

    private static Response get(String bucket, String target, String... fields) throws IOException {
        return visit("GET", bucket, target, fields);
    }

    private static void assertBuiltInPage(Response response, int status, String code) {
        assertThat(response.body()).contains("<li>Code: " + code + "</li>");
        assertThat(response.header("content-type")).startsWith("text/html");
        assertThat(response.status()).isEqualTo(status);
    }

    @Test
    void putsGetsAndDeletesTheConfiguration() throws IOException {
        String bucket = publicSite(PAGES);
        assertThat(users.alice.send("GET", bucket + "?website", "").body()).contains(PAGES);
        assertThat(users.alice.status("DELETE", bucket + "?website", "")).isEqualTo(204);
        assertError(users.alice.send("GET", bucket + "?website", ""), 404, "NoSuchWebsiteConfiguration");
        assertBuiltInPage(get(bucket, "/index.html"), 404, "NoSuchWebsiteConfiguration");
    }

    @ParameterizedTest
    @CsvSource({"GET, s3:GetBucketWebsite", "PUT, s3:PutBucketWebsite", "DELETE, s3:DeleteBucketWebsite"})
    void eachOperationHasItsOwnPermission(String allowed, String action) throws IOException {
        String bucket = privateSite(INDEX);
        String grant = statement(bucket, "Allow", "{'AWS': 'arn:aws:iam:::user/carol'}", action, "");
        setPolicy(bucket, grant);
        for (String method : List.of("GET", "PUT", "DELETE")) {
            int status = users.carol.status(method, bucket + "?website", method.equals("PUT") ? document(INDEX) : "");
            assertThat(status).as(method).isIn(method.equals(allowed) ? List.of(200, 204) : List.of(403));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/, 200, index.html",
        "/docs/, 200, docs/index.html",
        "/gr%C3%BC%20n/, 200, gr%C3%BC%20n/index.html",
        "/a+b, 200, a+b",
        "/?list-type=2, 200, index.html",
        "/index.html?acl&versionId=0&response-content-type=a&q=%FF, 200, index.html",
        "/?q=100%, 200, index.html",
        "/?q=%zz%2&r=%41%, 200, index.html",
        "/object/index.html, 404, error.html",
        "/missing, 404, error.html",
        "/missing/, 404, error.html"
    })
    void servesPages(String target, int status, String key) throws IOException {
        Response page = get(site, target);
        assertThat(page.body()).isEqualTo("page " + key);
        for (Response response : List.of(page, visit("HEAD", site, target))) {
            assertThat(response.status()).isEqualTo(status);
            assertThat(response.header("content-type")).isEqualTo("text/html");
            assertThat(response.header("content-length"))
                    .isEqualTo(String.valueOf(page.body().length()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/docs, 302, /docs/",
        "/gr%C3%BC%20n?a=%20, 302, /gr%C3%BC%20n/?a=%20",
        "/docs?a=%20&q=100%, 302, /docs/?a=%20&q=100%25",
        "/moved, 301, /docs/",
        "/external, 301, https://c.example/x?y",
        "/old/a%20b?c=d, 301, /docs/a%20b?c=d",
        "/old/%0D%0ASet-Cookie:a%3F, 301, /docs/%0D%0ASet-Cookie%3Aa%3F",
        "/old/a..b/..c, 301, /docs/a..b/..c",
        "/older, 301, /new%20page.html",
        "/strip/a, 301, /a",
        "/strip//other.example, 301, /%2Fother.example",
        "/strip/%5Cother.example, 301, /%5Cother.example",
        "/app/users/7?a, 301, /#!/users/7",
        "/tls, 301, https://bucket-1.web.example/tls",
        "/away/a, 307, http://b.example/away/a"
    })
    void redirects(String target, int status, String location) throws IOException {
        Response response = get(site, target);
        assertThat(response.header("location")).isEqualTo(location);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/old/..%2Fother", "/old/a%2F%2E%2E%2F..%2Fother", "/old/..", "/away%2F..%2F..%2Fother"})
    void redirectCannotLeaveThePathThatTheRuleNames(String target) throws IOException {
        assertBuiltInPage(get(site, target), 400, "InvalidURI");
    }

    @ParameterizedTest
    @CsvSource({"GET", "HEAD"})
    void emptyObjectRedirectsARangeRequest(String method) throws IOException {
        Response response = visit(method, site, "/external", "Range: bytes=100-");
        assertThat(response.status()).isEqualTo(301);
        assertThat(response.header("location")).isEqualTo("https://c.example/x?y");
    }

    @Test
    void redirectNeverNamesAHostThatIsHiddenInThePort() throws IOException {
        Response response = users.port.send("GET /tls HTTP/1.0\r\nHost: " + host(site) + ":@other.example\r\n\r\n");
        assertThat(response.status()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({"PUT", "DELETE"})
    void websiteParameterOnAKeyDoesNotChangeTheObject(String method) throws IOException {
        assertThat(users.root.status(method, site + "/a+b?website", method.equals("PUT") ? document(INDEX) : ""))
                .isGreaterThanOrEqualTo(400);
        assertThat(get(site, "/a+b").body()).isEqualTo("page a+b");
    }

    @Test
    void endsTheReadOfAnObjectThatRedirects() throws IOException {
        AtomicBoolean ended = new AtomicBoolean();
        users.port.objects.download = bytes -> bytes.watchTermination((_, done) -> {
            done.thenRun(() -> ended.set(true));
            return NotUsed.getInstance();
        });
        try {
            assertThat(get(site, "/moved").status()).isEqualTo(301);
            await().untilTrue(ended);
        } finally {
            users.port.objects.download = UnaryOperator.identity();
        }
    }

    @Test
    void redirectsAllRequests() throws IOException {
        String bucket = privateSite(
                "<RedirectAllRequestsTo><HostName>www.example</HostName><Protocol>https</Protocol></RedirectAllRequestsTo>");
        assertThat(get(bucket, "/a/b?c").header("location")).isEqualTo("https://www.example/a/b?c");
        assertThat(get(bucket, "/").status()).isEqualTo(301);
    }

    @ParameterizedTest
    @CsvSource({
        "<Protocol>http</Protocol>",
        "<HttpRedirectCode>302</HttpRedirectCode>",
        "<HostName>SITE</HostName><Protocol>http</Protocol>",
        "<ReplaceKeyPrefixWith>docs/</ReplaceKeyPrefixWith>",
        "<ReplaceKeyWith>docs/index.html</ReplaceKeyWith>"
    })
    void skipsARuleThatWouldRedirectToTheRequestedPage(String redirect) throws IOException {
        String bucket = publicSite(INDEX);
        String rules = "<RoutingRules>" + rule("KeyPrefixEquals", "docs/", redirect.replace("SITE", host(bucket)))
                + "</RoutingRules>";
        assertThat(users.alice.status("PUT", bucket + "?website", document(INDEX + rules)))
                .isEqualTo(200);
        assertThat(get(bucket, "/docs/index.html").body()).isEqualTo("page docs/index.html");
    }

    @Test
    void errorDocumentsCacheHeadersDoNotApplyToTheRequestedPage() throws IOException {
        String bucket = privateSite(INDEX + "<ErrorDocument><Key>docs/cached</Key></ErrorDocument>");
        setPolicy(bucket, allow(bucket, "docs/*", ""));
        users.root.status(
                "PUT",
                bucket + "/docs/cached",
                "sorry",
                "cache-control",
                "max-age=86400",
                "expires",
                "Fri, 01 Jan 2100 00:00:00 GMT");
        assertThat(get(bucket, "/docs/cached").headers()).containsKeys("cache-control", "expires");
        for (String target : List.of("/docs/missing", "/secret/")) {
            Response response = get(bucket, target);
            assertThat(response.body()).isEqualTo("sorry");
            assertThat(response.headers()).doesNotContainKeys("cache-control", "expires");
        }
    }

    @Test
    void s3EndpointRejectsAStrayPercentSignInTheQuery() throws IOException {
        assertError(users.port.send(RawClient.head("GET " + site + "?prefix=100%")), 400, "InvalidRequest");
    }

    @Test
    void ruleForAnErrorAppliesOnlyAfterThatError() throws IOException {
        String bucket = publicSite(PAGES + "<RoutingRules>"
                + rule("HttpErrorCodeReturnedEquals", "403", "<HostName>denied.example</HostName>")
                + rule("HttpErrorCodeReturnedEquals", "404", "<HostName>archive.example</HostName>")
                + "</RoutingRules>");
        assertThat(get(bucket, "/").status()).isEqualTo(200);
        assertThat(get(bucket, "/docs").header("location")).isEqualTo("/docs/");
        assertThat(get(bucket, "/missing").header("location")).isEqualTo("http://archive.example/missing");
    }

    @Test
    void rangesAndPreconditionsApplyToPagesButNotToTheErrorDocument() throws IOException {
        assertThat(get(site, "/", "Range: bytes=5-9").body()).isEqualTo("index");
        assertThat(get(site, "/", "If-None-Match: " + get(site, "/").header("etag"))
                        .status())
                .isEqualTo(304);
        Response outside = get(site, "/", "Range: bytes=99-");
        assertBuiltInPage(outside, 416, "InvalidRange");
        assertThat(outside.header("content-range")).isEqualTo("bytes */15");
        Response missing = get(site, "/missing", "Range: bytes=0-1", "If-None-Match: *");
        assertThat(missing.body()).isEqualTo("page error.html");
        assertThat(missing.headers()).doesNotContainKeys("etag", "last-modified");
    }

    @ParameterizedTest
    @CsvSource({"/", "/index.html", "/error.html", "/docs", "/moved", "/missing"})
    void privateBucketShowsNothingEvenToASignedRequest(String target) throws IOException {
        String bucket = privateSite(PAGES);
        assertBuiltInPage(get(bucket, target), 403, "AccessDenied");
        assertBuiltInPage(users.root.send("GET", target, "", "host", host(bucket)), 403, "AccessDenied");
    }

    @Test
    void privateErrorDocumentIsNotShown() throws IOException {
        String bucket = privateSite(PAGES);
        setPolicy(bucket, allow(bucket, "docs/*", ""));
        assertThat(get(bucket, "/docs").status()).isEqualTo(302);
        assertBuiltInPage(get(bucket, "/docs/missing"), 404, "NoSuchKey");
        for (String target : List.of("/secret", "/secret/", "/secret/link", "/secret/missing")) {
            assertBuiltInPage(get(bucket, target), 403, "AccessDenied");
        }
    }

    @Test
    void missingAndPrivatePagesLookAlikeIfTagsDecide() throws IOException {
        String bucket = privateSite(INDEX);
        String tagged = ", 'Condition': {'StringEquals': {'s3:ExistingObjectTag/private': 'yes'}}";
        setPolicy(bucket, allow(bucket, "*", ""), allow(bucket, "*", tagged).replace("Allow", "Deny"));
        assertThat(get(bucket, "/").status()).isEqualTo(200);
        Response denied = get(bucket, "/secret/");
        assertBuiltInPage(denied, 403, "AccessDenied");
        Response missing = get(bucket, "/missing/");
        assertThat(missing.body().replace(missing.header("x-amz-request-id"), ""))
                .isEqualTo(denied.body().replace(denied.header("x-amz-request-id"), ""));
    }

    @Test
    void policyConditionsAndThePublicAccessBlockApply() throws IOException {
        String bucket = privateSite(INDEX);
        setPolicy(bucket, allow(bucket, "*", ", 'Condition': {'StringEquals': {'aws:Referer': 'friend'}}"));
        assertThat(get(bucket, "/", "Referer: friend").status()).isEqualTo(200);
        assertThat(get(bucket, "/", "Referer: stranger").status()).isEqualTo(403);
        users.alice.status(
                "PUT",
                bucket + "?publicAccessBlock",
                "<PublicAccessBlockConfiguration><RestrictPublicBuckets>true</RestrictPublicBuckets>"
                        + "</PublicAccessBlockConfiguration>");
        assertThat(get(bucket, "/", "Referer: friend").status()).isEqualTo(403);
    }

    @Test
    void serverWithoutCredentialsStillAppliesThePolicy() throws IOException {
        try (TestPort open = new TestPort(EndpointAccess.open(Clock.systemUTC()), DOMAIN)) {
            open.send("PUT", "/object/index.html", "home");
            open.send("PUT", "/object?website", document(INDEX));
            String request = "GET / HTTP/1.1\r\nHost: object.web.example\r\n\r\n";
            assertBuiltInPage(open.send(request), 403, "AccessDenied");
            open.send("PUT", "/object?policy", policy(allow("/object", "*", "")));
            assertThat(open.send(request).body()).isEqualTo("home");
        }
    }

    @ParameterizedTest
    @CsvSource({"PUT", "POST", "DELETE"})
    void rejectsWrites(String method) throws IOException {
        Response response = users.root.send(method, "/index.html", "changed", "host", host(site));
        assertBuiltInPage(response, 405, "MethodNotAllowed");
        assertThat(response.header("allow")).isEqualTo("GET, HEAD, OPTIONS");
        assertThat(get(site, "/").body()).isEqualTo("page index.html");
    }

    @Test
    void reportsInvalidRequestsAsHtml() throws IOException {
        assertBuiltInPage(get("/missing", "/"), 404, "NoSuchBucket");
        assertBuiltInPage(get("/ab", "/"), 400, "InvalidBucketName");
        assertBuiltInPage(get(site, "/%FF"), 400, "InvalidURI");
        assertBuiltInPage(get(publicSite(INDEX), "/" + "k".repeat(1020) + "/"), 400, "KeyTooLongError");
    }

    @Test
    void outageIsNotReportedAsAMissingPageAndItsMessageIsEscaped() throws IOException {
        users.port.objects.readError = Optional.of(new FlareException(Fault.SLOW_DOWN, "<b>busy</b>").shownToClients());
        try {
            Response response = get(site, "/");
            assertBuiltInPage(response, 503, "SlowDown");
            assertThat(response.body()).contains("&lt;b&gt;busy");
        } finally {
            users.port.objects.readError = Optional.empty();
        }
    }

    @Test
    void appliesCorsRules() throws IOException {
        String bucket = publicSite(INDEX);
        users.alice.status("PUT", bucket + "?cors", """
                <CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin>
                </CORSRule></CORSConfiguration>""");
        String origin = "Origin: https://a.example";
        for (Response response : List.of(
                get(bucket, "/", origin),
                visit("OPTIONS", bucket, "/", origin, "Access-Control-Request-Method: GET"))) {
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.header("access-control-allow-origin")).isEqualTo("*");
        }
    }

    @Test
    void s3EndpointNeitherRedirectsNorServesIndexDocuments() throws IOException {
        assertThat(users.nobody.send("GET", site + "/moved", "").body()).isEqualTo("unused");
        assertError(users.nobody.send("GET", site + "/docs/", ""), 403, "AccessDenied");
    }

    @Test
    void recordsOneRequestWithItsHostAndErrorCode() throws IOException {
        get(site, "/logged");
        await().untilAsserted(() -> assertThat(users.port.finished)
                .filteredOn(request -> request.target().equals("http://" + host(site) + "/logged"))
                .singleElement()
                .satisfies(request -> assertThat(List.of(request.operation(), request.error()))
                        .containsExactly("Website", "NoSuchKey")));
    }
}
