package flare.remote;

import flare.model.FlareException;
import flare.xml.PlainXml;
import flare.xml.XmlElement;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A response with its complete body. */
public record RemoteResponse(int status, HttpHeaders headers, byte[] body) {

    /** The limit on elements in a document. It is enough for a listing page in which every version has metadata. */
    private static final int MAX_ELEMENTS = 500_000;

    public boolean isSuccess() {
        return status / 100 == 2;
    }

    public Optional<String> header(String name) {
        return headers.firstValue(name);
    }

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    /** Parses the body. Throws {@link FlareException} with MALFORMED_XML unless it has the given root element. */
    public XmlElement xml(String root) {
        // Servers send white space before the result of a slow operation, to keep the connection open.
        boolean padded = body.length > 0 && Character.isWhitespace(body[0]);
        return PlainXml.parse(
                padded ? text().stripLeading().getBytes(StandardCharsets.UTF_8) : body, root, MAX_ELEMENTS);
    }

    /** Returns a field of an S3 error document, or empty if it is missing or malformed, as in a proxy's error page. */
    Optional<String> findErrorField(String name) {
        try {
            return findXml("Error").flatMap(error -> error.optionalValue(name));
        } catch (FlareException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the body as a document with the given root element, or empty if the body is anything else. */
    public Optional<XmlElement> findXml(String root) {
        try {
            return body.length == 0 ? Optional.empty() : Optional.of(xml(root));
        } catch (FlareException notThatDocument) {
            return Optional.empty();
        }
    }
}
