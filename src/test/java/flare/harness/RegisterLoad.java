package flare.harness;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Clients that read, write and delete a few keys through all API nodes and record the history of each key. */
final class RegisterLoad extends Load {

    private static final int KEYS = 6;

    private final String prefix;
    private final AtomicLong values = new AtomicLong();
    private final Map<String, List<RegisterOperation>> histories = new ConcurrentHashMap<>();

    /**
     * Creates the clients.
     *
     * @param apis the API nodes; each client uses one of them
     */
    RegisterLoad(List<Supplier<URI>> apis, int clients, long seed) {
        this(apis, clients, seed, "");
    }

    /**
     * Creates the clients.
     *
     * @param prefix the prefix of the keys, which must not exist yet
     */
    RegisterLoad(List<Supplier<URI>> apis, int clients, long seed, String prefix) {
        this.prefix = prefix;
        for (int i = 0; i < clients; i++) {
            SplittableRandom random = new SplittableRandom(seed + i);
            ObjectClient client = new ObjectClient(apis.get(i % apis.size()));
            begin("client-" + i, () -> run(client, random));
        }
    }

    static RegisterLoad on(Topology topology, int clients, long seed) {
        List<Supplier<URI>> apis = new ArrayList<>();
        topology.apis().forEach(api -> apis.add(() -> api.object("/")));
        return new RegisterLoad(apis, clients, seed);
    }

    private void run(ObjectClient client, SplittableRandom random) {
        while (!isStopped()) {
            String key = prefix + "register-" + random.nextInt(KEYS);
            int choice = random.nextInt(10);
            if (choice < 5) {
                read(client, key);
            } else if (choice < 9) {
                write(client, key, RegisterOperation.Kind.PUT, values.incrementAndGet());
            } else {
                write(client, key, RegisterOperation.Kind.DELETE, RegisterOperation.ABSENT);
            }
            // Without a pause, the histories would only take longer to check.
            Sleep.millis(20);
            pauseIfThrottled(Duration.ofSeconds(1));
        }
    }

    private void read(ObjectClient client, String key) {
        long invoked = System.nanoTime();
        try {
            long value = client.get(key).map(RegisterBody::read).orElse(RegisterOperation.ABSENT);
            record(key, new RegisterOperation(RegisterOperation.Kind.GET, value, invoked, System.nanoTime()));
        } catch (IOException e) {
            Sleep.millis(100);
        }
    }

    private void write(ObjectClient client, String key, RegisterOperation.Kind kind, long value) {
        long invoked = System.nanoTime();
        long returned = RegisterOperation.NEVER;
        try {
            int status =
                    kind == RegisterOperation.Kind.PUT ? client.put(key, RegisterBody.of(value)) : client.delete(key);
            if (status / 100 == 2) {
                returned = System.nanoTime();
            }
        } catch (IOException e) {
            Sleep.millis(100);
        }
        record(key, new RegisterOperation(kind, value, invoked, returned));
    }

    private void record(String key, RegisterOperation operation) {
        histories
                .computeIfAbsent(key, k -> Collections.synchronizedList(new ArrayList<>()))
                .add(operation);
    }

    long operations() {
        return histories.values().stream().mapToLong(List::size).sum();
    }

    /** Returns the keys whose histories are not linearizable. */
    List<String> notLinearizable() {
        return histories.entrySet().stream()
                .filter(history -> !RegisterChecker.isLinearizable(List.copyOf(history.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }
}
