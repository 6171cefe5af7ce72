package flare.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Sends S3 requests, parses the XML responses, and keeps a log of the requests. */
final class S3Exchange {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Supplier<URI> base;
    private final List<String> told = new ArrayList<>();

    /**
     * Creates a client.
     *
     * @param base supplies the server for each request
     */
    S3Exchange(Supplier<URI> base) {
        this.base = base;
    }

    record Response(String request, HttpResponse<byte[]> response) {

        Response is(int status) {
            assertThat(response.statusCode()).as("%s", this).isEqualTo(status);
            return this;
        }

        byte[] body() {
            return response.body();
        }

        /** Returns the header's value, or an empty string if the header is missing. */
        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }

        /**
         * Returns, for each element with the given name, the text of its first child named {@code child}, if it has
         * one.
         */
        List<String> texts(String element, String child) {
            List<String> texts = new ArrayList<>();
            for (Element parent : elements(document(), element)) {
                elements(parent, child).stream()
                        .filter(of -> parent.isSameNode(of.getParentNode()))
                        .findFirst()
                        .ifPresent(of -> texts.add(of.getTextContent()));
            }
            return texts;
        }

        /** Returns the versions in the format of {@link BucketModel#listedVersions}. */
        List<String> versions() {
            List<String> versions = new ArrayList<>();
            NodeList all = document().getChildNodes();
            for (int i = 0; i < all.getLength(); i++) {
                Node node = all.item(i);
                boolean marker = "DeleteMarker".equals(node.getNodeName());
                if (marker || "Version".equals(node.getNodeName())) {
                    Element version = (Element) node;
                    versions.add(text(version, "Key") + " " + text(version, "VersionId") + (marker ? " marker" : "")
                            + ("true".equals(text(version, "IsLatest")) ? " latest" : ""));
                }
            }
            return versions;
        }

        private static String text(Element parent, String child) {
            return elements(parent, child).get(0).getTextContent();
        }

        /** Returns the elements with this name, including {@code within} itself. */
        private static List<Element> elements(Element within, String name) {
            List<Element> elements = new ArrayList<>();
            if (within.getTagName().equals(name)) {
                elements.add(within);
            }
            NodeList found = within.getElementsByTagName(name);
            for (int i = 0; i < found.getLength(); i++) {
                elements.add((Element) found.item(i));
            }
            return elements;
        }

        private Element document() {
            try {
                return DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(new ByteArrayInputStream(response.body()))
                        .getDocumentElement();
            } catch (ParserConfigurationException | SAXException | IOException e) {
                throw new AssertionError(this + " is answered with no document", e);
            }
        }

        @Override
        public String toString() {
            String type = header("content-type");
            return request + " -> " + response.statusCode()
                    + (type.contains("xml") ? " " + new String(response.body(), StandardCharsets.UTF_8) : "");
        }
    }

    static String coded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    Response send(String method, String target, byte[] body, String... headers) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create(base.get().resolve("/") + target.substring(1)))
                .method(method, body.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body))
                .timeout(LIMIT);
        if (headers.length > 0) {
            request.headers(headers);
        }
        String line = method + " " + target + " " + List.of(headers) + " with " + body.length + " bytes";
        try {
            Response response = new Response(line, http.send(request.build(), BodyHandlers.ofByteArray()));
            told.add(line + " -> " + response.response.statusCode());
            return response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** Returns the requests since the previous call, one per line. */
    List<String> take() {
        List<String> lines = List.copyOf(told);
        told.clear();
        return lines;
    }
}
