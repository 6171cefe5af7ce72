package flare.sync.targets;

import static flare.model.target.TargetKind.AMQP;
import static flare.model.target.TargetKind.FLARE;
import static flare.model.target.TargetKind.KAFKA;
import static flare.model.target.TargetKind.NATS;
import static flare.model.target.TargetKind.S3;
import static flare.model.target.TargetKind.WEBHOOK;

import flare.model.target.TargetKind;
import flare.util.Labels;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The options of targets. Their keys are stored in the metadata and used in the admin API, so they must not change. */
public enum TargetOption {
    URL(Type.TEXT, TargetKind.values()),
    CA(Type.PEM, TargetKind.values()),
    TLS(Type.FLAG, KAFKA, NATS),
    USER(Type.TEXT, WEBHOOK, KAFKA, AMQP, NATS),
    PASSWORD(Type.SECRET, WEBHOOK, KAFKA, AMQP, NATS),
    AUTH_TOKEN(Type.SECRET, WEBHOOK, NATS),
    TIMEOUT(Type.TEXT, WEBHOOK, KAFKA, AMQP, NATS),
    CONCURRENCY(Type.TEXT, WEBHOOK, KAFKA, AMQP, NATS),
    USE_PROXY(Type.FLAG, WEBHOOK, FLARE, S3),
    TOPIC(Type.TEXT, KAFKA),
    SASL(Type.TEXT, KAFKA),
    EXCHANGE(Type.TEXT, AMQP),
    ROUTING_KEY(Type.TEXT, AMQP),
    EXCHANGE_TYPE(Type.TEXT, AMQP),
    DURABLE(Type.FLAG, AMQP),
    AUTO_DELETE(Type.FLAG, AMQP),
    SUBJECT(Type.TEXT, NATS),
    JETSTREAM(Type.FLAG, NATS),
    ACCESS_KEY(Type.TEXT, FLARE, S3),
    SECRET_KEY(Type.SECRET, FLARE, S3),
    SESSION_TOKEN(Type.SECRET, FLARE, S3),
    REGION(Type.TEXT, FLARE, S3),
    RATE(Type.TEXT, FLARE, S3),
    INSECURE(Type.FLAG, FLARE, S3),
    VIRTUAL_HOSTS(Type.FLAG, S3),
    CONDITIONAL_WRITES(Type.FLAG, S3),
    KMS_KEY_ID(Type.TEXT, S3),
    OVERWRITE(Type.FLAG, S3);

    public enum Type {
        TEXT,
        FLAG,
        SECRET,
        PEM
    }

    private final Type type;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
    private final Set<TargetKind> kinds;

    TargetOption(Type type, TargetKind... kinds) {
        this.type = type;
        this.kinds = Set.of(kinds);
    }

    public static List<TargetOption> of(TargetKind kind) {
        return Stream.of(values()).filter(option -> option.kinds.contains(kind)).toList();
    }

    public String key() {
        return Labels.of(this);
    }

    public Type type() {
        return type;
    }

    public boolean isOnByDefault() {
        return this == DURABLE || this == JETSTREAM || this == CONDITIONAL_WRITES;
    }
}
