package flare.admin.minio;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.admin.json.user.NewKey;
import flare.admin.minio.ServiceAccounts.OfUser;
import flare.auth.iam.UserService.KeyHolder;
import flare.auth.policy.minio.OriginalDocument;
import flare.auth.policy.minio.SentPolicy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.user.KeyOptions;
import flare.model.user.UserKey;
import flare.model.user.UserName;
import flare.telemetry.LogMarkers;
import flare.util.Stages;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of {@code mc admin accesskey} and {@code mc admin user svcacct}. An account's policy is a key's limit. */
final class KeyCalls {

    private static final Logger LOG = LoggerFactory.getLogger(KeyCalls.class);

    private static final String ACCESS_KEY = "accessKey";

    /** MinIO's expiration of a key that never expires. */
    private static final Instant NEVER = Instant.EPOCH;

    /** Go's zero time, which some clients send for no expiration. */
    private static final Instant ZERO_TIME = Instant.parse("0001-01-01T00:00:00Z");

    private final ServiceAccounts accounts;
    private final InstantSource clock;

    KeyCalls(ServiceAccounts accounts, InstantSource clock) {
        this.accounts = accounts;
        this.clock = clock;
    }

    /** @param forPerson true if the owner must be a person from the LDAP directory */
    CompletionStage<HttpResponse> add(AdminRequest request, boolean forPerson) {
        return request.decryptFields()
                .thenCompose(fields -> accounts.findNewOwner(request, fields.text("targetUser"), forPerson)
                        .thenCompose(owner -> accounts.add(
                                request,
                                owner,
                                new NewKey(
                                        fields.text(ACCESS_KEY).orElse(null),
                                        fields.text("secretKey").orElse(null),
                                        fields.text("name").orElse(null),
                                        fields.time("expiration")
                                                .flatMap(KeyCalls::expiry)
                                                .orElse(null),
                                        fields.node("policy")
                                                .flatMap(policy -> limit(policy, owner))
                                                .orElse(null)))))
                .thenCompose(issued -> {
                    issued.recordIn(request.head().audit());
                    ObjectNode response = AdminResponses.object();
                    response.putObject("credentials")
                            .put(ACCESS_KEY, issued.accessKey())
                            .put("secretKey", issued.secretKey())
                            .put("expiration", Objects.requireNonNullElse(issued.expires(), NEVER.toString()));
                    return request.respondEncrypted(response);
                });
    }

    /** Changes only the given fields. MinIO would remove the account's policy if the request has none. */
    CompletionStage<HttpResponse> update(AdminRequest request) {
        String accessKey = request.requireParameter(ACCESS_KEY);
        return request.decryptFields()
                .thenCompose(fields -> accounts.find(request, accessKey).thenCompose(holder -> update(holder, fields)))
                .thenApply(done -> AdminResponses.NO_CONTENT);
    }

    private CompletionStage<?> update(KeyHolder holder, Fields fields) {
        Optional<Boolean> enabled = fields.text("newStatus").map(UserCalls::isEnabled);
        boolean edits = Stream.of("newSecretKey", "newName", "newExpiration", "newPolicy")
                .anyMatch(name -> fields.node(name).isPresent());
        CompletionStage<?> edited =
                edits ? accounts.replace(holder, edited(holder, fields)) : CompletableFuture.completedFuture(null);
        return enabled.isEmpty()
                ? edited
                : edited.thenCompose(
                        done -> accounts.enable(holder, enabled.get()).thenAccept(changed -> {}));
    }

    private static NewKey edited(KeyHolder holder, Fields fields) {
        UserKey key = holder.key();
        Optional<String> expiry = fields.time("newExpiration").or(key::expires).flatMap(KeyCalls::expiry);
        Optional<String> limit = fields.node("newPolicy")
                .map(policy -> limit(policy, holder.user().name()))
                .orElseGet(() -> limitOf(holder));
        return new NewKey(
                key.accessKey(),
                fields.text("newSecretKey").orElse(key.credentials().secret()),
                fields.text("newName").or(key::name).orElse(null),
                expiry.orElse(null),
                limit.orElse(null));
    }

    private static Optional<String> expiry(Instant time) {
        return time.equals(NEVER) || time.equals(ZERO_TIME) ? Optional.empty() : Optional.of(time.toString());
    }

    /** Returns empty for MinIO's blank policy, which has neither a version nor statements and stands for no limit. */
    private static Optional<String> limit(JsonNode policy, UserName owner) {
        if (!policy.isObject()) {
            throw new FlareException(Fault.MALFORMED_ACCESS_POLICY, "The policy must be a JSON object");
        }
        boolean blank = policy.propertyStream()
                .allMatch(field -> field.getValue().isEmpty()
                        && (field.getValue().isNull()
                                || field.getValue().asText().isEmpty()));
        if (blank) {
            return Optional.empty();
        }
        SentPolicy.Translated translated = SentPolicy.parse(
                        policy.toString().getBytes(UTF_8), !owner.equals(ServiceAccounts.ROOT_KEYS))
                .toStored(KeyOptions.MAX_LIMIT_BYTES, Optional.empty());
        if (!translated.warnings().isEmpty()) {
            LOG.warn(
                    LogMarkers.REPEATING,
                    "The policy of an access key works differently than in MinIO for user {}: {}",
                    owner,
                    String.join("; ", translated.warnings()).replaceAll("\\p{Cntrl}", " "));
        }
        return Optional.of(new String(translated.document(), UTF_8));
    }

    private static Optional<String> limitOf(KeyHolder holder) {
        return holder.limit().map(limit -> new String(limit.bytes(), UTF_8));
    }

    CompletionStage<HttpResponse> remove(AdminRequest request) {
        return accounts.find(request, request.requireParameter(ACCESS_KEY))
                .thenCompose(holder -> accounts.remove(holder).thenApply(done -> AdminResponses.NO_CONTENT));
    }

    CompletionStage<HttpResponse> info(AdminRequest request) {
        return accounts.find(request, request.requireParameter(ACCESS_KEY)).thenCompose(holder -> {
            ObjectNode info = describe(accounts.parentOf(holder.user()), holder.key())
                    .put(
                            "policy",
                            holder.limit()
                                    .map(limit -> OriginalDocument.ofKeyLimit(limit.bytes())
                                            .toString())
                                    .orElse(""))
                    .put("userType", "Service Account")
                    .put("userProvider", holder.user().isFromDirectory() ? "ldap" : "builtin");
            holder.user()
                    .directoryAccount()
                    .ifPresent(account -> info.putObject("ldapSpecificInfo").put("username", account.name()));
            if (holder.key().expires().isEmpty()) {
                info.remove("expiration");
            }
            return request.respondEncrypted(info);
        });
    }

    /** As in MinIO, an unknown user has no accounts. */
    CompletionStage<HttpResponse> list(AdminRequest request) {
        return accounts.of(request, request.parameter("user"), false).thenCompose(found -> {
            ObjectNode response = AdminResponses.object();
            ArrayNode listed = response.putArray("accounts");
            found.forEach(user -> user.keys().forEach(key -> listed.add(describe(user.parent(), key))));
            return request.respondEncrypted(response);
        });
    }

    /** Lists the accounts of several users. Temporary credentials are not stored, so they cannot be listed. */
    CompletionStage<HttpResponse> listByUser(AdminRequest request) {
        return list(request, "users", false);
    }

    CompletionStage<HttpResponse> listByPerson(AdminRequest request) {
        return list(request, "userDNs", true);
    }

    private CompletionStage<HttpResponse> list(AdminRequest request, String parameter, boolean onlyPeople) {
        String type = request.parameter("listType").orElse("all");
        boolean withKeys = type.equals("all") || type.equals("svcacc-only");
        boolean withEveryUser = type.equals("all") || type.equals("users-only");
        return selectedUsers(request, parameter, onlyPeople).thenCompose(users -> {
            ObjectNode byUser = AdminResponses.object();
            for (OfUser user : users) {
                List<UserKey> keys = withKeys ? user.keys() : List.of();
                if (withEveryUser || !keys.isEmpty()) {
                    ArrayNode listed = byUser.withObjectProperty(user.parent()).withArrayProperty("serviceAccounts");
                    keys.forEach(key -> listed.add(describe(user.parent(), key)));
                }
            }
            return request.respondEncrypted(byUser);
        });
    }

    private CompletionStage<List<OfUser>> selectedUsers(AdminRequest request, String parameter, boolean onlyPeople) {
        if (request.parameter("all").filter("true"::equals).isPresent()) {
            return accounts.ofAllUsers(request, onlyPeople);
        }
        List<Optional<String>> named = request.parameters(parameter).stream()
                .distinct()
                .map(Optional::of)
                .toList();
        return Stages.inSequence(
                        named.isEmpty() ? List.of(Optional.<String>empty()) : named,
                        name -> accounts.of(request, name, onlyPeople))
                .thenApply(
                        found -> found.stream().flatMap(List::stream).distinct().toList());
    }

    /** Always includes the expiration, because mc crashes on a listed account without one. */
    private ObjectNode describe(String parent, UserKey key) {
        return AdminResponses.object()
                .put(ACCESS_KEY, key.accessKey())
                .put("parentUser", parent)
                .put("accountStatus", key.enabled() && !key.isExpiredAt(clock.instant()) ? "on" : "off")
                .put("impliedPolicy", !key.limited())
                .put("name", key.name().orElse(""))
                .put("expiration", key.expires().orElse(NEVER).toString());
    }
}
