package flare.admin.declare;

import flare.config.document.HoconNode;
import flare.model.FlareException;
import flare.util.io.SecretFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads the values of a declaration that may come from other files. */
record Values(Inputs inputs) {

    private static final String FILE = "file";
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\??\\w+}");

    /** Returns the text of a document that is written in place, given as a string, or kept in a file. */
    String document(HoconNode node) {
        if (node.isBlock()) {
            Map<String, HoconNode> entries = node.entries();
            HoconNode file = entries.get(FILE);
            if (file == null) {
                return json(node);
            }
            node.fields(Set.of(FILE));
            return file(file);
        }
        if (node.isList()) {
            return json(node);
        }
        return isDocumentText(node.text()) ? node.text() : file(node);
    }

    /** Rejects a repeated or dropped field, because the value that HOCON has lost may be a Deny or a filter. */
    private static String json(HoconNode document) {
        String json = document.json();
        document.findRepetition().or(document::findDroppedField).ifPresent(mistake -> {
            throw mistake;
        });
        return json;
    }

    static boolean isDocumentText(String text) {
        return text.stripLeading().matches("(?s)[{\\[<].*");
    }

    /** Returns the text of the file that the value names. */
    String file(HoconNode node) {
        if (node.text().isBlank()) {
            throw node.mistake("expected the path of a file, but the value is empty");
        }
        return checked(node, () -> inputs.file(node.text()));
    }

    /**
     * Returns the fields of a block that contains secrets. The error for an unknown key omits the key, because it may
     * be a part of a secret that was written without quotes.
     */
    static Map<String, HoconNode> fieldsWithSecrets(HoconNode block, List<String> allowed) {
        if (!allowed.containsAll(block.entries().keySet())) {
            throw block.mistake("unknown key; valid keys here are " + String.join(", ", allowed));
        }
        return block.fields(allowed);
    }

    static String cleanSecret(HoconNode source, String text) {
        String secret = SecretFile.clean(text);
        if (VARIABLE.matcher(secret).matches()) {
            // Otherwise, the name of the variable would become the secret, and would be easy to guess.
            throw source.mistake("a variable inside double quotes is not replaced. Remove the quotes around it");
        }
        return secret;
    }

    /** Returns the elements of a list, or the parts of a single value between commas. */
    static List<String> words(HoconNode node) {
        return node.isList()
                ? node.elements().stream().map(HoconNode::text).toList()
                : List.of(node.text().split(",", -1));
    }

    static List<HoconNode> limited(HoconNode list, int limit) {
        List<HoconNode> entries = list.elements();
        if (entries.size() > limit) {
            throw list.mistake("the list has " + entries.size() + " entries, but the limit is " + limit);
        }
        return entries;
    }

    /** Runs a validation, and reports its failure as a mistake at the given value. */
    static <T> T checked(HoconNode node, Supplier<T> validation) {
        try {
            return validation.get();
        } catch (IllegalArgumentException | FlareException e) {
            throw node.mistake(String.valueOf(e.getMessage()));
        }
    }
}
