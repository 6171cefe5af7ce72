package flare.sync.replication.transfer;

import static flare.util.xml.XmlText.element;

import flare.auth.sigv4.Payload;
import flare.model.ObjectInfo;
import flare.model.VersionLock;
import flare.sync.client.ByteStream;
import flare.sync.client.RemoteException;
import flare.sync.client.RemoteRequest;
import flare.sync.client.RemoteResponse;
import flare.sync.client.WriteProof;
import flare.sync.copy.ByteStreams;
import flare.sync.copy.Content;
import flare.sync.copy.FlareSink;
import flare.sync.copy.ObjectFields;
import flare.sync.copy.PartLayout;
import flare.sync.copy.TagsAndLock;
import flare.sync.copy.Version;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Writes one version with ordinary S3 requests. It protects data with Content-MD5, which every store supports. */
record S3Writer(RemoteBucket remote, ObjectInfo version, Instant now) {

    private static final Pattern MD5 = Pattern.compile("[0-9a-f]{32}");

    void write(LocalContent content, Map<String, String> condition) {
        PartLayout layout = PartLayout.of(LocalContent.describe(version), content);
        Map<String, String> headers = headers(content.properties());
        if (layout.sizes().isEmpty()) {
            put(request("PUT").headers(headers).headers(condition), content);
            return;
        }
        String id = remote.client()
                .send(request("POST").subresource("uploads").headers(headers))
                .xml("InitiateMultipartUploadResult")
                .value("UploadId");
        RemoteRequest part = request("PUT").parameter("uploadId", id);
        remote.upload(
                layout,
                (number, offset, length) -> send(
                        part.parameter("partNumber", Integer.toString(number)),
                        content.read(offset, length),
                        length,
                        ByteStreams.hash(content.read(offset, length))),
                etags -> complete(request("POST").parameter("uploadId", id).headers(condition), etags),
                () -> remote.client().sendOnce(request("DELETE").parameter("uploadId", id)));
    }

    /** Replaces the tags of the destination's copy, and strengthens its lock. */
    void amend(Version copy) {
        TagsAndLock actual = readTagsAndLock(copy);
        RemoteRequest put = request("PUT").parameter("versionId", copy.id());
        VersionLock lock = version.extras().lock();
        if (!version.extras().tags().equals(actual.tags())) {
            StringBuilder tags = new StringBuilder();
            version.extras()
                    .tags()
                    .forEach((name, value) ->
                            tags.append("<Tag>" + element("Key", name) + element("Value", value) + "</Tag>"));
            update(
                    put.subresource("tagging").document(document("Tagging", "<TagSet>" + tags + "</TagSet>")),
                    () -> readTagsAndLock(copy).tags().equals(version.extras().tags()));
        }
        if (lock.hasLegalHold() && !actual.lock().hasLegalHold()) {
            update(
                    put.subresource("legal-hold").document(document("LegalHold", element("Status", "ON"))),
                    () -> readTagsAndLock(copy).lock().hasLegalHold());
        }
        Difference.findMissingRetention(lock, actual.lock(), now).ifPresent(retention -> {
            if (Difference.findMissingRetention(actual.lock(), lock, now).isPresent()) {
                throw Difference.retentionConflict(actual.lock());
            }
            boolean raisesMode = actual.lock()
                    .retention()
                    .filter(old -> old.mode() != retention.mode())
                    .isPresent();
            String fields = element("Mode", retention.mode().name())
                    + element("RetainUntilDate", retention.until().toString());
            update(
                    put.subresource("retention")
                            .headers(raisesMode ? Map.of("x-amz-bypass-governance-retention", "true") : Map.of())
                            .document(document("Retention", fields)),
                    () -> Difference.findMissingRetention(
                                    lock, readTagsAndLock(copy).lock(), now)
                            .isEmpty());
        });
    }

    private TagsAndLock readTagsAndLock(Version copy) {
        return remote.reader().readTagsAndLock(version.key().text(), copy);
    }

    private void update(RemoteRequest request, BooleanSupplier isApplied) {
        new WriteProof(remote.client(), remote.client().send(request)).requireAcknowledgmentOr(isApplied);
    }

    /**
     * Uploads the version in one request. It first tries the ETag as the MD5 hash, which is usually correct and avoids
     * reading the data twice.
     */
    private void put(RemoteRequest request, LocalContent content) {
        long size = version.size();
        if (MD5.matcher(version.etag()).matches()) {
            try {
                send(request, content.read(0, size), size, version.etag());
                return;
            } catch (RemoteException e) {
                if (!e.code().equals("BadDigest") && !e.code().equals("InvalidDigest")) {
                    throw e;
                }
            }
        }
        send(request, content.read(0, size), size, ByteStreams.hash(content.read(0, size)));
    }

    /** Sends the data, and returns the ETag of the response. */
    private String send(RemoteRequest request, ByteStream bytes, long length, String md5) {
        RemoteRequest checked = request.contentMd5(md5);
        ByteStream metered = remote.meter().apply(bytes);
        RemoteResponse response = length <= FlareSink.MAX_BUFFERED_BYTES
                ? remote.client().sendOnce(checked.bytes(ByteStreams.readAll(metered, length)))
                : remote.client().upload(checked, Payload.UNSIGNED, metered, length);
        return new WriteProof(remote.client(), response).requireEtag();
    }

    private void complete(RemoteRequest request, List<String> etags) {
        StringBuilder parts = new StringBuilder();
        for (int i = 0; i < etags.size(); i++) {
            parts.append("<Part>" + element("PartNumber", Integer.toString(i + 1)) + element("ETag", etags.get(i))
                    + "</Part>");
        }
        RemoteResponse response =
                remote.client().sendOnce(request.document(document("CompleteMultipartUpload", parts.toString())));
        new WriteProof(remote.client(), response).requireCompletion();
    }

    private Map<String, String> headers(Content.Properties properties) {
        Map<String, String> headers = new HashMap<>(properties.headers());
        // Stores support different classes, so the destination uses its default.
        headers.remove("x-amz-storage-class");
        headers.replaceAll(HeaderValues::toAscii);
        headers.put(SourceStamp.HEADER, SourceStamp.of(version).encode());
        properties
                .encryption()
                .ifPresent(encryption -> headers.putAll(
                        encryption.forOtherStore(remote.kmsKeyId()).headers()));
        if (!version.extras().tags().isEmpty()) {
            headers.put(
                    "x-amz-tagging", ObjectFields.encodeTags(version.extras().tags()));
        }
        Difference.findMissingRetention(version.extras().lock(), VersionLock.NONE, now)
                .ifPresent(retention -> {
                    headers.put("x-amz-object-lock-mode", retention.mode().name());
                    headers.put(
                            "x-amz-object-lock-retain-until-date",
                            retention.until().toString());
                });
        if (version.extras().lock().hasLegalHold()) {
            headers.put("x-amz-object-lock-legal-hold", "ON");
        }
        return headers;
    }

    private RemoteRequest request(String method) {
        return remote.request(method, version.key());
    }

    private static String document(String root, String elements) {
        return "<" + root + " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">" + elements + "</" + root + ">";
    }
}
