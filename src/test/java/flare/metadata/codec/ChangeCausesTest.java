package flare.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.ForwardingMetadata;
import flare.metadata.InMemoryMetadata;
import flare.metadata.Metadata;
import flare.model.BucketId;
import flare.model.Cause;
import flare.model.Deletion;
import flare.model.ObjectAttributes;
import flare.model.ObjectKey;
import flare.model.VersionAnnouncement;
import flare.model.WriteCondition;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that change logs leave no trace in the Raft log of a bucket without readers (EV3). */
class ChangeCausesTest {

    @Test
    void goldenRowsContainEveryKindOfChangeRow() {
        assertThat(Golden.CHANGES.releasedRows())
                .filteredOn(row -> row.startsWith("change "))
                .map(row -> (char) HexFormat.fromHexDigits(row, "change ".length(), "change ".length() + 2))
                .containsOnly('c', 'i', 'l', 'o', 'r', 's', 't');
    }

    @Test
    void causeIsSentOnlyForALoggedBucket() {
        InMemoryMetadata metadata = new InMemoryMetadata();
        BucketId bucket = new BucketId(1);
        Cause cause = new Cause("ann", "ANNKEY", "::1", "id", "DeleteObject", "x".repeat(5000), Optional.empty());
        Command<Deletion> delete = Commands.deleteObject(bucket, ObjectKey.of("key"), WriteCondition.NONE);
        assertThat(metadata.withCause(Optional.of(cause), delete)).isSameAs(delete);

        metadata.submit(new ChangeCommand.WatchBucket(bucket))
                .toCompletableFuture()
                .join();
        assertThat(metadata.withCause(Optional.of(cause), delete))
                .isEqualTo(new ChangeCommand.WithCause<>(
                        new Cause("ann", "::1", "id", "DeleteObject", cause.userAgent()), delete));
        assertThat(cause.userAgent()).hasSize(Cause.MAX_LENGTH);
    }

    @Test
    void onlyTheAuthorIsSentForAHistory() {
        InMemoryMetadata stored = new InMemoryMetadata();
        Metadata metadata = new ForwardingMetadata(() -> stored) {
            @Override
            public boolean recordsAuthors(BucketId bucket) {
                return true;
            }
        };
        Cause cause = new Cause("ann", "ANNKEY", "::1", "id", "DeleteObject", "curl", Optional.empty());
        Command<Deletion> delete = Commands.deleteObject(new BucketId(1), ObjectKey.of("key"), WriteCondition.NONE);

        assertThat(metadata.withCause(Optional.of(cause), delete))
                .isEqualTo(new ChangeCommand.WithCause<>(
                        new Cause("ann", "ANNKEY", "", "", "", "", Optional.empty()), delete));
    }

    @Test
    void anAnnouncedVersionIsSentForEveryBucketAndNeedsLevel13() {
        VersionAnnouncement announcement = new VersionAnnouncement();
        Cause cause = new Cause("ann", "::1", "id", "CopyObject", "").withAnnouncedVersion(announcement.announce());
        Command.PutObject put = Commands.putObject(
                new BucketId(1),
                ObjectKey.of("key"),
                0,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[0]),
                WriteCondition.NONE);

        Command<?> sent = new InMemoryMetadata().withCause(Optional.of(cause), put);

        assertThat(CommandSpecs.of(sent).level(sent)).isEqualTo(13);
        assertThat(ChangeCodec.decode(ChangeCodec.encode(cause))).isEqualTo(cause);
    }
}
