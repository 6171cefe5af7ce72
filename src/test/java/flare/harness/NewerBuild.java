package flare.harness;

import flare.metadata.FeatureLevel;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Simulates a future release. Patches some sources to add a command, a field, a document kind and a fault at a new
 * feature level, and compiles them into a directory that comes first on the class path.
 */
final class NewerBuild {

    static final int LEVEL = FeatureLevel.SUPPORTED + 1;

    private static final Path SOURCES = Path.of("src", "main", "java", "flare");

    /**
     * A source patch.
     *
     * @param text must occur exactly once in the file
     */
    private record Edit(String file, String text, String replacement) {}

    private static final List<Edit> EDITS = List.of(
            new Edit(
                    "metadata/FeatureLevel.java",
                    "int SUPPORTED = " + FeatureLevel.SUPPORTED + ";",
                    "int SUPPORTED = " + LEVEL + ";"),
            // A new command.
            new Edit(
                    "metadata/codec/BucketSpecs.java",
                    "Operation::getSetVersioning)",
                    "Operation::getSetVersioning).since(" + LEVEL + ")"),
            // A new field.
            new Edit(
                    "metadata/codec/ObjectSpecs.java",
                    "Operation::getAmendVersion)",
                    "Operation::getAmendVersion).since(amend -> amend.tags().isPresent() ? " + LEVEL + " : 1)"),
            // A new enum value. In this build, documents of the new kind are CORS rules.
            new Edit("model/BucketInfo.java", "OTHER(64 * 1024);", "OTHER(64 * 1024), NEWER(64 * 1024);"),
            new Edit(
                    "metadata/codec/BucketSpecs.java",
                    "set -> PolicyLevel.of(",
                    "set -> set.kind() == DocumentKind.NEWER ? " + LEVEL + " : PolicyLevel.of("),
            new Edit(
                    "s3/op/BucketConfigHandlers.java",
                    "DocumentKind.CORS,\n                request",
                    "DocumentKind.NEWER,\n                request"),
            // A new fault in a response.
            new Edit("model/Fault.java", "    INTERNAL;", "    INTERNAL, NEWER(" + LEVEL + ", BUCKET_NOT_EMPTY);"),
            new Edit("metadata/state/BucketCommands.java", "Fault.BUCKET_NOT_EMPTY", "Fault.NEWER"),
            new Edit(
                    "s3/wire/ErrorMapping.java",
                    "case DATA_DAMAGED,",
                    "case NEWER -> new S3Error(409, \"Newer\");\n            case DATA_DAMAGED,"));

    private NewerBuild() {}

    /** Builds the patched classes and returns the class path. */
    static String in(Path directory) throws IOException {
        Path sources = directory.resolve("sources");
        Path classes = Files.createDirectories(directory.resolve("classes"));
        List<Path> changed = new ArrayList<>();
        for (Path file : edited()) {
            Path copy = sources.resolve(SOURCES.relativize(file));
            Files.createDirectories(copy.getParent());
            changed.add(Files.writeString(copy, edit(SOURCES.relativize(file).toString(), Files.readString(file))));
        }
        String classPath = System.getProperty("java.class.path");
        compile(changed, classes, classPath);
        return classes + File.pathSeparator + classPath;
    }

    /**
     * Returns the files to compile. The compiler inlines the highest feature level into each class that refers to it.
     */
    private static List<Path> edited() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> isEdited(file) || read(file).contains("FeatureLevel.SUPPORTED"))
                    .toList();
        }
    }

    private static boolean isEdited(Path file) {
        return EDITS.stream().anyMatch(edit -> SOURCES.resolve(edit.file).equals(file));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String edit(String file, String source) {
        String edited = source;
        for (Edit edit : EDITS) {
            if (SOURCES.resolve(edit.file).equals(SOURCES.resolve(file))) {
                int at = edited.indexOf(edit.text);
                if (at < 0 || edited.indexOf(edit.text, at + 1) >= 0) {
                    throw new AssertionError("not found once in " + file + ": " + edit.text);
                }
                edited = edited.replace(edit.text, edit.replacement);
            }
        }
        return edited;
    }

    private static void compile(List<Path> sources, Path classes, String classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter reported = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options =
                    List.of("-proc:none", "-nowarn", "-parameters", "-d", classes.toString(), "-cp", classPath);
            boolean compiled = compiler.getTask(
                            reported, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!compiled) {
                throw new AssertionError("the newer build does not compile:\n" + reported);
            }
        }
    }
}
