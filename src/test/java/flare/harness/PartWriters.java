package flare.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Clients that overwrite their own keys with multipart uploads. Only the result of the completion is recorded in the
 * ledger, because the object must not change before then.
 */
final class PartWriters extends Load {

    private static final int KEYS_EACH = 4;
    private static final int PARTS = 3;
    private static final int PART_BYTES = 5 * 1024 * 1024;
    private static final int PAUSE_MILLIS = 500;

    private final Ledger ledger;

    PartWriters(Ledger ledger) {
        this.ledger = ledger;
    }

    void start(long seed, ObjectClient client) {
        int number = clients();
        begin("part-writer-" + number, () -> run(number, new SplittableRandom(seed - number), client));
    }

    private void run(int number, SplittableRandom random, ObjectClient client) {
        while (!isStopped()) {
            pauseIfThrottled(Duration.ofMinutes(1));
            String key = "p" + number + "/k" + random.nextInt(KEYS_EACH);
            if (ledger.readBack(key, client)) {
                write(new MultipartClient(client), key, new Body(random.nextLong(), PARTS * PART_BYTES));
            }
            // Leave some disk bandwidth for the other clients.
            Sleep.millis(PAUSE_MILLIS);
        }
    }

    private void write(MultipartClient client, String key, Body body) {
        List<MultipartClient.Part> parts = new ArrayList<>();
        String upload;
        try {
            upload = client.begin(key);
        } catch (IOException e) {
            return;
        }
        try {
            byte[] bytes = body.bytes();
            for (int part = 1; part <= PARTS; part++) {
                byte[] some = Arrays.copyOfRange(bytes, (part - 1) * PART_BYTES, part * PART_BYTES);
                parts.add(new MultipartClient.Part(
                        part, client.put(key, upload, part, some).etag()));
            }
        } catch (IOException e) {
            abort(client, key, upload);
            return;
        }
        try {
            if (client.complete(key, upload, parts).isDone()) {
                ledger.acknowledge(key, Optional.of(body));
            } else {
                // A slow completion gets status 200, and its body may then report that the outcome is unknown.
                ledger.outcomeUnknown(key, Optional.of(body));
            }
        } catch (IOException e) {
            ledger.outcomeUnknown(key, Optional.of(body));
        }
    }

    /** Frees the parts, which would otherwise use up nearly full disks. */
    private static void abort(MultipartClient client, String key, String upload) {
        try {
            var _ = client.abort(key, upload);
        } catch (IOException e) {
            // The server is down, so the upload stays open.
        }
    }
}
