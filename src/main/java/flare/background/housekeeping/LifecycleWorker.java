package flare.background.housekeeping;

import flare.background.housekeeping.LifecycleMetrics.Kind;
import flare.background.worker.BlockingMetadata;
import flare.background.worker.Worker;
import flare.config.LifecycleSettings;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.metadata.Query.LifecycleBucket;
import flare.model.BucketId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectKey;
import flare.model.lifecycle.LifecycleDays;
import flare.telemetry.audit.AuditApi;
import flare.telemetry.audit.AuditEntry;
import flare.telemetry.audit.AuditField;
import flare.telemetry.audit.AuditLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies bucket lifecycle rules at each midnight, and immediately after rules change. Candidates for expiration are
 * read from the age index, and the state machine checks each one again before removing it. A new leader restarts the
 * pass, and finds only the work that remains.
 */
final class LifecycleWorker implements Worker {

    public static final String NAME = "lifecycle";

    /** Logs one line for each version or upload that a rule removed. */
    private static final Logger EXPIRED = LoggerFactory.getLogger("flare.lifecycle");

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\u2028\\u2029]");

    private static final Duration MAX_POLL_INTERVAL = Duration.ofMinutes(1);

    private static final int POLLS_PER_DAY = 20;

    /** The number of buckets that are processed together, so that buckets with few due versions share a log entry. */
    private static final int MAX_PASSES = 32;

    private final BlockingMetadata metadata;
    private final LifecycleSettings settings;
    private final LifecycleDays days;
    private final int batch;
    private final LifecycleMetrics metrics;
    private final AuditLog audit;
    private final LifecycleHold hold;
    private final long term;
    private final ExpiryPace pace;
    private final Deque<LifecycleBucket> waiting = new ArrayDeque<>();
    /** Buckets that had nothing to expire and have not been marked as processed yet. */
    private final List<Command.BucketRules> quiet = new ArrayList<>();

    private Instant now = Instant.EPOCH;
    /** The last midnight for which rules are due. */
    private Instant midnight = Instant.EPOCH;

    private Optional<BucketId> after = Optional.empty();
    private boolean acted;
    private final List<Pass> passes = new ArrayList<>();
    private String heldNote = "";
    private long expired;
    /** Items removed since the end of the last pass. */
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    LifecycleWorker(
            BlockingMetadata metadata,
            LifecycleSettings settings,
            int batch,
            LifecycleMetrics metrics,
            AuditLog audit,
            long term) {
        this.metadata = metadata;
        this.settings = settings;
        this.days = new LifecycleDays(settings.day());
        this.batch = batch;
        this.metrics = metrics;
        this.audit = audit;
        this.hold = new LifecycleHold(metadata);
        this.term = term;
        this.pace = new ExpiryPace(settings.rate(), System::nanoTime);
    }

    /** The progress of one bucket's daily lifecycle run. */
    private static final class Pass {

        /** The phases of a pass, in order: expired versions, expired delete markers, and multipart uploads. */
        private enum Part {
            VERSIONS,
            LEFT_ALONE,
            UPLOADS
        }

        private final LifecycleBucket bucket;
        private final Instant midnight;
        private Part part = Part.VERSIONS;
        /** True if no version was a candidate for expiration. */
        private boolean quiet;

        private Optional<byte[]> after = Optional.empty();

        private Pass(LifecycleBucket bucket, Instant midnight) {
            this.bucket = bucket;
            this.midnight = midnight;
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Step step() {
        try {
            return advance();
        } catch (FlareException e) {
            if (e.fault() == Fault.UNAVAILABLE) {
                // The command may have been rejected because the log time has not reached the expiration time
                // (midnight). Restart the pass and reread the log time, in case an operator has set it back.
                passes.clear();
                waiting.clear();
                quiet.clear();
                after = Optional.empty();
            }
            throw e;
        }
    }

    private Step advance() {
        if (!passes.isEmpty()) {
            return passes.getFirst().part == Pass.Part.UPLOADS ? expireUploads(passes.getFirst()) : expireVersions();
        }
        if (waiting.isEmpty()) {
            return quiet.isEmpty() ? scanBuckets() : recordQuietBuckets();
        }
        while (!waiting.isEmpty() && passes.size() < MAX_PASSES) {
            // If processing this bucket fails, the next scan finds it again.
            LifecycleBucket next = waiting.remove();
            if (!next.complete() && metadata.submit(new Command.IndexAges(next.id(), batch, term))) {
                waiting.add(next);
                break;
            } else if (next.rules() != 0) {
                passes.add(new Pass(next, midnight));
            }
        }
        return new Step.Busy(0);
    }

    private boolean isHeld(LifecycleBucket bucket) {
        boolean isHeld = bucket.rules() != 0 && hold.applies(bucket, midnight, now);
        if (isHeld) {
            heldNote = "bucket " + bucket.name() + " waits for its replication";
        }
        return isHeld;
    }

    /** Marks the buckets that had nothing to expire as processed, using a single command for all of them. */
    private Step recordQuietBuckets() {
        List<Command.BucketRules> buckets = List.copyOf(quiet);
        quiet.clear();
        metadata.submit(new Command.PassMidnight(buckets, midnight, term));
        return new Step.Busy(0);
    }

    private Step scanBuckets() {
        Query.LifecycleBuckets page = metadata.read(new Query.ListLifecycleBuckets(after, batch));
        now = metadata.read(new Query.GetTime());
        heldNote = after.isEmpty() ? "" : heldNote;
        midnight = days.midnight(page.now());
        for (LifecycleBucket bucket : page.buckets()) {
            boolean isDue = bucket.processedUntil().map(midnight::isAfter).orElse(true);
            if (!bucket.complete() || (isDue && !isHeld(bucket))) {
                waiting.add(bucket);
            }
        }
        acted |= !waiting.isEmpty();
        after = page.next();
        if (after.isPresent() || !waiting.isEmpty()) {
            return new Step.Busy(0);
        }
        if (acted) {
            metadata.submit(new Command.SaveCursor(NAME, LifecycleReport.Pass.cursor(now, counts), term));
            acted = false;
            counts.clear();
            metrics.passEnded(now.toEpochMilli());
        }
        Duration share = settings.day().dividedBy(POLLS_PER_DAY);
        return new Step.Idle(share.compareTo(MAX_POLL_INTERVAL) < 0 ? share : MAX_POLL_INTERVAL);
    }

    /** Expires about one batch of versions. Reads first, so that a failed read cannot leave a command unrecorded. */
    private Step expireVersions() {
        List<Page> pages = readPages();
        List<CompletionStage<Command.Expired>> commands =
                pages.stream().map(this::startExpiry).toList();
        long before = expired;
        List<FlareException> failures = new ArrayList<>();
        for (int index = 0; index < pages.size(); index++) {
            try {
                finishPage(pages.get(index), metadata.await(commands.get(index)));
            } catch (FlareException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        return paced(expired - before);
    }

    private record Page(Pass pass, Query.DueVersions versions) {}

    private List<Page> readPages() {
        List<Page> pages = new ArrayList<>();
        long rows = 0;
        for (Pass current : List.copyOf(passes)) {
            if (current.part == Pass.Part.UPLOADS || rows >= batch) {
                continue;
            }
            Query.DueVersions page = metadata.read(
                    new Query.ListDueVersions(current.bucket.id(), current.midnight, days, current.after, batch));
            if (page.rules() != current.bucket.rules() || isHeld(current.bucket)) {
                endPass(current);
                continue;
            }
            metrics.read(page.rowsRead());
            rows += page.rowsRead();
            current.quiet = current.part == Pass.Part.VERSIONS
                    && page.next().isEmpty()
                    && current.after.isEmpty()
                    && page.rowsRead() == 0;
            pages.add(new Page(current, page));
        }
        return pages;
    }

    private CompletionStage<Command.Expired> startExpiry(Page read) {
        Pass current = read.pass;
        Query.DueVersions page = read.versions;
        if (current.quiet || (current.part != Pass.Part.VERSIONS && page.rowsRead() == 0)) {
            return CompletableFuture.completedStage(new Command.Expired(List.of()));
        }
        List<Command.Expiry> expiries =
                page.due().stream().map(Query.DueVersion::expiry).toList();
        boolean last = page.next().isEmpty();
        return metadata.start(new Command.ExpireVersions(
                current.bucket.id(), page.rules(), current.midnight, expiries, page.rechecks(), last, term));
    }

    private void finishPage(Page read, Command.Expired done) {
        Pass current = read.pass;
        Query.DueVersions page = read.versions;
        done.indexes().forEach(place -> recordExpired(current, page.due().get(place)));
        current.after = page.next();
        if (page.next().isEmpty()) {
            boolean again = current.part == Pass.Part.VERSIONS && !current.quiet;
            current.part = again ? Pass.Part.LEFT_ALONE : Pass.Part.UPLOADS;
            if (!again && !page.abortsUploads()) {
                endPass(current);
            }
        }
    }

    private Step expireUploads(Pass current) {
        List<Query.DueUpload> due =
                metadata.read(new Query.ListDueUploads(current.bucket.id(), current.midnight, days, batch));
        for (Query.DueUpload upload : due) {
            if (upload.rules() != current.bucket.rules()) {
                return endPass(current);
            }
            // Use one command per upload, because an upload can have thousands of parts to free.
            metadata.submit(new Command.ExpireUploads(
                    List.of(upload.id()), upload.createdBeforeMillis(), term, upload.rules()));
            record(current, Kind.UPLOAD, upload.key(), upload.id().toString(), upload.rule());
        }
        return due.size() < batch ? endPass(current) : paced(due.size());
    }

    private Step endPass(Pass ended) {
        if (ended.quiet) {
            quiet.add(new Command.BucketRules(ended.bucket.id(), ended.bucket.rules()));
        }
        passes.remove(ended);
        return new Step.Busy(0);
    }

    private Step paced(long removed) {
        return removed == 0 ? new Step.Busy(0) : new Step.Paced(pace.pauseAfter(removed));
    }

    private void recordExpired(Pass current, Query.DueVersion version) {
        Command.Expiry expiry = version.expiry();
        Kind removed = version.deleteMarker() ? Kind.MARKER : expiry.successor() == 0 ? Kind.OBJECT : Kind.NONCURRENT;
        Kind kind = expiry.storageClass().isPresent() ? Kind.TRANSITION : removed;
        record(current, kind, expiry.key(), version.id().toString(), version.rule());
    }

    private void record(Pass current, Kind kind, ObjectKey key, String version, String rule) {
        expired++;
        counts.merge(kind, 1L, Long::sum);
        metrics.count(kind);
        AuditField field = kind == Kind.UPLOAD ? AuditField.UPLOAD_ID : AuditField.VERSION_ID;
        beginAudit(current, kind.auditOperation, key, rule).set(field, version).finish();
        log(current, kind == Kind.TRANSITION ? "transitioned" : "expired " + kind.label, key, version, rule);
    }

    private AuditEntry beginAudit(Pass current, String operation, ObjectKey key, String rule) {
        return audit.begin(AuditApi.LIFECYCLE)
                .set(AuditField.OPERATION, operation)
                .set(AuditField.BUCKET, current.bucket.name().value())
                .set(AuditField.KEY, key.text())
                .set(AuditField.RULE, rule);
    }

    private static void log(Pass current, String action, ObjectKey key, String version, String rule) {
        EXPIRED.info(
                "{} {}/{} version={} rule={}",
                action,
                current.bucket.name(),
                printable(key.text()),
                version,
                printable(rule));
    }

    /** Escapes control characters, which could be used to end or forge a log line. */
    private static String printable(String text) {
        return UNPRINTABLE
                .matcher(text)
                .replaceAll(found -> String.format("%%%02X", (int) found.group().charAt(0)));
    }

    @Override
    public Stats stats() {
        String note = passes.isEmpty()
                ? heldNote
                : "bucket " + passes.getFirst().bucket.name();
        return new Stats(expired, -1, note, Optional.empty());
    }
}
