package flare.background.worker;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** The latest report of each worker, for the admin API and the metrics. Thread-safe. */
public final class ProgressBoard {

    private final MeterRegistry metrics;
    private final Map<String, Progress> reports = new ConcurrentHashMap<>();
    private final Set<String> measured = ConcurrentHashMap.newKeySet();

    public ProgressBoard(MeterRegistry metrics) {
        this.metrics = metrics;
    }

    /** Returns the reports sorted by worker name. Leader-only workers are STOPPED unless this process is the leader. */
    public List<Progress> reports() {
        return reports.values().stream()
                .sorted(Comparator.comparing(Progress::worker))
                .toList();
    }

    void publish(Progress progress) {
        String worker = progress.worker();
        reports.put(worker, progress);
        if (measured.add(worker)) {
            gauge("flare.repair.done", "Units of work done since the last leader election", worker, Progress::done);
            gauge("flare.repair.left", "Units of background work remaining, -1 if unknown", worker, Progress::left);
            gauge("flare.repair.rate", "Units of background work per second", worker, Progress::perSecond);
            gauge(
                    "flare.repair.seconds.left",
                    "Estimated seconds remaining at the current rate, -1 if unknown",
                    worker,
                    p -> p.estimatedEnd().map(end -> (double) end.toSeconds()).orElse(-1.0));
            gauge(
                    "flare.repair.alarm",
                    "1 if the worker needs an operator's attention, otherwise 0",
                    worker,
                    p -> p.alarm().isPresent() ? 1.0 : 0.0);
        }
    }

    void stopped(String worker) {
        reports.computeIfPresent(
                worker, (name, last) -> Progress.of(name, Progress.State.STOPPED, Worker.Stats.NOTHING, 0, ""));
    }

    private void gauge(String name, String description, String worker, ToDoubleFunction<Progress> value) {
        Gauge.builder(name, reports, all -> {
                    Progress progress = all.get(worker);
                    return progress == null ? Double.NaN : value.applyAsDouble(progress);
                })
                .description(description)
                .tag("worker", worker)
                .register(metrics);
    }
}
