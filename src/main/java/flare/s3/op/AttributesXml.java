package flare.s3.op;

import flare.metadata.Query.ObjectParts;
import flare.model.Checksum;
import flare.model.ObjectInfo;
import flare.model.ObjectPart;
import flare.model.lifecycle.StorageClasses;
import flare.s3.op.AttributesHandler.Attribute;
import flare.s3.op.AttributesHandler.Page;
import flare.s3.wire.XmlWriter;
import java.util.List;
import java.util.Set;

/** Renders the response of GetObjectAttributes. Requested attributes that the object lacks are omitted. */
final class AttributesXml {

    private AttributesXml() {}

    static byte[] of(Set<Attribute> requested, Page page, ObjectParts parts) {
        ObjectInfo info = parts.info();
        return XmlWriter.document("GetObjectAttributesResponse", out -> {
            if (requested.contains(Attribute.ETAG)) {
                out.element("ETag", info.etag());
            }
            if (requested.contains(Attribute.CHECKSUM)
                    && info.extras().checksum().isPresent()) {
                out.open("Checksum");
                out.checksum(info.extras().checksum().map(AttributesXml::withoutPartCount));
                out.close();
            }
            if (requested.contains(Attribute.OBJECT_PARTS) && info.parts() > 0) {
                writeParts(out, page, parts);
            }
            if (requested.contains(Attribute.STORAGE_CLASS)) {
                out.element("StorageClass", StorageClasses.of(info.attributes()));
            }
            if (requested.contains(Attribute.OBJECT_SIZE)) {
                out.element("ObjectSize", Long.toString(info.size()));
            }
        });
    }

    /** Removes the {@code -N} suffix from a composite checksum. Only GetObjectAttributes omits this suffix. */
    private static Checksum withoutPartCount(Checksum checksum) {
        return new Checksum(checksum.algorithm(), checksum.value().replaceFirst("-[0-9]+$", ""), checksum.type());
    }

    /** Returns 0 for an empty page, as S3 does, because some clients keep paging until the marker is 0. */
    private static int lastPartNumber(List<ObjectPart> parts) {
        return parts.isEmpty() ? 0 : parts.getLast().number();
    }

    private static void writeParts(XmlWriter out, Page page, ObjectParts parts) {
        out.open("ObjectParts");
        out.element("IsTruncated", Boolean.toString(parts.truncated()));
        out.element("MaxParts", Integer.toString(page.limit()));
        out.element("PartNumberMarker", Integer.toString(page.after()));
        out.element("NextPartNumberMarker", Integer.toString(lastPartNumber(parts.parts())));
        for (ObjectPart part : parts.parts()) {
            out.open("Part");
            out.element("PartNumber", Integer.toString(part.number()));
            out.element("Size", Long.toString(part.size()));
            part.checksum().ifPresent(out::checksumValue);
            out.close();
        }
        out.element("PartsCount", Integer.toString(parts.info().parts()));
        out.close();
    }
}
