package flare.sync.copy;

import static org.assertj.core.api.Assertions.assertThat;

import flare.sync.client.RetryPolicy;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Compares an imported key with a source that serves the key, but does not list it. */
class UnlistedKeyTest {
    private static final Version FIRST = version("version-id-number-1", Version.Kind.OBJECT);
    private static final Version SECOND = version("version-id-number-2", Version.Kind.OBJECT);
    private static final Version MARKER = version("version-id-number-3", Version.Kind.DELETE_MARKER);

    @Test
    void reportsANewerVersionOrDeleteMarker() {
        assertThat(compare(List.of(FIRST, SECOND), List.of(FIRST))).containsExactly(Finding.Kind.NOT_COPYABLE);
        assertThat(compare(List.of(FIRST, MARKER), List.of(FIRST))).containsExactly(Finding.Kind.NOT_COPYABLE);
    }

    @Test
    void acceptsAnUnchangedKey() {
        assertThat(compare(List.of(FIRST, SECOND), List.of(FIRST, SECOND))).isEmpty();
        assertThat(compare(List.of(FIRST, MARKER), List.of(FIRST, MARKER))).isEmpty();
    }

    @Test
    void keepsACurrentVersionWhoseIdWasHashed() {
        Version shortId = version("1", Version.Kind.OBJECT);
        assertThat(compare(List.of(shortId), List.of(shortId))).isEmpty();
        assertThat(compare(List.of(), List.of(shortId))).containsExactly(Finding.Kind.STALE);
    }

    private static Version version(String id, Version.Kind kind) {
        return new Version(id, kind, 0, "", 0, null, Version.NOT_A_REPLICA);
    }

    private static List<Finding.Kind> compare(List<Version> atSource, List<Version> imported) {
        List<Version> replicas = imported.stream()
                .map(version -> new Version(version.replicaId(), version.kind(), 0, "", 0, null, 0))
                .toList();
        KeyPlan plan = KeyPlan.of(
                new KeyVersions("k", List.of()), new KeyVersions("k", replicas), KeyPlan.Depth.LISTING, Instant.EPOCH);
        Sink unused = (Sink) Proxy.newProxyInstance(
                Sink.class.getClassLoader(), new Class<?>[] {Sink.class}, (proxy, method, arguments) -> {
                    throw new AssertionError("A comparison must not call " + method.getName());
                });
        Mirror.Limits limits = new Mirror.Limits(1, new RateLimit(Long.MAX_VALUE), RetryPolicy.DEFAULT);
        Findings findings = new Findings(new CopyOnWriteArrayList<>());
        new Mirror(
                        new HidingSource(atSource),
                        unused,
                        limits,
                        new Mirror.FailurePolicy(false, failure -> false),
                        Clock.systemUTC())
                .run(List.of(plan).iterator(), Mirror.Mode.COMPARE, findings);
        return findings.kinds();
    }

    private record Findings(List<Finding.Kind> kinds) implements Mirror.Listener {
        @Override
        public void transferred(long bytes) {}

        @Override
        public void written(Step step) {}

        @Override
        public void found(Finding finding) {
            kinds.add(finding.kind());
        }
    }

    private record HidingSource(List<Version> oldestFirst) implements Source {
        @Override
        public Content inspect(String key, Version version) {
            return open(key, version);
        }

        @Override
        public Iterator<KeyVersions> list() {
            return Collections.emptyIterator();
        }

        @Override
        public Content open(String key, Version version) {
            throw new UnsupportedOperationException();
        }

        @Override
        public TagsAndLock readTagsAndLock(String key, Version version) {
            return TagsAndLock.NONE;
        }

        @Override
        public Optional<Version> find(String key, String versionId) {
            return oldestFirst.stream()
                    .filter(version -> version.id().equals(versionId))
                    .findFirst();
        }

        @Override
        public Optional<Version> findCurrent(String key) {
            return oldestFirst.stream().reduce((older, newer) -> newer);
        }
    }
}
