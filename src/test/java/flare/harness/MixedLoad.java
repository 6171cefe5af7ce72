package flare.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A light load that writes objects in every stored form, and reads unchanging objects of the same forms. */
final class MixedLoad extends Load {

    /** The size of each part of a multipart object. The server's {@code flare.min-part-size} must not exceed it. */
    static final int PART_BYTES = 300_000;

    private static final int KEYS_PER_KIND = 4;
    private static final int PAUSE_MILLIS = 100;

    enum Kind {
        INLINE(1000, false),
        SMALL(40_000, false),
        STRIPED(600_000, false),
        MULTIPART(PART_BYTES + 50_000, false),
        ENCRYPTED_INLINE(1000, true),
        ENCRYPTED_SMALL(40_000, true),
        ENCRYPTED_STRIPED(600_000, true);

        private final int bytes;
        private final boolean encrypted;

        Kind(int bytes, boolean encrypted) {
            this.bytes = bytes;
            this.encrypted = encrypted;
        }
    }

    private final ObjectClient client;
    private final Ledger ledger;
    private final Map<Kind, Long> lastAcknowledgedStart = new ConcurrentHashMap<>();
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final AtomicInteger reads = new AtomicInteger();
    private final List<String> failedReads = new CopyOnWriteArrayList<>();
    private final List<String> wrongReads = new CopyOnWriteArrayList<>();

    MixedLoad(ObjectClient client, Ledger ledger) {
        this.client = client;
        this.ledger = ledger;
    }

    /** Writes the objects that the reader reads, and returns false if one of them was not acknowledged. */
    boolean writeUnchangingObjects() {
        return EnumSet.allOf(Kind.class).stream()
                .allMatch(kind -> write("fixed/" + kind, kind, kind.name().hashCode()));
    }

    MixedLoad start(long seed) {
        for (int writer = 0; writer < 2; writer++) {
            String prefix = "w" + writer + "/";
            SplittableRandom random = new SplittableRandom(seed + writer);
            begin("writer-" + writer, () -> writeUntilStopped(prefix, random));
        }
        begin("reader", this::readUntilStopped);
        return this;
    }

    /** Returns the kinds of which no write that began after the given time has been acknowledged. */
    Set<Kind> unwrittenSince(long nanos) {
        Set<Kind> kinds = EnumSet.allOf(Kind.class);
        kinds.removeIf(kind -> lastAcknowledgedStart.getOrDefault(kind, nanos) - nanos > 0);
        return kinds;
    }

    /** Returns the longest time that one writer spent, including failed attempts, to get an acknowledgment. */
    long longestPauseMillis() {
        return longestPauseNanos.get() / 1_000_000;
    }

    int reads() {
        return reads.get();
    }

    List<String> failedReads() {
        return List.copyOf(failedReads);
    }

    List<String> wrongReads() {
        return List.copyOf(wrongReads);
    }

    private void writeUntilStopped(String prefix, SplittableRandom random) {
        long waitingSince = System.nanoTime();
        for (int turn = random.nextInt(Kind.values().length); !isStopped(); turn++) {
            Kind kind = Kind.values()[turn % Kind.values().length];
            long began = System.nanoTime();
            boolean acknowledged = write(prefix + kind + "-" + random.nextInt(KEYS_PER_KIND), kind, random.nextLong());
            longestPauseNanos.accumulateAndGet(System.nanoTime() - waitingSince, Math::max);
            Sleep.millis(PAUSE_MILLIS);
            if (acknowledged) {
                lastAcknowledgedStart.put(kind, began);
                waitingSince = System.nanoTime();
            }
        }
    }

    private boolean write(String key, Kind kind, long seed) {
        Body body = new Body(seed, kind.bytes);
        boolean acknowledged;
        try {
            acknowledged = kind == Kind.MULTIPART ? putParts(key, body.bytes()) : put(key, kind, body.bytes());
        } catch (IOException unknown) {
            acknowledged = false;
        }
        if (acknowledged) {
            ledger.acknowledge(key, Optional.of(body));
        } else {
            ledger.outcomeUnknown(key, Optional.of(body));
        }
        return acknowledged;
    }

    private boolean put(String key, Kind kind, byte[] bytes) throws IOException {
        String[] headers = kind.encrypted ? new String[] {"x-amz-server-side-encryption", "AES256"} : new String[0];
        return client.send("PUT", "/object/" + key, bytes, headers).statusCode() / 100 == 2;
    }

    private boolean putParts(String key, byte[] bytes) throws IOException {
        MultipartClient multipart = new MultipartClient(client);
        String upload = multipart.begin(key);
        List<MultipartClient.Part> parts = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += PART_BYTES) {
            int number = parts.size() + 1;
            byte[] part = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_BYTES));
            parts.add(new MultipartClient.Part(
                    number, multipart.put(key, upload, number, part).etag()));
        }
        return multipart.complete(key, upload, parts).isDone();
    }

    private void readUntilStopped() {
        while (!isStopped()) {
            String key = "fixed/" + Kind.values()[reads.getAndIncrement() % Kind.values().length];
            try {
                ledger.verify(key, client.get(key)).ifPresent(wrongReads::add);
            } catch (IOException e) {
                failedReads.add(key + ": " + e);
            }
            Sleep.millis(PAUSE_MILLIS);
        }
    }
}
