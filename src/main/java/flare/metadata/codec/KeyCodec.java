package flare.metadata.codec;

import flare.metadata.wire.MasterKeyValue;
import flare.metadata.wire.UuidValue;
import flare.metadata.wire.WrappedKeyValue;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.Salt;
import flare.model.encryption.VaultWrapping;
import flare.model.encryption.WrappedKey;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Converts wrapped encryption keys and salts to and from Protocol Buffers. */
public final class KeyCodec {

    private static final HexFormat HEX = HexFormat.of();

    private KeyCodec() {}

    public static WrappedKeyValue encode(WrappedKey key) {
        return WrappedKeyValue.newBuilder()
                .setMode(key.mode().name())
                .setMasterKey(key.masterKey())
                .setKmsKeyId(key.kms().map(KmsKey::id).orElse(""))
                .setKmsContext(key.kms().map(KmsKey::context).orElse(""))
                .setWrapped(ByteString.copyFrom(key.wrapped()))
                .build();
    }

    public static WrappedKey decode(WrappedKeyValue key) {
        return new WrappedKey(
                WrappedKey.Mode.valueOf(key.getMode()),
                key.getMasterKey(),
                key.getWrapped().toByteArray(),
                key.getKmsKeyId().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new KmsKey(key.getKmsKeyId(), key.getKmsContext())));
    }

    public static MasterKeyValue encode(MasterKey key) {
        return MasterKeyValue.newBuilder()
                .setId(key.id())
                .setName(key.name())
                .setFileKey(key.fileKey())
                .setWrapped(ByteString.copyFrom(HEX.parseHex(key.wrapped())))
                .setVaultMount(key.vault().map(VaultWrapping::mount).orElse(""))
                .setVaultKey(key.vault().map(VaultWrapping::key).orElse(""))
                .setVaultCiphertext(key.vault().map(VaultWrapping::ciphertext).orElse(""))
                .addAllRetiredFileKeys(key.vault().map(VaultWrapping::retired).orElse(List.of()))
                .setCreatedMillis(key.created().toEpochMilli())
                .build();
    }

    public static MasterKey decode(MasterKeyValue key) {
        return new MasterKey(
                key.getId(),
                key.getFileKey(),
                HEX.formatHex(key.getWrapped().toByteArray()),
                Instant.ofEpochMilli(key.getCreatedMillis()),
                key.getName(),
                key.getVaultCiphertext().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new VaultWrapping(
                                key.getVaultMount(),
                                key.getVaultKey(),
                                key.getVaultCiphertext(),
                                key.getRetiredFileKeysList())));
    }

    public static UuidValue encode(Salt salt) {
        return UuidValue.newBuilder().setHigh(salt.high()).setLow(salt.low()).build();
    }

    public static Salt decode(UuidValue salt) {
        return new Salt(salt.getHigh(), salt.getLow());
    }
}
