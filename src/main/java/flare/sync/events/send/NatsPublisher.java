package flare.sync.events.send;

import flare.model.FlareException;
import flare.sync.targets.TargetOption;
import flare.sync.targets.TargetOptions;
import flare.sync.targets.TargetUrl;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Publishes to a NATS subject. With JetStream, an event is acknowledged when a stream has stored it. Without
 * JetStream, it is acknowledged when the server has received it, even if nobody is subscribed.
 */
final class NatsPublisher implements Publisher {

    /** Daemon threads for all connections. The client's default threads would keep an embedding JVM alive. */
    private static final ExecutorService THREADS = Executors.newCachedThreadPool(QueuedSender::newThread);

    private final Connection connection;
    private final String subject;
    private final Duration timeout;
    private final Optional<JetStream> jetStream;
    private volatile boolean hasFailed;

    private NatsPublisher(Connection connection, TargetOptions options, Duration timeout) throws IOException {
        this.connection = connection;
        this.subject = options.get(TargetOption.SUBJECT);
        this.timeout = timeout;
        this.jetStream = options.isOn(TargetOption.JETSTREAM) ? Optional.of(connection.jetStream()) : Optional.empty();
    }

    static Publisher connect(TargetOptions options, Duration timeout)
            throws IOException, InterruptedException, GeneralSecurityException {
        // The client reports the cause of a failed connection only to its listener.
        AtomicReference<@Nullable Exception> cause = new AtomicReference<>();
        Options.Builder builder = configure(options, timeout).errorListener(new ErrorListener() {
            @Override
            public void exceptionOccurred(Connection failed, Exception exception) {
                cause.compareAndSet(null, exception);
            }

            @Override
            public void errorOccurred(Connection failed, String error) {
                cause.set(new IOException(error));
            }
        });
        try {
            return new NatsPublisher(Nats.connect(builder.build()), options, timeout);
        } catch (IOException e) {
            throw new IOException(Objects.requireNonNullElse(cause.get(), e));
        }
    }

    static Options.Builder configure(TargetOptions options, Duration timeout)
            throws IOException, GeneralSecurityException {
        Options.Builder builder = new Options.Builder()
                .connectionName("flare")
                .connectionTimeout(timeout)
                .socketWriteTimeout(timeout.plusSeconds(1))
                .requestCleanupInterval(timeout)
                // After a reconnect, a flush would succeed although the old connection has lost messages.
                .noReconnect()
                // At the limit of unanswered pings, a flush would return without an error.
                .maxPingsOut(0)
                .ignoreDiscoveredServers()
                .dataPortType(VerifyingNatsPort.class.getName())
                .executor(THREADS);
        for (TargetUrl.Server server : options.url().servers()) {
            builder.server("nats://" + Hosts.toUriAuthority(server));
        }
        if (options.usesTls()) {
            builder.sslContext(options.trust().orElse(SSLContext.getDefault()))
                    .hostnameResolveMode(Options.HostnameResolveMode.Unresolved);
        }
        options.find(TargetOption.USER).ifPresent(user -> builder.userInfo(user, options.get(TargetOption.PASSWORD)));
        options.find(TargetOption.AUTH_TOKEN).ifPresent(token -> builder.token(token.toCharArray()));
        return builder;
    }

    @Override
    public void publish(List<PendingSend> sends) throws InterruptedException, TimeoutException {
        for (PendingSend send : sends) {
            try {
                publishOne(send);
            } catch (IllegalArgumentException tooLarge) {
                send.fail(tooLarge);
            }
        }
        // The server reports errors such as a missing permission before it responds to the flush.
        connection.flush(timeout);
        String error = Objects.toString(connection.getLastError(), "");
        if (!error.isEmpty() || connection.getStatus() != Connection.Status.CONNECTED) {
            throw new SendException(error.isEmpty() ? "the server closed the connection" : error);
        }
        if (jetStream.isEmpty()) {
            sends.forEach(PendingSend::acknowledge);
        }
    }

    private void publishOne(PendingSend send) {
        EventMessage message = send.message();
        Headers headers = new Headers().put(EventMessage.ID_HEADER, message.id());
        if (jetStream.isEmpty()) {
            connection.publish(subject, headers, message.body());
            return;
        }
        send.onTimeout(() -> hasFailed = true);
        // A stream discards repeated ids across all of its subjects, and two targets may share a stream.
        PublishOptions options =
                PublishOptions.builder().messageId(message.id() + "@" + subject).build();
        var _ = jetStream
                .get()
                .publishAsync(subject, headers, message.body(), options)
                .whenComplete((ack, failure) -> {
                    if (failure == null) {
                        send.acknowledge();
                    } else {
                        send.fail(explain(failure));
                    }
                });
    }

    private Throwable explain(Throwable failure) {
        if (FlareException.unwrap(failure) instanceof CancellationException) {
            return new SendException("JetStream did not acknowledge the event");
        }
        return FlareException.rootMessage(failure).contains("503 No Responders")
                ? new SendException("no JetStream stream stores the subject " + subject
                        + ". Create a stream, or use --no-jetstream")
                : failure;
    }

    @Override
    public boolean isUsable() {
        return !hasFailed && connection.getStatus() == Connection.Status.CONNECTED;
    }

    @Override
    public void close() throws InterruptedException {
        connection.close();
    }
}
