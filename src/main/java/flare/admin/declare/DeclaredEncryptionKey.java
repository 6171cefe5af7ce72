package flare.admin.declare;

import flare.config.document.HoconNode;
import flare.model.encryption.KmsKey;
import flare.model.encryption.NamedKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A named key for SSE-KMS in a declaration.
 *
 * @param enabled empty to leave the state unchanged
 * @param versions the minimum number of versions, so that raising it rotates the key
 */
record DeclaredEncryptionKey(String name, Optional<Boolean> enabled, int versions) {

    static DeclaredEncryptionKey read(String name, HoconNode node) {
        Map<String, HoconNode> fields =
                node.fields(List.of("enabled", "versions"), "Put double quotes around a key name that contains a dot");
        HoconNode versions = fields.get("versions");
        // Versions cannot be deleted and their total is limited, so a typo must not use them up.
        if (versions != null && !versions.text().matches("[1-9][0-9]?")) {
            throw versions.mistake("invalid number '" + versions.text() + "': expected 1 to 99");
        }
        return new DeclaredEncryptionKey(
                Values.checked(node, () -> KmsKey.requireName(name)),
                Optional.ofNullable(fields.get("enabled")).map(HoconNode::isTrue),
                versions == null ? 1 : Integer.parseInt(versions.text()));
    }

    String subject() {
        return "encryption key " + name;
    }

    List<Plan.Change> plan(Snapshot current) {
        long existing = current.keys().versions(name);
        List<Plan.Change> changes = new ArrayList<>();
        LongStream.rangeClosed(existing + 1, versions)
                .forEach(version -> changes.add(new Plan.Change(
                        subject(),
                        version == 1 ? "create" : "rotate to version " + version,
                        cluster -> cluster.addKeyVersion(name, version),
                        Optional.empty())));
        boolean isEnabled = !current.keys().disabled().contains(name);
        if (enabled.orElse(isEnabled) != isEnabled) {
            NamedKey.Action action = isEnabled ? NamedKey.Action.DISABLE : NamedKey.Action.ENABLE;
            changes.add(new Plan.Change(
                    subject(), action.verb(), cluster -> cluster.changeKey(name, action), Optional.empty(), isEnabled));
        }
        return changes;
    }
}
