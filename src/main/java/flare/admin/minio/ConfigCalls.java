package flare.admin.minio;

import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.config.InvalidSettingException;
import flare.config.MinioBehavior;
import flare.config.minio.MinioConfigLine;
import flare.http.GuardHeaders;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.target.TargetName;
import flare.s3.AdminPaths;
import flare.util.Stages;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of {@code mc admin config set} and {@code mc admin service}, as far as setup scripts use them. */
record ConfigCalls(MinioAdminApi.Backend backend, MinioBehavior minio) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigCalls.class);

    /** The subsystems that change nothing that a client could observe. */
    private static final Set<String> WITHOUT_EFFECT =
            Set.of("batch", "callhome", "compression", "drive", "heal", "ilm", "scanner", "subnet");

    private static final Pattern API_TUNING =
            Pattern.compile("requests_max|.*_(deadline|workers|interval|priority)|list_quorum|odirect");

    /** Tells mc that the change needs no restart. */
    private static final HttpResponse APPLIED =
            AdminResponses.OK.addHeader(RawHeader.create("x-minio-config-applied", "true"));

    CompletionStage<HttpResponse> set(AdminRequest request) {
        return request.cipher().decrypt(request.body()).thenCompose(text -> {
            try {
                return set(MinioConfigLine.parse(new String(text, StandardCharsets.UTF_8)))
                        .thenApply(done -> APPLIED);
            } catch (InvalidSettingException e) {
                throw new FlareException(Fault.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
            }
        });
    }

    private CompletionStage<?> set(MinioConfigLine line) {
        boolean tunesApi = line.subsystem().equals("api")
                && line.values().keySet().stream().allMatch(API_TUNING.asMatchPredicate());
        if (tunesApi || WITHOUT_EFFECT.contains(line.subsystem())) {
            LOG.info("Ignoring 'mc admin config set {}', which has no equivalent in Flare", line.subsystem());
            return CompletableFuture.completedFuture(null);
        }
        if (!line.isTarget()) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "This server is Flare, which cannot change '" + line.subsystem() + "' with mc. "
                            + (line.subsystem().equals("identity_ldap")
                                    ? AdminPaths.LDAP_ADVICE
                                    : "Use a variable such as MINIO_API_CORS_ALLOW_ORIGIN or MINIO_SITE_REGION (docs/from-minio.md)"));
        }
        if (!minio.has(MinioBehavior.Rule.TARGET_CONFIGURATION)) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "Use `flare target add`, or set FLARE_MINIO_COMPATIBLE=true on the server to configure targets with mc");
        }
        return line.toTarget().map(backend.putTarget()).orElseGet(() -> remove(line));
    }

    /** Fails while a bucket uses the target. */
    private CompletionStage<?> remove(MinioConfigLine line) {
        return backend.targets()
                .list()
                .thenCompose(all -> Stages.inSequence(
                        all.targets().stream()
                                .filter(target -> target.arns().contains(line.targetArn()))
                                .toList(),
                        target -> backend.targets().remove(new TargetName(target.name()), Optional.empty())));
    }

    /** Acknowledges a restart without one, because every change through this API applies immediately. */
    CompletionStage<HttpResponse> service(AdminRequest request) {
        String action = request.requireParameter("action");
        if (!action.equals("restart") && !action.equals("unfreeze")) {
            throw new FlareException(
                    Fault.NOT_IMPLEMENTED,
                    "This server is Flare, which mc cannot stop or freeze. Use its service manager");
        }
        LOG.info("Ignoring 'mc admin service {}', because changes made with mc need no restart", action);
        ObjectNode result = AdminResponses.object().put("action", action);
        result.putArray("results")
                .addObject()
                .put("host", request.head().headers().first(GuardHeaders.HOST).orElse(""));
        return CompletableFuture.completedFuture(AdminResponses.json(result));
    }
}
