package flare.s3.op;

import flare.metadata.Query.ObjectPage;
import flare.metadata.Query.VersionPage;
import flare.model.ObjectInfo;
import flare.model.lifecycle.StorageClasses;
import flare.s3.wire.Owners;
import flare.s3.wire.XmlWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

final class ListXml {

    private ListXml() {}

    /** @param extension writes additional elements into each entry */
    static byte[] listing(
            ListQuery query, ObjectPage listing, Owners.Resolver owners, BiConsumer<XmlWriter, ObjectInfo> extension) {
        return XmlWriter.document("ListBucketResult", out -> {
            UnaryOperator<String> encode = XmlWriter.encoder(query.urlEncoded());
            out.element("Name", query.bucket().name().value());
            out.element("Prefix", encode.apply(query.prefix()));
            out.element("MaxKeys", Integer.toString(query.maxKeys()));
            if (!query.delimiter().isEmpty()) {
                out.element("Delimiter", encode.apply(query.delimiter()));
            }
            out.element("IsTruncated", Boolean.toString(listing.next().isPresent()));
            page(out, query, listing, encode);
            if (query.urlEncoded()) {
                out.element("EncodingType", "url");
            }
            for (ObjectInfo object : listing.objects()) {
                out.open("Contents");
                contents(
                        out,
                        object,
                        encode,
                        query.withOwner()
                                ? Optional.of(owners.of(object.extras().owner()))
                                : Optional.empty());
                extension.accept(out, object);
                out.close();
            }
            out.commonPrefixes(listing.commonPrefixes(), encode);
        });
    }

    /** Writes the pagination elements, which differ between ListObjects and ListObjectsV2. */
    private static void page(XmlWriter out, ListQuery query, ObjectPage listing, UnaryOperator<String> encode) {
        if (query.version() == ListQuery.Version.V1) {
            out.element("Marker", encode.apply(query.startAfter()));
            if (listing.next().isPresent()) {
                out.key("NextMarker", encode.apply(new String(listing.next().get(), StandardCharsets.UTF_8)));
            }
            return;
        }
        out.element(
                "KeyCount",
                Integer.toString(
                        listing.objects().size() + listing.commonPrefixes().size()));
        if (!query.startAfter().isEmpty()) {
            out.element("StartAfter", encode.apply(query.startAfter()));
        }
        query.token().ifPresent(token -> out.element("ContinuationToken", token));
        listing.next().ifPresent(next -> out.element("NextContinuationToken", query.tokenFor(next)));
    }

    private static void contents(
            XmlWriter out, ObjectInfo object, UnaryOperator<String> encode, Optional<Owners.Owner> owner) {
        out.key("Key", encode.apply(object.key().text()));
        out.element("LastModified", lastModified(object));
        out.etag(object.etag());
        checksum(out, object);
        out.element("Size", Long.toString(object.size()));
        owner.ifPresent(out::owner);
        out.element("StorageClass", StorageClasses.of(object.attributes()));
    }

    /**
     * Formats the time of a current object in whole seconds, because {@code aws s3 sync --exact-timestamps} compares it
     * with that of a downloaded file. An imported version keeps its milliseconds. Otherwise, sync tools would consider it
     * older than its source, and would copy it again.
     */
    private static String lastModified(ObjectInfo object) {
        return object.provenance().isPresent()
                ? XmlWriter.isoWithMillis(object.lastModified())
                : XmlWriter.iso(object.lastModified());
    }

    private static void checksum(XmlWriter out, ObjectInfo object) {
        object.extras().checksum().ifPresent(checksum -> {
            out.element("ChecksumAlgorithm", checksum.algorithm().name());
            out.element("ChecksumType", checksum.type().name());
        });
    }

    /** @param detailed true to add the provenance, tags and locks that an import compares */
    static byte[] versions(VersionsQuery query, VersionPage listing, Owners.Resolver owners, boolean detailed) {
        return XmlWriter.document("ListVersionsResult", out -> {
            UnaryOperator<String> encode = XmlWriter.encoder(query.urlEncoded());
            out.element("Name", query.bucket().name().value());
            out.element("Prefix", encode.apply(query.prefix()));
            out.element("KeyMarker", encode.apply(query.keyMarker()));
            out.element("VersionIdMarker", query.versionMarker());
            listing.next().ifPresent(next -> {
                out.key("NextKeyMarker", encode.apply(new String(next.key(), StandardCharsets.UTF_8)));
                next.version().ifPresent(id -> out.element("NextVersionIdMarker", id.toString()));
            });
            out.element("MaxKeys", Integer.toString(query.maxKeys()));
            if (!query.delimiter().isEmpty()) {
                out.element("Delimiter", encode.apply(query.delimiter()));
            }
            out.element("IsTruncated", Boolean.toString(listing.next().isPresent()));
            if (query.urlEncoded()) {
                out.element("EncodingType", "url");
            }
            for (ObjectInfo version : listing.versions()) {
                version(out, version, encode, owners.of(version.extras().owner()), detailed);
            }
            out.commonPrefixes(listing.commonPrefixes(), encode);
        });
    }

    private static void version(
            XmlWriter out, ObjectInfo version, UnaryOperator<String> encode, Owners.Owner owner, boolean detailed) {
        boolean marker = version.mark().deleteMarker();
        out.open(marker ? "DeleteMarker" : "Version");
        out.key("Key", encode.apply(version.key().text()));
        out.element("VersionId", version.versionId().toString());
        out.element("IsLatest", Boolean.toString(version.mark().latest()));
        // Clients that restore an earlier state order and select the versions by this time.
        out.element("LastModified", XmlWriter.isoWithMillis(version.lastModified()));
        if (!marker) {
            out.etag(version.etag());
            checksum(out, version);
            out.element("Size", Long.toString(version.size()));
            out.element("StorageClass", StorageClasses.of(version.attributes()));
        }
        out.owner(owner);
        if (detailed) {
            MinioListing.versionDetails(out, version);
        }
        out.close();
    }
}
