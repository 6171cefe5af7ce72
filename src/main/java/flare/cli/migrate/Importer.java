package flare.cli.migrate;

import flare.cli.common.AdminConnection;
import flare.cli.migrate.BucketNames.Side;
import flare.cli.migrate.ImportOptions.Flag;
import flare.cli.migrate.ImportProgress.Phase;
import flare.cli.migrate.ImportReport.Kind;
import flare.model.ByteSize;
import flare.sync.client.RemoteException;
import flare.sync.copy.InvalidListingException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * One run of {@code flare import}. It only reads from the source, and keeps no state of its own: the work is always the
 * difference between the two stores, so a run can be killed and repeated.
 *
 * <pre>
 *   check both stores → survey each bucket → users → buckets and settings → versions → comparison → finish
 *   └────────── nothing is written ───────┘
 * </pre>
 */
public final class Importer {

    /** The limit on the estimated size of the plans that the surveys of all buckets keep in memory. */
    private static final long MAX_KEPT_BYTES = 48L * 1024 * 1024;

    private final ImportContext context;
    private final ImportOptions options;
    private final List<String> problems = new ArrayList<>();

    Importer(ImportContext context) {
        this.context = context;
        this.options = context.options();
    }

    /**
     * Runs the import and fills the report.
     *
     * @throws ImportRejectedException if a check fails, in which case nothing was written
     * @throws RemoteException if a store is unavailable or full
     */
    public void run() {
        BucketNames.Listing listing = listSource();
        List<String> names = selectBuckets(listing.created().keySet());
        List<String> targetNames = checkTarget();
        Optional<MinioAdmin> minio = MinioAdmin.detect(context.source(), listing.ownerId());
        Optional<byte[]> users = minio.flatMap(this::exportUsers);
        List<ImportReport.Entry> plannedUsers =
                users.map(export -> context.admin().importUsers(export, true)).orElse(List.of());
        List<BucketImport> buckets = new ArrayList<>();
        for (String name : names) {
            Instant created = listing.created().getOrDefault(name, Instant.EPOCH);
            check(name, () -> buckets.add(new BucketImport(context, minio, name, created)));
        }
        requireNoProblems();
        NotificationTargets targets = new NotificationTargets(context.admin().listTargets());
        buckets.forEach(bucket -> bucket.planNotifications(targets));
        Totals totals = survey(names, buckets);
        requireNoProblems();
        requireSpace(totals.copyBytes);
        reportDeletedBuckets(names, targetNames);
        new ServerDifferences(context).report(minio, names);
        try {
            List<ImportReport.Entry> userEntries = users.isEmpty() || options.has(Flag.DRY_RUN)
                    ? plannedUsers
                    : context.admin().importUsers(users.get(), false);
            userEntries.forEach(context.report()::add);
            importBuckets(buckets, totals);
        } finally {
            buckets.forEach(bucket -> context.report().add(bucket.counts()));
        }
    }

    private void importBuckets(List<BucketImport> buckets, Totals totals) {
        buckets.forEach(BucketImport::prepare);
        if (options.has(Flag.DRY_RUN)) {
            context.progress().start(Phase.INSPECTING, totals.copies + totals.amendments, 0);
        } else {
            context.progress().start(Phase.COPYING, totals.copies, totals.copyBytes);
        }
        buckets.forEach(BucketImport::copy);
        context.progress().start(Phase.COMPARING, totals.versions, options.has(Flag.VERIFY_BYTES) ? totals.bytes : 0);
        buckets.forEach(BucketImport::verify);
        if (options.has(Flag.FINAL)) {
            buckets.forEach(BucketImport::finish);
        }
    }

    private BucketNames.Listing listSource() {
        Optional<BucketNames.Listing> listed = BucketNames.list(context.source(), Side.SOURCE);
        if (listed.isEmpty() && options.selection().buckets().isEmpty()) {
            throw new ImportRejectedException("The source denies listing its buckets. " + Side.SOURCE.credentialRemedy()
                    + " If the credentials are correct, name the buckets with --bucket.");
        }
        return listed.orElse(new BucketNames.Listing(Map.of(), ""));
    }

    private List<String> selectBuckets(Set<String> listed) {
        ImportOptions.Selection selection = options.selection();
        Set<String> names = new TreeSet<>(selection.buckets().isEmpty() ? listed : selection.buckets());
        for (String skipped : selection.skippedBuckets()) {
            if (!names.remove(skipped)) {
                problems.add("--skip-bucket names the bucket '" + skipped + "', which is not among those to import.");
            }
        }
        for (String bucket : selection.keys().keySet()) {
            if (!names.contains(bucket)) {
                problems.add("The file of --keys names the bucket '" + bucket + "', which is not among those to import."
                        + " Write each line as BUCKET/KEY.");
            }
        }
        return List.copyOf(names);
    }

    /**
     * Returns the names of Flare's buckets. A forwarded port can lead to another server than the admin port does, in the
     * worst case to the source.
     */
    private List<String> checkTarget() {
        if (context.source().endpoint().equals(context.target().endpoint())) {
            throw new ImportRejectedException(context.source().endpoint() + " is both the source and Flare's S3"
                    + " endpoint. Give the URL of the other store, or give Flare's S3 endpoint with --endpoint.");
        }
        List<String> names = BucketNames.list(context.target(), Side.TARGET)
                .map(listing -> List.copyOf(listing.created().keySet()))
                .orElseThrow(() -> new ImportRejectedException(
                        "Flare denies listing its buckets. " + Side.TARGET.credentialRemedy()));
        if (!context.admin().listBuckets().containsAll(names)) {
            throw new ImportRejectedException(context.target().endpoint() + " has other buckets than the server at the"
                    + " admin URL. Give that server's S3 endpoint with --endpoint.");
        }
        return names;
    }

    /** Reports the buckets that an earlier run has imported from this source, and that were deleted there since. */
    private void reportDeletedBuckets(List<String> sourceNames, List<String> targetNames) {
        if (!options.selection().buckets().isEmpty()) {
            return;
        }
        Set<String> others = new TreeSet<>(targetNames);
        sourceNames.forEach(others::remove);
        others.removeAll(options.selection().skippedBuckets());
        Optional<String> ownMark = Optional.of(context.source().endpoint().toString());
        for (String name : others) {
            if (new TargetBucket(context.target(), name).readMark().equals(ownMark)) {
                String message = "The source no longer has this bucket. It stays in Flare until you delete it";
                context.report().add(Kind.DIFFERENCE, "bucket " + name, message);
            }
        }
    }

    private Optional<byte[]> exportUsers(MinioAdmin minio) {
        if (options.has(Flag.SKIP_USERS) || !options.selection().buckets().isEmpty()) {
            return Optional.empty();
        }
        for (String url :
                List.of(context.source().endpoint().toString(), context.admin().url())) {
            if (!AdminConnection.isPrivate(url) && !options.has(Flag.ALLOW_HTTP)) {
                throw new ImportRejectedException(
                        "The secret keys of all users would pass through " + url + " without"
                                + " TLS. Use HTTPS or localhost, add --skip-users, or add --allow-http if you trust the network.");
            }
        }
        Optional<byte[]> export = minio.exportUsers();
        if (export.isEmpty()) {
            String message = "MinIO cannot export its users. Check that no proxy blocks /minio/admin. Otherwise,"
                    + " upgrade MinIO, or create the users in Flare";
            context.report().add(Kind.MISSING, "users", message);
        }
        return export;
    }

    private static final class Totals {
        long versions;
        long bytes;
        long copies;
        long copyBytes;
        long amendments;
        long keptBytes;
    }

    private Totals survey(List<String> names, List<BucketImport> buckets) {
        Totals totals = new Totals();
        for (int i = 0; i < buckets.size(); i++) {
            BucketImport bucket = buckets.get(i);
            check(names.get(i), () -> {
                Survey survey = bucket.survey(MAX_KEPT_BYTES - totals.keptBytes);
                totals.versions += survey.versions;
                totals.bytes += survey.bytes;
                totals.copies += survey.copies;
                totals.copyBytes += survey.copyBytes;
                totals.amendments += survey.amendments;
                totals.keptBytes += survey.keptBytes();
            });
        }
        return totals;
    }

    /** Collects the problem of a bucket, so that one run shows the problems of all buckets. */
    private void check(String bucket, Runnable check) {
        try {
            check.run();
        } catch (ImportRejectedException e) {
            problems.add(e.getMessage());
        } catch (InvalidListingException e) {
            problems.add("Cannot import bucket " + bucket + ". " + e.getMessage() + ". Leave the bucket out with"
                    + " --skip-bucket " + bucket + ", and copy it with an S3 client.");
        } catch (RemoteException e) {
            if (e.isTransient()) {
                throw e;
            }
            problems.add("Cannot import bucket " + bucket + ": " + e.getMessage() + remedy(bucket, e));
        }
    }

    private static String remedy(String bucket, RemoteException failure) {
        if (failure.status() / 100 == 3) {
            return " (leave the bucket out with --skip-bucket " + bucket
                    + ", and import it from the URL of its region with --bucket " + bucket + ")";
        }
        return failure.status() == 403 ? " (use the root credentials of that server)" : "";
    }

    private void requireNoProblems() {
        if (!problems.isEmpty()) {
            throw new ImportRejectedException(problems);
        }
    }

    private void requireSpace(long neededBytes) {
        OptionalLong free = context.admin().freeBytes();
        if (free.isPresent() && neededBytes > free.getAsLong()) {
            throw new ImportRejectedException("The import needs " + new ByteSize(neededBytes).format()
                    + ", but Flare has space for " + new ByteSize(free.getAsLong()).format()
                    + ". Add disks, or import fewer buckets with --bucket.");
        }
    }
}
