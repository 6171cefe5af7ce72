package flare.s3.op;

import flare.http.RawTarget;
import flare.model.ChangeStamps;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.s3.authz.RequestPermissions;
import flare.s3.route.HeaderList;
import flare.s3.route.Router;
import flare.s3.wire.EncryptionHeaders;
import flare.s3.wire.LockHeaders;
import flare.s3.wire.TagSet;
import flare.s3.wire.XmlWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * MinIO's extension of ListObjectsV2. With {@code metadata=true}, each entry includes the object's user metadata and
 * tags, which {@code mc find} uses for filtering. Callers see only the values that they could also read with HeadObject
 * and GetObjectTagging. ListObjectVersions has the same extension, but only for callers with {@code flare:Replicate}.
 */
final class MinioListing {

    /** Matches metadata names that are safe to use in XML element names. Listings omit all other metadata. */
    private static final Pattern XML_NAME = Pattern.compile("[-._a-z0-9]*");

    private static final Pattern WORD_START = Pattern.compile("(?<=^|-)[a-z]");

    private MinioListing() {}

    /** Returns a function that writes the metadata and tags of an entry, if the request asks for them. */
    static BiConsumer<XmlWriter, ObjectInfo> elements(
            ListQuery.Version version, RawTarget target, RequestPermissions.OtherActions permissions) {
        if (version != ListQuery.Version.V2 || !isRequested(target)) {
            return (out, object) -> {};
        }
        return (out, object) -> {
            String key = object.key().text();
            if (!EncryptionHeaders.needsCustomerKey(object.extras())
                    && permissions.allow("s3:GetObject", key, Optional.of(object))) {
                out.open("UserMetadata");
                metadata(out, object);
                out.close();
            }
            if (!object.extras().tags().isEmpty()
                    && permissions.allow("s3:GetObjectTagging", key, Optional.of(object))) {
                out.element("UserTags", TagSet.header(object.extras().tags()));
            }
        };
    }

    static boolean isRequested(RawTarget target) {
        return target.parameter(Router.WITH_METADATA).orElse("").equals("true");
    }

    /** Writes everything that can change after a version is stored, so that an import needs no request per version. */
    static void versionDetails(XmlWriter out, ObjectInfo version) {
        version.provenance()
                .ifPresent(provenance ->
                        out.element("Provenance", provenance.kind().label()));
        if (version.provenance().isPresent() || version.tracking().orderOffsetMillis() != 0) {
            out.element("Order", Long.toString(version.orderMillis()));
        }
        if (version.tracking().lifecycleMarker()) {
            out.element("LifecycleMarker", "true");
        }
        ChangeStamps stamps = version.tracking().stamps();
        if (!stamps.equals(ChangeStamps.NONE)) {
            out.element("TagsTime", Long.toString(stamps.tagsMillis()));
            out.element("HoldTime", Long.toString(stamps.holdMillis()));
        }
        if (version.mark().deleteMarker()) {
            return;
        }
        ObjectExtras extras = version.extras();
        out.open("UserMetadata");
        if (EncryptionHeaders.needsCustomerKey(extras)) {
            out.element(capitalize(HeaderList.CUSTOMER_KEY_PREFIX + "algorithm"), "AES256");
        } else {
            metadata(out, version);
            EncryptionHeaders.responseHeaders(version, Optional.empty())
                    .forEach(header -> out.element(capitalize(header.name()), header.value()));
        }
        LockHeaders.responseHeaders(extras.lock().retention(), extras.lock().legalHold())
                .forEach(header -> out.element(capitalize(header.name()), header.value()));
        out.close();
        if (!extras.tags().isEmpty()) {
            out.element("UserTags", TagSet.header(extras.tags()));
        }
    }

    private static void metadata(XmlWriter out, ObjectInfo object) {
        object.attributes().contentType().ifPresent(type -> out.element("content-type", type));
        object.attributes().userMetadata().forEach((name, value) -> {
            if (XML_NAME.matcher(name).matches()) {
                out.element("X-Amz-Meta-" + capitalize(name), value);
            }
        });
    }

    /** Capitalizes each word, because Go clients look up metadata by its canonical header name. */
    private static String capitalize(String name) {
        return WORD_START.matcher(name).replaceAll(letter -> letter.group().toUpperCase(Locale.ROOT));
    }
}
