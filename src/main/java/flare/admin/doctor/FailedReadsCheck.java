package flare.admin.doctor;

import flare.model.ChunkId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports data that a download could not read, until that data is readable or deleted. */
public final class FailedReadsCheck {

    /** The name of the finding. It differs from the name of the check, under which the doctor reports an incomplete check. */
    static final String UNREADABLE = "unreadable data";

    private FailedReadsCheck() {}

    public static Check create(Supplier<CompletionStage<Optional<ChunkId>>> findUnreadable) {
        return Check.of("failed downloads", () -> run(findUnreadable));
    }

    private static CompletionStage<List<Finding>> run(Supplier<CompletionStage<Optional<ChunkId>>> findUnreadable) {
        return findUnreadable
                .get()
                .thenApply(found -> found.stream()
                        .map(
                                chunk -> Finding.fail(
                                        UNREADABLE,
                                        "chunk " + chunk,
                                        "a download failed, and there is still no good copy",
                                        "Run 'flare fsck --disks' and 'flare scrub start' to find all damage (docs/troubleshooting.md)"))
                        .toList());
    }
}
