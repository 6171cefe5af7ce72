package flare.node;

import flare.admin.BucketDocuments;
import flare.admin.declare.BucketSetting;
import flare.admin.json.BucketSettings;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.LocalClient;
import flare.s3.S3Exception;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Reads and changes bucket settings through the S3 endpoint, so that the admin API applies the same validation. */
final class S3Documents implements BucketDocuments {

    /** Maps the setting names that operators use to S3 subresources. */
    private static final Map<String, String> RESOURCES = new TreeMap<>(Arrays.stream(BucketSetting.values())
            .collect(Collectors.toMap(BucketSetting::cliName, BucketSetting::subresource)));

    private final LocalClient s3;

    S3Documents(LocalClient s3) {
        this.s3 = s3;
    }

    @Override
    public CompletionStage<BucketSettings> of(BucketName bucket) {
        Map<String, String> documents = new HashMap<>();
        CompletionStage<?> read = CompletableFuture.completedStage(bucket);
        for (Map.Entry<String, String> setting : RESOURCES.entrySet()) {
            read = read.thenCompose(previous -> s3.findConfig(bucket, setting.getValue())
                    .thenAccept(found -> found.ifPresent(document -> documents.put(setting.getKey(), document)))
                    .exceptionallyCompose(S3Documents::translate));
        }
        return read.thenApply(done -> new BucketSettings(bucket.value(), documents, List.of()));
    }

    @Override
    public CompletionStage<BucketSettings> put(BucketName bucket, String setting, byte[] document) {
        return s3.putConfig(bucket, subresource(setting), document)
                .exceptionallyCompose(S3Documents::translate)
                .thenCompose(done -> of(bucket));
    }

    @Override
    public CompletionStage<BucketSettings> remove(BucketName bucket, String setting) {
        return s3.deleteConfig(bucket, subresource(setting))
                .exceptionallyCompose(S3Documents::translate)
                .thenCompose(done -> of(bucket));
    }

    @Override
    public CompletionStage<String> readChanges(BucketName bucket, Map<String, String> parameters) {
        return s3.readChanges(bucket, parameters).exceptionallyCompose(S3Documents::translate);
    }

    private static String subresource(String setting) {
        String subresource = RESOURCES.get(setting);
        if (subresource == null) {
            throw FlareException.ofArgument(
                    "setting",
                    setting,
                    "Unknown setting '" + setting + "'. Valid settings are " + String.join(", ", RESOURCES.keySet()));
        }
        return subresource;
    }

    /** Maps an S3 error to one of the faults that the admin API reports. */
    private static <T> CompletionStage<T> translate(Throwable failure) {
        if (!(FlareException.unwrap(failure) instanceof S3Exception error)) {
            return CompletableFuture.failedStage(failure);
        }
        Fault fault = switch (error.status()) {
            case 404 -> Fault.NO_SUCH_BUCKET;
            case 409 -> Fault.CONFLICT;
            case 410 -> Fault.CURSOR_EXPIRED;
            case 501 -> Fault.NOT_IMPLEMENTED;
            case 503 -> Fault.UNAVAILABLE;
            default -> error.status() < 500 ? Fault.INVALID_ARGUMENT : Fault.INTERNAL;
        };
        return CompletableFuture.failedStage(new FlareException(fault, String.valueOf(error.getMessage())));
    }
}
