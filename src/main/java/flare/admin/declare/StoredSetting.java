package flare.admin.declare;

import static flare.admin.declare.BucketSetting.elements;
import static java.nio.charset.StandardCharsets.UTF_8;

import flare.model.change.FeedRetention;
import flare.model.encryption.BucketEncryption;
import java.time.Duration;
import java.util.Set;

/**
 * The current value of a bucket setting. Commands, declarations and imports compare a new value with it, so that turning
 * a protection on never weakens it. All documents are as Flare writes them.
 */
public record StoredSetting(BucketSetting setting, String document) {

    /** The settings for which the stored value matters. */
    public static final Set<BucketSetting> PROTECTIONS = Set.of(
            BucketSetting.OBJECT_LOCK,
            BucketSetting.ENCRYPTION,
            BucketSetting.CHANGES,
            BucketSetting.PUBLIC_ACCESS_BLOCK);

    /** The value of {@code object-lock} that removes the default retention. */
    static final String NO_DEFAULT = "no-default";

    /** Returns the wanted document, completed with the stored protections that it does not mention. */
    public String merge(String wanted) {
        return switch (setting) {
            case OBJECT_LOCK -> hasRetention(wanted) ? wanted : document;
            case ENCRYPTION -> mergeEncryption(wanted);
            default -> wanted;
        };
    }

    /** Returns true if the wanted document names a shorter period, a weaker mode or fewer restrictions. */
    public boolean isWeakenedBy(String wanted) {
        return switch (setting) {
            case OBJECT_LOCK ->
                hasRetention(wanted)
                        && (retentionDays(wanted) < retentionDays(document)
                                || (isCompliance(document) && !isCompliance(wanted)));
            case VERSIONING -> isEnabled(document) && !isEnabled(wanted);
            case CHANGES -> feedRetention(wanted).compareTo(feedRetention(document)) < 0;
            case PUBLIC_ACCESS_BLOCK ->
                !BucketSetting.publicAccessRestrictions(wanted)
                        .containsAll(BucketSetting.publicAccessRestrictions(document));
            default -> false;
        };
    }

    private String mergeEncryption(String wanted) {
        boolean namesKey = elements(wanted, "KMSMasterKeyID").stream().anyMatch(key -> !key.isEmpty());
        String merged = namesKey || (isKms(wanted) && !isKms(document)) ? wanted : document;
        return blocksCustomerKeys(document) || blocksCustomerKeys(wanted)
                ? BucketEncryption.withCustomerKeysBlocked(merged)
                : merged;
    }

    private static boolean isEnabled(String versioning) {
        return elements(versioning, "Status").contains("Enabled");
    }

    private static boolean isKms(String encryption) {
        return !elements(encryption, "SSEAlgorithm").contains("AES256");
    }

    private static boolean blocksCustomerKeys(String encryption) {
        return BucketEncryption.blocksCustomerKeys(encryption.getBytes(UTF_8));
    }

    static boolean hasRetention(String lock) {
        return retentionDays(lock) > 0;
    }

    private static boolean isCompliance(String lock) {
        return elements(lock, "Mode").contains("COMPLIANCE");
    }

    private static long retentionDays(String lock) {
        return number(lock, "Days") + 365 * number(lock, "Years");
    }

    private static long number(String document, String element) {
        return elements(document, element).stream().mapToLong(Long::parseLong).sum();
    }

    private static Duration feedRetention(String feed) {
        return FeedRetention.parse(BucketSetting.CHANGES.summarize(feed)).duration();
    }
}
