package flare.s3.authz;

import flare.auth.policy.AccessRequest;
import flare.auth.policy.Acl;
import flare.auth.policy.BucketAccess;
import flare.auth.policy.Caller;
import flare.auth.policy.CannedAcl;
import flare.auth.policy.Grant;
import flare.auth.policy.Grantee;
import flare.auth.policy.Permission;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.PolicyEvaluator.Decision;
import flare.auth.policy.RequestContext;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectAttributes;
import flare.model.ObjectExtras;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.UploadId;
import flare.model.UploadRef;
import flare.model.encryption.KmsKey;
import flare.model.encryption.WrappedKey;
import flare.model.lifecycle.StorageClasses;
import flare.object.Encryption;
import flare.object.EncryptionDefaults;
import flare.object.ObjectService.VersionRef;
import flare.s3.route.HeaderList;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.S3Route;
import flare.s3.wire.S3Errors;
import flare.s3.wire.S3Request;
import flare.s3.wire.Services;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Condition keys for the requests that upload a part or complete a multipart upload. These requests carry no settings
 * of their own, so they inherit the encryption, ACL, storage class, lock and tags that the upload was created with.
 *
 * <p>An upload does not record whether a default value, such as the storage class STANDARD, was requested explicitly.
 * Several different CreateMultipartUpload requests could therefore have created it. Access is granted if the condition
 * keys of at least one of those requests satisfy the policies.
 */
final class UploadConditionKeys {

    private static final String AES256 = "AES256";
    private static final Set<S3Route> ROUTES =
            Set.of(ObjectRoute.UPLOAD_PART, ObjectRoute.UPLOAD_PART_COPY, ObjectRoute.COMPLETE_UPLOAD);

    private final Services services;
    private final String rootId;
    private final BucketInfo bucket;
    private final BucketAccess access;

    private record Settings(ObjectAttributes attributes, ObjectExtras extras, Instant created) {}

    UploadConditionKeys(Services services, String rootId, BucketInfo bucket, BucketAccess access) {
        this.services = services;
        this.rootId = rootId;
        this.bucket = bucket;
        this.access = access;
    }

    /** Adds the upload's condition keys to the context. Looks up the upload only if a policy uses these keys. */
    CompletionStage<RequestContext> addTo(RequestContext context, Caller caller, Operation operation, S3Request head) {
        if (!ROUTES.contains(operation.route()) || !PolicyEvaluator.dependsOnWriteSettings(caller, access)) {
            return CompletableFuture.completedFuture(context);
        }
        ObjectKey key = ((Operation.OfObject) operation).key();
        UploadId id = UploadId.parse(head.target().parameter("uploadId").orElse(""));
        AccessRequest request = new AccessRequest(
                caller,
                operation.route().rule().action(),
                AccessRequest.objectArn(bucket.name().value(), key.text()),
                context);
        return services.uploads()
                .find(new UploadRef(bucket.id(), key, id))
                .thenApply(upload ->
                        inherit(request, new Settings(upload.attributes(), upload.extras(), upload.created())))
                .exceptionallyCompose(failure -> {
                    FlareException error = S3Errors.of(failure);
                    if (error.fault() != Fault.NO_SUCH_UPLOAD) {
                        throw error;
                    }
                    if (operation.route() == ObjectRoute.COMPLETE_UPLOAD) {
                        return inheritFromObject(request, key);
                    }
                    // Fail here instead of in the handler. Otherwise an upload with this id could be created in the
                    // meantime, and the handler would use it although its settings were never checked.
                    return isAllowed(request, context)
                            ? CompletableFuture.<RequestContext>failedFuture(error)
                            : CompletableFuture.completedFuture(context);
                });
    }

    /**
     * Takes the condition keys from the completed object. This is needed when a client retries CompleteMultipartUpload
     * after a lost response, because the upload no longer exists by then.
     */
    private CompletionStage<RequestContext> inheritFromObject(AccessRequest request, ObjectKey key) {
        return services.objects()
                .head(new VersionRef(BucketRef.of(bucket), key, Optional.empty()))
                .thenApply(object -> inherit(request, object))
                .exceptionally(failure -> {
                    FlareException error = S3Errors.of(failure);
                    if (error.fault() != Fault.NO_SUCH_KEY) {
                        throw error;
                    }
                    return request.context();
                });
    }

    /** Returns the condition keys of a request that would have stored the object as it is. */
    RequestContext inherit(AccessRequest request, ObjectInfo object) {
        return inherit(request, new Settings(object.attributes(), object.extras(), object.lastModified()));
    }

    private RequestContext inherit(AccessRequest request, Settings settings) {
        List<RequestContext> candidates = candidates(request.context(), settings);
        return candidates.stream()
                .filter(context -> isAllowed(request, context))
                .findFirst()
                .orElse(candidates.get(0));
    }

    private boolean isAllowed(AccessRequest request, RequestContext context) {
        return PolicyEvaluator.evaluate(
                        request.with(request.action(), request.resource(), context), access, Optional.empty())
                == Decision.ALLOWED;
    }

    /** Returns a context for each CreateMultipartUpload request that could have produced these settings. */
    private List<RequestContext> candidates(RequestContext request, Settings settings) {
        ObjectExtras extras = settings.extras();
        String storageClass = StorageClasses.of(settings.attributes());
        Optional<WrappedKey.Mode> encryption = extras.encryption().map(WrappedKey::mode);
        List<RequestContext> candidates = List.of(WriteConditionKeys.withLock(
                WriteConditionKeys.withTags(request, extras.tags()), extras.lock(), settings.created()));

        String redirect = settings.attributes().headers().get(HeaderList.REDIRECT);
        if (redirect != null) {
            candidates = with(candidates, HeaderList.REDIRECT, redirect, false);
        }
        candidates =
                with(candidates, HeaderList.STORAGE_CLASS, storageClass, storageClass.equals(StorageClasses.STANDARD));
        if (extras.lock().legalHold().isEmpty()) {
            candidates = with(candidates, "object-lock-legal-hold", "OFF", true);
        }
        if (encryption.equals(Optional.of(WrappedKey.Mode.SSE_S3))) {
            boolean isDefault = bucket.documents().containsKey(DocumentKind.ENCRYPTION);
            candidates = with(candidates, HeaderList.ENCRYPTION, AES256, isDefault);
        } else if (encryption.equals(Optional.of(WrappedKey.Mode.SSE_KMS))) {
            candidates = withKmsKey(
                    candidates, extras.encryption().flatMap(WrappedKey::kms).orElseThrow());
        } else if (encryption.isPresent()) {
            candidates = with(candidates, HeaderList.CUSTOMER_KEY_PREFIX + "algorithm", AES256, false);
        }
        return withAcls(candidates, extras.acl().flatMap(Acl::parse));
    }

    /** A request can omit the id of the server's default key, and both headers for the bucket's default key. */
    private List<RequestContext> withKmsKey(List<RequestContext> candidates, KmsKey key) {
        EncryptionDefaults defaults = services.objects().encryptionDefaults();
        List<RequestContext> all = new ArrayList<>(with(
                with(candidates, HeaderList.ENCRYPTION, KmsKey.ALGORITHM, false),
                HeaderList.KMS_KEY,
                key.id(),
                key.name().equals(defaults.keyName())));
        defaults.choose(bucket, Optional.empty())
                .flatMap(Encryption::kms)
                .filter(ofBucket -> ofBucket.name().equals(key.name()))
                .ifPresent(same -> all.addAll(candidates));
        return all;
    }

    /**
     * Adds the ACL condition keys to each request context that could have created the upload. A bucket with ACLs
     * disabled accepts owner-only ACLs without storing them, so the upload may have been created with any such ACL.
     */
    private List<RequestContext> withAcls(List<RequestContext> candidates, Optional<Acl> stored) {
        if (stored.isPresent()) {
            return add(candidates, context -> WriteConditionKeys.addAcl(context, stored.get(), rootId));
        }
        List<RequestContext> all = new ArrayList<>(candidates);
        if (!access.hasAcls()) {
            for (Acl acl : List.of(
                    Acl.DEFAULT,
                    new Acl.Canned(CannedAcl.BUCKET_OWNER_FULL_CONTROL),
                    new Acl.Granted(List.of(new Grant(new Grantee.User(bucket.owner()), Permission.FULL_CONTROL))))) {
                all.addAll(add(candidates, context -> WriteConditionKeys.addAcl(context, acl, rootId)));
            }
        }
        return all;
    }

    /** @param isDefault true if the value is the default, in which case the request may have omitted it */
    private static List<RequestContext> with(
            List<RequestContext> candidates, String name, String value, boolean isDefault) {
        List<RequestContext> all = new ArrayList<>(isDefault ? candidates : List.of());
        all.addAll(add(candidates, context -> context.put("s3:" + name, value)));
        return all;
    }

    private static List<RequestContext> add(
            List<RequestContext> candidates, Consumer<RequestContext.Builder> addition) {
        return candidates.stream()
                .map(context -> {
                    RequestContext.Builder builder = context.toBuilder();
                    addition.accept(builder);
                    return builder.build();
                })
                .toList();
    }
}
