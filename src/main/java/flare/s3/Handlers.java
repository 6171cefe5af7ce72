package flare.s3;

import flare.auth.iam.SessionIssuer;
import flare.auth.oidc.WebIdentities;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketName;
import flare.model.BucketRef;
import flare.model.ObjectKey;
import flare.object.EncryptionDefaults;
import flare.object.ObjectService;
import flare.object.ReclaimableSpace;
import flare.s3.authz.Authorization;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.Authorizer;
import flare.s3.authz.BlockedEncryption;
import flare.s3.form.FormHandler;
import flare.s3.minio.DefaultCors;
import flare.s3.minio.FirstBucket;
import flare.s3.minio.LeadingSlashes;
import flare.s3.op.AccessHandlers;
import flare.s3.op.AttributesHandler;
import flare.s3.op.BucketConfigHandlers;
import flare.s3.op.BucketHandlers;
import flare.s3.op.CopyHandler;
import flare.s3.op.Cors;
import flare.s3.op.DeleteObjectsHandler;
import flare.s3.op.DocumentBody;
import flare.s3.op.FeedHandlers;
import flare.s3.op.LifecycleHandlers;
import flare.s3.op.ListHandlers;
import flare.s3.op.ListQuery;
import flare.s3.op.ListenHandler;
import flare.s3.op.MultipartHandlers;
import flare.s3.op.NewBucketConfig;
import flare.s3.op.NotificationHandlers;
import flare.s3.op.ObjectHandlers;
import flare.s3.op.ObjectLockHandler;
import flare.s3.op.RenameHandler;
import flare.s3.op.ReplicaHandlers;
import flare.s3.op.ReplicationHandlers;
import flare.s3.op.TaggingHandler;
import flare.s3.op.UnsupportedConfigHandlers;
import flare.s3.op.VirtualHostCheck;
import flare.s3.route.BucketRoute;
import flare.s3.route.ObjectRoute;
import flare.s3.route.Operation;
import flare.s3.route.ServerNames;
import flare.s3.route.ServiceRoute;
import flare.s3.sts.LdapIdentityAction;
import flare.s3.sts.StsAction;
import flare.s3.sts.StsEndpoint;
import flare.s3.sts.WebIdentityAction;
import flare.s3.web.AnonymousReader;
import flare.s3.web.Websites;
import flare.s3.wire.Causes;
import flare.s3.wire.KeepAliveResponses;
import flare.s3.wire.Owners;
import flare.s3.wire.Services;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;

/** Dispatches operations to handlers. The switches have no default, so an unhandled route is a compile error. */
final class Handlers {

    private final ObjectHandlers objects;
    private final BucketHandlers buckets;
    private final BucketConfigHandlers configs;
    private final ConditionalSettings conditionalSettings;
    private final UnsupportedConfigHandlers unsupported;
    private final Cors cors;
    private final ServerNames names;
    private final VirtualHostCheck virtualHosts;
    private final LeadingSlashes leadingSlashes;
    private final FirstBucket firstBucket;
    private final AttributesHandler attributes;
    private final ListHandlers lists;
    private final CopyHandler copies;
    private final MultipartHandlers uploads;
    private final TaggingHandler tags;
    private final DeleteObjectsHandler deletes;
    private final FormHandler forms;
    private final AccessHandlers access;
    private final ObjectLockHandler locks;
    private final LifecycleHandlers lifecycles;
    private final NotificationHandlers notifications;
    private final ReplicaHandlers replicas;
    private final ReplicationHandlers replication;
    private final ListenHandler listeners;
    private final FeedHandlers feed;
    private final AdminPaths minioAdminPaths;
    private final Websites websites;
    private final StsEndpoint sts;
    private final Authorizer authorizer;
    private final ObjectService service;
    private final ReclaimableSpace reclaimable;

    Handlers(
            Services services,
            EndpointAccess access,
            Settings settings,
            InstantSource clock,
            Materializer materializer) {
        MinioBehavior minio = access.minio();
        this.authorizer = new BlockedEncryption(
                new Authorization(services, settings.s3(), minio, clock, access.isOpen()), services.buckets());
        this.service = services.objects();
        this.reclaimable = services.reclaimable();
        ObjectService objects = service;

        this.names = new ServerNames(settings);
        this.virtualHosts = new VirtualHostCheck(names, services.buckets(), access.isOpen());
        this.leadingSlashes = new LeadingSlashes(services.buckets());
        this.firstBucket = new FirstBucket(services, minio);
        Owners owners = new Owners(services.users(), settings.s3());
        DocumentBody bodies = new DocumentBody(settings.http(), materializer);
        this.buckets = new BucketHandlers(
                services.buckets(), owners, new NewBucketConfig(services, settings, minio), settings, bodies);
        this.lifecycles = new LifecycleHandlers(services.buckets(), buckets, settings, bodies);
        this.replication = new ReplicationHandlers(services.buckets(), buckets, bodies);
        this.objects = new ObjectHandlers(objects, lifecycles, replication, settings.object(), minio, materializer);
        this.configs = new BucketConfigHandlers(buckets, bodies);
        this.conditionalSettings = new ConditionalSettings(services.buckets());
        this.notifications = new NotificationHandlers(services.buckets(), buckets, bodies);
        this.unsupported = new UnsupportedConfigHandlers(buckets, bodies);
        this.listeners = new ListenHandler(services.changes().listeners(), buckets, authorizer, settings);
        this.feed = new FeedHandlers(services.changes().feed(), buckets, authorizer, bodies, settings.http());
        this.minioAdminPaths = new AdminPaths(services.buckets());
        this.cors = new Cors(services.buckets(), DefaultCors.of(settings.s3(), minio));
        this.attributes = new AttributesHandler(objects, settings.http().maxListPage());
        this.lists = new ListHandlers(objects, buckets, owners, settings.http());
        KeepAliveResponses keepAlive = new KeepAliveResponses(settings.http().longAnswerAfter(), materializer);
        this.copies = new CopyHandler(objects, buckets, lifecycles, settings.object(), keepAlive);
        this.uploads = new MultipartHandlers(
                services.uploads(),
                buckets,
                lifecycles,
                owners,
                settings,
                keepAlive,
                bodies,
                objects.encryptionDefaults());
        this.tags = new TaggingHandler(objects, bodies);
        this.deletes = new DeleteObjectsHandler(objects, leadingSlashes, settings.http(), materializer);
        this.forms = new FormHandler(objects, leadingSlashes, access.forms(), authorizer, settings, materializer);
        this.access = new AccessHandlers(services, buckets, owners, settings, bodies);
        this.locks = new ObjectLockHandler(services.buckets(), buckets, objects, bodies);
        this.replicas = new ReplicaHandlers(objects);
        // A website obeys the bucket's policy even on a server without credentials, because a proxy may publish it.
        Authorizer strict = new Authorization(services, settings.s3(), minio, clock, false);
        this.websites = new Websites(services.buckets(), new AnonymousReader(strict, this::handle), materializer);
        SessionIssuer sessions = new SessionIssuer(services.users(), clock);
        StsAction webIdentity =
                WebIdentityAction.create(new WebIdentities(services.providers(), services.users()), sessions);
        this.sts = new StsEndpoint(
                access.accounts(),
                sessions,
                List.of(webIdentity, LdapIdentityAction.create(services.directory(), sessions)),
                settings.s3(),
                minio,
                clock,
                materializer);
    }

    /** Returns true if memory for uploads is scarce, in which case slow uploads time out sooner. */
    boolean isUnderPressure() {
        return service.isUnderPressure();
    }

    ReclaimableSpace reclaimable() {
        return reclaimable;
    }

    EncryptionDefaults encryptionDefaults() {
        return service.encryptionDefaults();
    }

    Authorizer authorizer() {
        return authorizer;
    }

    AdminPaths minioAdminPaths() {
        return minioAdminPaths;
    }

    StsEndpoint sts() {
        return sts;
    }

    Websites websites() {
        return websites;
    }

    ServerNames names() {
        return names;
    }

    VirtualHostCheck virtualHosts() {
        return virtualHosts;
    }

    LeadingSlashes leadingSlashes() {
        return leadingSlashes;
    }

    Cors cors() {
        return cors;
    }

    CompletionStage<HttpResponse> handle(Operation operation, AuthorizedRequest request) {
        if (operation instanceof Operation.OfObject of) {
            return handleObject(of.route(), bucket(of.bucket(), request), of.key(), request);
        } else if (operation instanceof Operation.OfBucket of) {
            return conditionalSettings.handle(
                    of.route(),
                    bucket(of.bucket(), request),
                    request.head().headers(),
                    bucket -> handleBucket(of.route(), bucket, request));
        }
        return handleService(((Operation.OfService) operation).route(), request);
    }

    private static BucketRef bucket(BucketName name, AuthorizedRequest request) {
        return Causes.attach(
                request.permissions().bucket(name), request.principal(), request.accessKey(), request.head());
    }

    private CompletionStage<HttpResponse> handleService(ServiceRoute route, AuthorizedRequest request) {
        return switch (route) {
            case LIST_BUCKETS ->
                firstBucket
                        .hideIfUnused(request.permissions().visibleBuckets())
                        .thenCompose(visible -> buckets.list(request, visible));
        };
    }

    private CompletionStage<HttpResponse> handleBucket(BucketRoute route, BucketRef bucket, AuthorizedRequest request) {
        return switch (route) {
            case CREATE_BUCKET -> buckets.create(bucket, request);
            case HEAD_BUCKET -> buckets.head(bucket);
            case DELETE_BUCKET -> buckets.delete(bucket);
            case GET_LOCATION -> buckets.location(bucket);
            case GET_VERSIONING -> buckets.versioning(bucket);
            case PUT_VERSIONING -> buckets.setVersioning(bucket, request);
            case LIST_OBJECTS -> lists.objects(ListQuery.Version.V1, bucket, request);
            case LIST_OBJECTS_V2 -> lists.objects(ListQuery.Version.V2, bucket, request);
            case LIST_VERSIONS -> lists.versions(bucket, request);
            case POST_OBJECT -> forms.post(bucket, request);
            case DELETE_OBJECTS -> deletes.delete(bucket, request);
            case LIST_UPLOADS -> uploads.listUploads(bucket, request);
            case GET_POLICY -> access.policy(bucket);
            case PUT_POLICY -> access.putPolicy(bucket, request);
            case DELETE_POLICY -> buckets.deleteDocument(bucket, DocumentKind.POLICY);
            case GET_POLICY_STATUS -> access.policyStatus(bucket);
            case GET_ACL -> access.acl(bucket);
            case PUT_ACL -> access.putAcl(bucket, request);
            case GET_OWNERSHIP -> access.ownership(bucket);
            case PUT_OWNERSHIP -> access.putOwnership(bucket, request);
            case DELETE_OWNERSHIP -> buckets.deleteDocument(bucket, DocumentKind.OWNERSHIP_CONTROLS);
            case GET_PUBLIC_ACCESS -> access.publicAccess(bucket);
            case PUT_PUBLIC_ACCESS -> access.putPublicAccess(bucket, request);
            case DELETE_PUBLIC_ACCESS -> buckets.deleteDocument(bucket, DocumentKind.PUBLIC_ACCESS_BLOCK);
            case GET_TAGGING -> configs.tagging(bucket);
            case PUT_TAGGING -> configs.setTagging(bucket, request);
            case DELETE_TAGGING -> buckets.deleteDocument(bucket, DocumentKind.TAGGING);
            case GET_CORS -> configs.cors(bucket);
            case PUT_CORS -> configs.setCors(bucket, request);
            case DELETE_CORS -> buckets.deleteDocument(bucket, DocumentKind.CORS);
            case GET_REQUEST_PAYMENT -> configs.requestPayment(bucket);
            case PUT_REQUEST_PAYMENT -> configs.setRequestPayment(bucket, request);
            case GET_ENCRYPTION -> configs.encryption(bucket);
            case PUT_ENCRYPTION -> configs.setEncryption(bucket, request);
            case DELETE_ENCRYPTION -> buckets.deleteDocument(bucket, DocumentKind.ENCRYPTION);
            case GET_OBJECT_LOCK -> locks.get(bucket);
            case PUT_OBJECT_LOCK -> locks.put(bucket, request);
            case GET_LIFECYCLE -> lifecycles.get(bucket);
            case PUT_LIFECYCLE -> lifecycles.put(bucket, request);
            case DELETE_LIFECYCLE -> lifecycles.delete(bucket);
            case GET_NOTIFICATION -> notifications.get(bucket);
            case PUT_NOTIFICATION -> notifications.put(bucket, request);
            case GET_WEBSITE -> configs.website(bucket);
            case PUT_WEBSITE -> configs.setWebsite(bucket, request);
            case DELETE_WEBSITE -> buckets.deleteDocument(bucket, DocumentKind.WEBSITE);
            case LISTEN -> listeners.listen(bucket, request);
            case LIST_CHANGES -> feed.read(bucket, request);
            case GET_FEED -> feed.getConfig(bucket);
            case PUT_FEED -> feed.putConfig(bucket, request);
            case DELETE_FEED -> feed.deleteConfig(bucket);
            case GET_CLASS -> configs.diskClass(bucket);
            case PUT_CLASS -> configs.setDiskClass(bucket, request);
            case DELETE_CLASS -> buckets.deleteDocument(bucket, DocumentKind.DISK_CLASS);
            case GET_IMPORT -> configs.importMark(bucket);
            case PUT_IMPORT -> configs.setImportMark(bucket, request);
            case DELETE_IMPORT -> buckets.deleteDocument(bucket, DocumentKind.IMPORT);
            case GET_REPLICATION -> replication.get(bucket);
            case PUT_REPLICATION -> replication.put(bucket, request);
            case DELETE_REPLICATION -> replication.delete(bucket);
            case GET_LOGGING, GET_ACCELERATE, GET_INVENTORY, GET_ANALYTICS, GET_METRICS, GET_TIERING ->
                unsupported.get(route, bucket, request);
            case PUT_LOGGING -> unsupported.put(route, bucket, request);
        };
    }

    private CompletionStage<HttpResponse> handleObject(
            ObjectRoute route, BucketRef bucket, ObjectKey key, AuthorizedRequest request) {
        return switch (route) {
            case PUT_OBJECT -> objects.put(bucket, key, request);
            case GET_OBJECT -> objects.get(bucket, key, request);
            case HEAD_OBJECT -> objects.head(bucket, key, request);
            case DELETE_OBJECT ->
                ReplicaHandlers.isReplicaWrite(request)
                        ? replicas.delete(ObjectHandlers.ref(bucket, key, request), request)
                        : objects.delete(bucket, key, request);
            case AMEND_REPLICA -> replicas.amend(ObjectHandlers.ref(bucket, key, request), request);
            case RENAME_OBJECT -> new RenameHandler(service).rename(bucket, key, request);
            case COPY_OBJECT -> copies.copy(bucket, key, request);
            case GET_TAGGING -> tags.get(ObjectHandlers.ref(bucket, key, request), request);
            case PUT_TAGGING -> tags.put(ObjectHandlers.ref(bucket, key, request), request);
            case DELETE_TAGGING -> tags.delete(ObjectHandlers.ref(bucket, key, request));
            case CREATE_UPLOAD -> uploads.create(bucket, key, request);
            case UPLOAD_PART -> uploads.putPart(bucket, key, request);
            case UPLOAD_PART_COPY -> uploads.copyPart(bucket, key, request);
            case COMPLETE_UPLOAD -> uploads.complete(bucket, key, request);
            case ABORT_UPLOAD -> uploads.abort(bucket, key, request);
            case LIST_PARTS -> uploads.listParts(bucket, key, request);
            case GET_ATTRIBUTES -> attributes.get(ObjectHandlers.ref(bucket, key, request), request);
            case GET_ACL -> access.acl(ObjectHandlers.ref(bucket, key, request), request);
            case PUT_ACL -> access.putAcl(ObjectHandlers.ref(bucket, key, request), request);
            case GET_RETENTION -> locks.retention(ObjectHandlers.ref(bucket, key, request));
            case PUT_RETENTION -> locks.putRetention(ObjectHandlers.ref(bucket, key, request), request);
            case GET_LEGAL_HOLD -> locks.legalHold(ObjectHandlers.ref(bucket, key, request));
            case PUT_LEGAL_HOLD -> locks.putLegalHold(ObjectHandlers.ref(bucket, key, request), request);
        };
    }
}
