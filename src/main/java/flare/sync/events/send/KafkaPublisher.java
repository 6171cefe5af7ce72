package flare.sync.events.send;

import flare.sync.targets.JvmAuthorities;
import flare.sync.targets.TargetOption;
import flare.sync.targets.TargetOptions;
import flare.sync.targets.TargetUrl;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Publishes to a Kafka topic. An event is acknowledged when all in-sync replicas have it. */
final class KafkaPublisher implements Publisher {

    private static final long BUFFER_BYTES = 8 * 1024 * 1024;

    private final Producer<String, byte[]> producer;
    private final String topic;
    private volatile boolean hasTimedOut;

    private KafkaPublisher(Producer<String, byte[]> producer, String topic) {
        this.producer = producer;
        this.topic = topic;
    }

    static Publisher connect(TargetOptions options, Duration timeout) throws IOException, GeneralSecurityException {
        Map<String, Object> config = configure(options, timeout);
        TargetUrl.Server broker =
                KafkaResponseGuard.findBroker(options, InetAddress::getAllByName, connectTimeoutMillis(timeout));
        config.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, broker.toString());
        KafkaProducer<String, byte[]> producer =
                new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer());
        KafkaResponseGuard.limitResponses(producer);
        return new KafkaPublisher(producer, options.get(TargetOption.TOPIC));
    }

    static Map<String, Object> configure(TargetOptions options, Duration timeout) {
        int timeoutMillis = Math.toIntExact(timeout.toMillis());
        Map<String, Object> config = new HashMap<>();
        config.put(ProducerConfig.CLIENT_ID_CONFIG, "flare");
        config.put(ProducerConfig.ACKS_CONFIG, "all");
        // Idempotence is not needed, because the caller orders the events of a key and may repeat them. It would only
        // add errors from which the producer cannot recover.
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, BUFFER_BYTES);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeoutMillis);
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, timeoutMillis);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, timeoutMillis);
        config.put(ProducerConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, connectTimeoutMillis(timeout));
        // Pushing metrics to the broker would need the compression libraries, which Flare does not ship.
        config.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        config.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, List.of());
        config.put(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                (options.has(TargetOption.USER) ? "SASL_" : "") + (options.usesTls() ? "SSL" : "PLAINTEXT"));
        options.find(TargetOption.CA).ifPresent(pem -> {
            config.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
            config.put(
                    SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
                    pem + "\n" + String.join("\n", JvmAuthorities.read()));
        });
        options.find(TargetOption.USER).ifPresent(user -> {
            String mechanism = options.find(TargetOption.SASL).orElse("plain").toUpperCase(Locale.ROOT);
            Class<?> module = mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class;
            config.put(SaslConfigs.SASL_MECHANISM, mechanism);
            config.put(
                    SaslConfigs.SASL_JAAS_CONFIG,
                    module.getName() + " required username=" + quote(user) + " password="
                            + quote(options.get(TargetOption.PASSWORD)) + ";");
        });
        return config;
    }

    /** Returns a fraction of the send timeout, so that another broker can be tried if one does not respond. */
    private static int connectTimeoutMillis(Duration timeout) {
        return Math.toIntExact(timeout.toMillis() / 3);
    }

    private static String quote(String jaasValue) {
        return '"' + jaasValue.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    @Override
    public void publish(List<PendingSend> sends) {
        awaitMetadata();
        for (PendingSend send : sends) {
            if (!send.result().isDone()) {
                produce(send);
            }
        }
    }

    /**
     * Waits for the topic's metadata once per batch. Otherwise, each event would block for the whole timeout while the
     * brokers are down.
     */
    private void awaitMetadata() {
        try {
            producer.partitionsFor(topic);
        } catch (TimeoutException e) {
            throw new SendException(
                    e.getCause() instanceof UnknownTopicOrPartitionException
                            ? "the topic " + topic + " does not exist"
                            : "no broker responded. Check that the brokers are running, and whether they require SASL");
        }
    }

    private void produce(PendingSend send) {
        EventMessage message = send.message();
        ProducerRecord<String, byte[]> record = new ProducerRecord<>(topic, message.key(), message.body());
        record.headers().add(EventMessage.ID_HEADER, message.id().getBytes(StandardCharsets.UTF_8));
        var _ = producer.send(record, (position, failure) -> {
            if (failure == null) {
                send.acknowledge();
            } else if (failure instanceof TimeoutException) {
                hasTimedOut = true;
                send.fail(
                        new SendException("the partition's leader did not acknowledge the event in time. Check that the"
                                + " brokers are running, and that Flare can reach their advertised.listeners"));
            } else {
                send.fail(failure);
            }
        });
    }

    /**
     * Returns false after a timeout. A new producer connects to the configured brokers again, so it also finds a
     * cluster that was recreated.
     */
    @Override
    public boolean isUsable() {
        return !hasTimedOut;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
