package flare.harness;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/** Clients that put, overwrite and delete their own keys until stopped, and record the outcomes in a ledger. */
final class Writers extends Load {

    private static final int KEYS_EACH = 40;
    private static final int DELETE_ONE_IN = 8;
    private static final int PAUSE_AFTER_FAILURE_MILLIS = 100;

    private final Ledger ledger;
    private final int[] sizes;
    private final Outcomes outcomes = new Outcomes();
    private boolean readsBack;

    /**
     * Creates the clients.
     *
     * @param sizes the object sizes to choose from at random
     */
    Writers(Ledger ledger, int[] sizes) {
        this.ledger = ledger;
        this.sizes = sizes.clone();
    }

    /** Creates clients that change a key only after they have verified it, so that an overwrite cannot hide a loss. */
    static Writers verifying(Ledger ledger, int[] sizes) {
        Writers writers = new Writers(ledger, sizes);
        writers.readsBack = true;
        return writers;
    }

    /** Returns the sizes at which chunking changes its behavior. */
    static int[] sizesAround(int chunkBytes) {
        return new int[] {0, 1, 4096, 4097, 65_536, chunkBytes - 1, chunkBytes, chunkBytes + 1, chunkBytes * 7 / 2};
    }

    void start(int count, long seed, ObjectClient client) {
        for (int i = 0; i < count; i++) {
            int number = clients();
            begin("writer-" + number, () -> run(number, new SplittableRandom(seed + number), client));
        }
    }

    Outcomes outcomes() {
        return outcomes;
    }

    private void run(int number, SplittableRandom random, ObjectClient client) {
        while (!isStopped()) {
            pauseIfThrottled(Duration.ofSeconds(5));
            String key = "w" + number + "/k" + random.nextInt(KEYS_EACH);
            Optional<Body> body = random.nextInt(DELETE_ONE_IN) == 0
                    ? Optional.empty()
                    : Optional.of(new Body(random.nextLong(), sizes[random.nextInt(sizes.length)]));
            long began = System.nanoTime();
            boolean done = (!readsBack || ledger.readBack(key, client)) && write(client, key, body);
            outcomes.add(began, done);
            if (!done) {
                Sleep.millis(PAUSE_AFTER_FAILURE_MILLIS);
            }
        }
    }

    private boolean write(ObjectClient client, String key, Optional<Body> body) {
        try {
            int status = body.isPresent() ? client.put(key, body.get().bytes()) : client.delete(key);
            if (status / 100 == 2) {
                ledger.acknowledge(key, body);
                return true;
            }
            ledger.outcomeUnknown(key, body);
        } catch (IOException e) {
            ledger.outcomeUnknown(key, body);
        }
        return false;
    }
}
