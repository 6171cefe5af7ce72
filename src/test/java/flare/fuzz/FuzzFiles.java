package flare.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Commands for bin/fuzz: {@code list [GROUP|TARGET]}, {@code unpack TARGET DIRECTORY},
 * {@code pack TARGET DIRECTORY FOLDER} and {@code try TARGET FILE}.
 */
public final class FuzzFiles {

    private FuzzFiles() {}

    public static void main(String[] arguments) throws IOException {
        switch (arguments[0]) {
            case "list" ->
                (arguments.length > 1 ? Fuzz.select(arguments[1]) : Fuzz.targets())
                        .forEach(target -> System.out.println(target.name()));
            case "unpack" -> Corpus.unpack(Fuzz.target(arguments[1]), Path.of(arguments[2]));
            case "pack" -> {
                Target target = Fuzz.target(arguments[1]);
                Corpus.pack(Path.of(arguments[2]), Path.of(arguments[3]).resolve(Corpus.fileName(target)));
            }
            case "try" -> Fuzz.one(Fuzz.target(arguments[1]), Files.readAllBytes(Path.of(arguments[2])));
            default -> throw new IllegalArgumentException(arguments[0]);
        }
    }
}
