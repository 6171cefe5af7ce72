package flare.admin.http;

import flare.admin.BackgroundWork;
import flare.admin.RecodeAdministration;
import org.apache.pekko.http.javadsl.server.Route;

/** Background work: repair, scrub, lifecycle, rebalance, recoding and reclaim. */
final class WorkerRoutes extends AdminRoutes {
    private final BackgroundWork work;
    private final RecodeAdministration recode;
    private final SlowResponses slow;

    WorkerRoutes(BackgroundWork work, RecodeAdministration recode, SlowResponses slow) {
        this.work = work;
        this.recode = recode;
        this.slow = slow;
    }

    @Override
    Route route() {
        Route specific = concat(
                at("/admin/repair/resume", () -> post(() -> withQuery(this::resumeOrphanSweepIfRequested))),
                postJson("/admin/scrub/start", work::startScrub),
                getJson("/admin/rebalance", work::rebalance),
                postJson("/admin/rebalance/start", () -> work.setRebalance(true)),
                postJson("/admin/rebalance/cancel", () -> work.setRebalance(false)),
                getJson("/admin/recode", recode::status),
                postJson("/admin/recode/start", recode::start),
                postJson("/admin/recode/cancel", recode::cancel),
                at("/admin/reclaim", () -> post(() -> slow.complete(work.reclaimNow()))));
        return work.pausable().stream().map(this::statusPauseResume).reduce(specific, Route::orElse);
    }

    private Route statusPauseResume(BackgroundWork.Pausable worker) {
        String path = "/admin/" + worker.name();
        return concat(
                getJson(path, worker.status()),
                postJson(path + "/pause", worker.pause()),
                postJson(path + "/resume", worker.resume()));
    }

    /** Resumes the orphan sweep if the query has {@code orphans=true}. Otherwise, the normal resume route applies. */
    private Route resumeOrphanSweepIfRequested(QueryParameters query) {
        return query.getBoolean("orphans") ? json(work.resumeWithOrphanSweep()) : reject();
    }
}
