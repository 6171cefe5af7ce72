package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A golden entry that creates buckets with documents. It follows {@link GoldenEntry}. */
final class GoldenBuckets {

    private GoldenBuckets() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(
                        new BucketName("made"),
                        "owner",
                        Map.of(
                                DocumentKind.OWNERSHIP_CONTROLS, document("BucketOwnerPreferred"),
                                DocumentKind.ACL, document("public-read")),
                        false),
                new Command.CreateBucket(new BucketName("plain"), "owner", Map.of(), false),
                new Command.CreateBucket(
                        new BucketName("gone"), "", Map.of(DocumentKind.ACL, document("private")), false),
                new Command.DeleteBucket(new BucketId(5)));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 300 + i, 300, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }

    private static Document document(String text) {
        return new Document(text.getBytes(StandardCharsets.UTF_8));
    }
}
