package flare.cli.common;

import flare.admin.json.NodeStatus;
import flare.model.ByteSize;
import flare.model.text.Durations;
import flare.model.text.Plurals;
import flare.util.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formatting of command output. */
public final class Text {

    private Text() {}

    /** Formats a count with its noun, such as "1 copy" or "2 copies". */
    public static String count(long count, String noun) {
        return Plurals.count(count, noun);
    }

    public static void json(PrintWriter out, byte[] json) {
        try {
            out.println(Json.indented(json));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void json(PrintWriter out, Object value) {
        try {
            Json.write(out, value);
            out.println();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the nodes, grouped by machine. */
    public static void nodes(PrintWriter out, List<NodeStatus> unsorted) {
        List<NodeStatus> nodes = unsorted.stream()
                .sorted(Comparator.comparing(NodeStatus::machine))
                .toList();
        List<String> header =
                new ArrayList<>(List.of("NODE", "STATE", "USABLE", "ZONE", "WEIGHT", "COPIES", "BYTES", "FREE", "URL"));
        boolean listed = nodes.stream().anyMatch(node -> node.directory() != null);
        header.addAll(listed ? List.of("DIRECTORY", "NOTE") : List.of("NOTE"));
        table(out, header, nodes.stream().map(node -> row(node, nodes, listed)).toList());
    }

    private static List<String> row(NodeStatus node, List<NodeStatus> nodes, boolean withDirectory) {
        List<String> row = new ArrayList<>(List.of(
                Integer.toString(node.id()),
                node.state(),
                node.usable() ? "yes" : "no",
                node.zone().isEmpty() ? "-" : node.zone(),
                BigDecimal.valueOf(node.weight()).toPlainString(),
                Long.toString(node.copies()),
                bytes(node.bytes()),
                free(node, nodes),
                node.url()));
        if (withDirectory) {
            row.add(Objects.requireNonNullElse(node.directory(), "-"));
        }
        row.add(node.diskClass() == null ? note(node) : (node.diskClass() + " " + note(node)).strip());
        return row;
    }

    /** Formats a node's free space. If nodes share a disk, only the first node shows the amount. */
    private static String free(NodeStatus node, List<NodeStatus> nodes) {
        NodeStatus first = nodes.stream()
                .filter(other -> !other.wasRemoved() && node.sharesDiskWith(other))
                .findFirst()
                .orElse(node);
        if (first.id() != node.id()) {
            return "same disk as node " + first.id();
        }
        return node.freeBytes() < 0 ? "?" : bytes(node.freeBytes());
    }

    private static String note(NodeStatus node) {
        List<String> notes = new ArrayList<>();
        if (!node.usable() && node.reason() != null) {
            notes.add(node.reason());
        } else if (node.lags() != null) {
            notes.add("slow " + node.lags() + "; other nodes are preferred");
        }
        if (node.stuck() != null) {
            notes.add(node.stuck());
        }
        return String.join("; ", notes);
    }

    public static void table(PrintWriter out, List<String> header, List<List<String>> rows) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(header);
        lines.addAll(rows);
        int[] widths = new int[header.size()];
        Arrays.setAll(
                widths,
                at -> lines.stream().mapToInt(row -> row.get(at).length()).max().orElse(0));
        for (List<String> line : lines) {
            StringBuilder text = new StringBuilder();
            for (int column = 0; column < header.size(); column++) {
                String cell = line.get(column);
                text.append(cell).append(" ".repeat(widths[column] - cell.length() + 2));
            }
            out.println(text.toString().stripTrailing());
        }
    }

    /** Prints a table with one row for each item. */
    public static <T> void table(PrintWriter out, List<String> header, List<T> items, Function<T, List<String>> row) {
        table(out, header, items.stream().map(row).toList());
    }

    public static String duration(long seconds) {
        return Durations.format(Duration.ofSeconds(seconds));
    }

    public static String bytes(long bytes) {
        return new ByteSize(bytes).format();
    }

    /** Encodes a path segment or a query value, so that even an invalid name reaches the server and gets a proper error message. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Escapes control characters, which keys and other stores' messages could use to manipulate a terminal. */
    public static String printable(String text) {
        return text.codePoints()
                .mapToObj(c -> Character.isISOControl(c) ? String.format("\\x%02x", c) : Character.toString(c))
                .collect(Collectors.joining());
    }
}
