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

/** Decides, once the object is known, whether it is sent and which part of it; remembers it for what a refusal says. */
final class ReadDecision implements Function<ObjectInfo, Optional<ByteRange>> {

    private final Headers headers;
    private final Conditions conditions;
    private final Instant arrived;
    private final Consumer<ObjectInfo> permitted;
    private final Optional<CustomerKey> customerKey;
    private volatile @Nullable ObjectInfo seen;

    ReadDecision(AuthorizedRequest request) {
        this.headers = request.head().headers();
        this.permitted = request.rights().reading();
        this.conditions = Conditions.of(headers);
        this.customerKey = EncryptionHeaders.ofExisting(headers, request.head().origin());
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

    /** Whether it is sent at all. */
    void check(ObjectInfo info) {
        permitted.accept(info);
        // Without the key nothing is told of the object, as its ETag would be.
        CustomerKey.require(info.extras().encryption(), customerKey);
        seen = info;
        conditions.checkRead(info.etag(), info.lastModified(), arrived);
    }

    Optional<CustomerKey> customerKey() {
        return customerKey;
    }

    /** Empty until the object is known, and who asks may read it. */
    Optional<ObjectInfo> seen() {
        return Optional.ofNullable(seen);
    }
}
