package flare.admin.declare;

import flare.config.InvalidSettingException;
import flare.config.document.HoconDocument;
import flare.config.document.HoconNode;
import flare.metadata.IdentityCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses a declaration, and checks everything that does not depend on the cluster's state. */
final class DeclarationReader {

    private static final List<String> SECTIONS =
            List.of("name", "buckets", "policies", "named-policies", "groups", "users", "targets", "encryption-keys");

    private DeclarationReader() {}

    /**
     * Throws {@link InvalidSettingException} for the first mistake. The message names the file and the line.
     *
     * @param rootAccessKey the access key that no user may have
     */
    static Declaration read(String name, String text, Inputs inputs, Optional<String> rootAccessKey) {
        Map<String, HoconNode> sections =
                HoconDocument.parse(name, text, inputs::variable).fields(SECTIONS);
        Values values = new Values(inputs);
        BucketReader bucketReader = new BucketReader(values);
        PolicyReader policyReader = new PolicyReader(values);
        UserReader userReader = new UserReader(policyReader, new KeyReader(values, policyReader, rootAccessKey));
        List<Declaration.Bucket> buckets = new ArrayList<>();
        List<Declaration.Group> groups = new ArrayList<>();
        List<Declaration.User> users = new ArrayList<>();
        entries(sections, "buckets").forEach((bucket, node) -> buckets.add(bucketReader.read(bucket, node)));
        entries(sections, "policies").forEach(policyReader::defineInline);
        entries(sections, "named-policies").forEach(policyReader::defineNamed);
        entries(sections, "groups").forEach((group, node) -> groups.add(userReader.readGroup(group, node)));
        entries(sections, "users").forEach((user, node) -> users.add(userReader.read(user, node)));
        TargetReader targetReader = new TargetReader(values);
        List<DeclaredTarget> targets = new ArrayList<>();
        entries(sections, "targets").forEach((target, node) -> targets.add(targetReader.read(target, node)));
        List<DeclaredEncryptionKey> keys = new ArrayList<>();
        entries(sections, "encryption-keys").forEach((key, node) -> keys.add(DeclaredEncryptionKey.read(key, node)));
        Declaration declaration = new Declaration(
                buckets, policyReader.named(), groups, users, targets, keys, Map.of(), policyReader.warnings());
        HoconNode ownName = sections.get("name");
        return ownName == null ? declaration : declaration.withDefaultName(readName(ownName));
    }

    private static String readName(HoconNode node) {
        String name = node.text();
        if (name.isBlank() || name.length() > IdentityCommand.RecordGrants.MAX_LENGTH) {
            throw node.mistake("expected a name of 1 to " + IdentityCommand.RecordGrants.MAX_LENGTH + " characters");
        }
        return name;
    }

    /** Returns the name of a declaration without the key {@code name}. A pipe has none, because its path says nothing. */
    static Optional<String> defaultName(Path file) {
        Path absolute = file.toAbsolutePath().normalize();
        return Files.isRegularFile(file) && !absolute.startsWith("/dev") && !absolute.startsWith("/proc")
                ? Optional.of(absolute.toString())
                : Optional.empty();
    }

    private static Map<String, HoconNode> entries(Map<String, HoconNode> sections, String name) {
        HoconNode section = sections.get(name);
        if (section != null && section.isList()) {
            throw section.mistake("expected a block with one entry for each name, such as " + name + " { first {…} }");
        }
        return section == null ? Map.of() : section.entries();
    }
}
