package flare.admin.json.user;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group of users.
 *
 * @param members null in a {@link GroupList}
 * @param ldapDn the person or the group in the LDAP directory that the group is linked to
 */
public record GroupStatus(
        String name,
        String created,
        List<String> policies,
        @Nullable List<String> members,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String ldapDn) {}
