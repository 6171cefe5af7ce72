package flare.admin.http;

import flare.admin.MetadataReader;
import flare.admin.identity.AccessExplainer;
import flare.admin.identity.AccessKeyAdministration;
import flare.admin.identity.IdentityAdministration;
import flare.admin.identity.UserAdministration;
import flare.admin.json.user.AccessQuestion;
import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.NewKey;
import flare.admin.json.user.NewUser;
import flare.admin.json.user.Trust;
import flare.http.AuditAttribute;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingRef;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Users with their access keys, policies and trust rules.
 *
 * <p>A web page cannot forge these requests. A browser sends a CORS preflight before a cross-origin PUT or DELETE, and
 * every POST requires a JSON content type, which also causes a preflight.
 */
final class UserRoutes extends ConditionalRoutes {
    private final UserAdministration users;
    private final AccessKeyAdministration keys;
    private final AccessExplainer explainer;

    UserRoutes(IdentityAdministration identity, MetadataReader reader) {
        super(reader);
        this.users = identity.users();
        this.keys = identity.keys();
        this.explainer = identity.explainer();
    }

    @Override
    Route route() {
        Route listing = pathEndOrSingleSlash(() -> getOrHead(() -> withQuery(this::list)));
        return under("/admin/users", () -> withBody(body -> concat(listing, user(body))));
    }

    private Route list(QueryParameters query) {
        return json(users.list(query.get("after").orElse("")));
    }

    private Route user(AdminBody body) {
        return extractUnmatchedPath(rest -> rest.equals("/") ? reject() : segment(name -> user(userName(name), body)));
    }

    private Route user(UserName user, AdminBody body) {
        return concat(
                pathEnd(() -> profile(user, body)),
                enableOrDisable(enabled -> users.enable(user, enabled)),
                at("/keys", () -> post(() -> issued(keys.add(user, body.parse(NewKey.class))))),
                under("/keys", () -> segment(key -> accessKey(user, key))),
                at("/end-sessions", () -> put(() -> json(users.endSessions(user)))),
                getJson("/can", query -> explainer.explain(user, question(query))),
                postJson("/trust/add", () -> users.addTrust(user, body.parse(Trust.class))),
                postJson("/trust/remove", () -> users.removeTrust(user, body.parse(Trust.class))),
                under("/attached-policies", () -> segment(name -> pathEnd(() -> attachment(user, policyName(name))))),
                under("/policies", () -> segment(name -> pathEnd(() -> policy(user, policyName(name), body)))));
    }

    private Route profile(UserName user, AdminBody body) {
        SettingRef setting = new SettingRef(SettingRef.Kind.USER, user.value());
        return concat(
                getWithEtag(setting, () -> json(users.show(user))),
                put(() -> issued(users.add(user, body.parse(NewUser.class)))),
                delete(() -> conditionally(setting, condition -> users.remove(user, condition))));
    }

    private Route issued(CompletionStage<IssuedKey> result) {
        return extractRequest(request -> json(result.thenApply(key -> key.recordIn(AuditAttribute.of(request)))));
    }

    private Route accessKey(UserName user, String key) {
        return concat(
                pathEnd(() -> concat(
                        getOrHead(() -> json(keys.show(user, key))), delete(() -> json(keys.remove(user, key))))),
                enableOrDisable(enabled -> keys.enable(user, key, enabled)));
    }

    private Route attachment(UserName user, PolicyName policy) {
        return concat(put(() -> json(users.attach(user, policy))), delete(() -> json(users.detach(user, policy))));
    }

    private static AccessQuestion question(QueryParameters query) {
        QueryParameters single = query.allowOnly("action", "resource", "key", "context");
        Map<String, List<String>> context = new HashMap<>();
        for (String entry : query.getAll("context")) {
            String[] parts = entry.split("=", 2);
            if (parts.length < 2) {
                throw new FlareException(
                        Fault.INVALID_ARGUMENT,
                        "Invalid context '" + entry + "'; expected KEY=VALUE, such as aws:SourceIp=192.0.2.7");
            }
            context.computeIfAbsent(parts[0].strip(), key -> new ArrayList<>()).add(parts[1]);
        }
        return new AccessQuestion(
                single.require("action"),
                single.get("resource").orElse(""),
                single.get("key").orElse(null),
                context);
    }

    /** A PUT without a body stores a copy of the built-in policy of that name. */
    private Route policy(UserName user, PolicyName policy, AdminBody body) {
        SettingRef setting = new SettingRef(SettingRef.Kind.USER_POLICY, user.value(), policy.value());
        return concat(
                getWithEtag(setting, () -> onSuccess(users.policy(user, policy), this::storedJson)),
                put(() -> conditionally(setting, condition -> users.setPolicy(user, policy, body.bytes(), condition))),
                delete(() -> conditionally(setting, condition -> users.removePolicy(user, policy, condition))));
    }

    private Route storedJson(byte[] document) {
        return complete(HttpEntities.create(ContentTypes.APPLICATION_JSON, document));
    }

    private Route enableOrDisable(Function<Boolean, CompletionStage<?>> setEnabled) {
        return concat(
                at("/enable", () -> put(() -> json(setEnabled.apply(true)))),
                at("/disable", () -> put(() -> json(setEnabled.apply(false)))));
    }

    static UserName userName(String name) {
        return FlareException.validated(() -> new UserName(name));
    }

    static PolicyName policyName(String name) {
        return FlareException.validated(() -> new PolicyName(name));
    }
}
