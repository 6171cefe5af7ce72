package flare.s3.op;

import flare.auth.policy.Acl;
import flare.auth.policy.BucketAccess;
import flare.auth.policy.Grant;
import flare.auth.policy.Grantee;
import flare.auth.policy.ObjectAccess;
import flare.auth.policy.Ownership;
import flare.auth.policy.Policy;
import flare.auth.policy.PublicAccessBlock;
import flare.config.MinioBehavior;
import flare.config.Settings;
import flare.model.BucketInfo;
import flare.model.BucketInfo.DocumentKind;
import flare.model.BucketRef;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import flare.object.ObjectService.VersionRef;
import flare.s3.authz.AclHeaders;
import flare.s3.authz.AuthorizedRequest;
import flare.s3.authz.Grantees;
import flare.s3.authz.NewObjectAcl;
import flare.s3.minio.MinioDocuments;
import flare.s3.wire.ObjectHeaders;
import flare.s3.wire.Owners;
import flare.s3.wire.Responses;
import flare.s3.wire.S3Errors;
import flare.s3.wire.Services;
import flare.s3.wire.XmlWriter;
import flare.util.xml.XmlElement;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handlers for access control: bucket policies, ownership controls, public access blocks and ACLs. */
public final class AccessHandlers {

    private final Services services;
    private final BucketHandlers buckets;
    private final Owners owners;
    private final Grantees grantees;

    private final DocumentBody bodies;
    private final MinioBehavior minio;

    public AccessHandlers(
            Services services, BucketHandlers buckets, Owners owners, Settings settings, DocumentBody bodies) {
        this.services = services;
        this.buckets = buckets;
        this.owners = owners;
        this.grantees = new Grantees(services.users(), settings.s3());

        this.bodies = bodies;
        this.minio = MinioBehavior.of(settings.s3());
    }

    public CompletionStage<HttpResponse> policy(BucketRef name) {
        return buckets.respond(name, bucket -> {
            byte[] json = bucket.document(DocumentKind.POLICY)
                    .orElseThrow(() -> S3Errors.notConfigured(Fault.NO_SUCH_BUCKET_POLICY, name, "bucket policy"));
            return Responses.empty(200).withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, json));
        });
    }

    public CompletionStage<HttpResponse> putPolicy(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request)
                .thenCompose(json -> buckets.withBucket(name, bucket -> {
                    if (MinioDocuments.removesPolicy(json, minio)) {
                        return buckets.deleteDocument(name.in(bucket), DocumentKind.POLICY);
                    }
                    Policy policy = Policy.ofNewBucketPolicy(json, bucket.name());
                    if (policy.isPublic()
                            && BucketAccess.of(bucket, EnumSet.of(DocumentKind.PUBLIC_ACCESS_BLOCK))
                                    .blockOrNone()
                                    .blockPublicPolicy()) {
                        throw new FlareException(
                                Fault.ACCESS_DENIED,
                                "Access denied: the policy is public, and BlockPublicPolicy is enabled for bucket "
                                        + name);
                    }
                    return grantees.requireExisting(policy, storedPolicy(bucket))
                            .thenCompose(known -> buckets.setDocument(name.in(bucket), DocumentKind.POLICY, json, 204));
                }));
    }

    /** Returns empty for a policy that cannot be parsed, because root must be able to replace it. */
    private static Optional<Policy> storedPolicy(BucketInfo bucket) {
        try {
            return bucket.document(DocumentKind.POLICY).map(json -> Policy.ofBucket(json, bucket.name()));
        } catch (FlareException unparsable) {
            return Optional.empty();
        }
    }

    public CompletionStage<HttpResponse> policyStatus(BucketRef name) {
        return buckets.respond(name, bucket -> {
            boolean isPublic = BucketAccess.of(bucket).isPublic();
            return Responses.xml(
                    200,
                    XmlWriter.document("PolicyStatus", out -> out.element("IsPublic", Boolean.toString(isPublic))));
        });
    }

    public CompletionStage<HttpResponse> ownership(BucketRef name) {
        return buckets.respond(name, bucket -> {
            Ownership ownership = BucketAccess.of(bucket)
                    .ownership()
                    .orElseThrow(() -> S3Errors.notConfigured(Fault.NO_OWNERSHIP_CONTROLS, name, "ownership controls"));
            return Responses.xml(200, document(ownership));
        });
    }

    static byte[] document(Ownership ownership) {
        return XmlWriter.document("OwnershipControls", out -> {
            out.open("Rule");
            out.element("ObjectOwnership", ownership.label());
            out.close();
        });
    }

    public CompletionStage<HttpResponse> putOwnership(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            Ownership ownership = parseOwnership(document);
            return buckets.withBucket(name, bucket -> {
                requireNoGrants(BucketAccess.of(bucket, EnumSet.of(DocumentKind.ACL)), ownership);
                return buckets.setDocument(
                        name.in(bucket), DocumentKind.OWNERSHIP_CONTROLS, bytes(ownership.label()), 200);
            });
        });
    }

    static Ownership parseOwnership(byte[] document) {
        String label = XmlElement.parse(document, "OwnershipControls")
                .allowOnly("Rule")
                .only("Rule")
                .allowOnly("ObjectOwnership")
                .value("ObjectOwnership");
        return Ownership.of(label)
                .orElseThrow(() -> XmlElement.malformed("Invalid ObjectOwnership '" + label
                        + "'; expected BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter"));
    }

    /** Requires grants to be revoked explicitly before ACLs are disabled, so that nobody loses access by accident. */
    private static void requireNoGrants(BucketAccess bucket, Ownership requested) {
        Grantee owner = new Grantee.User(bucket.owner());
        boolean granting = bucket.acl().grants(bucket.owner(), bucket.owner()).stream()
                .anyMatch(grant -> !grant.grantee().equals(owner));
        if (!requested.hasAcls() && granting) {
            throw new FlareException(
                    Fault.ACL_CONTRADICTS_OWNERSHIP,
                    "The ACL of bucket " + bucket.name()
                            + " grants access to others. Make the ACL private before setting " + requested.label());
        }
    }

    public CompletionStage<HttpResponse> publicAccess(BucketRef name) {
        return buckets.respond(name, bucket -> {
            PublicAccessBlock block = BucketAccess.of(bucket)
                    .block()
                    .orElseThrow(() -> S3Errors.notConfigured(
                            Fault.NO_PUBLIC_ACCESS_BLOCK, name, "public access block configuration"));
            return Responses.xml(200, document(block));
        });
    }

    static byte[] document(PublicAccessBlock block) {
        return XmlWriter.document("PublicAccessBlockConfiguration", out -> {
            for (String part : PublicAccessBlock.NAMES) {
                out.element(part, Boolean.toString(block.isEnabled(part)));
            }
        });
    }

    public CompletionStage<HttpResponse> putPublicAccess(BucketRef name, AuthorizedRequest request) {
        return bodies.read(request).thenCompose(document -> {
            byte[] text = bytes(parsePublicAccess(document).text());
            return buckets.setDocument(name, DocumentKind.PUBLIC_ACCESS_BLOCK, text, 200);
        });
    }

    static PublicAccessBlock parsePublicAccess(byte[] document) {
        XmlElement root = XmlElement.parse(document, "PublicAccessBlockConfiguration")
                .allowOnly(PublicAccessBlock.NAMES.toArray(String[]::new));
        Set<String> blocked = new HashSet<>();
        for (String part : PublicAccessBlock.NAMES) {
            String value = root.optionalValue(part).orElse("false");
            if (value.equalsIgnoreCase("true")) {
                blocked.add(part);
            } else if (!value.equalsIgnoreCase("false")) {
                throw XmlElement.malformed(part + " must be true or false, but is '" + value + "'");
            }
        }
        return PublicAccessBlock.of(blocked);
    }

    public CompletionStage<HttpResponse> acl(BucketRef name) {
        return buckets.withBucket(name, bucket -> {
            BucketAccess access = BucketAccess.of(bucket);
            Acl acl = access.hasAcls() ? access.acl() : Acl.DEFAULT;
            return aclResponse(access.owner(), acl.grants(access.owner(), access.owner()));
        });
    }

    public CompletionStage<HttpResponse> putAcl(BucketRef name, AuthorizedRequest request) {
        return buckets.withBucket(name, bucket -> {
            BucketAccess access = BucketAccess.of(bucket, NewObjectAcl.ACL_SETTINGS);
            return requestedAcl(request, access.owner()).thenCompose(acl -> {
                requireAllowed(access, acl);
                return buckets.setDocument(name.in(bucket), DocumentKind.ACL, bytes(acl.text()), 200);
            });
        });
    }

    public CompletionStage<HttpResponse> acl(VersionRef object, AuthorizedRequest request) {
        return buckets.withBucket(
                object.bucket(),
                bucket -> services.objects().head(object.in(bucket)).thenCompose(info -> {
                    request.permissions().versionCheck().accept(info);
                    BucketAccess access = BucketAccess.of(bucket);
                    ObjectAccess stored = ObjectAccess.of(info);
                    String owner = access.hasAcls() ? stored.owner() : access.owner();
                    Acl acl = access.hasAcls() ? stored.acl() : Acl.DEFAULT;
                    return aclResponse(owner, acl.grants(owner, access.owner()))
                            .thenApply(response -> response.addHeaders(ObjectHeaders.version(info)));
                }));
    }

    public CompletionStage<HttpResponse> putAcl(VersionRef object, AuthorizedRequest request) {
        return buckets.withBucket(object.bucket(), bucket -> {
            BucketAccess access = BucketAccess.of(bucket, NewObjectAcl.ACL_SETTINGS);
            CompletionStage<ObjectInfo> found = services.objects().head(object.in(bucket));
            return found.thenCompose(
                            info -> requestedAcl(request, info.extras().owner().orElse("")))
                    .thenCompose(acl -> {
                        requireAllowed(access, acl);
                        return services.objects().setAcl(object.in(bucket), acl.text());
                    })
                    .thenApply(info -> Responses.empty(200).addHeaders(ObjectHeaders.version(info)));
        });
    }

    /**
     * Checks that the bucket allows the ACL. If ACLs are disabled, only an owner-only ACL is allowed. Such an ACL is
     * still stored, in case ACLs are enabled later.
     */
    private static void requireAllowed(BucketAccess access, Acl acl) {
        if (!access.hasAcls()) {
            NewObjectAcl.requireOwnerOnly(access, acl);
        }
        NewObjectAcl.requireNotBlocked(access, acl);
    }

    private CompletionStage<Acl> requestedAcl(AuthorizedRequest request, String owner) {
        Optional<Acl> fromHeaders = AclHeaders.parse(request.head().headers());
        return bodies.read(request).thenCompose(document -> {
            if (fromHeaders.isEmpty() && document.length == 0) {
                throw new FlareException(
                                Fault.MISSING_SECURITY_HEADER,
                                "The request has no ACL. Specify it in headers or in the body")
                        .with("MissingHeaderName", AclHeaders.CANNED);
            }
            if (fromHeaders.isPresent() && document.length > 0) {
                throw new FlareException(
                        Fault.INVALID_REQUEST, "Specify the ACL either in headers or in the body, not in both");
            }
            if (fromHeaders.isPresent()) {
                return grantees.requireExisting(fromHeaders.get());
            }
            AclXml.Parsed parsed = AclXml.parse(document);
            String ownerId = owners.id(owner);
            if (!parsed.owner().isEmpty() && !parsed.owner().equals(ownerId)) {
                throw new FlareException(
                        Fault.ACCESS_DENIED, "Access denied: an ACL cannot change the owner, which is " + ownerId);
            }
            return grantees.requireExisting(parsed.acl());
        });
    }

    private CompletionStage<HttpResponse> aclResponse(String owner, List<Grant> grants) {
        Stream<Optional<String>> users = grants.stream()
                .filter(grant -> grant.grantee() instanceof Grantee.User)
                .map(grant -> Optional.of(((Grantee.User) grant.grantee()).id()));
        return owners.resolve(Stream.concat(Stream.of(Optional.of(owner)), users))
                .thenApply(named -> Responses.xml(200, AclXml.document(named.of(Optional.of(owner)), grants, named)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
