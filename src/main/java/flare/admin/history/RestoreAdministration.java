package flare.admin.history;

import flare.admin.MetadataReader;
import flare.admin.json.history.JobList;
import flare.admin.json.history.JobStatus;
import flare.admin.json.history.RestorePreview;
import flare.background.repair.ReadabilityCheck;
import flare.metadata.FeatureLevel;
import flare.metadata.HistoryCommand;
import flare.metadata.HistoryQuery;
import flare.metadata.Query;
import flare.model.BucketId;
import flare.model.BucketInfo;
import flare.model.BucketLock;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.history.Author;
import flare.model.history.BucketHistory;
import flare.model.history.EncryptionRules;
import flare.model.history.HistoryJob;
import flare.model.history.KeySelection;
import flare.model.history.RestoreAction;
import flare.model.history.RestoreTotals;
import flare.model.history.RestoredKey;
import flare.model.text.Plurals;
import flare.model.user.AccessKeyText;
import flare.util.Labels;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Previews, starts, lists and cancels restores and forks. Its methods block. */
public final class RestoreAdministration {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreAdministration.class);

    /** A preview first lists the rejected and skipped keys, and then the actions that change existing objects. */
    private static final List<String> ACTION_ORDER = List.of("reject", "skip", "delete", "revert", "recover", "keep");

    private final Histories histories;
    private final ReadabilityCheck readability;
    private final boolean encryptsAll;

    /** @param deleteNewer true to delete the keys that were created after the moment. A fork ignores it. */
    public record Options(boolean deleteNewer, boolean ignoreEncryptionRules) {}

    /** @param encryptsAll true if the server encrypts new objects in every bucket */
    public RestoreAdministration(
            MetadataReader reader, InstantSource clock, ReadabilityCheck readability, boolean encryptsAll) {
        this.readability = readability;
        this.encryptsAll = encryptsAll;
        this.histories = new Histories(reader, clock);
    }

    /** Counts the changes that a restore would make now, and lists up to {@code limit} of the keys. */
    public RestorePreview preview(HistoryRequest request, Options options, int limit) {
        Histories.Located at = locate(request);
        BucketHistory history = at.history();
        RestoreTotals totals = RestoreTotals.NONE;
        List<RestorePreview.Key> keys = new ArrayList<>();
        for (var pages = previewPages(at, request, options).iterator(); pages.hasNext(); ) {
            for (RestoredKey key : rejectUnreadable(pages.next())) {
                totals = totals.plus(key);
                // These keys need attention, so they are listed even if the other keys fill the list.
                boolean leftOut = key.action() == RestoreAction.REJECT || key.action() == RestoreAction.SKIP;
                if (keys.size() < limit || (leftOut && totals.rejected() + totals.skipped() <= limit)) {
                    keys.add(new RestorePreview.Key(key.key(), Labels.of(key.action()), key.size()));
                }
            }
        }
        keys.sort(Comparator.comparingInt((RestorePreview.Key key) -> ACTION_ORDER.indexOf(key.action()))
                .thenComparing(RestorePreview.Key::key));
        return new RestorePreview(
                history.name().value(),
                history.id().value(),
                at.point(),
                history.deleted().isPresent(),
                totals,
                keys.subList(0, Math.min(limit, keys.size())),
                warnings(history, totals));
    }

    private Histories.Located locate(HistoryRequest request) {
        histories.requireLevel(request);
        Histories.Located at = histories.locate(request);
        request.author().ifPresent(author -> requireRestorable(at.history(), author));
        return at;
    }

    /** Rejects an author without any changes, because a mistyped name would otherwise look like a successful restore. */
    private void requireRestorable(BucketHistory history, Author author) {
        if (history.deleted().isPresent()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Bucket " + history.name() + " was deleted. Recover it without a user or an access key");
        }
        for (Optional<Long> below = Optional.of(Long.MAX_VALUE); below.isPresent(); ) {
            HistoryQuery.RecordPage page = histories.read(new HistoryQuery.ListRecords(
                    history.id(), KeySelection.ALL, Long.MAX_VALUE, below.get(), Optional.of(author)));
            if (!page.changes().isEmpty()) {
                return;
            }
            below = page.next();
        }
        throw new FlareException(
                Fault.INVALID_ARGUMENT,
                "The history of bucket " + history.name() + " has no changes"
                        + (author.user().isEmpty() ? "" : " by the user " + author.user())
                        + (author.accessKey().isEmpty()
                                ? ""
                                : " with the access key " + AccessKeyText.redact(author.accessKey()))
                        + ". The list of changes shows the recorded users and access keys");
    }

    private List<RestoredKey> rejectUnreadable(HistoryQuery.PreviewPage page) {
        Set<Long> versions = readability.check(page.data()).unreadableVersions();
        Set<String> unreadable = page.data().stream()
                .filter(data -> versions.contains(data.version()))
                .map(HistoryQuery.EarlierData::key)
                .collect(Collectors.toSet());
        return page.keys().stream()
                .map(key -> unreadable.contains(key.key()) ? key.rejected() : key)
                .toList();
    }

    private Stream<HistoryQuery.PreviewPage> previewPages(
            Histories.Located at, HistoryRequest request, Options options) {
        return readPages(previewQuery(at, request, options));
    }

    private Function<byte[], HistoryQuery<HistoryQuery.PreviewPage>> previewQuery(
            Histories.Located at, HistoryRequest request, Options options) {
        return after -> new HistoryQuery.PreviewRestore(
                at.history().id(),
                at.point(),
                request.keys(),
                options.deleteNewer(),
                after,
                rules(options),
                request.author());
    }

    private Stream<HistoryQuery.PreviewPage> readPages(Function<byte[], HistoryQuery<HistoryQuery.PreviewPage>> query) {
        Function<byte[], HistoryQuery.PreviewPage> read = after -> histories.read(query.apply(after));
        return Stream.iterate(
                        Optional.of(read.apply(new byte[0])),
                        Optional::isPresent,
                        page -> page.orElseThrow().next().map(read))
                .map(Optional::orElseThrow);
    }

    /** Restores the keys in place, or recreates the bucket if it was deleted. */
    public JobStatus restore(HistoryRequest request, Options options) {
        Histories.Located at = locate(request);
        BucketId id = at.history().id();
        if (at.history().deleted().isEmpty()) {
            EncryptionRules rules = rulesForLevel(rules(options), previewQuery(at, request, options));
            return start(
                    id,
                    new HistoryCommand.StartRestore(
                            id, at.point(), request.keys(), options.deleteNewer(), rules, request.author()));
        }
        if (histories.read(new Query.FindBucket(request.bucket())).isPresent()) {
            throw new FlareException(Fault.CONFLICT, nameTaken(request.bucket()));
        }
        // An empty or incomplete bucket would take the name, and block a second attempt.
        if (previewPages(at, request, options)
                .anyMatch(page -> page.keys().stream().anyMatch(key -> key.action() == RestoreAction.REJECT))) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "The deleted bucket " + request.bucket()
                            + " had objects that its encryption rules do not allow. A dry run"
                            + " lists them. To bring them back as they were, add --ignore-encryption-rules");
        }
        if (previewPages(at, request, options).allMatch(page -> page.keys().isEmpty())) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "The deleted bucket " + request.bucket()
                            + " had no matching objects at that moment. 'flare history list " + request.bucket()
                            + "' shows when its objects were deleted");
        }
        return startFork(new HistoryCommand.StartFork(
                id, Optional.of(at.point()), request.keys(), request.bucket(), rules(options)));
    }

    private JobStatus startFork(HistoryCommand.StartFork fork) {
        EncryptionRules rules = rulesForLevel(
                fork.rules(),
                after -> new HistoryQuery.PreviewFork(fork.bucket(), fork.point(), fork.keys(), after, fork.rules()));
        return start(
                fork.bucket(),
                new HistoryCommand.StartFork(fork.bucket(), fork.point(), fork.keys(), fork.destination(), rules));
    }

    /**
     * Returns the rules to send. Refuses a job that the state machine would run without the bucket's rules, if they matter
     * for any key.
     */
    private EncryptionRules rulesForLevel(
            EncryptionRules wanted, Function<byte[], HistoryQuery<HistoryQuery.PreviewPage>> preview) {
        if (histories.read(new Query.GetCluster()).orElseThrow().featureLevel() >= FeatureLevel.DESTINATION_RULES) {
            return wanted;
        }
        if (readPages(preview)
                .anyMatch(page -> page.adapts()
                        || rejectUnreadable(page).stream().anyMatch(key -> key.action() == RestoreAction.REJECT))) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "This job must skip objects that are unreadable or wrongly encrypted, or change their ACL, owner or"
                            + " replication stamp, which needs feature level "
                            + FeatureLevel.DESTINATION_RULES + ". " + FeatureLevel.HOW_TO_RAISE);
        }
        return EncryptionRules.BUCKET;
    }

    private EncryptionRules rules(Options options) {
        if (options.ignoreEncryptionRules()) {
            return EncryptionRules.IGNORED;
        }
        return encryptsAll ? EncryptionRules.BUCKET_AND_SERVER : EncryptionRules.BUCKET;
    }

    public JobStatus fork(HistoryRequest request, BucketName destination, Options options) {
        Optional<Histories.Located> at =
                request.hasMoment() ? Optional.of(histories.locate(request)) : Optional.empty();
        BucketId id = at.map(located -> located.history().id())
                .or(() -> histories
                        .read(new Query.FindBucket(request.bucket()))
                        .filter(live -> request.id().map(live::equals).orElse(true)))
                .orElseThrow(() -> new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Bucket " + request.bucket() + " was deleted. Specify a time "
                                + histories.enabled(request).get(0).describeRange()));
        return startFork(new HistoryCommand.StartFork(
                id, at.map(Histories.Located::point), request.keys(), destination, rules(options)));
    }

    public JobList jobs(HistoryRequest request) {
        return new JobList(histories.matching(request).stream()
                .flatMap(histories::jobs)
                .sorted(Comparator.comparingLong(JobStatus::id).reversed())
                .toList());
    }

    /** Cancels the bucket's job, or the fork that is creating the bucket. */
    public JobStatus cancel(HistoryRequest request, boolean isOperator) {
        BucketHistory history = HistoryQuery.streamAll(histories::read)
                .filter(each -> request.id().map(each.id()::equals).orElse(true))
                .filter(each -> each.job()
                        .filter(job -> each.name().equals(request.bucket())
                                || job.destination().equals(Optional.of(request.bucket())))
                        .isPresent())
                .findFirst()
                .orElseThrow(() -> new FlareException(
                        Fault.CONFLICT, "No restore, fork or purge of bucket " + request.bucket() + " is running"));
        if (!isOperator && history.job().orElseThrow().kind() == HistoryJob.Kind.PURGE) {
            throw new FlareException(
                    Fault.CONFLICT, "The console cannot cancel a purge. Use the command 'flare history cancel'");
        }
        long job = history.job().orElseThrow().id();
        histories.submit(new HistoryCommand.CancelJob(history.id(), job));
        return histories.job(history.id(), job);
    }

    private JobStatus start(BucketId bucket, HistoryCommand<Long> command) {
        JobStatus job = histories.job(bucket, histories.submit(command));
        LOG.info("Started {} {} of bucket {} from point {}", job.kind(), job.id(), job.bucket(), job.point());
        return job;
    }

    private List<String> warnings(BucketHistory history, RestoreTotals totals) {
        List<String> warnings = new ArrayList<>();
        Optional<BucketInfo> bucket = histories.read(new Query.GetBucket(history.name()));
        if (history.deleted().isPresent()) {
            warnings.add(
                    bucket.isPresent()
                            ? nameTaken(history.name())
                            : "The bucket will be recreated without its policy, versioning, lock, quota and rules.");
        } else if (totals.recovered() + totals.reverted() > 0) {
            if (bucket.flatMap(BucketInfo::lock)
                    .flatMap(BucketLock::defaultRetention)
                    .isPresent()) {
                warnings.add("The restored versions will be locked for the bucket's default retention period.");
            }
            if (histories.read(new Query.GetLifecycle(history.id())).isPresent()) {
                warnings.add(
                        "The bucket has lifecycle rules. If a rule has deleted these objects, correct it first, or it will delete them again.");
            }
        }
        if (totals.rejected() > 0) {
            warnings.add(
                    Plurals.count(totals.rejected(), "object")
                            + " will be rejected, because the data cannot be read, the encryption key is disabled, or the bucket no"
                            + " longer allows the encryption. In the last case, use 'flare history restore --ignore-encryption-rules'.");
        }
        if (totals.skipped() > 0) {
            warnings.add(Plurals.count(totals.skipped(), "object")
                    + " will be skipped because of later changes by someone else, or too many changes to check.");
        }
        if (totals.restricted() > 0) {
            warnings.add(Plurals.count(totals.restricted(), "object")
                    + " will come back without the grants that the bucket no longer allows.");
        }
        if (totals.unencrypted() > 0) {
            warnings.add(Plurals.count(totals.unencrypted(), "object")
                    + " will come back unencrypted, although the bucket now encrypts by default.");
        }
        return warnings;
    }

    private static String nameTaken(BucketName name) {
        return "At that moment, " + name
                + " was another bucket, which has since been deleted. Fork it under a new name with 'flare bucket fork "
                + name + " NEW --at TIME', or delete the current bucket first.";
    }
}
