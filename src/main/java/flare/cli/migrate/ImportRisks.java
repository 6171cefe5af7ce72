package flare.cli.migrate;

import flare.cli.migrate.ImportOptions.Flag;
import flare.model.ByteSize;
import flare.model.text.Plurals;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports the signs that finishing a bucket's import could lose or expose data, although both listings match. Such a
 * risk blocks the final run unless the operator passes {@code --force}. For a bucket that is already finished, it fails
 * the run.
 */
final class ImportRisks {

    private final Notes notes;
    private final ImportOptions options;
    private final boolean isFinished;
    private boolean blocking;

    ImportRisks(Notes notes, ImportOptions options, boolean isFinished) {
        this.isFinished = isFinished;
        this.notes = notes;
        this.options = options;
    }

    boolean isBlocking() {
        return blocking;
    }

    /** Reports the effects of the import that cannot be undone. They do not block the import. */
    void noteIrreversible(Survey survey, Optional<ExpiryForecast> forecast) {
        if (survey.complianceLocks > 0) {
            notes.difference("COMPLIANCE retention cannot be undone: nobody can delete "
                    + Plurals.count(survey.complianceLocks, "imported version") + " before its retention ends");
        }
        forecast.filter(due -> due.versions() > 0)
                .ifPresent(due -> notes.difference("After the final run, the lifecycle rules immediately expire "
                        + Plurals.count(due.versions(), "version") + " with " + new ByteSize(due.bytes()).format()));
    }

    /** A failed search for hidden keys blocks the import. A skipped one does so only if the bucket is known to have such keys. */
    void addFailedSearch(String reason, Optional<Instant> scanTime, boolean hasFoundKeys) {
        String message = "Cannot search for hidden keys: " + reason
                + ". MinIO does not list a key such as a/b if an object a exists."
                + (hasFoundKeys ? " This bucket has such keys, so more may be missing." : "")
                + scanTime.map(time -> " Its count from " + time + " includes such keys only if it has one drive.")
                        .orElse("")
                + " Search MinIO's drives before the final run, as docs/from-minio.md describes";
        if (hasFoundKeys) {
            addUnchecked(message);
        } else if (!isFinished && !options.has(Flag.SKIP_KEY_SEARCH)) {
            addUnchecked(message + ". Then add --skip-key-search");
        } else {
            notes.unchecked(message);
        }
    }

    void checkHiddenKeys(Survey survey, long scannedObjects) {
        String hidden = "MinIO's last scan counted " + scannedObjects + " objects, but it lists " + survey.listedKeys
                + ". Unless objects were deleted since the scan, an object a hides keys such as a/b. "
                + (isFinished ? "Copy such keys with an S3 client" : "Name such keys with --keys");
        if (scannedObjects > survey.listedKeys + survey.unlistedKeys) {
            addUnchecked(hidden);
        } else if (scannedObjects > survey.listedKeys) {
            notes.difference(hidden);
        }
    }

    /** @param ownForecast the forecast for the lifecycle rules in Flare, if they differ from those of the source */
    void checkLifecycle(Optional<ExpiryForecast> ownForecast) {
        ownForecast
                .filter(due -> due.versions() > 0)
                .ifPresent(due -> add("The bucket has other lifecycle rules in Flare, which immediately expire "
                        + Plurals.count(due.versions(), "version") + " of the source. Delete these rules to keep the"
                        + " versions"));
    }

    void checkPolicy(SourceSettings settings, SettingsCopy settingsCopy) {
        if (!settings.has(Setting.POLICY)
                && settingsCopy.findDiffering(Setting.POLICY).isPresent()) {
            add(
                    "Only Flare has a policy, which may keep the bucket public although the source is private. Check it, or delete it with DeleteBucketPolicy");
        }
    }

    /** Reports a setting of a finished bucket, which the import no longer writes. */
    void addUnmatched(String label) {
        add("This setting of the source is absent or different in Flare: " + label + ". Set it in Flare");
    }

    void noteUnencryptedUploads() {
        notes.difference(
                "The newest object is encrypted, but the bucket has no default encryption, so by default Flare encrypts"
                        + " new objects only on request. If the source encrypts all uploads (MINIO_KMS_AUTO_ENCRYPTION), set"
                        + " flare.encryption.automatic = true (FLARE_AUTO_ENCRYPTION) on all of Flare's API nodes");
    }

    void addUnstableListing(String key) {
        addUnchecked(
                "The source returned two listings that differ at key '" + key
                        + "'. Unless the bucket is still being changed, the source omits versions between pages. Stop all writers or upgrade the source, and repeat the import");
    }

    /** Reports that an unknown part of the bucket may be missing. */
    void addUnchecked(String message) {
        add(message, notes::unchecked);
    }

    void add(String message) {
        add(message, notes::difference);
    }

    private void add(String message, Consumer<String> ifAccepted) {
        if (isFinished && !options.has(Flag.FORCE)) {
            notes.missing("The import was finished earlier. " + message + ", or use --final --force to accept this");
        } else if (options.has(Flag.FINAL) && !options.has(Flag.FORCE)) {
            blocking = true;
            notes.missing("The import is not finished. " + message + ", or add --force to accept this");
        } else {
            ifAccepted.accept(message);
        }
    }
}
