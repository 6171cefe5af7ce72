package flare.cli;

import flare.admin.json.PrefixRequest;
import flare.admin.json.PrefixSpace;
import flare.cli.common.AdminConnection;
import flare.cli.common.AdminPath;
import flare.cli.common.CommandFailedException;
import flare.cli.common.Text;
import flare.model.prefix.PrefixRule;
import flare.model.prefix.PrefixUsage;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Changes and prints the declared prefixes of a bucket. */
record PrefixCalls(AdminConnection server, String bucket) {

    static final String SETTING = "prefixes";

    void show(int folders) {
        server.get(path().with("limit", folders).text(), PrefixSpace.All.class, this::print);
    }

    /** Replaces the list of prefixes. Those that stay keep their quotas. */
    void set(String list, boolean weaken) {
        List<String> patterns = PrefixRule.parsePatterns(list);
        update(stored -> select(stored, patterns, weaken));
    }

    private List<PrefixRequest.Prefix> select(
            Map<String, PrefixRequest.Prefix> stored, List<String> patterns, boolean weaken) {
        stored.forEach((pattern, prefix) -> {
            if (!weaken && !patterns.contains(pattern) && (prefix.maxBytes() != null || prefix.maxObjects() != null)) {
                throw new CommandFailedException("Prefix " + pattern + " of bucket " + bucket
                        + " has a quota. Include it in the list, or add --weaken to remove it.");
            }
        });
        return patterns.stream()
                .map(pattern -> stored.getOrDefault(pattern, new PrefixRequest.Prefix(pattern, null, null)))
                .toList();
    }

    /** Sets the quota, and declares the prefix if necessary. Each limit is a number, "none", or null to keep it. */
    void setQuota(String pattern, @Nullable Object maxBytes, @Nullable Object maxObjects) {
        update(stored -> {
            PrefixRequest.Prefix old = stored.getOrDefault(pattern, new PrefixRequest.Prefix(pattern, null, null));
            PrefixRequest.Prefix changed = new PrefixRequest.Prefix(
                    pattern, limit(maxBytes, old.maxBytes()), limit(maxObjects, old.maxObjects()));
            if (stored.put(pattern, changed) == null && changed.equals(old)) {
                throw new CommandFailedException("Bucket " + bucket + " has no prefix " + Text.printable(pattern)
                        + ". To list its prefixes, run 'flare space --bucket " + bucket + "'.");
            }
            return List.copyOf(stored.values());
        });
    }

    private static @Nullable Long limit(@Nullable Object given, @Nullable Long stored) {
        return given == null ? stored : given.equals("none") ? null : Long.valueOf(given.toString());
    }

    private void update(Function<Map<String, PrefixRequest.Prefix>, List<PrefixRequest.Prefix>> change) {
        server.update(
                path().with("limit", 0).text(),
                path().text(),
                PrefixSpace.All.class,
                current ->
                        AdminConnection.Body.json(new PrefixRequest(new ArrayList<>(change.apply(byPattern(current))))),
                this::print);
    }

    private static Map<String, PrefixRequest.Prefix> byPattern(PrefixSpace.All all) {
        Map<String, PrefixRequest.Prefix> stored = new LinkedHashMap<>();
        all.prefixes()
                .forEach(each -> stored.put(
                        each.prefix(), new PrefixRequest.Prefix(each.prefix(), each.maxBytes(), each.maxObjects())));
        return stored;
    }

    private AdminPath path() {
        return new AdminPath("/admin/buckets/prefixes").with("bucket", bucket);
    }

    private void print(PrefixSpace.All all, PrintWriter out) {
        if (all.prefixes().isEmpty()) {
            out.println("Bucket " + bucket + " has no declared prefixes.");
        } else {
            table(all.prefixes(), out);
        }
    }

    static void table(List<PrefixSpace> prefixes, PrintWriter out) {
        List<List<String>> rows = new ArrayList<>();
        for (PrefixSpace prefix : prefixes) {
            if (prefix.counters().isEmpty()) {
                rows.add(row(prefix, new PrefixUsage.Counter("-", 0, 0, 0, 0, 0)));
            }
            prefix.counters().forEach(counter -> rows.add(row(prefix, counter)));
        }
        Text.table(
                out,
                List.of(
                        "BUCKET",
                        "PREFIX",
                        "FOLDER",
                        "OBJECTS",
                        "ALL VERSIONS",
                        "OBJECT QUOTA",
                        "TOTAL SIZE",
                        "SIZE QUOTA"),
                rows);
        for (PrefixSpace prefix : prefixes) {
            String name = "Prefix " + prefix.prefix() + " of bucket " + prefix.bucket();
            if (!prefix.counted()) {
                out.println(name + " is still being counted. Its usage is at least as shown.");
            }
            if (prefix.omittedFolders() > 0) {
                out.println(name + " has " + Text.count(prefix.omittedFolders(), "more folder")
                        + ". To list more, run 'flare space --bucket " + prefix.bucket() + " --limit N'.");
            }
        }
    }

    private static List<String> row(PrefixSpace prefix, PrefixUsage.Counter counter) {
        return List.of(
                prefix.bucket(),
                prefix.prefix(),
                counter.folder().isEmpty() ? "(other folders)" : Text.printable(counter.folder()),
                Long.toString(counter.objects()),
                Long.toString(counter.objects() + counter.olderVersions()),
                Objects.toString(prefix.maxObjects(), "-"),
                Text.bytes(counter.totalBytes()),
                prefix.maxBytes() == null ? "-" : Text.bytes(prefix.maxBytes()));
    }
}
