package flare.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LibraryVersionsTest {

    private static final Map<String, String> REPLACED = Map.of(
            "org/rocksdb/RocksDB.class",
            "rocksdbjni-7.9.2",
            "org/apache/pekko/actor/Actor.class",
            "pekko-actor_3-1.0.0",
            "com/fasterxml/jackson/annotation/JsonInclude.class",
            "jackson-annotations-2.18.0",
            "org/slf4j/Logger.class",
            "application-with-dependencies");

    private final LibraryVersions replaced = new LibraryVersions(new ClassLoader() {
        @Override
        public @Nullable URL getResource(String name) {
            try {
                return REPLACED.containsKey(name)
                        ? URI.create("jar:file:/lib/" + REPLACED.get(name) + ".jar!/" + name)
                                .toURL()
                        : name.contains("hash4j") ? null : super.getResource(name);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    });

    @Test
    void findsNoDifferenceInThisBuild() {
        assertThat(new LibraryVersions().describeAll()).isEmpty();
    }

    @Test
    void namesOnlyTheLibraryThatTheErrorMentions() {
        Throwable failure = new IOException("Cannot open the Raft log", new NoClassDefFoundError("org/rocksdb/Option"));
        assertThat(replaced.explain(failure).orElseThrow())
                .contains("org.rocksdb:rocksdbjni:", "has rocksdbjni-7.9.2.jar")
                .doesNotContain("pekko", "Raft");
    }

    @Test
    void namesAnyJacksonJarForAnErrorInAnother() {
        Throwable failure = new NoClassDefFoundError("com/fasterxml/jackson/databind/ObjectMapper");
        assertThat(replaced.explain(failure).orElseThrow())
                .contains("jackson-annotations-2.18.0.jar")
                .doesNotContain("pekko");
    }

    @Test
    void namesAllDifferencesIfTheErrorMentionsNone() {
        assertThat(replaced.explain(new NoSuchFieldError("LIMIT")).orElseThrow())
                .contains("rocksdbjni-7.9.2.jar", "pekko-actor_3-1.0.0.jar", "hash4j", "not on the class path")
                .doesNotContain("slf4j");
    }

    @Test
    void doesNotBlameLibrariesForOtherFailures() {
        assertThat(replaced.explain(new IOException("The port is in use"))).isEmpty();
        assertThat(replaced.explain(new UnsatisfiedLinkError("The directory is mounted with noexec")))
                .isEmpty();
    }
}
