package flare.cli.target;

import flare.model.target.TargetKind;
import flare.sync.targets.TargetOption;
import java.util.EnumSet;
import java.util.List;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Adds a command line option for each kind of target and each {@link TargetOption}. */
final class TargetFlags implements IModelTransformer {

    @Override
    public CommandSpec transform(CommandSpec command) {
        for (TargetKind kind : TargetKind.values()) {
            boolean isList = kind == TargetKind.KAFKA || kind == TargetKind.NATS;
            command.addOption(text("--" + kind.label(), isList ? "HOST:PORT" : "URL", describe(kind))
                    .build());
        }
        for (TargetOption option : EnumSet.complementOf(EnumSet.of(TargetOption.URL))) {
            flagsOf(option).forEach(flag -> command.addOption(flag.build()));
        }
        return command;
    }

    private static List<OptionSpec.Builder> flagsOf(TargetOption option) {
        String name = "--" + option.key();
        String description = describe(option);
        return switch (option.type()) {
            case TEXT -> List.of(text(name, label(option), description));
            case FLAG ->
                List.of(OptionSpec.builder(name)
                        .type(Boolean.class)
                        .negatable(true)
                        .description(description));
            case PEM -> List.of(text(name + "-file", "FILE", description));
            case SECRET ->
                List.of(
                        text(name + "-file", "FILE", description),
                        text(name + "-env", "VAR", "The same, from an environment variable."),
                        // This hidden option exists only to be rejected with an explanation. Picocli's error for an
                        // unknown option would print the secret.
                        text(name, "SECRET", "").hidden(true));
        };
    }

    private static String label(TargetOption option) {
        return switch (option) {
            case RATE -> "SIZE";
            case TIMEOUT -> "TIME";
            case CONCURRENCY -> "N";
            default -> "NAME";
        };
    }

    private static OptionSpec.Builder text(String name, String label, String description) {
        return OptionSpec.builder(name).type(String.class).paramLabel(label).description(description);
    }

    private static String describe(TargetKind kind) {
        return switch (kind) {
            case WEBHOOK -> "Post events to this URL.";
            case KAFKA -> "Send events to these Kafka brokers, separated by commas.";
            case AMQP -> "Send events to this AMQP 0-9-1 broker, such as RabbitMQ.";
            case NATS -> "Send events to these NATS servers, separated by commas.";
            case FLARE -> "Replicate to the S3 endpoint of another Flare cluster.";
            case S3 -> "Replicate to another S3 store.";
        };
    }

    private static String describe(TargetOption option) {
        return switch (option) {
            case URL -> "The address.";
            case CA -> "Trust the certificate authorities in this PEM file.";
            case TLS -> "Kafka, NATS: connect with TLS.";
            case USER -> "Notifications: the user name.";
            case PASSWORD -> "Notifications: read the password from FILE.";
            case AUTH_TOKEN -> "Webhook, NATS: read the token from FILE.";
            case TIMEOUT ->
                "Notifications: retry a send after this time (default: 60s for a webhook, 10s for a broker).";
            case CONCURRENCY -> "Notifications: maximum sends at a time (default: 16 for a webhook, 256 for a broker).";
            case USE_PROXY ->
                "Webhook, replication: connect through the proxy in the server's HTTPS_PROXY or HTTP_PROXY.";
            case TOPIC -> "Kafka: the topic.";
            case SASL -> "Kafka: plain (default), scram-sha-256 or scram-sha-512.";
            case EXCHANGE -> "AMQP: the exchange.";
            case ROUTING_KEY -> "AMQP: the routing key, or the queue if there is no exchange.";
            case EXCHANGE_TYPE -> "AMQP: declare the exchange as direct, fanout, topic or headers.";
            case DURABLE -> "AMQP: declare the exchange as durable (default: on).";
            case AUTO_DELETE -> "AMQP: declare the exchange as auto-delete.";
            case SUBJECT -> "NATS: the subject.";
            case JETSTREAM -> "NATS: wait until a stream has stored each event (default: on).";
            case ACCESS_KEY -> "Replication: the access key.";
            case SECRET_KEY -> "Replication: read the secret key from FILE.";
            case SESSION_TOKEN -> "Replication: read the token of temporary credentials from FILE.";
            case REGION -> "Replication: the region of the remote store.";
            case RATE -> "Replication: maximum data per second, such as 50MB.";
            case INSECURE -> "Replication: allow plain HTTP to another machine.";
            case KMS_KEY_ID -> "Replication with --s3: the destination's key for all SSE-KMS objects.";
            case VIRTUAL_HOSTS -> "Replication with --s3: put the bucket in the host name instead of the path.";
            case CONDITIONAL_WRITES -> "Replication with --s3: write with If-Match and If-None-Match (default: on).";
            case OVERWRITE ->
                "Replication with --s3: always replace objects at the destination, even newer ones. To do so once, use 'flare replication resync --overwrite'.";
        };
    }
}
