package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.ChunkId;
import flare.model.DiskClass;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import flare.model.layout.Coding;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRule.Transition;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/** A golden entry with a class of hard disks, a bucket in it, and a transition. It follows {@link GoldenEntry}. */
final class GoldenDiskClasses {

    private static final BucketId BUCKET = new BucketId(1);
    private static final ObjectKey KEY = ObjectKey.of("cold");
    private static final long SIZE = 250;

    private GoldenDiskClasses() {}

    static EntryCodec.Entry entry() {
        long term = Golden.SECOND.term();
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(63, 64), Optional.empty(), 13)));
        IntStream.rangeClosed(2, 13).mapToObj(Command.RaiseFeatureLevel::new).forEach(commands::add);
        for (String zone : List.of("zone", "other")) {
            commands.add(new Command.AddNode(
                    new UUID(70, commands.size()),
                    URI.create("http://127.0.0.1:9001"),
                    zone,
                    1,
                    Optional.of(DiskClass.HDD)));
        }
        long version = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + commands.size();
        Command.NewContent.Blob warm = blob(0, 1);
        byte[] document =
                "<DiskClassConfiguration><Class>hdd</Class></DiskClassConfiguration>".getBytes(StandardCharsets.UTF_8);
        commands.addAll(List.of(
                Commands.putObject(BUCKET, KEY, SIZE, "e", ObjectAttributes.NONE, warm, WriteCondition.NONE),
                new Command.SetLifecycle(BUCKET, Optional.of(rules())),
                new Command.SetClassCoding(Optional.of(new Coding(4, 2)), term),
                new Command.SetDocument(BUCKET, DocumentKind.DISK_CLASS, Optional.of(new Document(document))),
                new Command.ExpireVersions(
                        BUCKET,
                        version + 1,
                        Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS),
                        List.of(new Command.Expiry(KEY, version, 0, 0, Map.of(), Optional.of("STANDARD_IA"))),
                        List.of(),
                        true,
                        term),
                new Command.AddSuccessor(warm.id(), blob(1, 3), term, false),
                new Command.ReplaceBlobs(version, List.of(warm.id()), term)));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static LifecycleRules rules() {
        List<Transition> transitions = List.of(
                new Transition("STANDARD_IA", false, Optional.of(0), Optional.empty(), Optional.empty()),
                new Transition(
                        "GLACIER_IR",
                        false,
                        Optional.empty(),
                        Optional.of(Instant.ofEpochSecond(86_400)),
                        Optional.empty()),
                new Transition("ONEZONE_IA", true, Optional.of(3), Optional.empty(), Optional.of(2)));
        return new LifecycleRules(
                List.of(new LifecycleRule(
                        "cold",
                        true,
                        Lifecycles.prefix(""),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        transitions)),
                LifecycleRules.DEFAULT_MINIMUM_SIZE);
    }

    private static Command.NewContent.Blob blob(int counter, int node) {
        BlobId id = new BlobId(3, counter);
        return new Command.NewContent.Blob(
                id, 1, List.of(new ChunkRecord(new ChunkId(id, 0), SIZE, 7, List.of(new NodeId(node)))));
    }
}
