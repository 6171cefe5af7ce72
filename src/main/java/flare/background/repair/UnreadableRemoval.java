package flare.background.repair;

import flare.background.repair.check.DiskFsck;
import flare.background.repair.check.DiskReport;
import flare.background.repair.check.RemovalReport;
import flare.background.repair.check.RestartCheck;
import flare.background.worker.BlockingMetadata;
import flare.metadata.Command;
import flare.metadata.HistoryQuery;
import flare.metadata.HistoryQuery.EarlierData;
import flare.metadata.Query;
import flare.metadata.Referent;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.NodeId;
import flare.model.UploadRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the objects that a {@link DiskFsck} finds damaged, and reports each of them. An object is removed only if every
 * node is present or declared lost, and a second check just before the removal still finds it unreadable (invariant I17).
 */
final class UnreadableRemoval implements Iterator<RemovalReport> {

    private static final Logger LOG = LoggerFactory.getLogger(UnreadableRemoval.class);
    private static final int BATCH_SIZE = 100;

    private final BlockingMetadata metadata;
    private final DiskFsck check;
    private final ReadabilityCheck readability;
    private final boolean confirmed;
    private final Deque<Referent> pending = new ArrayDeque<>();
    private boolean checking = true;
    private boolean finished;
    private @Nullable String error;

    UnreadableRemoval(BlockingMetadata metadata, DiskFsck check, ReadabilityCheck readability, boolean confirmed) {
        this.metadata = metadata;
        this.check = check;
        this.readability = readability;
        this.confirmed = confirmed;
    }

    @Override
    public boolean hasNext() {
        return !finished && error == null;
    }

    /** Blocks while it performs one step. */
    @Override
    public RemovalReport next() {
        if (!hasNext()) {
            throw new NoSuchElementException("The removal has ended");
        }
        List<RemovalReport.Item> items = List.of();
        try {
            if (!pending.isEmpty()) {
                items = handle(nextUnreadable());
            } else if (checking) {
                checking = check.step();
                requireNoneAbsent(check.absentNodes());
                // With the oldest first, a version never becomes current just before its own removal.
                check.damaged().stream()
                        .sorted(Comparator.comparingLong(
                                object -> object.content().version()))
                        .forEach(pending::add);
            } else {
                if (confirmed) {
                    // The alarm about the removed objects would otherwise last until the worker's backoff ends.
                    metadata.submit(new Command.ControlWorker(RestartCheck.NAME, Command.WorkerAction.START));
                }
                error = check.omission()
                        .map(reason -> "Unreadable objects may remain: " + reason + ". Run the command again")
                        .orElse(null);
                finished = error == null;
            }
        } catch (FlareException e) {
            error = String.valueOf(e.getMessage());
        }
        return new RemovalReport(finished, error, items);
    }

    private static void requireNoneAbsent(Collection<NodeId> absent) {
        if (!absent.isEmpty()) {
            throw new FlareException(
                    Fault.CONFLICT,
                    "Cannot tell which objects are unreadable, because the data nodes " + absent + " cannot be checked."
                            + " Start them, or run 'flare node lost --force ID' for each one that will not return");
        }
    }

    private List<Referent> nextUnreadable() {
        List<Referent> batch = Stream.generate(pending::remove)
                .limit(Math.min(BATCH_SIZE, pending.size()))
                .toList();
        ReadabilityCheck.Result result =
                readability.check(batch.stream().map(this::findData).toList());
        requireNoneAbsent(result.awaited());
        return batch.stream()
                .filter(object ->
                        result.unreadableVersions().contains(object.content().version()))
                .toList();
    }

    private EarlierData findData(Referent object) {
        long version = object.content().version();
        return new EarlierData(
                object.key().text(),
                version,
                object instanceof Referent.Part part
                        ? metadata.read(new HistoryQuery.FindPartData(part.upload(), part.number()))
                        : metadata.read(new HistoryQuery.FindVersionData(version)));
    }

    private List<RemovalReport.Item> handle(List<Referent> objects) {
        if (!confirmed) {
            return objects.stream()
                    .map(object -> new RemovalReport.Item(RemovalReport.UNREADABLE, DiskReport.Damaged.of(object)))
                    .toList();
        }
        List<CompletionStage<Boolean>> results =
                objects.stream().map(object -> metadata.start(discard(object))).toList();
        List<RemovalReport.Item> items = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            DiskReport.Damaged name = DiskReport.Damaged.of(objects.get(i));
            awaitOutcome(objects.get(i), results.get(i)).ifPresent(outcome -> {
                // The log keeps the names if the client disconnects.
                LOG.info(
                        "Removal of an unreadable object: {}, {}",
                        outcome,
                        name.toString().replaceAll("\\p{Cntrl}", "?"));
                items.add(new RemovalReport.Item(outcome, name));
            });
        }
        return items;
    }

    private static Command<Boolean> discard(Referent object) {
        Referent.Content content = object.content();
        return object instanceof Referent.Part part
                ? new Command.DiscardPart(
                        new UploadRef(content.bucket(), part.key(), part.upload()), part.number(), content.version())
                : new Command.DiscardVersion(content.bucket(), object.key(), content.version());
    }

    /** Returns empty if a client has removed or replaced the object first. */
    private Optional<String> awaitOutcome(Referent object, CompletionStage<Boolean> result) {
        try {
            return metadata.await(result)
                    ? Optional.of(isReverted(object) ? RemovalReport.REVERTED : RemovalReport.REMOVED)
                    : Optional.empty();
        } catch (FlareException e) {
            if (e.fault() == Fault.ACCESS_DENIED) {
                return Optional.of(RemovalReport.LOCKED);
            }
            error = String.valueOf(e.getMessage());
            return Optional.of(RemovalReport.FAILED);
        }
    }

    private boolean isReverted(Referent object) {
        if (!(object instanceof Referent.Version version) || !version.newest()) {
            return false;
        }
        try {
            var current = new Query.StatObject(object.content().bucket(), object.key(), Optional.empty());
            return metadata.read(current).version() < object.content().version();
        } catch (FlareException e) {
            if (e.fault() == Fault.NO_SUCH_KEY || e.fault() == Fault.NO_SUCH_BUCKET) {
                return false;
            }
            throw e;
        }
    }
}
