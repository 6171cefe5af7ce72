package flare.telemetry;

import flare.telemetry.MetricsHistory.History;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the metric histories of several processes, because a load balancer may send each console request to a
 * different process. Rates and counts are summed; latencies and CPU usage are averaged. If the histories use different
 * intervals between points, the result uses the longest interval.
 */
public final class MergedMetrics {

    private static final Set<String> MEANS = Set.of("requestMillis", "commitMillis", "processor");

    private final long stepSeconds;
    private final Instant end;

    private MergedMetrics(long stepSeconds, Instant end) {
        this.stepSeconds = stepSeconds;
        this.end = end;
    }

    /** @param all at least one history */
    public static History of(List<History> all) {
        List<History> nonEmpty =
                all.stream().filter(history -> history.end() != null).toList();
        if (nonEmpty.size() < 2) {
            return nonEmpty.isEmpty() ? all.get(0) : nonEmpty.get(0);
        }
        long step = nonEmpty.stream().mapToLong(History::stepSeconds).max().orElseThrow();
        Instant end = nonEmpty.stream()
                .map(MergedMetrics::end)
                .max(Instant::compareTo)
                .orElseThrow();
        MergedMetrics merged = new MergedMetrics(step, end);
        Map<String, List<@Nullable Float>> byName = new LinkedHashMap<>();
        for (String name : nonEmpty.get(0).figures().keySet()) {
            byName.put(name, merged.merge(name, nonEmpty));
        }
        return new History(end.toString(), step, byName);
    }

    private static Instant end(History history) {
        return Instant.parse(Objects.requireNonNull(history.end()));
    }

    private List<@Nullable Float> merge(String name, List<History> all) {
        List<double[]> sums = new ArrayList<>();
        for (History history : all) {
            double[] means = steps(history, history.figures().getOrDefault(name, List.of()));
            for (int i = 0; i < means.length; i++) {
                if (i == sums.size()) {
                    sums.add(new double[2]);
                }
                if (!Double.isNaN(means[i])) {
                    sums.get(i)[0] += means[i];
                    sums.get(i)[1]++;
                }
            }
        }
        List<@Nullable Float> points = new ArrayList<>();
        for (double[] sum : sums) {
            points.add(sum[1] == 0 ? null : (Float) (float) (MEANS.contains(name) ? sum[0] / sum[1] : sum[0]));
        }
        Collections.reverse(points);
        return points;
    }

    /** Resamples one history to the merged interval. Returns the means, newest first, with NaN for missing data. */
    private double[] steps(History history, List<@Nullable Float> points) {
        long late = Duration.between(end(history), end).toSeconds();
        long oldest = late + Math.max(0, points.size() - 1) * history.stepSeconds();
        double[] sums = new double[points.isEmpty() ? 0 : (int) (oldest / stepSeconds) + 1];
        int[] counts = new int[sums.length];
        for (int i = 0; i < points.size(); i++) {
            Float point = points.get(points.size() - 1 - i);
            if (point != null) {
                int step = (int) ((late + i * history.stepSeconds()) / stepSeconds);
                sums[step] += point;
                counts[step]++;
            }
        }
        for (int i = 0; i < sums.length; i++) {
            sums[i] = counts[i] == 0 ? Double.NaN : sums[i] / counts[i];
        }
        return sums;
    }
}
