package flare.metadata.state;

import flare.metadata.ClusterSettings;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ReplicatedState.Position;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.WriteCondition;
import flare.model.prefix.PrefixRule;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Measures what declared prefixes add to applying a small PUT. It alternates between a bucket with prefixes and one without.
 * Its argument is the number of rounds. Decision 0112 has the results.
 */
public final class PrefixBench {

    private static final int ROUND_PUTS = 4_096;
    private static final int WARM_UP_ROUNDS = 10;
    private static final int FOLDERS = 200;

    private final RocksState state;
    private final Random random = new Random(1);
    private long index;

    private PrefixBench(RocksState state) {
        this.state = state;
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("prefix-bench");
        try (RocksState state = States.open(directory)) {
            new PrefixBench(state).run(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 21);
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private void run(int rounds) throws IOException {
        Quota quota = new Quota(Optional.of(1L << 50), Optional.empty());
        apply(List.of(
                new Command.InitCluster(new UUID(1, 1), new ClusterSettings(1, 1 << 20, "x")),
                new Command.CreateBucket(new BucketName("declared")),
                new Command.SetPrefixes(
                        new BucketId(2),
                        List.of(new PrefixRule("logs/", Quota.NONE), new PrefixRule("teams/*/", quota)))));
        for (int entryPuts : List.of(1, 64)) {
            List<List<double[]>> samples = List.of(new ArrayList<>(), new ArrayList<>());
            for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
                for (int turn = 0; turn < 2; turn++) {
                    int bucket = (round + turn) & 1;
                    double[] micros = measure(new BucketId(bucket + 1), entryPuts);
                    if (round >= 0) {
                        samples.get(bucket).add(micros);
                    }
                }
            }
            for (int bucket = 0; bucket < 2; bucket++) {
                System.out.printf(
                        Locale.ROOT,
                        "%2d PUTs per entry, %-16s median %6.1f us elapsed, %6.1f us of CPU%n",
                        entryPuts,
                        bucket == 0 ? "no prefixes:" : "with prefixes:",
                        median(samples.get(bucket), 0),
                        median(samples.get(bucket), 1));
            }
        }
    }

    /** Returns the elapsed time and the CPU time of the thread for each PUT. */
    private double[] measure(BucketId bucket, int entryPuts) throws IOException {
        var content = new Command.NewContent.Inline(new byte[1024]);
        List<Command<?>> puts = Stream.<Command<?>>generate(() -> Commands.putObject(
                        bucket,
                        ObjectKey.of("teams/" + random.nextInt(FOLDERS) + "/" + random.nextLong()),
                        1024,
                        "etag",
                        ObjectAttributes.NONE,
                        content,
                        WriteCondition.NONE))
                .limit(ROUND_PUTS)
                .toList();
        long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long start = System.nanoTime();
        for (int at = 0; at < ROUND_PUTS; at += entryPuts) {
            apply(puts.subList(at, at + entryPuts));
        }
        return new double[] {
            (System.nanoTime() - start) / 1e3 / ROUND_PUTS,
            (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu) / 1e3 / ROUND_PUTS
        };
    }

    private void apply(List<Command<?>> commands) throws IOException {
        List<Envelope> entry =
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList();
        for (Outcome outcome : state.apply(new Position(1, ++index), LogTime.of(index), entry)) {
            if (outcome instanceof Outcome.Rejected) {
                throw new IllegalStateException(outcome.toString());
            }
        }
    }

    private static double median(List<double[]> samples, int column) {
        return samples.stream().mapToDouble(sample -> sample[column]).sorted().toArray()[samples.size() / 2];
    }
}
