package flare.s3.op;

import flare.http.Headers;
import flare.http.HttpDate;
import flare.metadata.Query.ObjectParts;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.PartInfo;
import flare.object.CustomerKey;
import flare.object.ObjectService;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.route.HeaderList;
import flare.s3.wire.EncryptionHeaders;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Responses;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

public final class AttributesHandler {

    private final ObjectService objects;
    private final int maxPage;

    public AttributesHandler(ObjectService objects, int maxPage) {
        this.objects = objects;
        this.maxPage = maxPage;
    }

    enum Attribute {
        ETAG("ETag"),
        CHECKSUM("Checksum"),
        OBJECT_PARTS("ObjectParts"),
        STORAGE_CLASS("StorageClass"),
        OBJECT_SIZE("ObjectSize");

        private final String text;

        Attribute(String text) {
            this.text = text;
        }

        static Attribute of(String text) {
            for (Attribute attribute : values()) {
                if (attribute.text.equals(text)) {
                    return attribute;
                }
            }
            throw FlareException.ofArgument(
                    HeaderList.ATTRIBUTES,
                    text,
                    "Invalid attribute '" + text + "' in " + HeaderList.ATTRIBUTES
                            + "; expected ETag, Checksum, ObjectParts, StorageClass or ObjectSize");
        }
    }

    /** @param after the part number after which the page starts */
    record Page(int after, int limit) {}

    public CompletionStage<HttpResponse> get(VersionRef object, AuthorizedRequest request) {
        Headers headers = request.head().headers();
        Set<Attribute> requested = requestedAttributes(headers);
        Page page = new Page(
                PageSizes.marker(HeaderList.PART_MARKER, headers.first(HeaderList.PART_MARKER), PartInfo.MAX_NUMBER),
                PageSizes.parse(HeaderList.MAX_PARTS, headers.first(HeaderList.MAX_PARTS), maxPage));
        CompletionStage<ObjectParts> found = requested.contains(Attribute.OBJECT_PARTS) && page.limit() > 0
                ? objects.parts(object, page.after(), page.limit())
                : objects.head(object).thenApply(info -> new ObjectParts(info, List.of(), false));
        Optional<CustomerKey> customerKey =
                EncryptionHeaders.keyForRead(headers, request.head().origin());
        return found.thenApply(parts -> {
            ObjectInfo info = parts.info();
            request.permissions().versionCheck().accept(info);
            CustomerKey.require(info.extras().encryption(), customerKey);
            return Responses.xml(200, AttributesXml.of(requested, page, parts))
                    .addHeader(RawHeader.create("Last-Modified", HttpDate.format(info.lastModified())))
                    .addHeaders(ObjectHeaders.version(info));
        });
    }

    private static Set<Attribute> requestedAttributes(Headers headers) {
        Set<Attribute> requested = EnumSet.noneOf(Attribute.class);
        for (String name : headers.joined(HeaderList.ATTRIBUTES).orElse("").split(",", -1)) {
            if (!name.isBlank()) {
                requested.add(Attribute.of(name.strip()));
            }
        }
        if (requested.isEmpty()) {
            throw new FlareException(
                    Fault.INVALID_REQUEST, "The header " + HeaderList.ATTRIBUTES + " must name at least one attribute");
        }
        return requested;
    }
}
