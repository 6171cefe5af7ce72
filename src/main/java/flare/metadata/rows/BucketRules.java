package flare.metadata.rows;

import flare.metadata.wire.BucketRowOrBuilder;
import flare.metadata.wire.ExtrasValue;
import flare.metadata.wire.HistoryRowOrBuilder;
import flare.metadata.wire.ObjectRow;
import flare.model.BucketId;
import flare.model.BucketInfo.DocumentKind;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.encryption.BucketEncryption;
import flare.model.encryption.WrappedKey;
import flare.model.history.EncryptionRules;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;

/**
 * The present rules of a bucket, for the commands that write a stored object again: restores, forks and renames. Other writes
 * come from an upload, whose request is checked against the same rules.
 */
public final class BucketRules {
    private final String owner;
    private final StoredAccess access;
    private final boolean encrypts;
    private final boolean blocksCustomerKeys;
    private final boolean enforcesEncryption;

    private BucketRules(String owner, Function<DocumentKind, Optional<byte[]>> documents, EncryptionRules rules) {
        Function<DocumentKind, String> text = documents.andThen(found ->
                found.map(bytes -> new String(bytes, StandardCharsets.UTF_8)).orElse(""));
        Optional<byte[]> encryption = documents.apply(DocumentKind.ENCRYPTION);
        this.owner = owner;
        this.access = new StoredAccess(
                text.apply(DocumentKind.OWNERSHIP_CONTROLS), text.apply(DocumentKind.PUBLIC_ACCESS_BLOCK));
        this.encrypts = encryption.isPresent() || rules == EncryptionRules.BUCKET_AND_SERVER;
        this.blocksCustomerKeys =
                encryption.filter(BucketEncryption::blocksCustomerKeys).isPresent();
        this.enforcesEncryption = rules != EncryptionRules.IGNORED;
    }

    public static BucketRules of(RowReader rows, BucketRowOrBuilder bucket, EncryptionRules rules) {
        return new BucketRules(bucket.getOwner(), kind -> document(rows, bucket.getId(), kind), rules);
    }

    /** Returns the rules of the history's bucket. For a deleted bucket, these are the rules that a recovery inherits. */
    public static BucketRules of(RowReader rows, HistoryRowOrBuilder history, EncryptionRules rules) {
        return new BucketRules(
                history.getOwner(),
                kind -> document(rows, history.getBucket(), kind)
                        .or(() -> history.getDeleted().getDocumentsList().stream()
                                .filter(each -> each.getKind().equals(kind.name()))
                                .map(each -> each.getDocument().toByteArray())
                                .findFirst()),
                rules);
    }

    private static Optional<byte[]> document(RowReader rows, long bucket, DocumentKind kind) {
        return Optional.ofNullable(rows.get(Family.DOCUMENT, Keys.document(new BucketId(bucket), kind.name())));
    }

    /** Returns true if the object is not encrypted, although a new object would be. */
    public boolean lacksEncryption(ObjectRow row) {
        return encrypts && !row.getExtras().hasEncryption();
    }

    /** Returns the reason why the bucket does not accept the object's encryption, which only a copy of its data could change. */
    public Optional<String> findViolation(ObjectRow row) {
        if (enforcesEncryption && lacksEncryption(row)) {
            return Optional.of("The object is not encrypted, but the bucket now encrypts all new objects");
        }
        boolean usesCustomerKey = row.getExtras().getEncryption().getMode().equals(WrappedKey.Mode.SSE_C.name());
        return enforcesEncryption && blocksCustomerKeys && usesCustomerKey
                ? Optional.of(
                        "The object is encrypted with a customer-provided key (SSE-C), which the bucket now blocks")
                : Optional.empty();
    }

    /** Returns the object as a rename must store it. Fails if the bucket does not accept its encryption. */
    public ObjectRow admitRenamed(ObjectRow source) {
        findViolation(source).ifPresent(reason -> {
            throw new FlareException(
                    Fault.INVALID_REQUEST,
                    reason + ". A rename cannot change its encryption, so copy it to the new key and delete it");
        });
        return adapt(source);
    }

    public boolean restrictsAcl(ObjectRow row) {
        String acl = row.getExtras().getAcl();
        return row.getExtras().hasAcl() && !access.restrict(acl).equals(acl);
    }

    /**
     * Returns the object with the owner and ACL that the bucket allows, and without the stamp of a replicated copy. With the
     * stamp, replication would mistake the new version for one that came from its destination.
     */
    public ObjectRow adapt(ObjectRow row) {
        ObjectRow.Builder adapted = row.toBuilder();
        ExtrasValue extras = row.getExtras();
        if (restrictsAcl(row)) {
            adapted.getExtrasBuilder().setAcl(access.restrict(extras.getAcl()));
        }
        if (!extras.getOwner().equals(owner)
                && access.assignsToBucketOwner(Optional.of(extras.getAcl()).filter(any -> extras.hasAcl()))) {
            adapted.getExtrasBuilder().clearOwner();
            if (!owner.isEmpty()) {
                adapted.getExtrasBuilder().setOwner(owner);
            }
        }
        for (int i = row.getAttributes().getUserMetadataCount() - 1; i >= 0; i--) {
            if (row.getAttributes().getUserMetadata(i).getName().equals(ObjectAttributes.SOURCE_STAMP)) {
                adapted.getAttributesBuilder().removeUserMetadata(i);
            }
        }
        return adapted.build();
    }
}
