package flare.auth.policy.minio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import flare.auth.policy.AccessRequest;
import flare.auth.policy.ActionPatterns;
import flare.auth.policy.DelegatedAction;
import flare.auth.policy.PolicyEvaluator;
import flare.auth.policy.minio.PolicyTranslator.Source;
import flare.auth.policy.minio.Translation.Kind;
import flare.auth.policy.minio.Translation.Note;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates the statements of one policy. A part that cannot be translated narrows an Allow and widens a Deny, so that
 * the result never allows more than the original.
 */
final class StatementTranslator {

    /** MinIO accepts a Principal in a user policy, and ignores it. */
    private static final Set<String> FIELDS =
            Set.of("Sid", "Effect", "Principal", "Action", "NotAction", "Resource", "NotResource", "Condition");

    /** The actions that Flare also requires for an upload with tags or a copy, by the action that MinIO checks. */
    private static final Map<String, String> PART_OF_WRITES = Map.of(
            "s3:PutObjectTagging", "s3:PutObject",
            "s3:GetObjectTagging", "s3:GetObject",
            "s3:GetObjectVersionTagging", "s3:GetObject");

    /** A condition key that is present only in uploads and copies. */
    private static final String WRITE_KEY = "s3:ObjectCreationOperation";

    private static final Predicate<String> ON_OBJECTS = AccessRequest::appliesToObjects;

    /** A statement of MinIO with the conditions that Flare can evaluate. */
    private record Parsed(
            String sid, boolean allows, MinioActions actions, MinioResources resources, ObjectNode conditions) {}

    private final MinioConditions conditions;
    private final Source source;
    private final ArrayNode statements = PolicyTranslator.JSON.createArrayNode();
    private final Set<String> added = new TreeSet<>();
    private final Set<String> removed = new TreeSet<>();
    private final List<Note> notes = new ArrayList<>();
    private int number;

    StatementTranslator(MinioConditions conditions, Source source) {
        this.source = source;
        this.conditions = conditions;
    }

    Translation result() {
        return new Translation(statements, added, removed, notes);
    }

    /** Throws {@link IllegalArgumentException} for a statement that MinIO would not have accepted either. */
    void add(JsonNode statement) {
        number++;
        String effect = statement.path("Effect").asText();
        boolean allows = effect.equals("Allow");
        if ((!allows && !effect.equals("Deny")) || !statement.propertyStream().allMatch(StatementTranslator::isKnown)) {
            throw new IllegalArgumentException("Statement " + number + " has an invalid Effect or an unknown field");
        }
        MinioActions actions = actions(statement);
        if (!actions.unknownActions().isEmpty()) {
            note(Kind.DIFFERENCE, "Flare has no action " + String.join(", ", actions.unknownActions()));
            if (actions.inFlare(allows).isEmpty() && actions.areAllUnknown()) {
                return;
            }
        }
        MinioConditions.Result translated = conditions.translate(statement.path("Condition"), effect);
        if (!translated.unsupported().isEmpty()) {
            String problem = "Flare cannot evaluate the condition " + String.join(", ", translated.unsupported())
                    + " as MinIO does";
            String consequence = allows ? "the statement is left out" : "the Deny applies without it";
            if (source != Source.EXPORT && translated.lacksOnlyClaims()) {
                throw new IllegalArgumentException(
                        "Statement " + number + ": " + problem + ". Remove the statement. To"
                                + " select people by a claim, map the provider's groups to groups in Flare, and attach a policy to those");
            }
            noteInexact(problem, consequence);
            if (allows) {
                return;
            }
        }
        translated
                .inexact()
                .forEach(condition ->
                        note(Kind.DIFFERENCE, "the condition " + condition + " may have another result than in MinIO"));
        Parsed parsed = new Parsed(
                statement.path("Sid").asText(""), allows, actions, resources(statement, allows), translated.kept());
        addS3Statements(parsed);
        addAdminStatement(parsed);
        addFlareStatement(statement, parsed);
        noteDifferences(parsed);
    }

    private static boolean isKnown(Map.Entry<String, JsonNode> field) {
        return FIELDS.contains(field.getKey());
    }

    private MinioActions actions(JsonNode statement) {
        boolean negated = isNegated(statement, "Action");
        return new MinioActions(PolicyTranslator.texts(statement.path(negated ? "NotAction" : "Action")), negated);
    }

    private MinioResources resources(JsonNode statement, boolean allows) {
        boolean negated = isNegated(statement, "Resource");
        Set<String> patterns = new HashSet<>();
        for (String arn : PolicyTranslator.texts(statement.path(negated ? "NotResource" : "Resource"))) {
            // The ARNs of other services match no S3 request.
            if (arn.startsWith("*") || arn.startsWith(MinioResources.PREFIX)) {
                String pattern = arn.startsWith("*") ? arn : arn.substring(MinioResources.PREFIX.length());
                conditions
                        .translateVariables(pattern)
                        .or(() -> approximate(pattern, allows == negated))
                        .ifPresent(patterns::add);
            }
        }
        return new MinioResources(patterns, negated);
    }

    private boolean isNegated(JsonNode statement, String field) {
        boolean negated = !PolicyTranslator.texts(statement.path("Not" + field)).isEmpty();
        if (negated && !PolicyTranslator.texts(statement.path(field)).isEmpty()) {
            throw new IllegalArgumentException("Statement " + number + " has both " + field + " and Not" + field);
        }
        return negated;
    }

    /** @param restricts true if a match takes access away, so that the replacement must match at least as much */
    private Optional<String> approximate(String pattern, boolean restricts) {
        Optional<String> wider =
                Optional.of(pattern.substring(0, pattern.indexOf("${")) + "*").filter(replacement -> restricts);
        noteInexact(
                "Flare cannot resolve the variable in the resource " + pattern,
                "the resource is "
                        + wider.map(replacement -> "replaced by " + replacement).orElse("left out"));
        return wider;
    }

    private void addS3Statements(Parsed statement) {
        boolean isRequest = source != Source.EXPORT;
        MinioResources buckets =
                isRequest && statement.allows() == statement.resources().negated()
                        ? statement.resources().forBucketsInEitherStore()
                        : statement.resources().forBuckets();
        MinioResources objects = statement.resources().forObjects();
        Predicate<String> applies = action -> !(ON_OBJECTS.test(action) ? objects : buckets).matchNothing();
        Set<String> inMinio = filter(statement.actions().inFlare(statement.allows()), applies);
        Set<String> asWritten = MinioActions.select(applies.and(statement.actions()::matchesInS3));
        if (source == Source.LARGE_REQUEST
                && statement.allows()
                && !statement.actions().negated()
                && !statement.resources().negated()) {
            write(statement, asWritten, applies, statement.resources());
            return;
        }
        if (isRequest && !statement.allows() && !statement.actions().negated()) {
            inMinio.addAll(asWritten);
        } else if (isRequest && statement.allows() && statement.actions().negated()) {
            inMinio.retainAll(asWritten);
        }
        added.addAll(filter(inMinio, action -> !asWritten.contains(action)));
        removed.addAll(filter(asWritten, action -> !inMinio.contains(action)));

        Set<String> tagActions = tagActions(inMinio, statement.allows());
        Set<String> actions = filter(inMinio, action -> !tagActions.contains(action));
        Set<String> bucketActions = filter(actions, ON_OBJECTS.negate());
        Optional<MinioResources> both = statement.resources().forBoth();
        if (both.isPresent()) {
            write(statement, actions, applies, bucketActions.isEmpty() ? objects : both.get());
        } else {
            write(statement, bucketActions, action -> true, buckets);
            write(statement, filter(actions, ON_OBJECTS), action -> true, objects);
        }
        if (!bucketActions.isEmpty()) {
            filter(
                            buckets.patterns(),
                            pattern -> !statement.resources().patterns().contains(pattern))
                    .forEach(pattern -> added.add(MinioResources.PREFIX + pattern));
        }
        addTagStatement(statement, tagActions, objects);
    }

    /**
     * MinIO ignores the tagging actions in uploads and copies. Returns those that an Allow must add for such requests,
     * or that a Deny must spare.
     */
    private static Set<String> tagActions(Set<String> actions, boolean allows) {
        return filter(
                PART_OF_WRITES.keySet(),
                action -> actions.contains(action) != allows && actions.contains(PART_OF_WRITES.get(action)) == allows);
    }

    private void addTagStatement(Parsed statement, Set<String> actions, MinioResources objects) {
        if (actions.isEmpty()) {
            return;
        }
        ObjectNode withWriteKey = statement.conditions().deepCopy();
        withWriteKey.withObjectProperty("Null").put(WRITE_KEY, Boolean.toString(!statement.allows()));
        MinioActions listed = new MinioActions(List.of(), false);
        write(new Parsed("", statement.allows(), listed, objects, withWriteKey), actions, action -> true, objects);
        if (statement.allows()) {
            added.add("tags in uploads and copies");
        }
    }

    static boolean allowsOnlyTagsInWrites(JsonNode written) {
        return written.path("Effect").asText().equals("Allow")
                && written.path("Condition").path("Null").has(WRITE_KEY)
                && written.has("Action")
                && PART_OF_WRITES.keySet().containsAll(PolicyTranslator.texts(written.path("Action")));
    }

    private void write(Parsed statement, Set<String> actions, Predicate<String> isRelevant, MinioResources resources) {
        if (actions.isEmpty()) {
            return;
        }
        ObjectNode written = start(statement);
        if (statement.actions().negated()) {
            // Flare's own actions are decided by the statement for the admin API.
            ArrayNode others = written.putArray("NotAction").add("flare:*");
            MinioActions.select(isRelevant.and(action -> !actions.contains(action)))
                    .forEach(others::add);
        } else {
            statement.actions().abbreviate(actions, isRelevant).forEach(written.putArray("Action")::add);
        }
        if (resources.patterns().isEmpty()) {
            written.put("Resource", "*");
        } else {
            ArrayNode arns = written.putArray(resources.negated() ? "NotResource" : "Resource");
            resources.patterns().forEach(pattern -> arns.add(MinioResources.PREFIX + pattern));
        }
        finish(statement, written);
    }

    /**
     * Only allowing {@code admin:*} grants administration as a whole, and denying any {@code admin:} action denies it. MinIO ignores the resources of these actions.
     */
    private void addAdminStatement(Parsed statement) {
        boolean isImplied = statement.actions().impliesAdminActions()
                && statement.resources().matchServer();
        List<String> actions = isImplied
                ? List.of(MinioActions.ALL_ADMIN_ACTIONS)
                : statement.actions().adminActions();
        if (actions.isEmpty()) {
            return;
        }
        boolean coversAll = actions.stream().anyMatch(MinioActions.ALL_ADMIN_ACTIONS::equalsIgnoreCase);
        if (statement.allows() && isImplied) {
            note(
                    Kind.MISSING,
                    "the implied permission for the admin API is left out, because Flare grants it only for explicit admin: actions");
            return;
        }
        if (statement.allows() && !coversAll) {
            addDelegation(statement, actions);
            return;
        }
        if (!coversAll) {
            note(Kind.DIFFERENCE, "denying " + String.join(", ", actions) + " denies all administration in Flare");
        }
        ObjectNode written = start(statement);
        ArrayNode inFlare = written.putArray("Action").add(PolicyEvaluator.ADMINISTER);
        if (!statement.allows() && actions.stream().anyMatch(MinioActions::mayCoverOwnKeys)) {
            inFlare.add(PolicyEvaluator.MANAGE_OWN_KEYS);
        }
        finish(statement, written.put("Resource", "*"));
    }

    private void addDelegation(Parsed statement, List<String> patterns) {
        Set<String> delegated = new TreeSet<>();
        for (String pattern : patterns) {
            List<String> matched = Stream.of(DelegatedAction.values())
                    .filter(action -> ActionPatterns.matches(pattern, action.inMinio()))
                    .map(DelegatedAction::inFlare)
                    .toList();
            if (matched.isEmpty()) {
                note(Kind.MISSING, pattern + " is left out, because no call of Flare checks that action");
            }
            delegated.addAll(matched);
        }
        if (!delegated.isEmpty()) {
            ObjectNode written = start(statement);
            delegated.forEach(written.putArray("Action")::add);
            finish(statement, written.put("Resource", "*"));
        }
    }

    /** Keeps Flare's own actions, which need no translation. */
    private void addFlareStatement(JsonNode original, Parsed statement) {
        List<String> actions = statement.actions().flareActions();
        if (!actions.isEmpty()) {
            ObjectNode written = start(statement);
            actions.forEach(written.putArray("Action")::add);
            String field = statement.resources().negated() ? "NotResource" : "Resource";
            finish(statement, written.set(field, original.get(field)));
        }
    }

    private ObjectNode start(Parsed statement) {
        ObjectNode written = statements.addObject();
        if (!statement.sid().isEmpty()) {
            written.put("Sid", statement.sid());
        }
        return written.put("Effect", statement.allows() ? "Allow" : "Deny");
    }

    private static void finish(Parsed statement, ObjectNode written) {
        if (!statement.conditions().isEmpty()) {
            written.set("Condition", statement.conditions());
        }
    }

    private void noteDifferences(Parsed statement) {
        MinioActions actions = statement.actions();
        if (!statement.allows() && actions.matches("s3:ListBucket") != actions.matches("s3:ListBucketVersions")) {
            note(
                    Kind.DIFFERENCE,
                    "Flare denies s3:ListBucketVersions. MinIO lists versions unless s3:ListBucket and"
                            + " s3:ListBucketVersions are both denied");
        }
        String conditionText = statement.conditions().toString().toLowerCase(Locale.ROOT);
        if (conditionText.contains("\"aws:sourceip\"")) {
            note(
                    Kind.DIFFERENCE,
                    "for aws:SourceIp, Flare uses a forwarded address only from flare.http.trusted-proxies");
        }
        if (conditionText.contains("\"s3:existingobjecttag/")) {
            note(
                    Kind.DIFFERENCE,
                    "for s3:ExistingObjectTag, Flare uses the stored tags in every request. MinIO uses them only in"
                            + " reads");
        }
    }

    private void noteInexact(String problem, String consequence) {
        if (source != Source.EXPORT) {
            throw new IllegalArgumentException("Statement " + number + ": " + problem + ". Remove that part");
        }
        note(Kind.MISSING, problem + ", so " + consequence);
    }

    private void note(Kind kind, String message) {
        notes.add(new Note(kind, "statement " + number + ": " + message));
    }

    private static Set<String> filter(Set<String> all, Predicate<String> test) {
        return all.stream().filter(test).collect(Collectors.toCollection(TreeSet::new));
    }
}
