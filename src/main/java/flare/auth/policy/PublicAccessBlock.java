package flare.auth.policy;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A bucket's Block Public Access settings.
 *
 * @param blockPublicAcls reject requests that set a public ACL
 * @param ignorePublicAcls ignore ACL grants to groups
 * @param blockPublicPolicy reject requests that set a public policy
 * @param restrictPublicBuckets apply the Allow statements of a public policy only to the bucket's owner
 */
public record PublicAccessBlock(
        boolean blockPublicAcls, boolean ignorePublicAcls, boolean blockPublicPolicy, boolean restrictPublicBuckets) {

    public static final PublicAccessBlock NONE = new PublicAccessBlock(false, false, false, false);

    private static final String ACLS = "BlockPublicAcls";
    private static final String IGNORED_ACLS = "IgnorePublicAcls";
    private static final String POLICY = "BlockPublicPolicy";
    private static final String RESTRICTED = "RestrictPublicBuckets";

    public static final List<String> NAMES = List.of(ACLS, IGNORED_ACLS, POLICY, RESTRICTED);

    /** Returns the stored form, which lists the names of the enabled settings. */
    public String text() {
        return NAMES.stream().filter(this::isEnabled).collect(Collectors.joining(" "));
    }

    public boolean isEnabled(String name) {
        return switch (name) {
            case ACLS -> blockPublicAcls;
            case IGNORED_ACLS -> ignorePublicAcls;
            case POLICY -> blockPublicPolicy;
            case RESTRICTED -> restrictPublicBuckets;
            default -> throw new IllegalArgumentException(name);
        };
    }

    public static PublicAccessBlock of(Set<String> names) {
        return new PublicAccessBlock(
                names.contains(ACLS), names.contains(IGNORED_ACLS), names.contains(POLICY), names.contains(RESTRICTED));
    }

    /** Parses the output of {@link #text}. Returns empty if the text is invalid. */
    public static Optional<PublicAccessBlock> parse(String text) {
        Set<String> names = text.isEmpty() ? Set.of() : new HashSet<>(List.of(text.split(" ", -1)));
        return NAMES.containsAll(names) ? Optional.of(of(names)) : Optional.empty();
    }
}
