package flare.auth.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The access that a bucket grants to the public, and its causes. Unlike {@link BucketAccess#isPublic}, it leaves out the
 * grants that Block Public Access ignores, and includes anonymous access from narrow address ranges. As in S3, a Deny
 * statement does not make a public statement private.
 *
 * @param reasons one sentence for each grant that makes the bucket public
 * @param notes one sentence for each public grant that is ignored, and one if objects can be public by themselves
 * @param statements the positions of the policy's public statements, counted from 1, including the ignored ones
 */
public record PublicAccess(Level level, List<String> reasons, List<String> notes, List<Integer> statements) {

    public enum Level {
        PRIVATE,
        /** The policy lets anyone read objects. */
        READ,
        /** The policy lets anyone read and list objects. */
        LIST,
        /** Any other public access, such as writing or a grant in the ACL. */
        OTHER
    }

    private static final String READ = "read objects";
    private static final String LIST = "list objects";

    /** The actions on a bucket that can expose or destroy its objects. */
    private static final String[] BUCKET_CHANGES = {
        "s3:putbucketpolicy",
        "s3:deletebucketpolicy",
        "s3:putbucketacl",
        "s3:putbucketversioning",
        "s3:putlifecycleconfiguration",
        "s3:putreplicationconfiguration",
        "s3:deletebucket"
    };

    public PublicAccess {
        reasons = List.copyOf(reasons);
        notes = List.copyOf(notes);
        statements = List.copyOf(statements);
    }

    public static PublicAccess of(BucketAccess bucket) {
        List<String> reasons = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> granted = new ArrayList<>();
        List<Statement> open = bucket.policy().map(Policy::anonymousStatements).orElse(List.of());
        boolean ignored = bucket.blockOrNone().restrictPublicBuckets()
                && bucket.policy().filter(Policy::isPublic).isPresent();
        for (Statement statement : open) {
            String name = "Statement " + statement.number()
                    + statement.sid().map(sid -> " (" + sid + ")").orElse("") + " of the bucket policy";
            if (ignored) {
                notes.add(name + " is public, but is ignored because of Block public access.");
            } else {
                granted.addAll(abilities(statement));
                reasons.add(name + " lets anyone " + String.join(" and ", abilities(statement)) + limitOf(statement));
            }
        }
        Level level = ignored || open.stream().allMatch(Policy::isPublic)
                ? levelOf(granted.stream().distinct().sorted().toList())
                : Level.OTHER;
        boolean aclsApply = bucket.hasAcls() && !bucket.blockOrNone().ignorePublicAcls();
        if (bucket.acl().isPublic() && aclsApply) {
            level = Level.OTHER;
            reasons.add("The access control list grants access to anyone, or to every user.");
        } else if (bucket.acl().isPublic()) {
            notes.add("The access control list is public, but is ignored because of "
                    + (bucket.hasAcls() ? "Block public access." : "the object ownership."));
        }
        if (aclsApply) {
            notes.add("An object with a public ACL of its own is public, unless Block public access ignores ACLs.");
        }
        return new PublicAccess(
                level, reasons, notes, open.stream().map(Statement::number).toList());
    }

    private static String limitOf(Statement statement) {
        if (!Policy.isPublic(statement)) {
            return " from certain IP addresses.";
        }
        return statement.conditions().isEmpty() ? "." : ", if its conditions are met.";
    }

    private static Level levelOf(List<String> sortedAbilities) {
        if (sortedAbilities.isEmpty()) {
            return Level.PRIVATE;
        } else if (sortedAbilities.equals(List.of(READ))) {
            return Level.READ;
        }
        return sortedAbilities.equals(List.of(LIST, READ)) ? Level.LIST : Level.OTHER;
    }

    private static List<String> abilities(Statement statement) {
        List<String> known = Stream.of(
                        ability(statement, READ, "s3:getobject", "s3:getobjectversion"),
                        ability(statement, LIST, "s3:listbucket", "s3:listbucketversions"),
                        ability(statement, "write objects", "s3:putobject", "s3:putobjectacl", "s3:putobjecttagging"),
                        ability(statement, "delete objects", "s3:deleteobject", "s3:deleteobjectversion"),
                        ability(statement, "change the bucket", BUCKET_CHANGES))
                .flatMap(List::stream)
                .toList();
        return known.isEmpty() ? List.of("perform its actions") : known;
    }

    private static List<String> ability(Statement statement, String name, String... actions) {
        return Stream.of(actions).anyMatch(action -> statement.actions().match(action, RequestContext.EMPTY))
                ? List.of(name)
                : List.of();
    }
}
