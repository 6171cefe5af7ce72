package flare.node;

import flare.admin.BucketDocuments;
import flare.admin.json.BucketSettings;
import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.OwnRequests;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Settings of buckets by the object port's own handlers: there is one set of rules for them. */
final class S3Documents implements BucketDocuments {

    private static final String NO_BUCKET = "NoSuchBucket";
    private static final byte[] NOTHING = new byte[0];

    /** S3's sub-resources, by the names that operators type. */
    private static final Map<String, String> RESOURCES = new TreeMap<>(Map.of(
            "cors", "cors",
            "encryption", "encryption",
            "lifecycle", "lifecycle",
            "object-lock", "object-lock",
            "ownership", "ownershipControls",
            "policy", "policy",
            "public-access-block", "publicAccessBlock",
            "tags", "tagging",
            "versioning", "versioning"));

    private final OwnRequests objects;

    S3Documents(OwnRequests objects) {
        this.objects = objects;
    }

    @Override
    public CompletionStage<BucketSettings> of(BucketName bucket) {
        Map<String, String> documents = new HashMap<>();
        CompletionStage<?> read = CompletableFuture.completedStage(bucket);
        for (Map.Entry<String, String> setting : RESOURCES.entrySet()) {
            read = read.thenCompose(before -> ask("GET", bucket, setting.getValue(), NOTHING))
                    .thenAccept(answer -> {
                        if (answer.isDone()) {
                            documents.put(setting.getKey(), answer.document());
                        } else if (!isUnset(answer)) {
                            throw refusal(answer);
                        }
                    });
        }
        return read.thenApply(all -> new BucketSettings(bucket.value(), documents));
    }

    @Override
    public CompletionStage<BucketSettings> put(BucketName bucket, String setting, byte[] document) {
        return change("PUT", bucket, setting, document);
    }

    @Override
    public CompletionStage<BucketSettings> remove(BucketName bucket, String setting) {
        return change("DELETE", bucket, setting, NOTHING);
    }

    private CompletionStage<BucketSettings> change(String method, BucketName bucket, String setting, byte[] document) {
        String resource = RESOURCES.get(setting);
        if (resource == null) {
            throw FlareException.ofArgument(
                    "setting",
                    setting,
                    "there is no setting '" + setting + "': " + String.join(", ", RESOURCES.keySet()) + " are");
        }
        return ask(method, bucket, resource, document).thenCompose(answer -> {
            if (!answer.isDone()) {
                throw refusal(answer);
            }
            return of(bucket);
        });
    }

    private CompletionStage<OwnRequests.Answer> ask(String method, BucketName bucket, String resource, byte[] body) {
        return objects.ask(method, "/" + bucket.value() + "?" + resource, body);
    }

    /** Whether nobody set it: S3 answers 404 then, with a code of the setting's own. */
    private static boolean isUnset(OwnRequests.Answer answer) {
        return answer.status() == 404 && !answer.code().equals(NO_BUCKET);
    }

    private static FlareException refusal(OwnRequests.Answer answer) {
        Fault fault = switch (answer.status()) {
            case 404 -> Fault.NO_SUCH_BUCKET;
            case 409 -> Fault.CONFLICT;
            case 501 -> Fault.NOT_IMPLEMENTED;
            case 503 -> Fault.UNAVAILABLE;
            default -> answer.status() < 500 ? Fault.INVALID_ARGUMENT : Fault.INTERNAL;
        };
        return new FlareException(fault, answer.message());
    }
}
