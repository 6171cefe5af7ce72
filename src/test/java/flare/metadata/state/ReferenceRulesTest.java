package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.model.BlobId;
import flare.model.BucketId;
import flare.model.ChunkId;
import flare.model.Fault;
import flare.model.NodeId;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.WriteCondition;
import flare.model.layout.ChunkRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a blob lives for as long as any version refers to it, including copied objects. */
final class ReferenceRulesTest extends VersionRulesFixture {

    @Test
    void aCopySharesItsBlobUntilBothAreGone() throws Exception {
        ObjectInfo source = accept(putBlob(1));
        ObjectKey other = ObjectKey.of("other");
        ObjectInfo copy = accept(copy(source, other));
        assertThat(copy.etag()).isEqualTo(source.etag());
        assertThat(copy.extras().tags()).isEqualTo(source.extras().tags());
        delete();
        assertThat(counts().deadBlobs()).isZero();
        accept(Commands.deleteObject(BUCKET, other, WriteCondition.NONE));
        assertThat(counts().deadBlobs()).isEqualTo(1);
        reject(Fault.NO_SUCH_KEY, copy(source, other));
    }

    @Test
    void aCopyOntoItselfKeepsTheBytes() throws Exception {
        ObjectInfo source = accept(putBlob(1));
        accept(copy(source, KEY));
        assertThat(counts().deadBlobs()).isZero();
        delete();
        assertThat(counts().deadBlobs()).isEqualTo(1);
    }

    @Test
    void copyRequiresTheExpectedSourceVersion() throws Exception {
        ObjectInfo seen = put("a");
        put("b");
        reject(Fault.CONFLICT, copy(seen, ObjectKey.of("other")));
        reject(
                Fault.NO_SUCH_BUCKET,
                Commands.copyObject(
                        new Command.CopySource(new BucketId(9), KEY, Optional.empty(), 1),
                        BUCKET,
                        KEY,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        WriteCondition.NONE));
    }

    @Test
    void deletingAVersionReleasesItsBlob() throws Exception {
        versioning(true);
        VersionId first = accept(putBlob(1)).versionId();
        accept(putBlob(2));
        delete();
        assertThat(counts().deadBlobs()).isZero();
        delete(first);
        assertThat(counts().deadBlobs()).isEqualTo(1);
    }

    private Command.PutObject putBlob(long counter) {
        ChunkId chunk = new ChunkId(new BlobId(session, counter), 0);
        ObjectExtras extras = new ObjectExtras(Map.of("t", "1"), Optional.empty(), Optional.empty(), Optional.empty());
        return new Command.PutObject(
                BUCKET,
                KEY,
                10,
                "blob",
                ObjectAttributes.NONE,
                extras,
                new Command.NewContent.Blob(
                        chunk.blob(), 1, List.of(new ChunkRecord(chunk, 10, 7, List.of(new NodeId(1))))),
                WriteCondition.NONE,
                Optional.empty());
    }

    private static Command.CopyObject copy(ObjectInfo source, ObjectKey to) {
        return Commands.copyObject(
                new Command.CopySource(BUCKET, source.key(), Optional.empty(), source.version()),
                BUCKET,
                to,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WriteCondition.NONE);
    }

    private Query.Counts counts() {
        return state.query(new Query.GetCounts());
    }
}
