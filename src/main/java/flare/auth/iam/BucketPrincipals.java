package flare.auth.iam;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import flare.metadata.Command;
import flare.metadata.Query;
import flare.model.BucketInfo;
import flare.model.BucketInfo.Document;
import flare.model.BucketName;
import flare.model.CanonicalId;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import flare.model.setting.SettingRef;
import flare.model.user.UserInfo;
import flare.model.user.UserName;
import flare.util.Json;
import flare.util.Stages;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a bucket policy's grant to a user name from passing to a later user with that name. As in AWS, the name is
 * replaced by the id of the user who had it. A Deny keeps the name, because applying it to the later user exposes nothing.
 */
record BucketPrincipals(IdentityStore store) {

    /** Replaces a name if the id is unknown or does not fit. It is shorter than any ARN, and is no user's id. */
    private static final String REMOVED = "removed-user";

    private static final int MAX_POLICY_BYTES = UserInfo.MAX_POLICY_BYTES;
    private static final int PAGE_SIZE = 100;
    private static final int MAX_ATTEMPTS = 10;

    /** Defers loading the library until a policy has to be read. */
    private static final class Parser {
        static final ObjectMapper JSON = new ObjectMapper();
    }

    /** Binds the grants to a user who is about to be removed. The policies keep their meaning if the removal fails. */
    CompletionStage<Void> bindTo(UserInfo user) {
        return scan(user.name(), Optional.of(user.id()), "");
    }

    /** Voids the grants to a name that no user has. An older version, or a race with a removal, can leave such grants. */
    CompletionStage<Void> release(UserName name) {
        return scan(name, Optional.empty(), "");
    }

    private CompletionStage<Void> scan(UserName name, Optional<CanonicalId> holder, String after) {
        return store.read(new Query.ListBuckets(Set.of(), "", after, PAGE_SIZE))
                .thenCompose(page -> Stages.inParallel(page.buckets(), bucket -> update(bucket.name(), name, holder, 1))
                        .thenCompose(done -> page.next()
                                .map(next -> scan(name, holder, next))
                                .orElseGet(CompletableFuture::allOf)));
    }

    /** Rewrites the bucket's policy, and starts again if a client changes it in the meantime. */
    private CompletionStage<Void> update(BucketName bucket, UserName name, Optional<CanonicalId> holder, int attempt) {
        return store.read(new Query.GetBucket(bucket))
                .thenCompose(
                        found -> found.map(info -> rewrite(info, name, holder)).orElseGet(CompletableFuture::allOf))
                .exceptionallyCompose(
                        failure -> attempt < MAX_ATTEMPTS && FlareException.hasFault(failure, Fault.PRECONDITION_FAILED)
                                ? update(bucket, name, holder, attempt + 1)
                                : CompletableFuture.failedStage(failure));
    }

    private CompletionStage<Void> rewrite(BucketInfo bucket, UserName name, Optional<CanonicalId> holder) {
        Optional<byte[]> stored = bucket.document(BucketInfo.DocumentKind.POLICY);
        Optional<byte[]> bound = stored.flatMap(json -> replace(
                        json, name, holder.map(CanonicalId::value).orElse(REMOVED))
                .flatMap(changed ->
                        changed.length <= MAX_POLICY_BYTES ? Optional.of(changed) : replace(json, name, REMOVED)));
        if (bound.isEmpty()) {
            return CompletableFuture.allOf();
        }
        SettingRef policy =
                new SettingRef(SettingRef.Kind.DOCUMENT, bucket.name().value(), BucketInfo.DocumentKind.POLICY.name());
        // The policy was read first, so it cannot be meant for a user whom another node has created in the meantime.
        return store.read(new Query.FindUser(name))
                .thenCompose(current -> current.map(UserInfo::id).equals(holder)
                        ? store.submit(new Command.Conditional(
                                new SettingCondition(policy, stored.map(SettingCondition::etagOf)),
                                new Command.SetDocument(
                                        bucket.id(), BucketInfo.DocumentKind.POLICY, bound.map(Document::new))))
                        : CompletableFuture.allOf());
    }

    /** Returns empty if the policy grants nothing to the name. */
    private static Optional<byte[]> replace(byte[] json, UserName name, String id) {
        JsonNode policy;
        try {
            policy = Parser.JSON.readTree(json);
        } catch (IOException invalid) {
            // Such a policy fails every request that depends on it, so it grants nothing.
            return Optional.empty();
        }
        TextNode arn = TextNode.valueOf(Principal.USER_ARN_PREFIX + name.value());
        boolean isChanged = false;
        for (JsonNode statement : elements(policy.path("Statement"))) {
            boolean allows = statement.path("Effect").asText().equals("Allow");
            for (Map.Entry<String, JsonNode> type :
                    statement.path(allows ? "Principal" : "NotPrincipal").properties()) {
                List<JsonNode> principals = elements(type.getValue());
                if (principals.contains(arn)) {
                    type.setValue(JsonNodeFactory.instance
                            .arrayNode()
                            .addAll(principals.stream()
                                    .map(principal -> principal.equals(arn) ? TextNode.valueOf(id) : principal)
                                    .toList()));
                    isChanged = true;
                }
            }
        }
        return isChanged ? Optional.of(Json.bytes(policy)) : Optional.empty();
    }

    private static List<JsonNode> elements(JsonNode oneOrMany) {
        return oneOrMany.isArray() ? oneOrMany.valueStream().toList() : List.of(oneOrMany);
    }
}
