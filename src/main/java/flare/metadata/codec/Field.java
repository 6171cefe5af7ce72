package flare.metadata.codec;

import flare.model.BucketId;
import flare.model.ObjectKey;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Decodes a field and adds the field's name to any decoding error. */
final class Field {

    interface Decoding<T> {
        T decode() throws MalformedEntryException;
    }

    private Field() {}

    static <T> T of(String name, Decoding<T> decoding) throws MalformedEntryException {
        try {
            return decoding.decode();
        } catch (MalformedEntryException inner) {
            throw inner.in(name);
        } catch (RuntimeException invalid) {
            throw new MalformedEntryException(name, ": " + invalid.getMessage(), invalid);
        }
    }

    static void require(boolean present, String name) throws MalformedEntryException {
        if (!present) {
            throw missing(name);
        }
    }

    static MalformedEntryException missing(String name) {
        return new MalformedEntryException(name, " is missing or unknown to this version", null);
    }

    static BucketId bucket(long id) throws MalformedEntryException {
        return of("bucket", () -> new BucketId(id));
    }

    static ObjectKey key(ByteString key) throws MalformedEntryException {
        return of("key", () -> ObjectKey.of(key.toByteArray()));
    }
}
