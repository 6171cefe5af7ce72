package flare.metadata.codec;

import flare.metadata.ChangeCommand;
import flare.metadata.wire.CauseValue;
import flare.metadata.wire.ChangeRow;
import flare.metadata.wire.DestinationValue;
import flare.metadata.wire.OpenItemIdValue;
import flare.metadata.wire.OpenItemValue;
import flare.metadata.wire.ProgressValue;
import flare.metadata.wire.ScanProgressValue;
import flare.metadata.wire.ScanRow;
import flare.metadata.wire.SubscriptionIdValue;
import flare.metadata.wire.TargetValue;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.Cause;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.change.BucketChange;
import flare.model.change.ChangeKind;
import flare.model.change.ChangeSource;
import flare.model.change.Destination;
import flare.model.change.OpenItem;
import flare.model.change.Subscription;
import flare.model.change.SubscriptionId;
import flare.model.target.BucketPair;
import flare.model.target.Target;
import flare.model.target.TargetKind;
import flare.model.target.TargetName;
import flare.model.target.TargetSecret;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Converts targets, changes and the values of subscriptions to and from their stored form. */
public final class ChangeCodec {
    private ChangeCodec() {}

    public static TargetValue encode(Target target) {
        TargetValue.Builder to = TargetValue.newBuilder()
                .setName(target.name().value())
                .setKind(target.kind().name())
                .addAllBuckets(target.buckets());
        target.options()
                .forEach((name, value) -> to.addOptionsBuilder().setName(name).setValue(value));
        target.secrets()
                .forEach((name, value) -> to.addSecretsBuilder().setName(name).setValue(value.reveal()));
        for (BucketPair pair : target.pairs()) {
            to.addPairsBuilder()
                    .setLocal(pair.local().value())
                    .setRemote(pair.remote().value());
        }
        return to.build();
    }

    public static Target decode(TargetValue target) {
        Map<String, TargetSecret> secrets = new TreeMap<>();
        target.getSecretsList().forEach(secret -> secrets.put(secret.getName(), new TargetSecret(secret.getValue())));
        return new Target(
                new TargetName(target.getName()),
                TargetKind.valueOf(target.getKind()),
                ValueCodec.map(target.getOptionsList()),
                secrets,
                Set.copyOf(target.getBucketsList()),
                target.getPairsList().stream()
                        .map(pair -> new BucketPair(new BucketName(pair.getLocal()), new BucketName(pair.getRemote())))
                        .collect(Collectors.toSet()));
    }

    public static CauseValue encode(Cause cause) {
        return CauseValue.newBuilder()
                .setUser(cause.user())
                .setAccessKey(cause.accessKey())
                .setAddress(cause.address())
                .setRequestId(cause.requestId())
                .setOperation(cause.operation())
                .setUserAgent(cause.userAgent())
                .setAnnouncedVersion(
                        cause.announcedVersion().map(VersionId::toString).orElse(""))
                .build();
    }

    static Cause decode(CauseValue cause) {
        return new Cause(
                cause.getUser(),
                cause.getAccessKey(),
                cause.getAddress(),
                cause.getRequestId(),
                cause.getOperation(),
                cause.getUserAgent(),
                Optional.of(cause.getAnnouncedVersion())
                        .filter(id -> !id.isEmpty())
                        .map(VersionId::parse));
    }

    public static SubscriptionIdValue encode(SubscriptionId id) {
        return SubscriptionIdValue.newBuilder()
                .setBucket(id.bucket().value())
                .setTarget(id.target().value())
                .setRemoteBucket(id.remoteBucket().map(BucketName::value).orElse(""))
                .build();
    }

    public static SubscriptionId decode(SubscriptionIdValue id) {
        return new SubscriptionId(
                new BucketId(id.getBucket()),
                new TargetName(id.getTarget()),
                nonEmpty(id.getRemoteBucket()).map(BucketName::new));
    }

    static DestinationValue encode(Destination destination) {
        return DestinationValue.newBuilder()
                .setTarget(destination.target().value())
                .setRemoteBucket(
                        destination.remoteBucket().map(BucketName::value).orElse(""))
                .setScanExisting(destination.scanExisting())
                .build();
    }

    static Destination decode(DestinationValue destination) {
        return new Destination(
                new TargetName(destination.getTarget()),
                nonEmpty(destination.getRemoteBucket()).map(BucketName::new),
                destination.getScanExisting());
    }

    private static OpenItemIdValue encode(OpenItem.Id id) {
        return OpenItemIdValue.newBuilder()
                .setKey(ValueCodec.bytes(id.key()))
                .setVersionId(id.versionId().toString())
                .build();
    }

    private static OpenItem.Id decode(OpenItemIdValue id) {
        return new OpenItem.Id(ObjectKey.of(id.getKey().toByteArray()), VersionId.parse(id.getVersionId()));
    }

    public static OpenItemValue encode(OpenItem item) {
        return OpenItemValue.newBuilder()
                .setId(encode(item.id()))
                .setRemoval(item.removal())
                .setModifiedMillis(item.modified().toEpochMilli())
                .setSize(item.size())
                .setFailed(item.failed())
                .setReason(item.reason())
                .setAttempts(item.attempts())
                .setOpenedMillis(item.opened().toEpochMilli())
                .setRetryMillis(item.retryAt().toEpochMilli())
                .build();
    }

    public static OpenItem decode(OpenItemValue item) {
        return new OpenItem(
                decode(item.getId()),
                item.getRemoval(),
                Instant.ofEpochMilli(item.getModifiedMillis()),
                item.getSize(),
                item.getFailed(),
                item.getReason(),
                item.getAttempts(),
                Instant.ofEpochMilli(item.getOpenedMillis()),
                Instant.ofEpochMilli(item.getRetryMillis()));
    }

    static ProgressValue encode(ChangeCommand.Progress progress) {
        ProgressValue.Builder to = ProgressValue.newBuilder()
                .setId(encode(progress.id()))
                .setRulesRevision(progress.rulesRevision())
                .setCursor(progress.cursor())
                .setLastError(progress.lastError())
                .setDestinationId(progress.destinationId())
                .setUnlistedFailures(progress.unlistedFailures());
        progress.scan()
                .ifPresent(scan -> to.getScanBuilder()
                        .setRequest(scan.request())
                        .setAfter(encodePosition(scan.after()))
                        .setScanned(scan.scanned())
                        .setFinished(scan.finished())
                        .setLacksReplicas(scan.lacksReplicas()));
        progress.putItems().forEach(item -> to.addPutItems(encode(item)));
        progress.removeItems().forEach(item -> to.addRemoveItems(encode(item)));
        return to.build();
    }

    static ChangeCommand.Progress decode(ProgressValue progress) {
        ScanProgressValue scan = progress.getScan();
        return new ChangeCommand.Progress(
                decode(progress.getId()),
                progress.getRulesRevision(),
                progress.getCursor(),
                progress.hasScan()
                        ? Optional.of(new ChangeCommand.ScanProgress(
                                scan.getRequest(),
                                decodePosition(scan.getAfter()),
                                scan.getScanned(),
                                scan.getFinished(),
                                scan.getLacksReplicas()))
                        : Optional.empty(),
                progress.getPutItemsList().stream().map(ChangeCodec::decode).toList(),
                progress.getRemoveItemsList().stream().map(ChangeCodec::decode).toList(),
                progress.getLastError(),
                progress.getDestinationId(),
                progress.getUnlistedFailures());
    }

    public static Subscription.Scan decode(ScanRow scan) {
        return new Subscription.Scan(
                scan.getRequest(),
                scan.getExisting(),
                scan.getOptions(),
                decodePosition(scan.getAfter()),
                scan.getScanned());
    }

    public static BucketChange decode(long sequence, ChangeRow row) {
        return new BucketChange(
                sequence,
                ChangeKind.valueOf(row.getKind()),
                ChangeSource.valueOf(row.getSource()),
                ObjectKey.of(row.getKey().toByteArray()),
                nonEmpty(row.getVersionId()).map(VersionId::parse),
                row.getNumber(),
                row.getSequencer() == 0 ? row.getNumber() : row.getSequencer(),
                Instant.ofEpochMilli(row.getTimeMillis()),
                Instant.ofEpochMilli(row.getTimeMillis() - row.getAgeMillis()),
                row.getDeleteMarker(),
                row.getSize(),
                row.getEtag(),
                new BucketChange.Details(
                        ValueCodec.decode(row.getAttributes()),
                        LockCodec.decode(row.getLock()),
                        row.getNeedsCustomerKey()),
                row.hasCause() ? Optional.of(decode(row.getCause())) : Optional.empty());
    }

    public static ByteString encodePosition(Optional<ObjectKey> after) {
        return after.map(ValueCodec::bytes).orElse(ByteString.EMPTY);
    }

    private static Optional<ObjectKey> decodePosition(ByteString after) {
        return after.isEmpty() ? Optional.empty() : Optional.of(ObjectKey.of(after.toByteArray()));
    }

    public static long encodeRetention(Optional<Duration> retention) {
        return retention.map(Duration::toMillis).orElse(0L);
    }

    public static Optional<Duration> decodeRetention(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
