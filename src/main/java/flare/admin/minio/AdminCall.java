package flare.admin.minio;

import flare.admin.json.user.UserImportRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * One call of MinIO's admin API.
 *
 * @param path the path after {@code /minio/admin/vN/}
 * @param forOwnKeys true if users who are not administrators may make the call, whose handler then restricts them to
 *     their own keys
 */
record AdminCall(
        String method, String path, boolean forOwnKeys, Function<AdminRequest, CompletionStage<HttpResponse>> handler) {

    private static final int MAX_BODY_BYTES = 64 * 1024;

    static List<AdminCall> all(
            UserCalls users,
            GroupCalls groups,
            PolicyCalls policies,
            AttachmentCalls attachments,
            KeyCalls keys,
            KmsCalls kms,
            ServerCalls server,
            ConfigCalls config,
            TraceCall trace,
            ImportCall imports) {
        return List.of(
                new AdminCall("PUT", "add-user", false, users::add),
                new AdminCall("DELETE", "remove-user", false, users::remove),
                new AdminCall("PUT", "set-user-status", false, users::setStatus),
                new AdminCall("GET", "user-info", false, users::info),
                new AdminCall("GET", "list-users", false, users::list),
                new AdminCall("PUT", "update-group-members", false, groups::updateMembers),
                new AdminCall("PUT", "set-group-status", false, groups::setStatus),
                new AdminCall("GET", "group", false, groups::info),
                new AdminCall("GET", "groups", false, request -> groups.list()),
                new AdminCall("PUT", "add-canned-policy", false, policies::put),
                new AdminCall("DELETE", "remove-canned-policy", false, policies::remove),
                new AdminCall("GET", "info-canned-policy", false, policies::info),
                new AdminCall("GET", "list-canned-policies", false, request -> policies.list()),
                new AdminCall("POST", "idp/builtin/policy/attach", false, attachments::attach),
                new AdminCall("POST", "idp/builtin/policy/detach", false, attachments::detach),
                new AdminCall("PUT", "set-user-or-group-policy", false, attachments::set),
                new AdminCall("GET", "idp/builtin/policy-entities", false, attachments::entities),
                new AdminCall("POST", "idp/ldap/policy/attach", false, attachments::attachToDn),
                new AdminCall("POST", "idp/ldap/policy/detach", false, attachments::detachFromDn),
                new AdminCall("GET", "idp/ldap/policy-entities", false, attachments::ldapEntities),
                new AdminCall("PUT", "idp/ldap/add-service-account", true, request -> keys.add(request, true)),
                new AdminCall("GET", "idp/ldap/list-access-keys-bulk", true, keys::listByPerson),
                new AdminCall("PUT", "add-service-account", true, request -> keys.add(request, false)),
                new AdminCall("POST", "update-service-account", false, keys::update),
                new AdminCall("DELETE", "delete-service-account", true, keys::remove),
                new AdminCall("GET", "info-service-account", true, keys::info),
                new AdminCall("GET", "info-access-key", true, keys::info),
                new AdminCall("GET", "list-service-accounts", true, keys::list),
                new AdminCall("GET", "list-access-keys-bulk", true, keys::listByUser),
                new AdminCall("PUT", ImportCall.PATH, false, imports::run),
                new AdminCall("PUT", ImportCall.PATH + "-v2", false, imports::run),
                new AdminCall("POST", "kms/key/create", false, kms::create),
                new AdminCall("GET", "kms/key/list", false, kms::list),
                new AdminCall("GET", "kms/key/status", false, kms::status),
                new AdminCall("PUT", "set-bucket-quota", false, server::setQuota),
                new AdminCall("GET", "get-bucket-quota", false, server::quota),
                new AdminCall("PUT", "set-config-kv", false, config::set),
                new AdminCall("POST", "service", false, config::service),
                new AdminCall("GET", "trace", false, trace::stream),
                new AdminCall("GET", "datausageinfo", false, request -> server.dataUsage()),
                new AdminCall("GET", "info", false, server::info));
    }

    int maxBodyBytes() {
        return path.startsWith(ImportCall.PATH) ? UserImportRequest.MAX_EXPORT_BYTES : MAX_BODY_BYTES;
    }

    boolean isReadOnly() {
        return method.equals("GET");
    }
}
