package flare.admin.http;

import flare.admin.BackgroundWork;
import flare.admin.MetadataAdministration;
import flare.admin.RecodeAdministration;
import flare.metadata.backup.BackupSource;
import java.time.LocalDate;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Routes that export and check the metadata, compare it with the disks, and reset the Raft log's clock. */
final class MetadataRoutes extends AdminRoutes {
    static final String CONFIRM_TIME = "/admin/metadata/confirm-time";

    private final MetadataAdministration metadata;
    private final RecodeAdministration recode;
    private final BackgroundWork work;
    private final SlowResponses slow;

    MetadataRoutes(
            MetadataAdministration metadata, RecodeAdministration recode, BackgroundWork work, SlowResponses slow) {
        this.recode = recode;
        this.metadata = metadata;
        this.work = work;
        this.slow = slow;
    }

    @Override
    Route route() {
        return concat(
                // HEAD is not allowed, because it would start an export that is never read.
                at("/admin/metadata/export", () -> get(this::export)),
                postJson("/admin/metadata/reset-time", metadata::resetTime),
                postJson(CONFIRM_TIME, query -> metadata.confirmTime(today(query), query.getBoolean("dry-run"))),
                at("/admin/fsck", () -> post(() -> slow.complete(metadata.fsck()))),
                at("/admin/fsck/disks", () -> post(() -> compareDisks(false))),
                at("/admin/fsck/disks/unreadable", () -> post(() -> removeUnreadable(false))),
                at("/admin/fsck/disks/remove-unreadable", () -> post(() -> removeUnreadable(true))),
                at("/admin/fsck/disks/repair", () -> post(() -> compareDisks(true))));
    }

    private static LocalDate today(QueryParameters query) {
        query.allowOnly("today", "dry-run").require("today");
        return query.parse("today", LocalDate::parse, "a date such as 2027-01-31")
                .orElseThrow();
    }

    /** Streams a backup to the client. A failure aborts the response, so a partial backup never looks complete. */
    private Route export() {
        return onSuccess(recode.beforeExport(), this::export);
    }

    private Route export(Supplier<CompletionStage<?>> recordExport) {
        return onSuccess(metadata.export(), backup -> {
            Source<ByteString, NotUsed> bytes = Source.unfoldResource(
                            () -> backup, BackupSource::next, BackupSource::close)
                    .map(ByteString::fromArrayUnsafe)
                    .concatLazy(Source.lazyCompletionStage(
                            () -> recordExport.get().thenApply(recorded -> ByteString.emptyByteString())))
                    .filter(ByteString::nonEmpty);
            return complete(HttpEntities.createChunked(ContentTypes.APPLICATION_OCTET_STREAM, bytes));
        });
    }

    private Route removeUnreadable(boolean confirmed) {
        return complete(JsonLines.of(work.removeUnreadable(confirmed), KEEP_ALIVE_INTERVAL));
    }

    private Route compareDisks(boolean repair) {
        return complete(JsonLines.of(work.compareDisks(repair), KEEP_ALIVE_INTERVAL));
    }
}
