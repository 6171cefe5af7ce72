package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.Command.NewContent;
import flare.model.BucketId;
import flare.model.BucketInfo.Document;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.ByteRange;
import flare.model.Checksum;
import flare.model.CiphertextSize;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.VersionLock;
import flare.model.WriteCondition;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.Salt;
import flare.model.encryption.WrappedKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A golden entry with each command that can refer to a named key. It follows {@link GoldenEntry}. */
final class GoldenNamedKeys {

    private static final BucketId BUCKET = new BucketId(2);
    private static final ObjectKey OBJECT = ObjectKey.of("object");
    private static final long FIRST = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS;
    private static final WrappedKey KEY = new WrappedKey(
            WrappedKey.Mode.SSE_KMS,
            "master-1",
            new byte[WrappedKey.BYTES],
            Optional.of(new KmsKey("alias/payroll", "e30=")));

    private GoldenNamedKeys() {}

    static List<Command<?>> commands() {
        ObjectExtras extras = ObjectExtras.NONE.withEncryption(Optional.of(KEY));
        Document rule = new Document("<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>payroll</KMSMasterKeyID>"
                .getBytes(StandardCharsets.UTF_8));
        Command.CopySource source = new Command.CopySource(BUCKET, OBJECT, Optional.empty(), FIRST + 2);
        Command.PutObject put = new Command.PutObject(
                BUCKET,
                OBJECT,
                1,
                "etag",
                ObjectAttributes.NONE,
                extras,
                new NewContent.Encrypted(new NewContent.Inline(new byte[1 + CiphertextSize.TAG_BYTES]), new Salt(1, 2)),
                WriteCondition.NONE,
                Optional.empty());
        return List.of(
                new Command.CreateBucket(new BucketName("named"), "", Map.of(DocumentKind.ENCRYPTION, rule), false),
                new Command.SetMasterKeys(
                        List.of(new MasterKey(
                                "master-1", "file-1", "ab".repeat(WrappedKey.BYTES), Instant.EPOCH, "payroll")),
                        0),
                put,
                new Command.CreateUpload(
                        BUCKET, OBJECT, ObjectAttributes.NONE, extras, Optional.empty(), Checksum.Type.COMPOSITE),
                new Command.CopyPart(
                        new UploadRef(BUCKET, OBJECT, new UploadId(FIRST + 3)),
                        1,
                        source,
                        new ByteRange(0, 1),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(KEY)),
                new Command.CopyObject(
                        source,
                        BUCKET,
                        ObjectKey.of("copy"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        VersionLock.NONE,
                        Optional.of(new Command.NewKeys(Optional.of(KEY), List.of(KEY))),
                        WriteCondition.NONE),
                new Command.EnableNamedKey("payroll", true),
                new Command.EnableNamedKey("payroll", false));
    }

    static EntryCodec.Entry entry() {
        List<Envelope> envelopes = new ArrayList<>();
        commands().forEach(command -> envelopes.add(new Envelope(1, 600 + envelopes.size(), 600, command)));
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }
}
