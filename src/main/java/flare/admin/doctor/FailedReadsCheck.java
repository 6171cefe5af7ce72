package flare.admin.doctor;

import flare.model.ChunkId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports data that a download could not read, until that data is readable or deleted. */
public final class FailedReadsCheck {

    /** Marks findings about lost data. If the check itself fails, the doctor reports that under another name. */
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
