package flare.metadata.state;

import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.FeatureLevel;
import flare.model.Checksum;
import flare.model.Fault;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.Quota;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionId;
import flare.model.WriteCondition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that quotas are exact and never prevent a delete. */
final class QuotaRulesTest extends VersionRulesFixture {

    private static final ObjectKey OTHER = ObjectKey.of("other");

    @BeforeEach
    void count() throws Exception {
        for (int level = 2; level <= FeatureLevel.SUPPORTED; level++) {
            accept(new Command.RaiseFeatureLevel(level));
        }
        reject(Fault.UNAVAILABLE, quota(100, 9));
        accept(new Command.CountSpace(10_000, TERM));
    }

    @Test
    void quotaIsExactToTheByte() throws Exception {
        accept(quota(100, 9));
        accept(put(KEY, 60));
        reject(Fault.QUOTA_EXCEEDED, put(OTHER, 41));
        accept(put(OTHER, 40));
        reject(Fault.QUOTA_EXCEEDED, put(ObjectKey.of("third"), 1));
        accept(put(ObjectKey.of("third"), 0));
    }

    @Test
    void replacedVersionDoesNotCount() throws Exception {
        accept(quota(100, 1));
        accept(put(KEY, 100));
        accept(put(KEY, 90));
        accept(put(KEY, 100));
        reject(Fault.QUOTA_EXCEEDED, put(KEY, 101));
        reject(Fault.QUOTA_EXCEEDED, put(OTHER, 0));
    }

    @Test
    void noncurrentVersionsCountAndDeletesAreAlwaysAllowed() throws Exception {
        versioning(true);
        accept(quota(100, 2));
        VersionId first = accept(put(KEY, 60)).versionId();
        reject(Fault.QUOTA_EXCEEDED, put(KEY, 60));
        accept(put(KEY, 40));
        assertThat(delete().deleteMarker()).isTrue();
        reject(Fault.QUOTA_EXCEEDED, put(KEY, 0));
        delete(first);
        accept(quota(1, 1));
        assertThat(delete().deleteMarker()).isTrue();
        accept(new Command.SetQuota(BUCKET, Quota.NONE));
        accept(put(KEY, 1_000));
    }

    @Test
    void partsOfOpenUploadsCountOnce() throws Exception {
        accept(quota(100, 9));
        UploadId id = accept(new Command.CreateUpload(
                BUCKET, KEY, ObjectAttributes.NONE, ObjectExtras.NONE, Optional.empty(), Checksum.Type.FULL_OBJECT));
        UploadRef upload = new UploadRef(BUCKET, KEY, id);
        accept(part(upload, 60));
        reject(Fault.QUOTA_EXCEEDED, put(OTHER, 41));
        accept(part(upload, 100));
        reject(Fault.QUOTA_EXCEEDED, part(upload, 101));
        long version = accept(part(upload, 100)).version();
        accept(new Command.CompleteUpload(
                upload,
                List.of(new Command.PartRef(1, version)),
                "e",
                Optional.empty(),
                WriteCondition.NONE,
                Optional.empty()));
        reject(Fault.QUOTA_EXCEEDED, put(OTHER, 1));
    }

    private static Command.SetQuota quota(long bytes, long objects) {
        return new Command.SetQuota(BUCKET, new Quota(Optional.of(bytes), Optional.of(objects)));
    }

    private static Command.PutObject put(ObjectKey key, int size) {
        return Commands.putObject(
                BUCKET,
                key,
                size,
                "etag",
                ObjectAttributes.NONE,
                new Command.NewContent.Inline(new byte[size]),
                WriteCondition.NONE);
    }

    private static Command.PutPart part(UploadRef upload, int size) {
        return new Command.PutPart(
                upload, 1, size, "etag", Optional.empty(), new Command.NewContent.Inline(new byte[size]));
    }
}
