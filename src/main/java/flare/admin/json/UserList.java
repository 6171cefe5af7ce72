package flare.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** @param next the {@code after} parameter for the next page, or null on the last page */
public record UserList(List<UserStatus> users, @Nullable String next) {

    public UserList {
        users = List.copyOf(users);
    }
}
