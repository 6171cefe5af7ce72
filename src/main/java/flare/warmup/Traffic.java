package flare.warmup;

import flare.sigv4.Signer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Clients of a store that is empty at first and thrown away afterwards. They send only when they are told to, and for how long. */
public final class Traffic {

    /** Enough that requests wait for one another and share syncs, as those of a loaded server do. */
    private static final int CONNECTIONS = 6;

    private final URI server;
    private final List<Client> clients = new ArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    /** Makes the bucket. */
    public Traffic(URI server, Optional<Signer> signer) throws IOException {
        this.server = server;
        Script script = new Script(server.getRawAuthority(), signer, Instant.now());
        try (WarmUpClient caller = new WarmUpClient(server)) {
            caller.call(script.makeBucket());
        }
        for (int i = 0; i < CONNECTIONS; i++) {
            clients.add(new Client(script.round("from-" + i)));
        }
    }

    /** Sends for about so long, on new connections. Throws if a request does not get the answer that it must. */
    public void send(Duration time) throws IOException, InterruptedException {
        long untilNanos = System.nanoTime() + time.toNanos();
        List<Thread> threads = new ArrayList<>();
        for (Client client : clients) {
            Thread thread = new Thread(() -> client.send(untilNanos), "flare-warm-up-client");
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        Exception failed = failure.get();
        if (failed != null) {
            throw new IOException(failed.getMessage(), failed);
        }
    }

    /** Requests so far. */
    public long answered() {
        return answered.get();
    }

    /** Goes on where it stopped. */
    private final class Client {

        private final List<Request> requests;
        private long step;

        Client(List<Request> requests) {
            this.requests = requests;
        }

        void send(long untilNanos) {
            try (WarmUpClient caller = new WarmUpClient(server)) {
                for (; System.nanoTime() - untilNanos < 0; step++) {
                    Request request = requests.get((int) (step % requests.size()));
                    if ((step / requests.size()) % request.every() == 0) {
                        caller.call(request);
                        answered.incrementAndGet();
                    }
                }
            } catch (IOException | RuntimeException e) {
                failure.compareAndSet(null, e);
            }
        }
    }
}
