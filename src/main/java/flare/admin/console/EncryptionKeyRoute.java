package flare.admin.console;

import flare.admin.MetadataReader;
import flare.metadata.Query;
import flare.model.BucketName;
import flare.model.FlareException;
import flare.model.KmsErrors;
import flare.model.encryption.KmsKey;
import flare.object.EncryptionDefaults;
import flare.s3.LocalClient;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code GET /console/encryption-key?bucket=…&id=…} fails if uploads could not use the key as the bucket's default.
 * PutBucketEncryption does not check this, because S3 accepts a key that is created later.
 */
record EncryptionKeyRoute(MetadataReader reader, EncryptionDefaults defaults) {

    CompletionStage<HttpResponse> handle(ConsoleRequest request, LocalClient s3) {
        KmsKey key = FlareException.validated(
                () -> new KmsKey(request.parameter("id").strip(), ""));
        String name = key.id().isEmpty() ? defaults.keyName() : key.name();
        return s3.findConfig(new BucketName(request.parameter("bucket")), "encryption")
                .thenCompose(permitted -> reader.read(new Query.GetMasterKeys()))
                .thenApply(keys -> {
                    if (keys.disabled().contains(name)) {
                        throw KmsErrors.disabled(name);
                    } else if (keys.versions(name) == 0 && !defaults.isCreatedOnUse(name)) {
                        throw KmsErrors.notFound(name);
                    }
                    return HttpResponse.create().withStatus(204);
                });
    }
}
