package flare.admin.declare;

import flare.model.change.FeedRetention;
import flare.model.lifecycle.LifecycleRules;
import flare.model.text.Plurals;
import flare.util.Labels;
import flare.util.xml.XmlText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A bucket setting. Converts between its command-line value and its S3 configuration document. */
public enum BucketSetting {
    VERSIONING("on or off"),
    ENCRYPTION("on, kms, kms:KEY or none"),
    CLASS("ssd, hdd or none"),
    LIFECYCLE("a number of days such as 30d, a FILE with rules, or none"),
    OBJECT_LOCK("on, governance:30d, compliance:1y, or no-default"),
    POLICY("a FILE or none"),
    CORS("a FILE or none"),
    TAGS("tags such as team=red,cost=7, or none"),
    OWNERSHIP("BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter"),
    PUBLIC_ACCESS_BLOCK("on or none"),
    CHANGES("the feed's retention, such as 24h (at most 365d), or none"),
    WEBSITE("on, index=index.html,error=404.html, a FILE, or none"),
    NOTIFICATIONS("target=NAME[,events=put,prefix=a/], a FILE, or none"),
    REPLICATION("target=NAME/BUCKET[,prefix=a/], a FILE, or none");

    private static final Pattern DAYS = Pattern.compile("([1-9][0-9]{0,5})d");
    /** Matches a value that was probably meant as an expiration and not as a file name, such as 2w or 30. */
    private static final Pattern DURATION = Pattern.compile("-?[0-9]+(\\.[0-9]+)? ?[a-zA-Z]*");

    private static final Pattern LOCK = Pattern.compile("(governance|compliance):([1-9][0-9]{0,5})([dy])");
    /** Matches a website value that names the pages directly and is therefore not a file name. */
    private static final Pattern WEBSITE_PAGES = Pattern.compile("(?is)on|\\s*(index|error)\\s*=.*");

    private static final List<String> PUBLIC_ACCESS =
            List.of("BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets");

    private final String allowed;

    BucketSetting(String allowed) {
        this.allowed = allowed;
    }

    public String cliName() {
        return Labels.of(this);
    }

    public String allowed() {
        return allowed;
    }

    /** Returns the setting's query parameter in the S3 API. */
    public String subresource() {
        return switch (this) {
            case TAGS -> "tagging";
            case CLASS -> "flare-class";
            case CHANGES -> "flare-feed";
            case NOTIFICATIONS -> "notification";
            case OWNERSHIP -> "ownershipControls";
            case PUBLIC_ACCESS_BLOCK -> "publicAccessBlock";
            default -> cliName();
        };
    }

    /** Returns true if the setting consists of rules that name targets. */
    boolean usesTargets() {
        return this == NOTIFICATIONS || this == REPLICATION;
    }

    boolean acceptsFile() {
        return allowed.contains("FILE");
    }

    public boolean isFileName(String value) {
        return switch (this) {
            case POLICY, CORS -> true;
            case LIFECYCLE ->
                !DAYS.matcher(value).matches() && (!DURATION.matcher(value).matches() || Files.exists(Path.of(value)));
            case WEBSITE -> !WEBSITE_PAGES.matcher(value).matches();
            case NOTIFICATIONS, REPLICATION -> !ShortRule.isShortForm(value);
            default -> false;
        };
    }

    /** Returns true if the value removes the setting. Versioning cannot be removed, and of object lock only the default retention. */
    public boolean isRemovedBy(String value) {
        return this == OBJECT_LOCK
                ? value.equals(StoredSetting.NO_DEFAULT)
                : this != VERSIONING && List.of("none", "off").contains(value);
    }

    /**
     * Builds the S3 document. Throws {@link IllegalArgumentException} for an invalid value. The exception has a message
     * only if the value came from a file, or if the setting {@link #usesTargets}.
     */
    public String document(String value) {
        return switch (this) {
            case VERSIONING -> versioning(value);
            case ENCRYPTION -> encryption(value);
            case CLASS -> diskClass(value);
            case LIFECYCLE -> lifecycle(value);
            case OBJECT_LOCK -> lock(value);
            case POLICY -> value;
            case CORS -> xml("CORSConfiguration", value);
            case TAGS -> tags(value);
            case CHANGES ->
                "<ChangeFeedConfiguration><Retention>"
                        + FeedRetention.parse(value).text() + "</Retention></ChangeFeedConfiguration>";
            case OWNERSHIP ->
                "<OwnershipControls><Rule><ObjectOwnership>" + XmlText.escape(value)
                        + "</ObjectOwnership></Rule></OwnershipControls>";
            case PUBLIC_ACCESS_BLOCK -> publicAccess(value);
            case WEBSITE ->
                WEBSITE_PAGES.matcher(value).matches() ? website(value) : xml("WebsiteConfiguration", value);
            case NOTIFICATIONS -> targetRules(RuleDocuments.NOTIFICATION_ROOT, value);
            case REPLICATION -> targetRules("ReplicationConfiguration", value);
        };
    }

    /** Summarizes the document, if possible as a value that {@code flare bucket set} accepts. */
    public String summarize(String s3Document) {
        return switch (this) {
            case VERSIONING -> firstValue(s3Document, "Status", "off");
            case ENCRYPTION -> summarizeEncryption(s3Document);
            case LIFECYCLE -> summarizeLifecycle(s3Document);
            case OBJECT_LOCK -> summarizeLock(s3Document);
            case CLASS -> firstValue(s3Document, "Class", "?");
            case POLICY -> "set";
            case CORS -> rules(s3Document, "CORSRule");
            case TAGS -> summarizeTags(s3Document);
            case CHANGES -> firstValue(s3Document, "Retention", "?");
            case OWNERSHIP -> firstValue(s3Document, "ObjectOwnership", "?");
            case PUBLIC_ACCESS_BLOCK -> summarizePublicAccess(s3Document);
            case WEBSITE -> summarizeWebsite(s3Document);
            case NOTIFICATIONS, REPLICATION -> RuleDocuments.summarize(this, s3Document);
        };
    }

    private String targetRules(String root, String value) {
        return ShortRule.isShortForm(value) ? RuleDocuments.fromText(this, value) : xml(root, value);
    }

    /** Returns the message for an exception from {@link #document} about a value that is not a file. */
    public String explain(IllegalArgumentException mistake) {
        return usesTargets() ? String.valueOf(mistake.getMessage()) : "expected " + allowed;
    }

    private static String versioning(String value) {
        return "<VersioningConfiguration><Status>" + (isOn(value) ? "Enabled" : "Suspended")
                + "</Status></VersioningConfiguration>";
    }

    private static String encryption(String value) {
        String fields;
        if (value.matches("kms(:[^<&]+)?")) {
            fields = "<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>" + value.replaceFirst("kms:?", "")
                    + "</KMSMasterKeyID>";
        } else if (value.equals("AES256") || isOn(value)) {
            fields = "<SSEAlgorithm>AES256</SSEAlgorithm>";
        } else {
            throw new IllegalArgumentException();
        }
        return "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>" + fields
                + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>";
    }

    private static String summarizeEncryption(String document) {
        String key = firstValue(document, "KMSMasterKeyID", "");
        boolean blocksCustomerKeys = elements(document, "EncryptionType").contains("SSE-C");
        return firstValue(document, "SSEAlgorithm", "?")
                + (key.isEmpty() ? "" : " with the key " + key)
                + (blocksCustomerKeys ? " (SSE-C is blocked)" : "");
    }

    private static String diskClass(String value) {
        if (!value.matches("(?i)ssd|hdd")) {
            throw new IllegalArgumentException();
        }
        return "<DiskClassConfiguration><Class>" + value + "</Class></DiskClassConfiguration>";
    }

    private static String lifecycle(String value) {
        Matcher days = DAYS.matcher(value);
        if (!days.matches() && DURATION.matcher(value).matches()) {
            throw new IllegalArgumentException("expected a list of rules");
        }
        return days.matches()
                ? "<LifecycleConfiguration><Rule><ID>after-" + value
                        + "</ID><Filter/><Status>Enabled</Status><Expiration>" + "<Days>" + days.group(1)
                        + "</Days></Expiration></Rule></LifecycleConfiguration>"
                : xml("LifecycleConfiguration", value);
    }

    private static String summarizeLifecycle(String document) {
        String size = firstValue(document, LifecycleRules.MINIMUM_SIZE_FIELD, LifecycleRules.NO_MINIMUM_SIZE_VALUE);
        return rules(document, "Rule")
                + (size.equals(LifecycleRules.NO_MINIMUM_SIZE_VALUE) ? "" : ", minimum size " + size);
    }

    static String withoutMinimumSize(String lifecycle) {
        return lifecycle.replaceFirst("<(" + LifecycleRules.MINIMUM_SIZE_FIELD + ")>\\w+</\\1>", "");
    }

    private static String lock(String value) {
        Matcher lock = LOCK.matcher(value);
        String unit = lock.matches() && lock.group(3).equals("y") ? "Years" : "Days";
        if (!lock.matches() && !isOn(value)) {
            throw new IllegalArgumentException();
        }
        String rule = lock.matches()
                ? "<Rule><DefaultRetention><Mode>" + lock.group(1).toUpperCase(Locale.ROOT) + "</Mode><" + unit + ">"
                        + lock.group(2) + "</" + unit + "></DefaultRetention></Rule>"
                : "";
        return "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>" + rule
                + "</ObjectLockConfiguration>";
    }

    private static String summarizeLock(String document) {
        List<String> mode = elements(document, "Mode");
        List<String> days = elements(document, "Days");
        return mode.isEmpty()
                ? "on"
                : mode.get(0).toLowerCase(Locale.ROOT) + ":"
                        + (days.isEmpty() ? elements(document, "Years").get(0) + "y" : days.get(0) + "d");
    }

    private static String tags(String value) {
        return tagging(Stream.of(value.split(",", -1))
                .map(tag -> {
                    String[] pair = tag.split("=", 2);
                    if (pair.length < 2 || pair[0].isBlank()) {
                        throw new IllegalArgumentException();
                    }
                    return Map.entry(pair[0].strip(), pair[1].strip());
                })
                .toList());
    }

    static String tagging(List<Map.Entry<String, String>> tags) {
        return tags.stream()
                .map(tag -> "<Tag><Key>" + XmlText.escape(tag.getKey()) + "</Key><Value>"
                        + XmlText.escape(tag.getValue()) + "</Value></Tag>")
                .collect(Collectors.joining("", "<Tagging><TagSet>", "</TagSet></Tagging>"));
    }

    private static String summarizeTags(String document) {
        List<String> keys = elements(document, "Key");
        List<String> values = elements(document, "Value");
        List<String> pairs = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            pairs.add(keys.get(i) + "=" + values.get(i));
        }
        return String.join(",", pairs);
    }

    private static String publicAccess(String value) {
        if (!isOn(value)) {
            throw new IllegalArgumentException();
        }
        return PUBLIC_ACCESS.stream()
                .map(name -> "<" + name + ">true</" + name + ">")
                .collect(Collectors.joining(
                        "", "<PublicAccessBlockConfiguration>", "</PublicAccessBlockConfiguration>"));
    }

    static List<String> publicAccessRestrictions(String document) {
        return PUBLIC_ACCESS.stream()
                .filter(name -> elements(document, name).contains("true"))
                .toList();
    }

    private static String summarizePublicAccess(String document) {
        List<String> on = publicAccessRestrictions(document);
        return on.size() == PUBLIC_ACCESS.size() ? "on" : on.isEmpty() ? "off" : String.join(", ", on);
    }

    private static String website(String value) {
        Map<String, String> pages = new HashMap<>();
        for (String page : value.equalsIgnoreCase("on") ? new String[0] : value.split(",", -1)) {
            if (page.isBlank()) {
                continue;
            }
            String[] pair = page.split("=", 2);
            String kind = pair[0].strip().toLowerCase(Locale.ROOT);
            if (pair.length < 2 || !List.of("index", "error").contains(kind) || pages.containsKey(kind)) {
                throw new IllegalArgumentException();
            }
            // Users often write a page as a URL path, but the configuration needs a key.
            pages.put(kind, XmlText.escape(pair[1].strip().replaceFirst("^/", "")));
        }
        String error = pages.get("error");
        return "<WebsiteConfiguration><IndexDocument><Suffix>" + pages.getOrDefault("index", "index.html")
                + "</Suffix></IndexDocument>"
                + (error == null ? "" : "<ErrorDocument><Key>" + error + "</Key></ErrorDocument>")
                + "</WebsiteConfiguration>";
    }

    private static String summarizeWebsite(String document) {
        List<String> index = elements(document, "Suffix");
        if (index.isEmpty()) {
            return "redirects to " + firstValue(document, "HostName", "?");
        }
        List<String> error = elements(document, "Key");
        return "index=" + index.get(0)
                + (error.isEmpty() ? "" : ",error=" + error.get(0))
                + (elements(document, "RoutingRule").isEmpty() ? "" : " (" + rules(document, "RoutingRule") + ")");
    }

    private static String rules(String document, String element) {
        return Plurals.count(elements(document, element).size(), "rule");
    }

    private static boolean isOn(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "on", "enabled", "true" -> true;
            case "off", "suspended", "disabled", "false" -> false;
            default -> throw new IllegalArgumentException();
        };
    }

    /** Returns XML unchanged, and converts the AWS CLI's JSON to XML. */
    private static String xml(String root, String text) {
        return text.stripLeading().startsWith("<") ? text : AwsJson.toXml(root, text);
    }

    private static String firstValue(String document, String element, String otherwise) {
        return elements(document, element).stream()
                .findFirst()
                .map(word -> word.equals("Enabled") ? "on" : word.equals("Suspended") ? "off" : word)
                .orElse(otherwise);
    }

    /**
     * Returns the text of all elements with this name. A regex suffices because the server writes no comments or CDATA.
     */
    static List<String> elements(String document, String element) {
        Pattern pattern = Pattern.compile("<" + element + ">(.*?)</" + element + ">", Pattern.DOTALL);
        return pattern.matcher(document)
                .results()
                .map(match -> match.group(1)
                        .replace("&lt;", "<")
                        .replace("&gt;", ">")
                        .replace("&quot;", "\"")
                        .replace("&amp;", "&"))
                .toList();
    }
}
