package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** A log entry with a website configuration (feature level 8), in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenWebsite {

    private static final BucketId BUCKET = new BucketId(2);

    private GoldenWebsite() {}

    static EntryCodec.Entry entry() {
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                List.of(
                        new Envelope(1, 800, 800, new Command.CreateBucket(new BucketName("site"))),
                        new Envelope(1, 801, 800, configuration())));
    }

    static Command.SetDocument configuration() {
        String document =
                "<WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument></WebsiteConfiguration>";
        return new Command.SetDocument(
                BUCKET, DocumentKind.WEBSITE, Optional.of(new Document(document.getBytes(StandardCharsets.UTF_8))));
    }
}
