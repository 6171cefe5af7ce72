package flare.s3.sts;

import flare.auth.iam.SessionRequest;
import flare.auth.policy.Policy;
import flare.auth.policy.minio.SentPolicy;
import flare.config.MinioBehavior;
import flare.model.BucketInfo.Document;
import flare.model.PercentCode;
import flare.model.user.UserName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parameters of a request to STS. AWS's SDKs send them as a form, and minio-java sends them in the query. Methods
 * throw {@link StsException} for invalid values, and never repeat a value that could be a secret.
 */
public final class StsParameters {

    public static final String DURATION = "DurationSeconds";
    public static final String SESSION_NAME = "RoleSessionName";
    public static final String POLICY = "Policy";
    static final String LDAP_PASSWORD = "LDAPPassword";
    static final String ROLE = "RoleArn";

    static final String ACTION = "Action";
    static final int MAX_POLICY_CHARACTERS = 2048;

    private static final String VERSION = "Version";
    private static final String POLICY_ARNS = "PolicyArns";
    private static final int MAX_PARAMETERS = 256;
    private static final Duration MIN_DURATION = Duration.ofMinutes(15);
    private static final Duration DEFAULT_DURATION = Duration.ofHours(1);
    static final Duration MAX_DURATION = Duration.ofHours(12);
    private static final Duration MAX_MINIO_DURATION = Duration.ofDays(365);
    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");
    private static final Pattern ROLE_ARN = Pattern.compile("arn:[^:]+:iam:[^:]*:[^:]*:(?:role|user)/(?:.*/)?([^/]+)");
    private static final Pattern PRINTABLE_NAME = Pattern.compile("[A-Za-z-]{1,32}");

    private final Map<String, String> values;
    private final MinioBehavior minio;

    private StsParameters(Map<String, String> values, MinioBehavior minio) {
        this.values = values;
        this.minio = minio;
    }

    static StsParameters parse(String rawQuery, byte[] form, MinioBehavior minio) {
        Map<String, String> values = new LinkedHashMap<>();
        String text = rawQuery + "&" + withoutByteOrderMark(new String(form, StandardCharsets.UTF_8));
        String[] pairs = text.split("&", MAX_PARAMETERS + 1);
        if (pairs.length > MAX_PARAMETERS) {
            throw StsException.validation("The request has too many parameters. The limit is " + MAX_PARAMETERS);
        }
        for (String pair : pairs) {
            if (pair.isBlank()) {
                continue;
            }
            String[] parts = pair.split("=", 2);
            String name = PercentCode.decodeQueryLeniently(parts[0]).strip();
            String exact = parts.length < 2 ? "" : PercentCode.decodeQueryLeniently(parts[1]);
            String value = name.equals(LDAP_PASSWORD) ? exact : exact.strip();
            String earlier = values.put(name, value);
            if (earlier != null && !earlier.equals(value)) {
                throw StsException.validation("The parameter " + printable(name) + " has two different values");
            }
        }
        return new StsParameters(values, minio);
    }

    /** Returns a parameter without surrounding white space, which only a password keeps. An empty parameter is treated as absent. */
    public Optional<String> optional(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    public String required(String name) {
        return optional(name).orElseThrow(() -> StsException.validation("The parameter " + name + " is required"));
    }

    /** Parses {@value #DURATION}, {@value #SESSION_NAME} and {@value #POLICY}, all of which are optional. */
    public SessionRequest session() {
        return session(DEFAULT_DURATION);
    }

    SessionRequest session(Duration defaultDuration) {
        Optional<String> name = optional(SESSION_NAME);
        if (name.isPresent() && !SessionRequest.isName(name.get())) {
            throw StsException.validation(SESSION_NAME + " must have 2 to 64 letters, digits and _ + = , . @ -");
        }
        return new SessionRequest(
                optional(DURATION).map(this::parseDuration).orElse(defaultDuration),
                name,
                Optional.ofNullable(values.get(POLICY)).map(this::parsePolicy));
    }

    /** Returns the user that {@value #ROLE} names, or empty if the parameter is missing or cannot name a user. */
    Optional<UserName> role() {
        Matcher parts = ROLE_ARN.matcher(optional(ROLE).orElse(""));
        try {
            return parts.matches() ? Optional.of(new UserName(parts.group(1))) : Optional.empty();
        } catch (IllegalArgumentException invalidName) {
            return Optional.empty();
        }
    }

    /** Rejects unknown parameters, because ignoring one could grant more than the client requested. */
    void requireKnown(StsAction action) {
        values.forEach((name, value) -> {
            String base = name.split("\\.member\\.", 2)[0];
            // The AWS SDK for Java sends an empty list as a parameter without a value.
            boolean emptyList = name.equals(POLICY_ARNS) && value.isEmpty();
            if (name.equals(ACTION)
                    || name.equals(VERSION)
                    || action.parameters().contains(base)
                    || emptyList) {
                return;
            }
            if (base.equals(POLICY_ARNS)) {
                throw StsException.validation(
                        POLICY_ARNS + " is not supported. Send the policy document in the parameter " + POLICY);
            }
            Set<String> known = new TreeSet<>(action.parameters());
            throw StsException.validation(action.name() + " does not support the parameter " + printable(base)
                    + (known.isEmpty() ? "" : ". It accepts " + String.join(", ", known)));
        });
    }

    /** Returns a name for an error message. Text that does not look like a name could be a misplaced secret. */
    static String printable(String name) {
        return PRINTABLE_NAME.matcher(name).matches() ? "'" + name + "'" : "(name not shown)";
    }

    /** Shortens a duration that is too long, because MinIO's SDKs request the lifetime of the provider's token. */
    private Duration parseDuration(String text) {
        // A longer session of a web identity would outlive the account at its provider.
        boolean isLong = minio.has(MinioBehavior.Rule.LONG_SESSIONS)
                && optional(ACTION).orElse("").equals("AssumeRole");
        Duration max = isLong ? MAX_MINIO_DURATION : MAX_DURATION;
        boolean isNumber = SECONDS.matcher(text).matches();
        Duration duration = isNumber ? Duration.ofSeconds(Integer.parseInt(text)) : Duration.ZERO;
        if (duration.compareTo(MIN_DURATION) < 0) {
            throw StsException.validation(DURATION + " must be a whole number from " + MIN_DURATION.toSeconds() + " to "
                    + max.toSeconds() + (isNumber ? ", but is " + text : ""));
        }
        return duration.compareTo(max) > 0 ? max : duration;
    }

    private Document parsePolicy(String text) {
        String json = withoutByteOrderMark(text);
        // An empty policy is usually an unset variable in a script. Ignoring it would grant all permissions.
        if (json.isBlank()) {
            throw StsException.validation(POLICY + " is empty. Send a policy document, or omit the parameter");
        }
        String compact = withoutWhiteSpace(json);
        int characters = compact.codePointCount(0, compact.length());
        byte[] bytes = compact.getBytes(StandardCharsets.UTF_8);
        if (characters > MAX_POLICY_CHARACTERS || bytes.length > SessionRequest.MAX_POLICY_BYTES) {
            throw new StsException(
                    400,
                    "PackedPolicyTooLarge",
                    "The session policy has " + characters + " characters and " + bytes.length
                            + " bytes without white space. The limits are " + MAX_POLICY_CHARACTERS + " characters and "
                            + SessionRequest.MAX_POLICY_BYTES + " bytes");
        }
        // Validate the original text, so that an error has the line and column that the user sees.
        byte[] original = json.getBytes(StandardCharsets.UTF_8);
        if (minio.has(MinioBehavior.Rule.SESSION_POLICIES)) {
            return new Document(SentPolicy.parse(original, true)
                    .toSessionPolicy(SessionRequest.MAX_POLICY_BYTES)
                    .document());
        }
        Policy.ofNewUserPolicy(original);
        return new Document(bytes);
    }

    /** Removes the white space between the tokens of a JSON text. */
    private static String withoutWhiteSpace(String json) {
        StringBuilder compact = new StringBuilder(json.length());
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (inString || " \t\r\n".indexOf(c) < 0) {
                compact.append(c);
            }
            if (c == '"' && !escaped) {
                inString = !inString;
            }
            escaped = c == '\\' && !escaped;
        }
        return compact.toString();
    }

    private static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
