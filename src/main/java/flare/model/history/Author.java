package flare.model.history;

/**
 * The user and the access key behind a change. If an author is used to select changes, an empty value matches any value.
 *
 * @param user a user's name, {@code root} or {@code anonymous}
 * @param accessKey the permanent key that signed the request or created its session, or empty if there is none
 */
public record Author(String user, String accessKey) {
    public static final String ANONYMOUS = "anonymous";

    public boolean selects(Author author) {
        return (user.isEmpty() || user.equals(author.user))
                && (accessKey.isEmpty() || accessKey.equals(author.accessKey));
    }
}
