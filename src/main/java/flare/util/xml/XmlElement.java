package flare.util.xml;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.text.SyntaxErrors;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.xml.namespace.QName;
import javax.xml.stream.Location;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/**
 * An element of an XML document from a client. As in S3, namespaces are ignored. DTDs and custom entities are rejected,
 * and the depth and element count are limited. The caller must limit the size in bytes.
 *
 * <p>An element holds either text or child elements. An accessor throws MALFORMED_XML if the element holds the other
 * kind of content, because silently dropping content could change the meaning. For example,
 * {@code <Filter>logs/</Filter>} must not be read as an empty filter, which matches all objects.
 */
public final class XmlElement {

    /** Limits on nesting and element count. A DeleteObjects request with 1,000 keys has about 4,000 elements. */
    public static final int MAX_DEPTH = 32;

    static final int MAX_ELEMENTS = 12_000;

    private static final int MAX_ESCAPED_CHARACTERS = 50_000_000;

    private static final XMLInputFactory FACTORY = factory();

    private static final int MAX_QUOTED_CHARACTERS = 40;

    private final String name;
    private final String text;
    private final List<XmlElement> children;

    XmlElement(String name, String text, List<XmlElement> children) {
        this.name = name;
        this.text = text;
        this.children = List.copyOf(children);
    }

    private static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, true);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        // The JDK counts each escaped character, such as &amp;, toward these limits. Their default is only 100,000.
        factory.setProperty("jdk.xml.maxGeneralEntitySizeLimit", MAX_ESCAPED_CHARACTERS);
        factory.setProperty("jdk.xml.totalEntitySizeLimit", MAX_ESCAPED_CHARACTERS);
        return factory;
    }

    /** Parses a UTF-8 document with the given root element. Throws MALFORMED_XML if it is invalid or too complex. */
    public static XmlElement parse(byte[] document, String root) {
        return parse(document, root, MAX_ELEMENTS);
    }

    public static XmlElement parse(byte[] document, String root, int maxElements) {
        requireUtf8(document);
        try {
            XMLStreamReader reader = FACTORY.createXMLStreamReader(new ByteArrayInputStream(document), "UTF-8");
            try {
                return new Parser(reader, maxElements).document(root);
            } finally {
                reader.close();
            }
        } catch (XMLStreamException e) {
            throw malformed(
                    "The document is not well-formed XML" + position(e.getLocation()) + ": "
                            + SyntaxErrors.xml(e.getMessage()),
                    e);
        } catch (FlareException error) {
            throw error;
        } catch (RuntimeException e) {
            // For some DTD errors, the JDK parser throws MissingResourceException because it has no error text.
            throw malformed("The document is not well-formed XML", e);
        }
    }

    public static XmlElement of(String name, String text) {
        return new XmlElement(name, text, List.of());
    }

    /** Returns an element with the same name and text, and other children. */
    public XmlElement withChildren(List<XmlElement> others) {
        return new XmlElement(name, text, others);
    }

    public String name() {
        return name;
    }

    public boolean hasChildren() {
        return !children.isEmpty();
    }

    /** Returns the text, including surrounding white space. Throws MALFORMED_XML if the element has children. */
    public String text() {
        if (hasChildren()) {
            throw malformed(
                    "The element " + name + " must contain text, but contains the element " + children.get(0).name);
        }
        return text;
    }

    /** Returns the child elements. Throws MALFORMED_XML if the element has text other than white space. */
    public List<XmlElement> children() {
        requireNoText();
        return children;
    }

    /** Returns the child with this name, if any. Throws MALFORMED_XML if there are several. */
    public Optional<XmlElement> child(String childName) {
        List<XmlElement> found = all(childName);
        if (found.size() > 1) {
            throw malformed(name + " must have at most one " + childName + " element, but has " + found.size());
        }
        return found.stream().findFirst();
    }

    /** Returns the child with this name. Throws MALFORMED_XML unless there is exactly one. */
    public XmlElement only(String childName) {
        return child(childName).orElseThrow(() -> malformed(name + " is missing the required element " + childName));
    }

    public String value(String childName) {
        return only(childName).text().strip();
    }

    public Optional<String> optionalValue(String childName) {
        return child(childName).map(child -> child.text().strip());
    }

    public List<XmlElement> all(String childName) {
        return children().stream().filter(child -> child.name.equals(childName)).toList();
    }

    /** Throws MALFORMED_XML if this element has a child whose name is not in {@code names}. Returns this element. */
    public XmlElement allowOnly(String... names) {
        List<String> known = List.of(names);
        for (XmlElement child : children()) {
            if (!known.contains(child.name)) {
                throw malformed(
                        "Unknown element " + child.name + " in " + name + "; expected " + String.join(", ", known));
            }
        }
        return this;
    }

    public static FlareException malformed(String message) {
        return new FlareException(Fault.MALFORMED_XML, message);
    }

    public static FlareException malformed(String message, Throwable cause) {
        return new FlareException(Fault.MALFORMED_XML, message, cause);
    }

    /**
     * Rejects any text other than white space. No-break spaces count as white space, because examples copied from web
     * pages are often indented with them.
     */
    private void requireNoText() {
        if (!text.isEmpty() && !text.chars().allMatch(c -> Character.isWhitespace(c) || Character.isSpaceChar(c))) {
            String quoted = text.strip()
                    .codePoints()
                    .limit(MAX_QUOTED_CHARACTERS)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            throw malformed(
                    "The element " + name + " must contain only elements, but contains the text '" + quoted + "'");
        }
    }

    private static void requireUtf8(byte[] document) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(document));
        } catch (CharacterCodingException e) {
            throw malformed("The document is not valid UTF-8", e);
        }
    }

    private static String position(@Nullable Location at) {
        return at == null || at.getLineNumber() < 1
                ? ""
                : " at line " + at.getLineNumber() + ", column " + at.getColumnNumber();
    }

    /** A single-pass recursive parser. The depth limit bounds the recursion. */
    private static final class Parser {

        private final XMLStreamReader reader;
        private final int maxElements;
        private int elements;

        Parser(XMLStreamReader reader, int maxElements) {
            this.reader = reader;
            this.maxElements = maxElements;
        }

        XmlElement document(String root) throws XMLStreamException {
            while (reader.hasNext()) {
                int event = reader.next();
                if (event == XMLStreamConstants.DTD) {
                    throw malformed("A document type declaration is not allowed");
                }
                if (event == XMLStreamConstants.START_ELEMENT) {
                    if (!reader.getLocalName().equals(root)) {
                        throw malformed("The root element must be " + root + ", but is " + reader.getLocalName());
                    }
                    XmlElement parsed = element(1);
                    while (reader.hasNext()) {
                        reader.next();
                    }
                    return parsed;
                }
            }
            throw malformed("The document is empty");
        }

        private XmlElement element(int depth) throws XMLStreamException {
            if (depth > MAX_DEPTH || ++elements > maxElements) {
                throw malformed("The document has more than " + maxElements + " elements or " + MAX_DEPTH
                        + " levels of nesting");
            }
            String name = reader.getLocalName();
            rejectAttributes(name);
            StringBuilder text = new StringBuilder();
            List<XmlElement> children = new ArrayList<>();
            while (true) {
                switch (reader.next()) {
                    case XMLStreamConstants.START_ELEMENT -> children.add(element(depth + 1));
                    case XMLStreamConstants.END_ELEMENT -> {
                        return new XmlElement(name, text.toString(), children);
                    }
                    case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
                        text.append(reader.getText());
                    case XMLStreamConstants.COMMENT, XMLStreamConstants.PROCESSING_INSTRUCTION -> {}
                    default -> throw malformed("The element " + name + " contains an undefined entity");
                }
            }
        }

        /**
         * Rejects attributes, because S3 documents never carry data in them. Attributes with a namespace, such as
         * {@code xsi:type}, are allowed because they only describe the schema. Grantee may have any attribute, because
         * some clients write its type without the namespace.
         */
        private void rejectAttributes(String name) {
            for (int i = 0; i < reader.getAttributeCount(); i++) {
                QName attribute = reader.getAttributeName(i);
                if (attribute.getNamespaceURI().isEmpty() && !name.equals("Grantee")) {
                    throw malformed("The element " + name + " must not have the attribute " + attribute.getLocalPart()
                            + ". Write values as elements");
                }
            }
        }
    }
}
