package flare.object.write;

import flare.metadata.ClusterSettings;
import flare.model.DiskClass;
import flare.model.encryption.WrappedKey;
import flare.object.BodyChecks;
import flare.object.crypto.SecretKey256;
import java.util.Optional;

/**
 * The properties of an upload that are known before its body is read.
 *
 * @param length the declared length in bytes, or empty if it is unknown
 * @param key the data key, or empty if the body is stored unencrypted
 * @param secret true for SSE-C, where the ETag must reveal nothing about the content
 * @param rewrite the settings to write with if the body is a stored blob. A rewrite needs all copies or shards.
 */
record UploadSpec(
        Optional<Long> length,
        Optional<byte[]> contentMd5,
        BodyChecks checks,
        Optional<SecretKey256> key,
        boolean secret,
        Optional<ClusterSettings> rewrite,
        DiskClass diskClass) {

    UploadSpec(Optional<Long> length, Optional<byte[]> contentMd5, BodyChecks checks) {
        this(length, contentMd5, checks, Optional.empty(), false, Optional.empty(), DiskClass.DEFAULT);
    }

    static UploadSpec ofRewrite(long size, ClusterSettings cluster) {
        return new UploadSpec(
                Optional.of(size),
                Optional.empty(),
                BodyChecks.NONE,
                Optional.empty(),
                false,
                Optional.of(cluster),
                cluster.diskClass());
    }

    UploadSpec encrypted(SecretKey256 dataKey, WrappedKey.Mode mode) {
        return new UploadSpec(
                length, contentMd5, checks, Optional.of(dataKey), mode == WrappedKey.Mode.SSE_C, rewrite, diskClass);
    }

    UploadSpec in(DiskClass chosen) {
        return new UploadSpec(length, contentMd5, checks, key, secret, rewrite, chosen);
    }
}
