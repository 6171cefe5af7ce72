package flare.admin.minio;

import flare.admin.ClusterTrace;
import flare.admin.KeyAdministration;
import flare.admin.SpaceAdministration;
import flare.admin.UserImports;
import flare.admin.events.TargetAdministration;
import flare.admin.identity.IdentityAdministration;
import flare.admin.identity.OwnKeys;
import flare.admin.minio.AdminAuthenticator.Sender;
import flare.auth.iam.Principal;
import flare.auth.iam.RootAccount;
import flare.auth.iam.UserAccounts;
import flare.auth.iam.UserService;
import flare.auth.policy.DelegatedAction;
import flare.auth.policy.ParsedPolicies;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.sigv4.CredentialScope;
import flare.auth.sigv4.Verifier;
import flare.config.MinioBehavior;
import flare.config.S3Settings;
import flare.config.minio.MinioTarget;
import flare.model.ByteSize;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.AdminPaths;
import flare.s3.MinioAdminHandler;
import flare.s3.wire.RequestBody;
import flare.s3.wire.RequestContent;
import flare.s3.wire.S3Request;
import flare.util.memory.MemoryBudget;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** Serves MinIO's admin API. A request is authenticated and authorized before its body is read or decrypted. */
public final class MinioAdminApi implements MinioAdminHandler {

    /** The limit on calls in progress, which also bounds the queue of {@link BodyCipher}. */
    private static final int MAX_CALLS = 32;

    /** The services that the calls are translated to. */
    public record Backend(
            UserService users,
            IdentityAdministration identity,
            SpaceAdministration space,
            TargetAdministration targets,
            Function<MinioTarget, CompletionStage<?>> putTarget,
            ClusterTrace trace,
            KeyAdministration keys,
            UserImports userImports) {}

    private final List<AdminCall> calls;
    private final AdminAuthenticator authenticator;
    private final OwnKeys ownKeys;
    private final BodyCipher cipher;
    private final Clock clock;
    private final Materializer materializer;
    private final ParsedPolicies policies = new ParsedPolicies();
    private final Semaphore slots = new Semaphore(MAX_CALLS);

    public MinioAdminApi(
            Backend backend,
            RootAccount root,
            S3Settings settings,
            MinioBehavior minio,
            MemoryBudget heap,
            Clock clock,
            Materializer materializer) {
        UserService users = backend.users();
        IdentityAdministration identity = backend.identity();
        Directory directory = new Directory(users, root.accessKey().text());
        CannedPolicies canned = new CannedPolicies(users.policies(), minio);
        LdapPeople people = new LdapPeople(identity.ldap(), directory);
        this.calls = AdminCall.all(
                new UserCalls(users, identity.users(), directory),
                new GroupCalls(users.policies(), directory),
                new PolicyCalls(users.policies(), identity.policies(), canned),
                new AttachmentCalls(
                        users.policies(),
                        canned,
                        directory,
                        new LdapMappings(people, users.policies(), directory),
                        clock),
                new KeyCalls(new ServiceAccounts(users, identity, directory, people, minio), clock),
                new KmsCalls(backend.keys()),
                new ServerCalls(backend.space(), backend.targets(), settings.region(), clock),
                new ConfigCalls(backend, minio),
                new TraceCall(backend.trace()),
                new ImportCall(backend.userImports()));
        this.authenticator = new AdminAuthenticator(
                new Verifier(new Verifier.Rules(CredentialScope.S3, settings.region(), settings.clockSkew(), false)),
                new UserAccounts(root, users, clock),
                clock);
        this.ownKeys = identity.ownKeys();
        this.cipher = new BodyCipher(heap, new ByteSize(Runtime.getRuntime().maxMemory()));
        this.clock = clock;
        this.materializer = materializer;
    }

    @Override
    public CompletionStage<HttpResponse> serve(S3Request head, RequestBody body) {
        String path = AdminPaths.callOf(head.target());
        return CompletableFuture.completedFuture(path)
                .thenCompose(name -> {
                    AdminCall call = calls.stream()
                            .filter(known ->
                                    known.path().equals(name) && known.method().equals(head.method()))
                            .findAny()
                            .orElseThrow(() -> AdminPaths.unsupported(head.target()));
                    return authenticator.authenticate(head, body).thenCompose(sender -> serve(call, head, sender));
                })
                .exceptionally(failure -> AdminResponses.error(failure, head.info(), path));
    }

    private CompletionStage<HttpResponse> serve(AdminCall call, S3Request head, Sender sender) {
        Principal caller = sender.principal();
        boolean administrator = mayAdminister(call, caller, head, head.arrived());
        if (!call.isReadOnly() && !caller.mayManageKeys()) {
            // Invariant A3: such a credential could otherwise create one without its restrictions.
            throw denied("temporary credentials and keys with a limit or an expiry cannot make changes with this API"
                    + (call.path().endsWith("add-service-account")
                            ? ". Log in to the console to create a key, or ask an administrator"
                            : ""));
        }
        if (!administrator && !call.forOwnKeys()) {
            throw denied("this requires the flare:Administer permission, which the policy consoleAdmin grants"
                    + Delegation.actionsOf(call).stream()
                            .map(action -> ", or " + action.inMinio())
                            .collect(Collectors.joining()));
        }
        if (!administrator && !ownKeys.isAllowed(caller, head.origin())) {
            throw denied("managing your own access keys requires the flare:ManageOwnKeys permission, and a key without"
                    + " a limit or an expiry");
        }
        return read(sender.content(), call.maxBodyBytes())
                .thenCompose(bytes -> run(
                        call,
                        new AdminRequest(
                                head,
                                caller,
                                administrator,
                                bytes,
                                cipher.forCall(sender.secret(), AdminPaths.isGoClient(head.headers())),
                                () -> requireAdministrator(call, sender, head))));
    }

    private boolean mayAdminister(AdminCall call, Principal caller, S3Request head, Instant now) {
        Predicate<DelegatedAction> isAllowed = action -> policies.allowsDelegated(caller, action, head.origin(), now);
        return policies.allows(caller, PolicyEvaluator.ADMINISTER, head.origin(), now)
                || (Delegation.actionsOf(call).stream().anyMatch(isAllowed)
                        && Delegation.furtherActionsOf(call, head).stream().allMatch(isAllowed));
    }

    private CompletionStage<?> requireAdministrator(AdminCall call, Sender sender, S3Request head) {
        return sender.current().get().thenAccept(caller -> {
            if (!mayAdminister(call, caller, head, clock.instant())) {
                throw denied("the flare:Administer permission was revoked");
            }
        });
    }

    private CompletionStage<HttpResponse> run(AdminCall call, AdminRequest request) {
        if (!slots.tryAcquire()) {
            throw new FlareException(
                            Fault.SLOW_DOWN, MAX_CALLS + " calls of MinIO's admin API are in progress. Try again")
                    .shownToClients();
        }
        return CompletableFuture.completedFuture(request)
                .thenCompose(call.handler())
                .whenComplete((response, failure) -> slots.release());
    }

    private CompletionStage<byte[]> read(RequestContent content, int maxBytes) {
        RequestBody.requireAtMost(content.length().orElse(0L), maxBytes);
        return content.collect(maxBytes, materializer).thenApply(ByteString::toArray);
    }

    private static FlareException denied(String reason) {
        return new FlareException(Fault.ACCESS_DENIED, "Access denied: " + reason);
    }
}
