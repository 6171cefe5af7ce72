package flare.object.service;

import flare.metadata.Command;
import flare.metadata.Metadata;
import flare.metadata.Query;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.model.WrappedKey;
import flare.object.Encryption;
import flare.object.ObjectService.CopySource;
import flare.object.common.KeyRing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Rewraps the data keys of an encrypted object for a server-side copy. The encrypted data itself is shared. */
final class Rewrapping {

    private final Metadata metadata;
    private final KeyRing keys;

    Rewrapping(Metadata metadata, KeyRing keys) {
        this.metadata = metadata;
        this.keys = keys;
    }

    /** Returns the rewrapped keys. Fails with CONFLICT if the source has been replaced by another version. */
    CompletionStage<Command.NewKeys> of(CopySource source, ObjectInfo seen, Encryption how) {
        return metadata.read(new Query.ListContentKeys(source.bucket(), source.key(), source.version()))
                .thenCompose(found -> {
                    if (found.version() != seen.version()) {
                        throw new FlareException(
                                Fault.CONFLICT,
                                "The copy source " + source.key() + " changed from version " + seen.version() + " to "
                                        + found.version() + " during the copy");
                    }
                    List<WrappedKey> all = new ArrayList<>(found.keys());
                    seen.extras().encryption().ifPresent(all::add);
                    return keys.opening(all, source.customerKey())
                            .thenCombine(
                                    keys.wrapping(how),
                                    (opening, wrapping) -> new Command.NewKeys(
                                            seen.extras().encryption().map(key -> wrapping.wrap(opening.open(key))),
                                            found.keys().stream()
                                                    .map(key -> wrapping.wrap(opening.open(key)))
                                                    .toList()));
                });
    }

    /** Returns true if neither the source nor the copy uses SSE-C, so that the wrapped keys can be reused. */
    static boolean isNeedless(ObjectInfo source, Optional<Encryption> how) {
        WrappedKey.Mode is = source.extras().encryption().map(WrappedKey::mode).orElse(WrappedKey.Mode.SSE_S3);
        return is == WrappedKey.Mode.SSE_S3
                && how.map(Encryption::mode).orElse(WrappedKey.Mode.SSE_S3) == WrappedKey.Mode.SSE_S3;
    }
}
