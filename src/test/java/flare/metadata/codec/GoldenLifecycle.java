package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketId;
import flare.model.BucketName;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Expiration;
import flare.model.lifecycle.LifecycleRule.Filter;
import flare.model.lifecycle.LifecycleRule.Form;
import flare.model.lifecycle.LifecycleRule.Noncurrent;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A golden entry with all lifecycle commands and fields, in a new bucket. It follows {@link GoldenEntry}. */
final class GoldenLifecycle {

    private static final BucketId BUCKET = new BucketId(2);
    private static final ObjectKey KEY = ObjectKey.of("old/one");

    private GoldenLifecycle() {}

    static EntryCodec.Entry entry() {
        long first = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS;
        List<Command<?>> commands = List.of(
                new Command.CreateBucket(new BucketName("expiring")),
                new Command.SetVersioning(BUCKET, true),
                put(),
                put(),
                new Command.SetLifecycle(BUCKET, Optional.of(rules())),
                new Command.IndexAges(BUCKET, 100, Golden.SECOND.term()),
                new Command.ExpireVersions(
                        BUCKET,
                        first + 4,
                        Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS),
                        List.of(
                                new Command.Expiry(KEY, first + 2, first + 3, 0, Map.of("tag", "one")),
                                new Command.Expiry(KEY, first + 3, 0, 7, Map.of())),
                        List.of(new Command.Recheck(KEY, 1, first + 2, 3)),
                        true,
                        Golden.SECOND.term()),
                new Command.ExpireUploads(List.of(new UploadId(17)), 5, Golden.SECOND.term(), first + 4),
                new Command.PassMidnight(
                        List.of(new Command.BucketRules(BUCKET, first + 4)),
                        Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS + 1),
                        Golden.SECOND.term()));
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 700 + i, 700, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }

    private static Command.PutObject put() {
        return new Command.PutObject(
                BUCKET,
                KEY,
                1,
                "etag",
                ObjectAttributes.NONE,
                ObjectExtras.NONE.withTags(Map.of("tag", "one")),
                new Command.NewContent.Inline(new byte[1]),
                WriteCondition.NONE,
                Optional.empty());
    }

    private static LifecycleRules rules() {
        Filter all = new Filter(
                Form.AND,
                Optional.of("old/"),
                new TreeMap<>(Map.of("a", "1", "b", "2")),
                Optional.of(5L),
                Optional.of(500L));
        return new LifecycleRules(
                List.of(
                        new LifecycleRule(
                                "days",
                                true,
                                all,
                                Optional.of(Lifecycles.afterDays(30)),
                                Optional.of(new Noncurrent(Optional.of(3), Optional.of(2))),
                                Optional.empty(),
                                false,
                                List.of()),
                        new LifecycleRule(
                                "date",
                                false,
                                Lifecycles.prefix(""),
                                Optional.of(new Expiration(
                                        Optional.empty(), Optional.of(Instant.ofEpochSecond(86_400)), false)),
                                Optional.empty(),
                                Optional.of(7),
                                false,
                                List.of()),
                        new LifecycleRule(
                                "markers",
                                true,
                                new Filter(
                                        Form.BARE_PREFIX,
                                        Optional.of("x"),
                                        Map.of(),
                                        Optional.empty(),
                                        Optional.empty()),
                                Optional.of(new Expiration(Optional.empty(), Optional.empty(), true)),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                List.of())),
                "varies_by_storage_class");
    }
}
