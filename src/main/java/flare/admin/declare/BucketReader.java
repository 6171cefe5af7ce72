package flare.admin.declare;

import static java.nio.charset.StandardCharsets.UTF_8;

import flare.admin.history.HistoryAdministration;
import flare.auth.policy.Policy;
import flare.config.document.HoconNode;
import flare.model.BucketName;
import flare.model.ByteSize;
import flare.model.Quota;
import flare.model.prefix.PrefixRule;
import flare.s3.LocalClient;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the buckets of a declaration. Their settings have the values of {@code flare bucket set}. */
record BucketReader(Values values) {

    private static final String PUBLIC = "public";
    private static final String QUOTA = "quota";
    private static final String HISTORY = "history";
    private static final String PREFIXES = "prefixes";
    private static final String KEEP = "keep";
    private static final String MAX_BYTES = "max-bytes";
    private static final String MAX_OBJECTS = "max-objects";
    private static final List<String> KEYS = Stream.concat(
                    Stream.of(PUBLIC, QUOTA, HISTORY, PREFIXES),
                    Stream.of(BucketSetting.values()).map(BucketSetting::cliName))
            .sorted()
            .toList();

    Declaration.Bucket read(String written, HoconNode node) {
        Map<String, HoconNode> fields = node.fields(KEYS, "Put double quotes around a bucket name that contains a dot");
        BucketName name = Values.checked(node, () -> new BucketName(written));
        Map<BucketSetting, Optional<String>> settings = new EnumMap<>(BucketSetting.class);
        for (BucketSetting setting : BucketSetting.values()) {
            HoconNode value = fields.get(setting.cliName());
            if (value != null) {
                settings.put(
                        setting,
                        document(setting, value)
                                .map(text -> normalize(name, setting, text, value))
                                .filter(text -> setting != BucketSetting.NOTIFICATIONS
                                        || !RuleDocuments.parseArns(text).isEmpty()));
            }
        }
        for (BucketSetting setting : List.of(BucketSetting.OBJECT_LOCK, BucketSetting.REPLICATION)) {
            boolean isLock = setting == BucketSetting.OBJECT_LOCK && settings.containsKey(setting);
            if (isLock || settings.getOrDefault(setting, Optional.empty()).isPresent()) {
                requireVersioning(
                        name, setting, settings, fields.getOrDefault(BucketSetting.VERSIONING.cliName(), node));
            }
        }
        Declaration.Bucket bucket = new Declaration.Bucket(
                name,
                settings,
                Optional.ofNullable(fields.get(PUBLIC)).map(HoconNode::isTrue),
                Optional.ofNullable(fields.get(QUOTA)).map(BucketReader::quota),
                Optional.ofNullable(fields.get(HISTORY)).map(BucketReader::history),
                Optional.ofNullable(fields.get(PREFIXES)).map(BucketReader::prefixes));
        rejectContradictoryAccess(bucket, fields);
        return bucket;
    }

    /** Returns the setting's S3 document, or empty if the value removes the setting. */
    private Optional<String> document(BucketSetting setting, HoconNode node) {
        if (setting == BucketSetting.TAGS && node.isBlock()) {
            List<Map.Entry<String, String>> tags = node.entries().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .map(tag -> Map.entry(tag.getKey(), tag.getValue().text()))
                    .toList();
            return tags.isEmpty() ? Optional.empty() : Optional.of(BucketSetting.tagging(tags));
        }
        if (setting.usesTargets() && (node.isList() || isShortRule(node))) {
            List<HoconNode> rules = node.isList() ? node.elements() : List.of(node);
            return rules.isEmpty() ? Optional.empty() : Optional.of(RuleDocuments.fromNodes(setting, rules));
        }
        if (setting.acceptsFile() && (node.isBlock() || node.isList() || Values.isDocumentText(node.text()))) {
            return Optional.of(fromDocument(setting, node));
        }
        String value = word(node);
        if (setting.isRemovedBy(value)) {
            return Optional.empty();
        }
        if (Values.checked(node, () -> setting.isFileName(value))) {
            return Optional.of(fromDocument(setting, node));
        }
        try {
            return Optional.of(setting.document(value));
        } catch (IllegalArgumentException e) {
            throw node.mistake("invalid value '" + node.text() + "': " + setting.explain(e));
        }
    }

    /** Returns true for a rule in the short form. Its keys are lower case, unlike those of an S3 document. */
    private static boolean isShortRule(HoconNode node) {
        return node.isBlock() && node.entries().keySet().stream().anyMatch(key -> key.matches("(?!file$)[a-z].*"));
    }

    private String fromDocument(BucketSetting setting, HoconNode node) {
        String text = values.document(node);
        return Values.checked(node, () -> setting.document(text));
    }

    /** Accepts booleans, because YAML tools turn {@code on} and {@code off} into them. */
    private static String word(HoconNode node) {
        return switch (node.text()) {
            case "true" -> "on";
            case "false" -> "off";
            default -> node.text().strip();
        };
    }

    private static String normalize(BucketName bucket, BucketSetting setting, String document, HoconNode node) {
        return Values.checked(node, () -> LocalClient.normalizeConfig(bucket, setting.subresource(), document));
    }

    /** Adds the versioning that object lock and replication need. */
    private static void requireVersioning(
            BucketName bucket, BucketSetting dependent, Map<BucketSetting, Optional<String>> settings, HoconNode node) {
        BucketSetting versioning = BucketSetting.VERSIONING;
        Optional<String> on = Optional.of(normalize(bucket, versioning, versioning.document("on"), node));
        if (!settings.computeIfAbsent(versioning, unnamed -> on).equals(on)) {
            throw node.mistake(
                    dependent.cliName() + " needs versioning. Set versioning to on, or remove " + dependent.cliName());
        }
    }

    private static void rejectContradictoryAccess(Declaration.Bucket bucket, Map<String, HoconNode> fields) {
        boolean hasPublicPolicy = bucket.document(BucketSetting.POLICY)
                .filter(json ->
                        Policy.ofBucket(json.getBytes(UTF_8), bucket.name()).isPublic())
                .isPresent();
        if (hasPublicPolicy && bucket.publicRead().equals(Optional.of(false))) {
            throw Objects.requireNonNull(fields.get(PUBLIC))
                    .mistake("the bucket's policy allows public access. Remove this key, or change the policy");
        }
        BucketSetting block = BucketSetting.PUBLIC_ACCESS_BLOCK;
        boolean blocked = bucket.document(block).isPresent();
        if (blocked && (hasPublicPolicy || bucket.publicRead().orElse(false))) {
            throw Objects.requireNonNull(fields.get(block.cliName()))
                    .mistake("the bucket is also declared as public. Remove one of the two settings");
        }
    }

    private static DeclaredQuota quota(HoconNode node) {
        if (!node.isBlock() && isNone(node)) {
            return new DeclaredQuota(Quota.NONE, false, false);
        }
        Map<String, HoconNode> limits =
                node.isBlock() ? node.fields(List.of(MAX_BYTES, MAX_OBJECTS)) : Map.of(MAX_BYTES, node);
        Optional<HoconNode> bytes = Optional.ofNullable(limits.get(MAX_BYTES));
        Optional<HoconNode> objects = Optional.ofNullable(limits.get(MAX_OBJECTS));
        Optional<Long> maxBytes = bytes.filter(limit -> !isNone(limit)).map(BucketReader::size);
        Optional<Long> maxObjects = objects.filter(limit -> !isNone(limit)).map(BucketReader::count);
        return new DeclaredQuota(
                Values.checked(node, () -> new Quota(maxBytes, maxObjects)), bytes.isEmpty(), objects.isEmpty());
    }

    private static DeclaredPrefixes prefixes(HoconNode node) {
        DeclaredQuota kept = new DeclaredQuota(Quota.NONE, true, true);
        Map<String, DeclaredQuota> quotas = new TreeMap<>();
        if (node.isBlock()) {
            node.entries()
                    .forEach((pattern, value) -> quotas.put(
                            pattern,
                            Optional.ofNullable(value.fields(List.of(QUOTA)).get(QUOTA))
                                    .map(BucketReader::quota)
                                    .orElse(kept)));
        } else if (node.isList()) {
            node.elements().forEach(pattern -> quotas.put(pattern.text(), kept));
        } else {
            PrefixRule.parsePatterns(word(node)).forEach(pattern -> quotas.put(pattern, kept));
        }
        DeclaredPrefixes prefixes = new DeclaredPrefixes(quotas);
        Values.checked(node, () -> prefixes.applyTo(List.of()));
        return prefixes;
    }

    private static boolean isNone(HoconNode node) {
        return List.of("none", "off").contains(word(node));
    }

    private static DeclaredHistory history(HoconNode node) {
        if (!node.isBlock()) {
            return new DeclaredHistory(isNone(node) ? Duration.ZERO : period(node), Optional.empty());
        }
        Map<String, HoconNode> fields = node.fields(List.of(KEEP, MAX_BYTES));
        HoconNode keep = Optional.ofNullable(fields.get(KEEP))
                .orElseThrow(() -> node.mistake("the period is missing. Add one, such as keep = 7d"));
        Optional<Long> maxBytes = Optional.ofNullable(fields.get(MAX_BYTES)).map(BucketReader::size);
        if (maxBytes.equals(Optional.of(0L))) {
            throw node.mistake(MAX_BYTES + " must be greater than 0");
        }
        return new DeclaredHistory(period(keep), maxBytes);
    }

    private static Duration period(HoconNode node) {
        return Values.checked(node, () -> HistoryAdministration.parsePeriod(node.text()));
    }

    private static long size(HoconNode node) {
        try {
            return ByteSize.parse(node.text()).bytes();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw node.mistake("invalid size '" + node.text()
                    + "': expected a whole number with an optional unit, such as 1500MB or 50GiB");
        }
    }

    private static long count(HoconNode node) {
        try {
            return Long.parseLong(node.text());
        } catch (NumberFormatException e) {
            throw node.mistake("invalid number '" + node.text() + "': expected a whole number");
        }
    }
}
