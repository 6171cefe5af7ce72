package flare.metadata.state;

import static flare.metadata.state.RulesFixture.BUCKET;
import static org.assertj.core.api.Assertions.assertThat;

import flare.metadata.Command;
import flare.metadata.Commands;
import flare.metadata.Query;
import flare.model.ObjectInfo;
import flare.model.ObjectKey;
import flare.model.VersionId;
import flare.model.VersionLock.Mode;
import flare.model.VersionLock.Retention;
import flare.model.WriteCondition;
import flare.model.lifecycle.LifecycleRule;
import flare.model.lifecycle.LifecycleRules;
import flare.model.lifecycle.Lifecycles;
import flare.testing.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Invariant RP1: the same replicas, in any order and with repeats, give the same listing on every site. */
class ReplicaConvergenceTest {

    private static final int STEPS = 200;

    /** Lifecycle rules that give the bucket an age index, so that fsck checks the index too. */
    static final LifecycleRules LIFECYCLE = Lifecycles.of(List.of(new LifecycleRule(
            "rule",
            true,
            Lifecycles.prefix(""),
            Optional.of(Lifecycles.afterDays(1)),
            Optional.empty(),
            Optional.empty(),
            false,
            List.of())));

    /** Every state that a version has had on any site. Each can be delivered at any later time. */
    private final List<ObjectInfo> sent = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 40, 600_000})
    void sitesConvergeWhateverTheOrderOfArrival(int skewMillis, @TempDir Path directory) throws Exception {
        Random random = new Random(Seed.VALUE + skewMillis);
        try (ReplicationSite first = new ReplicationSite(directory, 1);
                ReplicationSite second = new ReplicationSite(directory, 2);
                ReplicationSite passive = new ReplicationSite(directory, 3)) {
            second.pass(Duration.ofMillis(skewMillis));
            sent.add(first.write(1));
            first.versioning(true);
            sent.add(first.write(2));
            List<ReplicationSite> sites = List.of(first.replicate(), second.replicate(), passive.replicate());
            first.accept(new Command.SetLifecycle(BUCKET, Optional.of(LIFECYCLE)));
            first.accept(new Command.IndexAges(BUCKET, 100, RulesFixture.TERM));
            Pager pager = new Pager(first);
            for (int step = 0; step < STEPS; step++) {
                // Equal log positions lead to equal times and equal numbers in the ids.
                first.index = second.index = Math.max(first.index, second.index);
                act(first, random);
                act(second, random);
                pager.readPage(1 + random.nextInt(6));
            }
            for (ReplicationSite site : sites) {
                Collections.shuffle(sent, random);
                for (int from = 0; from < sent.size(); from += 5) {
                    site.receive(sent.subList(from, Math.min(sent.size(), from + 5)));
                    pager.readPage(3);
                }
            }
            assertThat(first.versions())
                    .hasSameSizeAs(names(sent).stream().distinct().toList());
            assertThat(describe(first))
                    .as("seed %d", Seed.VALUE)
                    .isEqualTo(describe(second))
                    .isEqualTo(describe(passive));
        }
    }

    private void act(ReplicationSite site, Random random) throws Exception {
        ObjectKey key = ObjectKey.of(random.nextInt(8) == 0 ? "key" : "key" + random.nextInt(7));
        switch (random.nextInt(10)) {
            case 0, 1 -> sent.add(site.accept(site.write(key, 1 + sent.size(), Map.of(), Optional.empty())));
            case 2 -> {
                site.accept(Commands.deleteObject(BUCKET, key, WriteCondition.NONE));
                sent.add(site.versions().stream()
                        .filter(version -> version.key().equals(key))
                        .findFirst()
                        .orElseThrow());
            }
            case 3, 4, 5 -> amend(site, random);
            default -> site.receive(List.of(sent.get(random.nextInt(sent.size()))));
        }
    }

    private void amend(ReplicationSite site, Random random) throws Exception {
        List<ObjectInfo> objects = site.versions().stream()
                .filter(version -> !version.mark().deleteMarker())
                .limit(5)
                .toList();
        if (objects.isEmpty()) {
            return;
        }
        ObjectInfo version = objects.get(random.nextInt(objects.size()));
        Optional<VersionId> id = Optional.of(version.versionId());
        Instant until = version.extras()
                .lock()
                .retention()
                .map(Retention::until)
                .orElse(site.now())
                .plus(Duration.ofHours(1 + random.nextInt(9)));
        Command<ObjectInfo> change = switch (random.nextInt(4)) {
            case 0 ->
                new Command.SetRetention(
                        BUCKET, version.key(), id, Optional.of(new Retention(Mode.COMPLIANCE, until)), false);
            // Only the site that wrote a version changes its hold, because no other site can release that hold.
            case 1 ->
                version.isReplicated()
                        ? tag(version, random)
                        : new Command.SetLegalHold(BUCKET, version.key(), id, random.nextBoolean());
            default -> tag(version, random);
        };
        sent.add(site.accept(change));
    }

    private static Command<ObjectInfo> tag(ObjectInfo version, Random random) {
        return new Command.AmendVersion(
                BUCKET,
                version.key(),
                Optional.of(version.versionId()),
                Optional.of(Map.of("tag", "value" + random.nextInt(100))),
                Optional.empty());
    }

    static List<List<Object>> describe(ReplicationSite site) {
        return site.versions().stream()
                .map(version -> version.mark().deleteMarker() ? version : site.stat(version))
                .map(version -> List.<Object>of(
                        version.key(),
                        ReplicationSite.propertiesOf(version),
                        version.mark().latest(),
                        version.size(),
                        version.extras().tags()))
                .toList();
    }

    private static List<String> names(List<ObjectInfo> versions) {
        return versions.stream()
                .map(version -> version.key() + " " + version.versionId())
                .toList();
    }

    /** Lists a changing bucket repeatedly. Each listing must have every version that existed at its start, once. */
    static final class Pager {

        private final ReplicationSite site;
        private final List<String> listed = new ArrayList<>();
        private List<String> expected;
        private Query.VersionsMarker marker = Query.VersionsMarker.START;

        Pager(ReplicationSite site) {
            this.site = site;
            this.expected = names(site.versions());
        }

        void readPage(int limit) {
            Query.VersionPage page = site.page(marker, limit);
            listed.addAll(names(page.versions()));
            marker = page.next().orElse(Query.VersionsMarker.START);
            if (page.next().isEmpty()) {
                assertThat(listed)
                        .as("seed %d", Seed.VALUE)
                        .doesNotHaveDuplicates()
                        .containsSubsequence(expected);
                listed.clear();
                expected = names(site.versions());
            }
        }
    }
}
