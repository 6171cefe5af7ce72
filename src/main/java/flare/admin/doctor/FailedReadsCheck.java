package flare.admin.doctor;

import flare.model.ChunkId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Reports data that a download could not read, until that data is readable or deleted. */
public final class FailedReadsCheck implements Check {

    /** The name of the finding. It differs from {@link #name}, under which the doctor reports an incomplete check. */
    static final String UNREADABLE = "unreadable data";

    private final Supplier<CompletionStage<Optional<ChunkId>>> findUnreadable;

    public FailedReadsCheck(Supplier<CompletionStage<Optional<ChunkId>>> findUnreadable) {
        this.findUnreadable = findUnreadable;
    }

    @Override
    public String name() {
        return "failed downloads";
    }

    @Override
    public CompletionStage<List<Finding>> run() {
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
