package flare.admin.doctor;

import flare.util.io.Inodes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Reports the disks of this process that are running out of inodes. */
public final class InodeCheck {

    private static final String NAME = "inodes";

    private InodeCheck() {}

    /** @param executor an executor whose threads may block */
    public static Check create(Supplier<List<CheckedDirectory>> directories, Executor executor) {
        return Check.of(NAME, () -> run(directories, executor));
    }

    private static CompletionStage<List<Finding>> run(Supplier<List<CheckedDirectory>> directories, Executor executor) {
        return CompletableFuture.supplyAsync(
                () -> directories.get().stream()
                        .flatMap(checked ->
                                Inodes.of(checked.directory()).flatMap(inodes -> assess(checked, inodes)).stream())
                        .toList(),
                executor);
    }

    private static Optional<Finding> assess(CheckedDirectory checked, Inodes inodes) {
        long reserved = inodes.reserved(checked.reserve());
        if (inodes.free() > 2 * checked.reserve() * inodes.total()) {
            return Optional.empty();
        }
        String subject = checked.name() + " in " + checked.directory();
        String value = inodes.free() + " of " + inodes.total() + " inodes free";
        String remedy = "Uploads to this disk need more than " + reserved
                + " free inodes. Delete objects or other files, or add a disk that is formatted with more inodes";
        return Optional.of(
                inodes.free() > reserved
                        ? Finding.warn(NAME, subject, value, remedy)
                        : Finding.fail(NAME, subject, value, remedy));
    }
}
