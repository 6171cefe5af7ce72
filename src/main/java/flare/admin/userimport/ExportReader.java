package flare.admin.userimport;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import flare.admin.json.user.UserImportRequest;
import flare.admin.userimport.IamExport.Group;
import flare.admin.userimport.IamExport.Secret;
import flare.admin.userimport.IamExport.ServiceAccount;
import flare.admin.userimport.IamExport.User;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.util.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Reads the zip file of MinIO's IAM export in memory. An incomplete export is rejected, because a missing file could hide
 * a policy that denies access. Error messages never quote the content, which includes secret keys.
 */
final class ExportReader {

    static final int MAX_UNPACKED_BYTES = 16 * 1024 * 1024;
    static final int MAX_RECORD_BYTES = 1024 * 1024;
    static final int MAX_RECORDS_PER_FILE = 50_000;

    private static final String DIRECTORY = "iam-assets/";
    private static final String EXTERNAL_MAPPINGS = "stsuser_mappings.json";
    private static final String REMEDY = ". Create it again with 'mc admin cluster iam export'";
    private static final List<String> EXTERNAL_CLAIMS = List.of("ldapUser", "sub", "iss", "roleArn");

    private final Map<String, byte[]> files;
    private boolean omitsExpiry;

    private ExportReader(Map<String, byte[]> files) {
        this.files = files;
    }

    /** Throws {@link FlareException} with INVALID_ARGUMENT if the file is damaged, incomplete or too large. */
    static IamExport read(byte[] zip) {
        ExportReader reader = new ExportReader(unpack(zip));
        return new IamExport(
                reader.records("users.json", user -> new User(secret(user), isEnabled(user))),
                reader.records("svcaccts.json", reader::serviceAccount),
                reader.records("groups.json", ExportReader::group),
                reader.records("policies.json", Json::bytes),
                reader.records("user_mappings.json", ExportReader::policyNames),
                reader.records("group_mappings.json", ExportReader::policyNames),
                reader.files.containsKey(EXTERNAL_MAPPINGS)
                        ? reader.records(EXTERNAL_MAPPINGS, ExportReader::policyNames)
                        : Map.of(),
                reader.omitsExpiry);
    }

    /** Accepts the directory at any depth, because people unpack the export and pack it again. */
    private static Map<String, byte[]> unpack(byte[] zip) {
        if (zip.length > UserImportRequest.MAX_EXPORT_BYTES) {
            throw invalid("The export is larger than " + size(UserImportRequest.MAX_EXPORT_BYTES));
        }
        Map<String, byte[]> files = new HashMap<>();
        int remaining = MAX_UNPACKED_BYTES;
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                byte[] content = in.readNBytes(remaining + 1);
                remaining -= content.length;
                if (remaining < 0) {
                    throw invalid("The export is larger than " + size(MAX_UNPACKED_BYTES) + " after decompression");
                }
                String path = entry.getName().replace('\\', '/');
                int nameStart = path.lastIndexOf('/') + 1;
                boolean isAsset = path.substring(0, nameStart).endsWith(DIRECTORY) && path.endsWith(".json");
                if (isAsset && files.put(path.substring(nameStart), content) != null) {
                    throw invalid("The zip file contains more than one export" + REMEDY);
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new FlareException(Fault.INVALID_ARGUMENT, "The zip file is damaged or incomplete" + REMEDY, e);
        }
        if (files.isEmpty()) {
            throw invalid("The file is not a zip file with the directory " + DIRECTORY + REMEDY);
        }
        return files;
    }

    /** Converts one record at a time, because the tree of a whole file would be many times larger than its text. */
    private <T> Map<String, T> records(String name, Function<JsonNode, T> convert) {
        String file = DIRECTORY + name;
        byte[] json = files.remove(name);
        if (json == null) {
            throw invalid("The export is incomplete: it has no " + file + REMEDY);
        }
        Map<String, T> records = new TreeMap<>();
        try (JsonParser parser = Json.mapper().createParser(json)) {
            parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
            JsonToken first = parser.nextToken();
            while (first == JsonToken.START_OBJECT && parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                if (records.size() == MAX_RECORDS_PER_FILE) {
                    throw invalid(file + " has more than " + MAX_RECORDS_PER_FILE + " entries, which is the limit");
                }
                try {
                    records.put(key, convert.apply(nextRecord(parser)));
                } catch (IllegalArgumentException e) {
                    throw invalid("Invalid entry '" + Report.printable(key) + "' in " + file + ": " + e.getMessage());
                }
            }
            if ((first != JsonToken.START_OBJECT && first != JsonToken.VALUE_NULL) || parser.nextToken() != null) {
                throw invalid(file + " must contain one JSON object" + REMEDY);
            }
        } catch (IOException e) {
            // The exception is dropped because its message might quote a secret key.
            throw invalid(file + " is not valid JSON" + position(e)
                    + ". Check for trailing commas and duplicate names, or export again");
        }
        return records;
    }

    private static JsonNode nextRecord(JsonParser parser) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("it must be a JSON object");
        }
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator copy = Json.mapper().createGenerator(text)) {
            copy.copyCurrentStructure(parser);
        }
        if (text.size() > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException("it is larger than " + size(MAX_RECORD_BYTES));
        }
        return Json.mapper().readTree(text.toByteArray());
    }

    private ServiceAccount serviceAccount(JsonNode account) {
        omitsExpiry |= !account.has("expiration");
        return new ServiceAccount(
                secret(account),
                isEnabled(account),
                text(account, "parent"),
                EXTERNAL_CLAIMS.stream().anyMatch(account.path("claims")::has),
                Optional.of(account.path("claims"))
                        .filter(claims -> claims.has("ldapUser"))
                        .map(claims -> text(claims, "ldapUsername")),
                text(account, "name"),
                expiry(text(account, "expiration")),
                Optional.of(account.path("sessionPolicy"))
                        .filter(policy -> !isBlank(policy))
                        .map(Json::bytes));
    }

    /** MinIO ignores a policy without a version and statements. An empty list of statements denies everything. */
    private static boolean isBlank(JsonNode policy) {
        return policy.isMissingNode()
                || policy.isNull()
                || (policy.isObject()
                        && policy.valueStream().allMatch(value -> value.isNull() || "".equals(value.textValue())));
    }

    /** MinIO writes the year 1970 or the year 1 for a key that never expires. */
    private static Optional<Instant> expiry(String time) {
        try {
            return time.isEmpty()
                    ? Optional.empty()
                    : Optional.of(OffsetDateTime.parse(time).toInstant()).filter(Instant.EPOCH::isBefore);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("expiration must be a time such as 2035-01-31T18:00:00Z", e);
        }
    }

    private static Group group(JsonNode group) {
        JsonNode members = group.path("members");
        boolean isList = members.isArray() && members.valueStream().allMatch(JsonNode::isTextual);
        if (!isList && group.hasNonNull("members")) {
            throw new IllegalArgumentException("members must be a list of names");
        }
        return new Group(members.valueStream().map(JsonNode::asText).toList(), isEnabled(group));
    }

    private static List<String> policyNames(JsonNode mapping) {
        return Stream.of(text(mapping, "policy").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Secret secret(JsonNode account) {
        return new Secret(text(account, "secretKey"));
    }

    private static boolean isEnabled(JsonNode entry) {
        return switch (text(entry, "status")) {
            case "enabled", "on", "" -> true;
            case "disabled", "off" -> false;
            default -> throw new IllegalArgumentException("status must be enabled or disabled");
        };
    }

    /** Returns an empty text for a missing field. */
    private static String text(JsonNode entry, String field) {
        if (entry.hasNonNull(field) && !entry.path(field).isTextual()) {
            throw new IllegalArgumentException(field + " must be a string");
        }
        return entry.hasNonNull(field) ? entry.path(field).asText() : "";
    }

    private static String position(IOException failure) {
        JsonLocation at = failure instanceof JsonProcessingException syntax ? syntax.getLocation() : null;
        return at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    private static String size(int bytes) {
        return new ByteSize(bytes).format();
    }

    private static FlareException invalid(String message) {
        return new FlareException(Fault.INVALID_ARGUMENT, message);
    }
}
