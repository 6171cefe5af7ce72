package flare.admin.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import flare.admin.identity.PolicyAdministration;
import flare.auth.iam.PolicyService;
import flare.auth.policy.minio.OriginalDocument;
import flare.auth.policy.minio.SentPolicy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.NamedPolicy;
import flare.model.user.PolicyName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of {@code mc admin policy} that read and write policy documents. */
final class PolicyCalls {

    private static final Logger LOG = LoggerFactory.getLogger(PolicyCalls.class);
    private static final String NAME = "name";

    private final PolicyService policies;
    private final PolicyAdministration administration;

    private final CannedPolicies canned;

    PolicyCalls(PolicyService policies, PolicyAdministration administration, CannedPolicies canned) {
        this.canned = canned;
        this.policies = policies;
        this.administration = administration;
    }

    CompletionStage<HttpResponse> put(AdminRequest request) {
        PolicyName name = storableName(request);
        if (name.value().contains(",")) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT, "The policy name '" + name + "' must not contain a comma in this API");
        }
        SentPolicy sent = SentPolicy.parse(request.body(), true);
        return canned.requireReplaceable(request.requireParameter(NAME), sent)
                .thenCompose(allowed -> policies.findPolicy(name))
                .thenCompose(old -> {
                    // Keep the mark of an import, so that the next import still recognizes the policy.
                    SentPolicy.Translated translated =
                            sent.toStored(NamedPolicy.MAX_BYTES, old.flatMap(ImportedNames::mark));
                    return administration
                            .put(name, translated.document(), Optional.empty())
                            .thenApply(stored -> {
                                // MinIO's clients cannot show warnings.
                                translated.warnings().forEach(warning -> LOG.warn("Policy '{}': {}", name, warning));
                                return AdminResponses.OK;
                            });
                });
    }

    /** As in MinIO, removing a policy that does not exist succeeds. */
    CompletionStage<HttpResponse> remove(AdminRequest request) {
        if (CannedPolicies.isAlsoBuiltIn(request.requireParameter(NAME))) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The policy '" + request.requireParameter(NAME) + "' is built in and cannot be removed");
        }
        PolicyName name = storableName(request);
        return policies.findPolicy(name)
                .thenCompose(found ->
                        found.isPresent() ? policies.removePolicy(name) : CompletableFuture.completedFuture(null))
                .thenApply(done -> AdminResponses.OK);
    }

    private static PolicyName storableName(AdminRequest request) {
        String given = request.requireParameter(NAME);
        PolicyName name = MinioPolicies.storedName(given);
        if (name.isBuiltin() || name.equals(PolicyName.GROUP_DISABLED)) {
            throw new FlareException(
                    Fault.INVALID_ARGUMENT,
                    "The policy '" + given + "' is built in and cannot be changed or removed. Choose another name");
        }
        return name;
    }

    /** Returns the bare document, unless the client asks for version 2 of the response. */
    CompletionStage<HttpResponse> info(AdminRequest request) {
        String name = request.requireParameter(NAME);
        return policies.findPolicy(MinioPolicies.storedName(name)).thenApply(found -> {
            JsonNode document =
                    OriginalDocument.of(found.map(policy -> policy.document().bytes())
                            .or(() -> canned.findDefault(name))
                            .orElseThrow(() ->
                                    new FlareException(Fault.NO_SUCH_POLICY, "Policy '" + name + "' does not exist")));
            ObjectNode described =
                    AdminResponses.object().put("PolicyName", name).set("Policy", document);
            found.ifPresent(policy -> described
                    .put("CreateDate", policy.created().toString())
                    .put("UpdateDate", policy.updated().toString()));
            return AdminResponses.json(request.parameter("v").isPresent() ? described : document);
        });
    }

    CompletionStage<HttpResponse> list() {
        return policies.listPolicies("", NamedPolicy.MAX_POLICIES).thenApply(stored -> {
            ObjectNode byName = AdminResponses.object();
            CannedPolicies.names()
                    .forEach(name -> byName.set(
                            name, OriginalDocument.of(canned.findDefault(name).orElseThrow())));
            // Keep each document as compact text, because the trees of all policies would be many times larger.
            stored.stream()
                    .filter(policy -> !MinioPolicies.HIDDEN.contains(policy.name()))
                    .forEach(policy -> byName.putRawValue(
                            MinioPolicies.minioName(policy.name()),
                            new RawValue(OriginalDocument.of(policy.document().bytes())
                                    .toString())));
            return AdminResponses.json(byName);
        });
    }
}
