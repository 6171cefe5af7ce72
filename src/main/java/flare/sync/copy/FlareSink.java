package flare.sync.copy;

import static flare.util.xml.XmlText.element;
import static flare.util.xml.XmlText.parent;

import flare.auth.sigv4.Payload;
import flare.model.Checksum;
import flare.model.VersionId;
import flare.model.VersionLock.Retention;
import flare.model.encryption.KmsKey;
import flare.model.replica.Replica;
import flare.model.replica.ReplicaHeader;
import flare.sync.client.ByteStream;
import flare.sync.client.ChecksumTrailer;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteRequest;
import flare.sync.client.RemoteResponse;
import flare.sync.client.S3Client;
import flare.sync.client.WriteProof;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A bucket in Flare, written with replica writes that keep the source's version ids, times and ETags. */
public final class FlareSink implements Sink {

    /** The limit for bodies that are read into memory first, which is faster for them than streaming. */
    public static final int MAX_BUFFERED_BYTES = 256 * 1024;

    private final S3Client client;
    private final String bucket;
    private final Consumer<KmsKey> prepareKey;

    /** The properties of the version to replicate, or null for an import. */
    private final @Nullable Replica replicated;

    /** Creates a sink for imported versions. It calls {@code prepareKey} before each write with a named key. */
    public FlareSink(S3Client client, String bucket, Consumer<KmsKey> prepareKey) {
        this(client, bucket, prepareKey, null);
    }

    private FlareSink(S3Client client, String bucket, Consumer<KmsKey> prepareKey, @Nullable Replica replicated) {
        this.prepareKey = prepareKey;
        this.client = client;
        this.bucket = bucket;
        this.replicated = replicated;
    }

    /** Returns a sink for one replicated version. If the version already exists, writing it updates its tags and lock. */
    public static FlareSink forReplica(S3Client client, String bucket, Replica replica) {
        return new FlareSink(client, bucket, key -> {}, replica);
    }

    @Override
    public Source reader() {
        return new RemoteSource(client, new RemoteSource.Bucket(bucket, true, false));
    }

    @Override
    public void put(Write write, Content.Properties properties, ByteStream bytes, Optional<String> md5) {
        RemoteRequest created = create("PUT", write, properties);
        RemoteRequest request = md5.map(created::contentMd5).orElse(created);
        Optional<Checksum> checksum = properties.checksum();
        boolean isNew = ignoreExisting(() -> sendBody(
                checksum.map(value -> withChecksum(request, value)).orElse(request),
                bytes,
                write.version().size(),
                checksum.isPresent() || md5.isPresent()));
        if (!isNew) {
            updateExisting(write, properties);
        }
    }

    private void updateExisting(Write write, Content.Properties properties) {
        if (replicated != null) {
            amend(write.key(), write.version(), properties.tagsAndLock());
        }
    }

    @Override
    public Upload startUpload(Write write, Content.Properties properties) {
        RemoteRequest request = create("POST", write, properties).subresource("uploads");
        if (properties.checksum().isPresent()) {
            Checksum checksum = properties.checksum().get();
            request = request.header(
                            "x-amz-checksum-algorithm", checksum.algorithm().name())
                    .header("x-amz-checksum-type", checksum.type().name());
        }
        String id = client.send(request).xml("InitiateMultipartUploadResult").value("UploadId");
        return new MultipartUpload(write, properties, id);
    }

    @Override
    public void putMarker(Write write) {
        RemoteRequest request = RemoteRequest.object("DELETE", bucket, write.key());
        ignoreExisting(() -> sendWrite(withReplica(request, replica(write.version(), write.orderMillis()))));
    }

    @Override
    public void amend(String key, Version replica, TagsAndLock wanted) {
        RemoteRequest request = RemoteRequest.object("PUT", bucket, key)
                .subresource("flare-replica")
                .parameter("versionId", replica.id());
        RemoteResponse response = sendWrite(withReplica(
                withTags(request, wanted),
                replica(replica, replica.modifiedMillis()).withLock(wanted.lock())));
        if (KeyPlan.raisesMode(ObjectFields.of(response.headers()).lock(), wanted.lock())) {
            raiseMode(key, replica, wanted.lock().retention().orElseThrow());
        }
    }

    /** A replica write never changes the mode of an active retention, so this needs the ordinary request. */
    private void raiseMode(String key, Version replica, Retention retention) {
        String fields = element("Mode", retention.mode().name())
                + element("RetainUntilDate", retention.until().toString());
        sendWrite(RemoteRequest.object("PUT", bucket, key)
                .subresource("retention")
                .parameter("versionId", replica.id())
                .header("x-amz-bypass-governance-retention", "true")
                .document(parent("Retention", fields)));
    }

    @Override
    public void remove(String key, Version replica) {
        RemoteRequest request = RemoteRequest.object("DELETE", bucket, key).parameter("versionId", replica.id());
        sendWrite(withReplica(request, replica(replica, replica.modifiedMillis())));
    }

    private RemoteResponse sendWrite(RemoteRequest request) {
        return WriteProof.sendToFlare(client, request);
    }

    private RemoteResponse confirm(RemoteResponse response) {
        return new WriteProof(client, response).requireAcknowledgment();
    }

    private RemoteRequest create(String method, Write write, Content.Properties properties) {
        Map<String, String> plain = new HashMap<>(properties.headers());
        plain.values().removeIf(value -> !isPlain(value));
        properties.encryption().ifPresent(encryption -> {
            encryption.kms().ifPresent(prepareKey);
            plain.putAll(encryption.headers());
        });
        return withTags(RemoteRequest.object(method, bucket, write.key()), properties.tagsAndLock())
                .headers(plain)
                .header(ReplicaHeader.NAME, replicaHeader(write, properties));
    }

    private String replicaHeader(Write write, Content.Properties properties) {
        Map<String, String> encoded = new HashMap<>(properties.headers());
        encoded.values().removeIf(FlareSink::isPlain);
        Replica replica = replica(write.version(), write.orderMillis())
                .withEtag(write.version().etag())
                .withLock(properties.tagsAndLock().lock());
        return new ReplicaHeader(replica, encoded).encode();
    }

    /** Returns true if the HTTP client can send the value in a header of its own. */
    private static boolean isPlain(String value) {
        return value.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }

    private Replica replica(Version version, long orderMillis) {
        return replicated != null
                ? replicated
                : Replica.imported(
                        VersionId.parse(version.replicaId()),
                        Instant.ofEpochMilli(version.modifiedMillis()),
                        orderMillis);
    }

    private static RemoteRequest withReplica(RemoteRequest request, Replica replica) {
        return request.header(ReplicaHeader.NAME, new ReplicaHeader(replica).encode());
    }

    private static RemoteRequest withTags(RemoteRequest request, TagsAndLock state) {
        return state.tags().isEmpty()
                ? request
                : request.header("x-amz-tagging", ObjectFields.encodeTags(state.tags()));
    }

    private static RemoteRequest withChecksum(RemoteRequest request, Checksum checksum) {
        return request.header(ObjectFields.checksumHeader(checksum.algorithm()), checksum.value());
    }

    /** The signed payload hash, a hash in the headers or a trailer protects the bytes on their way to Flare. */
    private RemoteResponse sendBody(RemoteRequest request, ByteStream bytes, long length, boolean hasChecksum) {
        if (length <= MAX_BUFFERED_BYTES) {
            return confirm(client.sendOnce(request.bytes(ByteStreams.readAll(bytes, length))));
        }
        return confirm(
                hasChecksum
                        ? client.upload(request, Payload.UNSIGNED, bytes, length)
                        : ChecksumTrailer.upload(client, request, bytes, length));
    }

    /** Returns false if the replica already existed, for example because the response to an earlier attempt was lost. */
    private static boolean ignoreExisting(Runnable write) {
        try {
            write.run();
            return true;
        } catch (RemoteException e) {
            if (!e.code().equals("ReplicaExists")) {
                throw e;
            }
            return false;
        }
    }

    private final class MultipartUpload implements Upload {

        private final Write write;
        private final Content.Properties properties;
        private final String id;
        private final SortedMap<Integer, String> partElements = new TreeMap<>();

        MultipartUpload(Write write, Content.Properties properties, String id) {
            this.write = write;
            this.properties = properties;
            this.id = id;
        }

        @Override
        public String putPart(int number, ByteStream bytes, long length) {
            RemoteRequest request = request("PUT").parameter("partNumber", Integer.toString(number));
            ObjectFields stored =
                    ObjectFields.of(sendBody(request, bytes, length, false).headers());
            String checksum = stored.checksum()
                    .filter(any -> properties.checksum().isPresent())
                    .map(value -> element("Checksum" + value.algorithm().name(), value.value()))
                    .orElse("");
            partElements.put(
                    number,
                    parent("Part", element("PartNumber", "" + number) + element("ETag", stored.etag()) + checksum));
            return stored.etag();
        }

        @Override
        public void complete() {
            RemoteRequest request = request("POST")
                    .header(ReplicaHeader.NAME, replicaHeader(write, properties))
                    .document(parent("CompleteMultipartUpload", String.join("", partElements.values())));
            RemoteRequest checked = properties
                    .checksum()
                    .map(checksum -> withChecksum(request, checksum))
                    .orElse(request);
            if (!ignoreExisting(() -> client.retries().call(() -> completeOnce(checked)))) {
                abort();
                updateExisting(write, properties);
            }
        }

        private RemoteResponse completeOnce(RemoteRequest request) {
            return new WriteProof(client, client.sendOnce(request)).requireCompletion();
        }

        @Override
        public void abort() {
            client.sendOnce(request("DELETE"));
        }

        private RemoteRequest request(String method) {
            return RemoteRequest.object(method, bucket, write.key()).parameter("uploadId", id);
        }
    }
}
