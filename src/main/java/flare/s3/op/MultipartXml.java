package flare.s3.op;

import flare.metadata.Query.PartPage;
import flare.metadata.Query.UploadPage;
import flare.metadata.Query.UploadsMarker;
import flare.model.BucketName;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.PartInfo;
import flare.model.UploadId;
import flare.model.UploadInfo;
import flare.model.lifecycle.StorageClasses;
import flare.s3.wire.Owners;
import flare.s3.wire.Owners.Owner;
import flare.s3.wire.XmlWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

final class MultipartXml {

    private MultipartXml() {}

    static byte[] created(BucketName bucket, ObjectKey key, UploadId upload) {
        return XmlWriter.document("InitiateMultipartUploadResult", out -> {
            out.element("Bucket", bucket.value());
            out.element("Key", key.text());
            out.element("UploadId", upload.toString());
        });
    }

    static byte[] copiedPart(PartInfo part) {
        return XmlWriter.document("CopyPartResult", out -> {
            out.element("LastModified", XmlWriter.iso(part.lastModified()));
            out.etag(part.etag());
            out.checksum(part.checksum());
        });
    }

    static byte[] completed(BucketName bucket, String location, ObjectInfo stored) {
        return XmlWriter.document("CompleteMultipartUploadResult", out -> {
            out.element("Location", location);
            out.element("Bucket", bucket.value());
            out.element("Key", stored.key().text());
            out.etag(stored.etag());
            out.checksum(stored.extras().checksum());
        });
    }

    static byte[] parts(BucketName bucket, PartPage page, Owner owner, int after, int limit) {
        return XmlWriter.document("ListPartsResult", out -> {
            out.element("Bucket", bucket.value());
            out.element("Key", page.upload().key().text());
            out.element("UploadId", page.upload().id().toString());
            out.person("Initiator", owner);
            out.owner(owner);
            out.element("StorageClass", StorageClasses.of(page.upload().attributes()));
            out.element("PartNumberMarker", Integer.toString(after));
            // As in S3, the marker is always present and is 0 on an empty page. Some clients page until it is 0.
            List<PartInfo> listed = page.parts();
            int last = listed.isEmpty() ? 0 : listed.getLast().number();
            out.element("NextPartNumberMarker", Integer.toString(last));
            out.element("MaxParts", Integer.toString(limit));
            out.element("IsTruncated", Boolean.toString(page.truncated()));
            checksum(out, page.upload());
            for (PartInfo part : page.parts()) {
                out.open("Part");
                out.element("PartNumber", Integer.toString(part.number()));
                out.element("LastModified", XmlWriter.iso(part.lastModified()));
                out.etag(part.etag());
                out.element("Size", Long.toString(part.size()));
                part.checksum().ifPresent(out::checksumValue);
                out.close();
            }
        });
    }

    private static void checksum(XmlWriter out, UploadInfo upload) {
        if (upload.algorithm().isPresent()) {
            out.element("ChecksumAlgorithm", upload.algorithm().get().name());
            out.element("ChecksumType", upload.checksumType().name());
        }
    }

    /** Returns markers that point to the page's last upload or common prefix, or empty markers for an empty page. */
    private static UploadsMarker lastMarkers(UploadPage page) {
        List<UploadInfo> uploads = page.uploads();
        List<byte[]> prefixes = page.commonPrefixes();
        byte[] prefix = prefixes.isEmpty() ? new byte[0] : prefixes.getLast();
        if (uploads.isEmpty()) {
            return new UploadsMarker(prefix, Optional.empty());
        }
        UploadInfo last = uploads.getLast();
        byte[] key = last.key().text().getBytes(StandardCharsets.UTF_8);
        return Arrays.compareUnsigned(prefix, key) > 0
                ? new UploadsMarker(prefix, Optional.empty())
                : new UploadsMarker(key, Optional.of(last.id()));
    }

    static byte[] uploads(UploadsQuery query, UploadPage page, Owners.Resolver owners) {
        return XmlWriter.document("ListMultipartUploadsResult", out -> {
            UnaryOperator<String> encode = XmlWriter.encoder(query.urlEncoded());
            out.element("Bucket", query.bucket().name().value());
            out.element("KeyMarker", encode.apply(query.keyMarker()));
            out.element(
                    "UploadIdMarker",
                    query.uploadMarker().map(UploadId::toString).orElse(""));
            UploadsMarker next = page.next().orElseGet(() -> lastMarkers(page));
            out.key("NextKeyMarker", encode.apply(new String(next.key(), StandardCharsets.UTF_8)));
            out.element(
                    "NextUploadIdMarker", next.upload().map(UploadId::toString).orElse(""));
            out.element("Prefix", encode.apply(query.prefix()));
            if (!query.delimiter().isEmpty()) {
                out.element("Delimiter", encode.apply(query.delimiter()));
            }
            out.element("MaxUploads", Integer.toString(query.maxUploads()));
            out.element("IsTruncated", Boolean.toString(page.next().isPresent()));
            if (query.urlEncoded()) {
                out.element("EncodingType", "url");
            }
            for (UploadInfo upload : page.uploads()) {
                out.open("Upload");
                out.key("Key", encode.apply(upload.key().text()));
                out.element("UploadId", upload.id().toString());
                Owner owner = owners.of(upload.extras().owner());
                out.person("Initiator", owner);
                out.owner(owner);
                out.element("StorageClass", StorageClasses.of(upload.attributes()));
                out.element("Initiated", XmlWriter.iso(upload.created()));
                checksum(out, upload);
                out.close();
            }
            out.commonPrefixes(page.commonPrefixes(), encode);
        });
    }
}
