package flare.s3.wire;

import flare.model.Checksum;
import flare.model.PercentCode;
import flare.s3.wire.Owners.Owner;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Writes the XML of S3 responses. Characters that XML 1.0 forbids are replaced by U+FFFD, so that errors and other
 * responses that repeat a part of the request can be parsed. Listed keys are never changed ({@link #key}).
 */
public final class XmlWriter {

    private static final String NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/";
    private static final String SCHEMA_INSTANCE = "http://www.w3.org/2001/XMLSchema-instance";
    private static final XMLOutputFactory FACTORY = XMLOutputFactory.newDefaultFactory();
    private static final DateTimeFormatter ISO_SECONDS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss'.000Z'", Locale.ROOT);

    private static final DateTimeFormatter ISO_MILLIS =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);

    private final StringWriter text = new StringWriter();
    private final XMLStreamWriter xml;

    private XmlWriter() throws XMLStreamException {
        this.xml = FACTORY.createXMLStreamWriter(text);
    }

    public static byte[] document(Consumer<XmlWriter> content) {
        try {
            XmlWriter out = new XmlWriter();
            out.xml.writeStartDocument("UTF-8", "1.0");
            content.accept(out);
            out.xml.writeEndDocument();
            out.xml.close();
            return out.text.toString().getBytes(StandardCharsets.UTF_8);
        } catch (XMLStreamException e) {
            throw writeFailed(e);
        }
    }

    /** Returns a document whose root element is in S3's namespace. */
    public static byte[] document(String root, Consumer<XmlWriter> content) {
        return document(root, NAMESPACE, content);
    }

    public static byte[] document(String root, String namespace, Consumer<XmlWriter> content) {
        return document(out -> {
            out.open(root);
            write(() -> out.xml.writeDefaultNamespace(namespace));
            content.accept(out);
        });
    }

    private interface Step {
        void run() throws XMLStreamException;
    }

    private static void write(Step step) {
        try {
            step.run();
        } catch (XMLStreamException e) {
            throw writeFailed(e);
        }
    }

    private static IllegalStateException writeFailed(XMLStreamException e) {
        return new IllegalStateException("Failed to write an XML document to an in-memory buffer", e);
    }

    public void open(String name) {
        write(() -> xml.writeStartElement(name));
    }

    public void close() {
        write(xml::writeEndElement);
    }

    public void element(String name, String value) {
        open(name);
        characters(value);
        close();
    }

    /**
     * Writes a key, prefix or marker that the client will use in later requests. A changed marker would make it skip
     * objects, so forbidden characters become character references, as in S3. A client whose parser rejects them must
     * use {@code encoding-type=url}.
     */
    public void key(String name, String value) {
        open(name);
        characters(value, true);
        close();
    }

    public void grantee(String type) {
        open("Grantee");
        write(() -> xml.writeNamespace("xsi", SCHEMA_INSTANCE));
        write(() -> xml.writeAttribute("xsi", SCHEMA_INSTANCE, "type", type));
    }

    public void etag(String etag) {
        element("ETag", "\"" + etag + "\"");
    }

    public void checksum(Optional<Checksum> checksum) {
        checksum.ifPresent(this::checksumValue);
        checksum.ifPresent(value -> element("ChecksumType", value.type().name()));
    }

    public void checksumValue(Checksum checksum) {
        element("Checksum" + checksum.algorithm().name(), checksum.value());
    }

    public void tag(String key, String value) {
        open("Tag");
        element("Key", key);
        element("Value", value);
        close();
    }

    public void owner(Owner owner) {
        person("Owner", owner);
    }

    public void person(String role, Owner owner) {
        open(role);
        element("ID", owner.id());
        owner.displayName().ifPresent(name -> element("DisplayName", name));
        close();
    }

    public void commonPrefixes(List<byte[]> prefixes, UnaryOperator<String> encode) {
        for (byte[] prefix : prefixes) {
            open("CommonPrefixes");
            key("Prefix", encode.apply(new String(prefix, StandardCharsets.UTF_8)));
            close();
        }
    }

    public static UnaryOperator<String> encoder(boolean urlEncoded) {
        return urlEncoded ? PercentCode::encodePath : UnaryOperator.identity();
    }

    /** Formats a time in whole seconds, as S3 does, so that listings agree with the Last-Modified header. */
    public static String iso(Instant instant) {
        return ISO_SECONDS.format(instant.atOffset(ZoneOffset.UTC));
    }

    public static String isoWithMillis(Instant instant) {
        return ISO_MILLIS.format(instant.atOffset(ZoneOffset.UTC));
    }

    void characters(String value) {
        characters(value, false);
    }

    /** Writes text. A carriage return is escaped, because parsers would convert it to a line feed. */
    private void characters(String value, boolean exact) {
        write(() -> {
            StringBuilder safe = new StringBuilder(value.length());
            for (int i = 0; i < value.length(); ) {
                int c = value.codePointAt(i);
                i += Character.charCount(c);
                if (c == '\r' || (exact && !isXmlCharacter(c))) {
                    xml.writeCharacters(safe.toString());
                    safe.setLength(0);
                    xml.writeEntityRef(c == '\r' ? "#13" : "#x" + Integer.toHexString(c));
                } else {
                    safe.appendCodePoint(isXmlCharacter(c) ? c : 0xFFFD);
                }
            }
            xml.writeCharacters(safe.toString());
        });
    }

    /** Returns true if <a href="https://www.w3.org/TR/xml/#charsets">XML 1.0</a> allows the character. */
    private static boolean isXmlCharacter(int c) {
        return c == '\t' || c == '\n' || (c >= 0x20 && c <= 0xD7FF) || (c >= 0xE000 && c <= 0xFFFD) || c >= 0x10000;
    }
}
