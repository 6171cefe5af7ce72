package flare.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import flare.cli.FlareCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.w3c.dom.Node;

/** The separate API and data nodes of {@code flare cluster up --netns}. */
final class NamespacedRoles implements NamespacedNodes {

    private final Path directory;

    NamespacedRoles(Path directory, int apis, int datas, int copies, String... settings) {
        this.directory = directory;
        List<String> up = new ArrayList<>(List.of("up", "--netns", "--api", "" + apis, "--data", "" + datas));
        up.addAll(List.of("--copies", "" + copies, "--heap", "192"));
        // The optimizing JIT compilers of six processes would take most of the CPU time.
        up.addAll(List.of("--jvm", "-XX:TieredStopAtLevel=1"));
        List.of(settings).forEach(setting -> up.addAll(List.of("--set", setting)));
        cluster(up.toArray(String[]::new));
    }

    @Override
    public Map<String, Node> byName() throws IOException {
        Map<String, Node> nodes = new TreeMap<>();
        for (JsonNode node : new ObjectMapper().readTree(cluster("status", "--json"))) {
            URI address = URI.create(node.path("address").asText() + "/");
            String name = node.path("name").asText();
            String namespace = Programs.run(
                            "ip", "netns", "identify", node.path("pid").asText())
                    .strip();
            URI admin = URI.create(node.path("admin").asText() + "/");
            nodes.put(name, new Node(namespace, address.getHost(), address, admin));
        }
        return nodes;
    }

    @Override
    public String rootSecretKey() throws IOException {
        return Files.readString(directory.resolve("root-secret-key")).strip();
    }

    @Override
    public String adminToken() throws IOException {
        return Files.readString(directory.resolve("admin-token")).strip();
    }

    @Override
    public String pid(String name) throws IOException {
        return Files.readString(directory.resolve("run").resolve(name + ".pid")).strip();
    }

    @Override
    public void kill(String name) {
        cluster("kill", name);
    }

    @Override
    public void start(String name) {
        cluster("start", name);
    }

    private String cluster(String... words) {
        List<String> line = new ArrayList<>(List.of("cluster"));
        line.addAll(List.of(words));
        line.addAll(List.of("--dir", directory.toString()));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = FlareCommand.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(line.toArray(String[]::new));
        if (status != 0) {
            throw new IllegalStateException(line + ": " + err);
        }
        return out.toString();
    }

    @Override
    public void close() {
        cluster("down");
    }
}
