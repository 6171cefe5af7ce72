package flare.admin.minio;

import flare.auth.policy.DelegatedAction;
import flare.s3.wire.S3Request;
import java.util.List;

/** The actions that permit a call without {@code flare:Administer}. Any other call needs that permission. */
final class Delegation {

    private Delegation() {}

    /** Returns the actions that the caller needs in addition to one of {@link #actionsOf}. */
    static List<DelegatedAction> furtherActionsOf(AdminCall call, S3Request head) {
        boolean listsAllUsers = call.path().endsWith("list-access-keys-bulk")
                && head.target().query().stream()
                        .anyMatch(parameter -> parameter.name().equals("all")
                                && parameter.value().equals("true"));
        return listsAllUsers ? List.of(DelegatedAction.LIST_USERS) : List.of();
    }

    /** Returns the actions of which the caller needs one. */
    static List<DelegatedAction> actionsOf(AdminCall call) {
        return switch (call.path()) {
            case "add-user" -> List.of(DelegatedAction.CREATE_USER);
            case "remove-user" -> List.of(DelegatedAction.DELETE_USER);
            case "set-user-status" -> List.of(DelegatedAction.ENABLE_USER);
            case "user-info" -> List.of(DelegatedAction.GET_USER);
            case "list-users" -> List.of(DelegatedAction.LIST_USERS);
            case "update-group-members" -> List.of(DelegatedAction.ADD_USER_TO_GROUP);
            case "set-group-status" -> List.of(DelegatedAction.ENABLE_GROUP);
            case "group" -> List.of(DelegatedAction.GET_GROUP);
            case "groups" -> List.of(DelegatedAction.LIST_GROUPS);
            case "add-canned-policy" -> List.of(DelegatedAction.CREATE_POLICY);
            case "remove-canned-policy" -> List.of(DelegatedAction.DELETE_POLICY);
            case "info-canned-policy" -> List.of(DelegatedAction.GET_POLICY);
            case "list-canned-policies", "idp/builtin/policy-entities" -> List.of(DelegatedAction.LIST_USER_POLICIES);
            case "idp/builtin/policy/attach", "idp/builtin/policy/detach" ->
                List.of(DelegatedAction.ATTACH_USER_OR_GROUP_POLICY, DelegatedAction.UPDATE_POLICY_ASSOCIATION);
            case "set-user-or-group-policy" -> List.of(DelegatedAction.ATTACH_USER_OR_GROUP_POLICY);
            case "idp/ldap/policy/attach", "idp/ldap/policy/detach" ->
                List.of(DelegatedAction.UPDATE_POLICY_ASSOCIATION);
            case "idp/ldap/policy-entities" ->
                List.of(DelegatedAction.LIST_USER_POLICIES, DelegatedAction.LIST_USERS, DelegatedAction.LIST_GROUPS);
            case "add-service-account", "idp/ldap/add-service-account" ->
                List.of(DelegatedAction.CREATE_SERVICE_ACCOUNT);
            case "update-service-account" -> List.of(DelegatedAction.UPDATE_SERVICE_ACCOUNT);
            case "delete-service-account" -> List.of(DelegatedAction.REMOVE_SERVICE_ACCOUNT);
            case "info-service-account",
                    "info-access-key",
                    "list-service-accounts",
                    "list-access-keys-bulk",
                    "idp/ldap/list-access-keys-bulk" -> List.of(DelegatedAction.LIST_SERVICE_ACCOUNTS);
            case "set-bucket-quota" -> List.of(DelegatedAction.SET_BUCKET_QUOTA);
            case "get-bucket-quota" -> List.of(DelegatedAction.GET_BUCKET_QUOTA);
            case "set-config-kv" -> List.of(DelegatedAction.CONFIG_UPDATE);
            case "service" -> List.of(DelegatedAction.SERVICE_RESTART);
            case "trace" -> List.of(DelegatedAction.SERVER_TRACE);
            case "info" -> List.of(DelegatedAction.SERVER_INFO);
            case "datausageinfo" -> List.of(DelegatedAction.DATA_USAGE_INFO);
            default -> List.of();
        };
    }
}
