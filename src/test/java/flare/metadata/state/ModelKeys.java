package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.ByteRange;
import flare.model.CiphertextSize;
import flare.model.Fault;
import flare.model.MasterKey;
import flare.model.Salt;
import flare.model.WrappedKey;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The model's encryption: master keys, and what is said of contents that are encrypted. */
final class ModelKeys {

    private final ModelEntry entry;
    private List<MasterKey> masterKeys = List.of();
    private long revision;

    ModelKeys(ModelEntry entry) {
        this.entry = entry;
    }

    Command.Done set(Command.SetMasterKeys set) {
        ModelEntry.require(set.expectedRevision() == revision, Fault.CONFLICT, "others are there");
        for (MasterKey old : masterKeys) {
            boolean stays = set.keys().stream().anyMatch(key -> key.id().equals(old.id()));
            ModelEntry.require(stays, Fault.INVALID_REQUEST, "one would go");
        }
        masterKeys = set.keys();
        revision = entry.version();
        return new Command.Done();
    }

    Query.MasterKeys answer() {
        return new Query.MasterKeys(masterKeys, revision);
    }

    static Query.EncryptedSlice seal(ModelBucket.Content stored, Salt salt, long size, WrappedKey key) {
        byte[] inline = stored.inline();
        return new Query.EncryptedSlice(
                inline == null ? stored.extents().get(0) : new Query.InlineBytes(inline), key, salt, size, 0, size);
    }

    /** Each once, in the order in which the content needs them. */
    static List<WrappedKey> of(ModelBucket.Content content) {
        LinkedHashSet<WrappedKey> keys = new LinkedHashSet<>();
        content.extents().forEach(extent -> {
            if (extent instanceof Query.EncryptedSlice sealed) {
                keys.add(sealed.key());
            }
        });
        return List.copyOf(keys);
    }

    static ModelBucket.Content with(ModelBucket.Content content, List<WrappedKey> keys) {
        List<WrappedKey> old = of(content);
        ModelEntry.require(old.size() == keys.size(), Fault.INVALID_ARGUMENT, "other keys");
        Map<WrappedKey, WrappedKey> anew = new HashMap<>();
        for (int i = 0; i < old.size(); i++) {
            anew.put(old.get(i), keys.get(i));
        }
        List<Query.Extent> extents = content.extents().stream()
                .map(extent -> extent instanceof Query.EncryptedSlice sealed
                        ? new Query.EncryptedSlice(
                                sealed.stored(),
                                Objects.requireNonNull(anew.get(sealed.key())),
                                sealed.salt(),
                                sealed.size(),
                                sealed.offset(),
                                sealed.length())
                        : extent)
                .map(Query.Extent.class::cast)
                .toList();
        return new ModelBucket.Content(content.inline(), extents, content.parts());
    }

    static void requireAlike(Optional<WrappedKey> ofUpload, ModelBucket.Content part) {
        byte[] inline = part.inline();
        boolean anyPlain = (inline != null && inline.length > 0)
                || part.extents().stream().anyMatch(extent -> !(extent instanceof Query.EncryptedSlice));
        ModelEntry.require(ofUpload.isEmpty() || !anyPlain, Fault.INVALID_REQUEST, "plain bytes");
    }

    /** The blob that an extent is of, and the bytes of it that are needed to read it; empty for bytes that are here. */
    static Optional<Query.Slice> slice(Query.Extent extent) {
        if (extent instanceof Query.EncryptedSlice sealed) {
            ByteRange pieces = CiphertextSize.framesOf(new ByteRange(sealed.offset(), sealed.length()), sealed.size());
            return slice(sealed.stored()).map(whole -> new Query.Slice(whole.blob(), pieces.offset(), pieces.length()));
        }
        return extent instanceof Query.Slice slice ? Optional.of(slice) : Optional.empty();
    }
}
