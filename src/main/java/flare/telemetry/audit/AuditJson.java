package flare.telemetry.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import flare.telemetry.EmbeddedSecrets;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Renders the fields of an entry as a JSON object in ASCII, so that no text can end a line or control a terminal. */
final class AuditJson {

    /** The limit of a text value. It fits the path of the longest object key. */
    static final int MAX_TEXT_LENGTH = 4096;

    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private AuditJson() {}

    static String render(Map<AuditField, Object> fields) {
        return render(fields, Map.of());
    }

    /** @param details further members, each a text or a long */
    static String render(Map<AuditField, Object> fields, Map<String, Object> details) {
        AuditApi api = (AuditApi) Objects.requireNonNull(fields.get(AuditField.API));
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            out.writeStartObject();
            for (Map.Entry<AuditField, Object> field :
                    UnknownKeys.redact(api, fields).entrySet()) {
                if (field.getKey() == AuditField.QUERY) {
                    writeQuery(out, api, (String) field.getValue());
                } else {
                    write(out, field.getKey().jsonName, field.getValue());
                }
            }
            for (Map.Entry<String, Object> detail : details.entrySet()) {
                write(out, detail.getKey(), detail.getValue());
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot render an audit entry as JSON", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, String name, Object value) throws IOException {
        switch (value) {
            case Long number -> out.writeNumberField(name, number);
            case Boolean flag -> out.writeBooleanField(name, flag);
            case AuditApi api -> out.writeStringField(name, api.jsonName);
            case Supplier<?> late -> writeText(out, name, (String) late.get());
            case List<?> objects -> {
                out.writeArrayFieldStart(name);
                for (Object object : objects) {
                    writeObject(out, (AuditEntry.DeletedObject) object);
                }
                out.writeEndArray();
            }
            default -> writeText(out, name, (String) value);
        }
    }

    private static void writeObject(JsonGenerator out, AuditEntry.DeletedObject object) throws IOException {
        out.writeStartObject();
        writeText(out, "key", object.key());
        writeText(out, "versionId", object.versionId());
        writeText(out, "deleteMarkerVersionId", object.deleteMarkerVersionId());
        writeText(out, "error", object.error());
        out.writeEndObject();
    }

    /** Joins the values of a repeated parameter, so that a decoy cannot hide the value that the server has used. */
    private static void writeQuery(JsonGenerator out, AuditApi api, String rawQuery) throws IOException {
        Map<String, String> shown = new LinkedHashMap<>();
        for (String parameter : rawQuery.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            String name = decode(parts[0]);
            if (parts.length == 2 && !parts[1].isEmpty() && api.shownParameters.contains(name)) {
                shown.merge(name, decode(parts[1]), (first, next) -> first + "," + next);
            }
        }
        if (!shown.isEmpty()) {
            out.writeObjectFieldStart(AuditField.QUERY.jsonName);
            for (Map.Entry<String, String> parameter : shown.entrySet()) {
                writeText(out, parameter.getKey(), parameter.getValue());
            }
            out.writeEndObject();
        }
    }

    private static String decode(String raw) {
        try {
            return URLDecoder.decode(raw, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return raw;
        }
    }

    private static void writeText(JsonGenerator out, String name, String text) throws IOException {
        if (text.isEmpty()) {
            return;
        }
        String safe = EmbeddedSecrets.redact(text);
        out.writeStringField(name, safe.length() > MAX_TEXT_LENGTH ? safe.substring(0, MAX_TEXT_LENGTH) + "..." : safe);
    }
}
