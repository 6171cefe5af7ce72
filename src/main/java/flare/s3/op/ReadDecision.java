package flare.s3.op;

import flare.http.Conditions;
import flare.http.Headers;
import flare.http.RangeHeader;
import flare.model.ByteRange;
import flare.model.ObjectInfo;
import flare.object.CustomerKey;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.wire.EncryptionHeaders;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks a read request against the object's metadata and selects the range to return. Keeps the metadata, because some
 * error responses include it.
 */
final class ReadDecision implements Function<ObjectInfo, Optional<ByteRange>> {

    private final Headers headers;
    private final Conditions conditions;
    private final Instant arrived;
    private final Consumer<ObjectInfo> permitted;
    private final Optional<CustomerKey> customerKey;
    private volatile @Nullable ObjectInfo seen;

    ReadDecision(AuthorizedRequest request) {
        this.headers = request.head().headers();
        this.permitted = request.permissions().versionCheck();
        this.conditions = Conditions.of(headers);
        this.customerKey = EncryptionHeaders.keyForRead(headers, request.head().origin());
        this.arrived = request.head().arrived();
    }

    @Override
    public Optional<ByteRange> apply(ObjectInfo info) {
        check(info);
        Optional<RangeHeader> range = headers.first("range").flatMap(RangeHeader::parse);
        if (range.isEmpty() || !Conditions.allowsRange(headers.first("if-range"), info.etag())) {
            return Optional.empty();
        }
        return range.get().within(info.size());
    }

    /** Throws unless the caller's permissions, the customer key and the preconditions allow the read. */
    void check(ObjectInfo info) {
        permitted.accept(info);
        // Check the customer key before the preconditions, so that a caller without the key cannot learn the ETag.
        CustomerKey.require(info.extras().encryption(), customerKey);
        seen = info;
        conditions.checkRead(info.etag(), info.lastModified(), arrived);
    }

    Optional<CustomerKey> customerKey() {
        return customerKey;
    }

    /** Returns the object, or empty if it has not been found or the caller may not read it. */
    Optional<ObjectInfo> seen() {
        return Optional.ofNullable(seen);
    }
}
