package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.Lifecycles;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A log entry with the bucket settings of feature level 5, in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenBucketSettings {

    private static final BucketId BUCKET = new BucketId(2);

    private GoldenBucketSettings() {}

    static EntryCodec.Entry entry() {
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                List.of(
                        new Envelope(1, 800, 800, new Command.CreateBucket(new BucketName("configured"))),
                        new Envelope(1, 801, 800, lifecycle(true, "b", "a")),
                        new Envelope(1, 802, 800, encryption("SSE-C"))));
    }

    static Command.SetLifecycle lifecycle(boolean loneMarkersOff, String... tagKeys) {
        Map<String, String> tags = new LinkedHashMap<>();
        for (String key : tagKeys) {
            tags.put(key, "value of " + key);
        }
        LifecycleRule rule = new LifecycleRule(
                "tagged",
                true,
                new Filter(Form.AND, Optional.empty(), tags, Optional.empty(), Optional.empty()),
                Optional.of(Lifecycles.afterDays(30)),
                Optional.empty(),
                Optional.empty(),
                loneMarkersOff,
                List.of());
        return new Command.SetLifecycle(BUCKET, Optional.of(Lifecycles.of(List.of(rule))));
    }

    static Command.SetDocument encryption(String blockedType) {
        String document = "<ServerSideEncryptionConfiguration><Rule><BlockedEncryptionTypes><EncryptionType>"
                + blockedType + "</EncryptionType></BlockedEncryptionTypes></Rule></ServerSideEncryptionConfiguration>";
        return new Command.SetDocument(
                BUCKET, DocumentKind.ENCRYPTION, Optional.of(new Document(document.getBytes(StandardCharsets.UTF_8))));
    }
}
