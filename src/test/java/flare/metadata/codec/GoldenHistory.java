package flare.metadata.codec;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.HistoryCommand;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.Cause;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.WriteCondition;
import flare.model.history.Author;
import flare.model.history.EncryptionRules;
import flare.model.history.KeySelection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A log entry with all history commands (feature level 12). It leaves a deleted bucket's history with purged and intact
 * records, a complete fork and a running one. It follows {@link GoldenEntry}.
 */
final class GoldenHistory {

    private static final BucketId BUCKET = new BucketId(3);

    private final List<Envelope> commands = new ArrayList<>();
    private long nextPoint = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS;

    private GoldenHistory() {}

    static EntryCodec.Entry entry() {
        return new GoldenHistory().build();
    }

    /** Returns the commands with the fields that feature level 13 has added. */
    static EntryCodec.Entry withRules() {
        return new GoldenHistory().buildWithRules();
    }

    /** Returns changes with authors, and a restore of one author's changes that writes one key and skips another. */
    static EntryCodec.Entry withAuthors() {
        return new GoldenHistory().buildWithAuthors();
    }

    private EntryCodec.Entry buildWithAuthors() {
        add(new Command.CloseSession(1));
        add(new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13));
        for (int level = 2; level <= 13; level++) {
            add(new Command.RaiseFeatureLevel(level));
        }
        add(new HistoryCommand.SetDefaultHistory(Duration.ofDays(7)));
        add(new Command.CreateBucket(new BucketName("undo")));
        put("a", 1);
        long point = put("b", 2);
        Cause cause = new Cause("ann", "ANNKEY", "", "", "", "", Optional.empty());
        for (String key : List.of("a", "b")) {
            add(new ChangeCommand.WithCause<>(
                    cause, Commands.deleteObject(BUCKET, ObjectKey.of(key), WriteCondition.NONE)));
        }
        put("b", 3);
        long job = add(new HistoryCommand.StartRestore(
                BUCKET,
                point,
                KeySelection.ALL,
                false,
                EncryptionRules.BUCKET,
                Optional.of(new Author("ann", "ANNKEY"))));
        copy(job, 10, 2);
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream()
                        .map(each -> new Envelope(0, 0, 0, each.command()))
                        .toList());
    }

    private EntryCodec.Entry buildWithRules() {
        add(new HistoryCommand.SetDefaultHistory(Duration.ofDays(7)));
        add(new Command.CreateBucket(new BucketName("undo")));
        long point = put("a", 1);
        delete("a");
        long job = add(
                new HistoryCommand.StartRestore(BUCKET, point, KeySelection.key("a"), false, EncryptionRules.IGNORED));
        add(new HistoryCommand.ContinueCopy(BUCKET, job, 10, new byte[] {'a'}, List.of(point - 1)));
        add(new HistoryCommand.StartFork(
                BUCKET,
                Optional.of(point),
                KeySelection.ALL,
                new BucketName("running"),
                EncryptionRules.BUCKET_AND_SERVER));
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), commands);
    }

    private EntryCodec.Entry build() {
        add(new HistoryCommand.SetDefaultHistory(Duration.ofDays(7)));
        add(new Command.CreateBucket(
                new BucketName("undo"),
                "owner",
                Map.of(DocumentKind.PUBLIC_ACCESS_BLOCK, new Document(new byte[] {7})),
                false));
        add(new HistoryCommand.SetHistory(BUCKET, Duration.ofDays(1), Optional.of(1000L), true));
        long first = put("a", 1);
        long point = put("b", 2);
        put("a", 3);
        delete("b");
        put("c", 4);
        copy(
                add(new HistoryCommand.StartRestore(BUCKET, point, KeySelection.ALL, true, EncryptionRules.BUCKET)),
                10,
                3);
        copy(
                add(new HistoryCommand.StartFork(
                        BUCKET,
                        Optional.empty(),
                        KeySelection.prefix("a"),
                        new BucketName("complete"),
                        EncryptionRules.BUCKET)),
                10,
                1);
        add(new HistoryCommand.ContinueRemoval(
                BUCKET, add(new HistoryCommand.PurgeKeys(BUCKET, KeySelection.key("c"))), 10));
        add(new HistoryCommand.CancelJob(BUCKET, add(new HistoryCommand.PurgeBefore(BUCKET, first))));
        add(new HistoryCommand.TrimHistory(BUCKET, Instant.ofEpochMilli(GoldenEntry.STAMP_MILLIS), 10));
        delete("a");
        delete("b");
        add(new Command.DeleteBucket(BUCKET));
        copy(
                add(new HistoryCommand.StartFork(
                        BUCKET,
                        Optional.of(point),
                        KeySelection.ALL,
                        new BucketName("running"),
                        EncryptionRules.BUCKET)),
                1,
                1);
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), commands);
    }

    private long put(String key, int size) {
        return add(Commands.putObject(
                BUCKET,
                ObjectKey.of(key),
                size,
                "etag" + size,
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[size]),
                WriteCondition.NONE));
    }

    private void delete(String key) {
        add(Commands.deleteObject(BUCKET, ObjectKey.of(key), WriteCondition.NONE));
    }

    /** Each key that the step writes uses one more point. */
    private void copy(long job, int limit, int writtenKeys) {
        add(new HistoryCommand.ContinueCopy(BUCKET, job, limit));
        nextPoint += writtenKeys;
    }

    /** Returns the command's point, which is also the id of a job that it starts. */
    private long add(Command<?> command) {
        commands.add(new Envelope(1, 800L + commands.size(), 800, command));
        return nextPoint++;
    }
}
