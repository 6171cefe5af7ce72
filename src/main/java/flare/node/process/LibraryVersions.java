package flare.node.process;

import flare.model.FlareException;
import flare.util.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the libraries that an embedding application has replaced with other versions, to explain linkage errors. */
public final class LibraryVersions {

    private static final int MAX_CAUSES = 20;
    private static final String JACKSON = "com.fasterxml.jackson.";

    /** The libraries that determine the format of stored files. */
    private static final List<String> STORAGE_PACKAGES = List.of("org.rocksdb.", "org.apache.ratis.");

    private final ClassLoader loader;

    public LibraryVersions() {
        this(LibraryVersions.class.getClassLoader());
    }

    LibraryVersions(ClassLoader loader) {
        this.loader = loader;
    }

    /** Returns a message that names the libraries, if the failure is a linkage error and some of them differ. */
    public Optional<String> explain(Throwable failure) {
        return FlareException.causes(failure)
                .limit(MAX_CAUSES)
                .filter(cause -> (cause instanceof LinkageError && !(cause instanceof UnsatisfiedLinkError))
                        || cause instanceof ClassNotFoundException
                        || cause instanceof NoSuchMethodException)
                .findFirst()
                .flatMap(error -> {
                    String mentioned = error.toString().replace('/', '.');
                    return describe(name -> mentioned.contains(packageOf(name)))
                            .or(this::describeAll)
                            .map(libraries ->
                                    "A library appears to be incompatible with Flare (" + error + "). " + libraries);
                });
    }

    /** Treats Jackson's jars as one package, because an error in one of them is often caused by the version of another. */
    private static String packageOf(String className) {
        return className.startsWith(JACKSON) ? JACKSON : className.substring(0, className.lastIndexOf('.') + 1);
    }

    /**
     * Throws a {@link LinkageError} if the application's Jackson jars do not work. The start does not need them, so the error
     * would otherwise wait for a later request.
     */
    public void verifyJackson() {
        if (describe(name -> name.startsWith(JACKSON)).isPresent()) {
            Json.bytes(Map.of("key", "value"));
        }
    }

    public Optional<String> describeStorageLibraries() {
        return describe(name -> STORAGE_PACKAGES.stream().anyMatch(name::startsWith));
    }

    public Optional<String> describeAll() {
        return describe(name -> true);
    }

    private Optional<String> describe(Predicate<String> className) {
        Properties expected = readExpected();
        List<String> differences = expected.stringPropertyNames().stream()
                .filter(className)
                .sorted()
                .flatMap(name -> compare(name, expected.getProperty(name)).stream())
                .toList();
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of("Flare was built with " + String.join("; ", differences)
                        + ". Select Flare's version in your build (docs/embedding.md).");
    }

    private Optional<String> compare(String className, String coordinates) {
        URL found = loader.getResource(className.replace('.', '/') + ".class");
        if (found == null) {
            return Optional.of(coordinates + ", which is not on the class path");
        }
        String expected = coordinates.substring(coordinates.indexOf(':') + 1).replace(':', '-');
        // Only the first word must match, because the rest can name a variant, such as the version of Scala.
        // If the application has merged all libraries into one jar, their versions are unknown.
        Matcher jar = Pattern.compile("/(" + expected.split("-", 2)[0] + "-[^/]*)\\.jar!/[^!]*$")
                .matcher(found.toString());
        return jar.find() && !(jar.group(1) + "-").startsWith(expected + "-")
                ? Optional.of(coordinates + ", but the class path has " + jar.group(1) + ".jar")
                : Optional.empty();
    }

    private static Properties readExpected() {
        Properties expected = new Properties();
        try (InputStream in = LibraryVersions.class.getResourceAsStream("/flare/libraries.properties")) {
            // The file can be missing when Flare is run from an IDE that does not process Maven resources.
            if (in != null) {
                expected.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return expected;
    }
}
