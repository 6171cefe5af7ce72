package flare.cli.user;

import flare.admin.json.user.IssuedKey;
import flare.admin.json.user.Trust;
import flare.admin.json.user.UserStatus;
import flare.cli.common.Text;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats users, access keys and trust rules. */
final class UserText {

    private UserText() {}

    static void printIssued(IssuedKey issued, PrintWriter out) {
        out.println("user          " + issued.user());
        out.println("canonical id  " + issued.id());
        if (issued.accessKey() == null) {
            return;
        }
        out.println("access key    " + issued.accessKey());
        out.println("secret key    " + issued.secretKey());
        if (issued.expires() != null) {
            out.println("expires       " + issued.expires());
        }
        out.println("Save the secret key now. It will not be shown again.");
    }

    static void printUsers(List<UserStatus> users, PrintWriter out) {
        if (users.isEmpty()) {
            out.println("No users. Create one with 'flare user add NAME'.");
            return;
        }
        Text.table(
                out,
                List.of("USER", "ENABLED", "KEYS", "POLICIES", "CREATED", "CANONICAL ID", "GROUPS"),
                users,
                user -> List.of(
                        user.name(),
                        !user.enabled() ? "no" : user.suspension() == null ? "yes" : "suspended",
                        Integer.toString(user.keys().size()),
                        names(
                                Stream.concat(user.policies().stream(), user.attachedPolicies().stream())
                                        .distinct()
                                        .toList(),
                                ","),
                        user.created(),
                        user.id(),
                        names(user.groups(), ",")));
    }

    static void printUser(UserStatus user, PrintWriter out) {
        out.println("user          " + user.name() + (user.enabled() ? "" : ", disabled"));
        out.println("canonical id  " + user.id());
        if (user.displayName() != null) {
            out.println("display name  " + user.displayName());
        }
        if (user.email() != null) {
            out.println("email         " + user.email());
        }
        if (user.provider() != null) {
            out.println("provider      " + user.provider());
        }
        if (user.ldapDn() != null) {
            out.println("ldap dn       " + user.ldapDn());
        }
        if (user.suspension() != null) {
            out.println("suspended     " + user.suspension());
        }
        out.println("created       " + user.created());
        printPermissions(user, out);
        user.trust().forEach(rule -> out.println("trust         " + trust(rule)));
        user.keys().forEach(key -> out.println("key           " + key(key)));
    }

    /** Prints every source of the user's policies. */
    static void printPermissions(UserStatus user, PrintWriter out) {
        Stream<String> inline = user.policies().stream().map(policy -> policy + " (inline)");
        out.println("policies      "
                + names(Stream.concat(inline, user.attachedPolicies().stream()).toList(), ", "));
        out.println("groups        " + names(user.groups(), ", "));
    }

    static String key(UserStatus.Key key) {
        return key.accessKey()
                + (key.name() == null ? "" : " (" + key.name() + ")")
                + ", created " + key.created()
                + (key.expires() == null ? "" : (key.expired() ? ", expired " : ", expires ") + key.expires())
                + (key.limited() ? ", limited" : "")
                + (key.enabled() ? "" : ", disabled");
    }

    static String trust(Trust rule) {
        return rule.provider() + ": "
                + rule.claims().entrySet().stream()
                        .map(claim -> claim.getKey() + "=" + claim.getValue())
                        .collect(Collectors.joining(" and "));
    }

    static String names(@Nullable List<String> names, String separator) {
        return names == null || names.isEmpty() ? "none" : String.join(separator, names);
    }
}
