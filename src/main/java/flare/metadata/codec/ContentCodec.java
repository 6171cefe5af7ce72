package flare.metadata.codec;

import flare.metadata.Command.NewContent;
import flare.metadata.wire.NewBlobValue;
import flare.metadata.wire.UuidValue;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Encodes the content fields of PutObject and PutPart, which have the same types but different field numbers. */
final class ContentCodec {

    private ContentCodec() {}

    static void write(
            NewContent content,
            Consumer<ByteString> setInline,
            Consumer<NewBlobValue> setBlob,
            Consumer<UuidValue> setSalt) {
        switch (content) {
            case NewContent.Encrypted encrypted -> {
                setSalt.accept(KeyCodec.encode(encrypted.salt()));
                write(encrypted.stored(), setInline, setBlob, setSalt);
            }
            case NewContent.Inline inline -> setInline.accept(ByteString.copyFrom(inline.bytes()));
            case NewContent.Blob blob -> setBlob.accept(ValueCodec.encode(blob));
        }
    }

    /** Decodes the content from the three fields. An absent field is passed as null. */
    static NewContent read(@Nullable ByteString inline, @Nullable NewBlobValue blob, @Nullable UuidValue salt)
            throws MalformedEntryException {
        NewContent stored;
        if (inline != null) {
            stored = new NewContent.Inline(inline.toByteArray());
        } else if (blob != null) {
            stored = Field.of("blob", () -> ValueCodec.decode(blob));
        } else {
            throw Field.missing("content");
        }
        return salt == null ? stored : new NewContent.Encrypted(stored, KeyCodec.decode(salt));
    }
}
