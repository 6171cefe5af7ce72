package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** A log entry with a bucket that drops leading slashes (feature level 12). It follows {@link GoldenEntry}. */
final class GoldenLeadingSlashes {
    private GoldenLeadingSlashes() {}

    static EntryCodec.Entry entry() {
        Document mark = new Document("drop".getBytes(StandardCharsets.UTF_8));
        Command<?> create = new Command.CreateBucket(
                new BucketName("avatars"), "", Map.of(DocumentKind.NO_LEADING_SLASHES, mark), false);
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1), List.of(new Envelope(1, 800, 800, create)));
    }
}
