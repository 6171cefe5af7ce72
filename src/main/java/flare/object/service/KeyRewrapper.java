package flare.object.service;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.ObjectInfo;
import flare.model.encryption.WrappedKey;
import flare.object.Encryption;
import flare.object.ObjectService.CopySource;
import flare.object.common.KeyRing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Rewraps the data keys of an encrypted object for a server-side copy. The encrypted data itself is shared. */
final class KeyRewrapper {

    private final Metadata metadata;
    private final KeyRing keys;

    KeyRewrapper(Metadata metadata, KeyRing keys) {
        this.metadata = metadata;
        this.keys = keys;
    }

    /** Returns the rewrapped keys. Fails with CONFLICT if the source has been replaced by another version. */
    CompletionStage<Command.NewKeys> rewrap(CopySource source, ObjectInfo sourceInfo, Encryption encryption) {
        return metadata.read(new Query.ListContentKeys(source.bucket(), source.key(), source.version()))
                .thenCompose(found -> {
                    SourceChecksums.requireUnchanged(source, sourceInfo, found.version());
                    List<WrappedKey> all = new ArrayList<>(found.keys());
                    sourceInfo.extras().encryption().ifPresent(all::add);
                    return keys.unwrapper(all, source.customerKey())
                            .thenCombine(
                                    keys.wrapper(encryption),
                                    (unwrapper, wrapper) -> new Command.NewKeys(
                                            sourceInfo
                                                    .extras()
                                                    .encryption()
                                                    .map(key -> wrapper.wrap(unwrapper.unwrap(key))),
                                            found.keys().stream()
                                                    .map(key -> wrapper.wrap(unwrapper.unwrap(key)))
                                                    .map(WrappedKey::withoutContext)
                                                    .toList()));
                });
    }

    /** Returns true if neither the source nor the copy uses SSE-C or SSE-KMS, so that the wrapped keys can be reused. */
    static boolean canReuseKeys(ObjectInfo source, Optional<Encryption> encryption) {
        WrappedKey.Mode sourceMode =
                source.extras().encryption().map(WrappedKey::mode).orElse(WrappedKey.Mode.SSE_S3);
        return sourceMode == WrappedKey.Mode.SSE_S3
                && encryption.map(Encryption::mode).orElse(WrappedKey.Mode.SSE_S3) == WrappedKey.Mode.SSE_S3;
    }
}
