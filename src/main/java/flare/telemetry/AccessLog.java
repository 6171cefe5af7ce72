package flare.telemetry;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.config.LogSettings;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Writes one line per request, as text or JSON, to the logger {@value #LOGGER}. It shows only the values of query
 * parameters that are known to be harmless, and escapes characters that could end or forge a line.
 */
public final class AccessLog implements Consumer<FinishedRequest> {

    static final String LOGGER = "flare.access";

    /** The parameters that are shown with their values. A list of secret parameters could never be complete. */
    private static final Set<String> HARMLESS = words("""
            after bucket-region continuation-token delimiter encoding-type events fetch-owner id key-marker limit
            list-type marker max-buckets max-keys max-parts max-uploads part-number-marker partNumber ping prefix
            select-type start-after suffix upload-id-marker uploadId version-id-marker versionId wait x-id
            response-cache-control response-content-disposition response-content-encoding response-content-language
            response-content-type response-expires
            X-Amz-Algorithm X-Amz-Date X-Amz-Expires X-Amz-SignedHeaders Expires
            Action DurationSeconds RoleSessionName Version
            group isGroup name policyName status user userOrGroup users
            """);

    /** The parameters that are shown without their values. Any other name may itself be a misplaced secret. */
    private static final Set<String> KNOWN = words("""
            abac accelerate acl analytics annotation attributes changes cors delete encryption flare-class flare-feed
            flare-import flare-replica intelligent-tiering inventory legal-hold lifecycle location logging metadataConfiguration
            metadataTable metrics notification object-lock ownershipControls policy policyStatus publicAccessBlock
            renameObject replication requestPayment restore retention select session tagging torrent uploads versioning
            versions website
            X-Amz-Credential X-Amz-Security-Token X-Amz-Signature AWSAccessKeyId Signature
            accessKey LDAPPassword LDAPUsername RoleArn Token WebIdentityToken
            """);

    private static final Pattern WRONG_SEPARATOR = Pattern.compile("([?;]).*", Pattern.DOTALL);
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\"\\\\]");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LogSettings.Format format;
    private final Consumer<String> lines;

    public AccessLog(LogSettings.Format format) {
        this(format, LoggerFactory.getLogger(LOGGER)::info);
    }

    AccessLog(LogSettings.Format format, Consumer<String> lines) {
        this.format = format;
        this.lines = lines;
    }

    @Override
    public void accept(FinishedRequest request) {
        lines.accept(format == LogSettings.Format.JSON ? json(request) : text(request));
    }

    private static String text(FinishedRequest request) {
        return request.time() + " " + request.remote() + " " + request.id() + " " + request.operation() + " \""
                + request.method() + " " + printable(target(request)) + "\" " + request.status()
                + (request.error().isEmpty() ? "" : " " + request.error()) + " in="
                + request.bytesIn() + " out=" + request.bytesOut() + " ms="
                + request.duration().toMillis();
    }

    private static String json(FinishedRequest request) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("log", "access");
        fields.put("time", request.time().toString());
        fields.put("remote", request.remote());
        fields.put("request", request.id());
        fields.put("operation", request.operation());
        fields.put("method", request.method());
        fields.put("target", target(request));
        fields.put("status", request.status());
        if (!request.error().isEmpty()) {
            fields.put("error", request.error());
        }
        fields.put("bytesIn", request.bytesIn());
        fields.put("bytesOut", request.bytesOut());
        fields.put("millis", request.duration().toMillis());
        try {
            return JSON.writeValueAsString(fields);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Failed to serialize an access log entry as JSON", e);
        }
    }

    private static String target(FinishedRequest request) {
        String[] parts = request.target().split("\\?", 2);
        String path = EmbeddedSecrets.redact(parts[0]);
        return parts.length == 1
                ? path
                : Stream.of(parts[1].split("&", -1))
                        .map(AccessLog::redact)
                        .collect(Collectors.joining("&", path + "?", ""));
    }

    private static String redact(String parameter) {
        String[] parts = parameter.split("=", 2);
        String name = parts[0].toLowerCase(Locale.ROOT);
        if (parameter.isEmpty() || HARMLESS.contains(name)) {
            // A client that uses a wrong separator makes the following parameters a part of this value.
            return EmbeddedSecrets.redact(WRONG_SEPARATOR.matcher(parameter).replaceFirst("$1-"));
        }
        if (!KNOWN.contains(name)) {
            return "-";
        }
        return parts.length == 1 || parts[1].isEmpty() ? parameter : parts[0] + "=-";
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().toLowerCase(Locale.ROOT).split("\\s+", -1));
    }

    private static String printable(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> String.format("%%%02X", (int) found.group().charAt(0)));
    }
}
