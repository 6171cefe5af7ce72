package flare.cli.migrate;

import flare.admin.declare.BucketSetting;
import flare.admin.declare.StoredSetting;
import flare.cli.migrate.ImportReport.Kind;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteResponse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the settings of one bucket that differ from the source's. It never removes or weakens a setting.
 *
 * <p>The default retention and the lifecycle rules wait for the final run. Lifecycle rules would delete versions that
 * the next run copies again.
 */
final class SettingsCopy {

    private static final Map<Setting, BucketSetting> PROTECTIONS = Map.of(
            Setting.VERSIONING, BucketSetting.VERSIONING,
            Setting.OBJECT_LOCK, BucketSetting.OBJECT_LOCK,
            Setting.ENCRYPTION, BucketSetting.ENCRYPTION,
            Setting.PUBLIC_ACCESS_BLOCK, BucketSetting.PUBLIC_ACCESS_BLOCK);

    private final TargetBucket target;
    private final SourceSettings source;
    private final ImportReport report;
    private final boolean dryRun;
    private final Map<Setting, String> current = new EnumMap<>(Setting.class);
    private boolean hasRejected;

    SettingsCopy(TargetBucket target, SourceSettings source, ImportReport report, boolean dryRun) {
        this.target = target;
        this.source = source;
        this.report = report;
        this.dryRun = dryRun;
    }

    void readTarget() {
        for (Setting setting : Setting.values()) {
            setting.read(target.client(), target.name())
                    .map(RemoteResponse::text)
                    .ifPresent(document -> current.put(setting, document));
        }
    }

    /** Returns Flare's document for a setting, unless it is the same as the source's. */
    Optional<String> findDiffering(Setting setting) {
        String wanted = source.documents().get(setting);
        return Optional.ofNullable(current.get(setting))
                .filter(document ->
                        wanted == null || !setting.isSame(target.name(), document, keepStronger(setting, wanted)));
    }

    boolean isSetInFlare(Setting setting) {
        return current.containsKey(setting);
    }

    /** Returns true if Flare has rejected a write. */
    boolean hasRejected() {
        return hasRejected;
    }

    /** Returns the source's settings that are absent or different in Flare. */
    List<Setting> findUnmatched() {
        return source.documents().keySet().stream()
                .filter(setting ->
                        !isSetInFlare(setting) || findDiffering(setting).isPresent())
                .toList();
    }

    void reportOwnSettings() {
        for (Setting setting : current.keySet()) {
            // Every bucket in Flare has an object ownership, and the survey reports a policy.
            if (!source.has(setting) && setting != Setting.OWNERSHIP && setting != Setting.POLICY) {
                add(Kind.DIFFERENCE, "Only Flare has this setting, which stays: " + setting.label());
            }
        }
    }

    /** Writes the settings that must be in place before the first version. */
    void writeInitial() {
        source.documents().forEach((setting, document) -> {
            if (setting == Setting.OBJECT_LOCK) {
                if (!current.containsKey(setting)) {
                    write(setting, SourceSettings.LOCK_WITHOUT_RETENTION, setting.label());
                }
            } else if (setting != Setting.LIFECYCLE) {
                write(setting, document, setting.label());
            }
        });
    }

    /** Returns false if Flare has rejected a setting. */
    boolean writeFinal() {
        String lock = source.documents().get(Setting.OBJECT_LOCK);
        String lifecycle = source.documents().get(Setting.LIFECYCLE);
        return (lock == null || write(Setting.OBJECT_LOCK, lock, "default retention"))
                && (lifecycle == null || write(Setting.LIFECYCLE, lifecycle, Setting.LIFECYCLE.label()));
    }

    /** Returns the source's document, unless Flare's current one protects more. */
    private String keepStronger(Setting setting, String document) {
        String existing = current.get(setting);
        BucketSetting protection = PROTECTIONS.get(setting);
        if (existing == null || protection == null) {
            return document;
        }
        StoredSetting stored = new StoredSetting(protection, existing);
        return stored.isWeakenedBy(document) ? existing : stored.merge(document);
    }

    private boolean write(Setting setting, String sourceDocument, String label) {
        String document = keepStronger(setting, sourceDocument);
        if (!document.equals(sourceDocument) && !setting.isSame(target.name(), document, sourceDocument)) {
            add(Kind.DIFFERENCE, "Flare's setting protects more than the source's, and stays: " + label);
        }
        String existing = current.get(setting);
        if (existing != null && setting.isSame(target.name(), existing, document)) {
            return true;
        }
        boolean isWritten = apply(label, () -> setting.write(target.client(), target.name(), document));
        if (isWritten) {
            current.put(setting, document);
        }
        return isWritten;
    }

    /** Runs a write unless this is a dry run, and reports it. Returns false if Flare has rejected it. */
    boolean apply(String label, Runnable write) {
        try {
            if (!dryRun) {
                write.run();
            }
        } catch (RemoteException e) {
            if (e.isTransient()) {
                throw e;
            }
            hasRejected = true;
            add(Kind.MISSING, "Cannot set the " + label + ": " + e.getMessage());
            return false;
        }
        add(Kind.CHANGE, "Set the " + label);
        return true;
    }

    private void add(Kind kind, String message) {
        report.add(kind, "bucket " + target.name(), message);
    }
}
