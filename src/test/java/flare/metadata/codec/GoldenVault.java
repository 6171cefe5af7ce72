package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.encryption.MasterKey;
import flare.model.encryption.VaultWrapping;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A golden entry with a master key whose file key is in Vault. It follows {@link GoldenEntry}. */
final class GoldenVault {

    private GoldenVault() {}

    static EntryCodec.Entry entry() {
        MasterKey key = new MasterKey(
                "master-1",
                "file-2",
                "ab".repeat(WrappedKey.BYTES),
                Instant.EPOCH,
                MasterKey.UNNAMED,
                Optional.of(new VaultWrapping("transit", "flare", "vault:v1:Y2lwaGVydGV4dA==", List.of("file-1"))));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                List.of(
                        new Envelope(1, 600, 600, new Command.RaiseFeatureLevel(13)),
                        new Envelope(1, 601, 600, new Command.SetMasterKeys(List.of(key), 0))));
    }
}
