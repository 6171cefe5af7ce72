package flare.metadata.files;

import flare.metadata.files.LogFiles.Segment;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * The directory of a peer that is not running. Nothing in this class changes that directory.
 *
 * @param last the last entry in the log or a snapshot, whether it is committed or not
 * @param voters the voters in the latest configuration, which is two sets during a membership change
 * @param address the peer's address in that configuration, or empty if it is not a member
 * @param damage the reason why the peer's log cannot be trusted to be complete
 */
public record StoppedPeer(
        Path root,
        Identity identity,
        Position last,
        List<List<String>> voters,
        Optional<String> address,
        Optional<String> damage) {

    /** Orders positions as Raft orders logs in an election. */
    public static final Comparator<Position> LOG_ORDER =
            Comparator.comparingLong(Position::term).thenComparingLong(Position::index);

    /** Receives a log entry. {@code data} is empty for an entry without commands. */
    public interface EntryHandler {
        void accept(Position position, Optional<ByteBuffer> data) throws IOException;
    }

    private static final String GENERATION = "generation-";

    public StoppedPeer {
        voters = voters.stream().map(List::copyOf).toList();
    }

    /** Returns empty if the directory does not belong to a peer. Reads the whole log. */
    public static Optional<StoppedPeer> read(Path root) throws IOException {
        Optional<Identity> identity = MetaDirectory.readIdentity(root);
        return identity.isEmpty() ? Optional.empty() : Optional.of(read(root, identity.get()));
    }

    private static StoppedPeer read(Path root, Identity identity) throws IOException {
        Path current = MetaDirectory.current(root, identity);
        Position last = LogReader.snapshotPosition(current);
        long snapshotIndex = last.index();
        LogEntryProto members = LogFiles.configurationEntry(current).orElse(LogEntryProto.getDefaultInstance());
        Optional<String> damage = Files.exists(current.resolve("raft-meta"))
                ? LogFiles.configurationLoss(current, identity)
                : Optional.of(current.resolve("raft-meta") + " is missing");
        try {
            for (Segment segment : LogReader.segments(current)) {
                for (LogEntryProto entry : LogReader.entries(segment)) {
                    if (entry.getIndex() > last.index() + 1) {
                        damage = Optional.of("log entry " + (last.index() + 1) + " is missing or damaged");
                    }
                    if (entry.getIndex() > last.index() && entry.getTerm() >= last.term()) {
                        last = new Position(entry.getTerm(), entry.getIndex());
                    }
                    if (entry.hasConfigurationEntry() && entry.getIndex() >= members.getIndex()) {
                        members = entry;
                    }
                }
            }
            TornTail.check(current, snapshotIndex);
        } catch (IOException e) {
            damage = Optional.of(IoReason.of(e));
        }
        RaftConfigurationProto conf = members.getConfigurationEntry();
        return new StoppedPeer(root, identity, last, voters(conf), address(conf, identity.peer()), damage);
    }

    static List<List<String>> voters(RaftConfigurationProto conf) {
        return Stream.of(conf.getPeersList(), conf.getOldPeersList())
                .filter(peers -> !peers.isEmpty())
                .map(peers ->
                        peers.stream().map(peer -> peer.getId().toStringUtf8()).toList())
                .toList();
    }

    private static Optional<String> address(RaftConfigurationProto conf, String id) {
        return Stream.of(conf.getPeersList(), conf.getOldPeersList(), conf.getListenersList())
                .flatMap(List::stream)
                .filter(peer -> peer.getId().toStringUtf8().equals(id))
                .map(RaftPeerProto::getAddress)
                .findFirst();
    }

    /** Returns the directories that hold a copy of the state: the live state, and then the snapshots, newest first. */
    public List<Path> stateDirectories() throws IOException {
        Optional<Path> live = Optional.empty();
        if (Files.isDirectory(root.resolve("state"))) {
            try (Stream<Path> children = Files.list(root.resolve("state"))) {
                live = children.filter(child -> name(child).matches(GENERATION + "\\d{1,18}"))
                        .max(Comparator.comparingLong(
                                child -> Long.parseLong(name(child).substring(GENERATION.length()))));
            }
        }
        return Stream.concat(live.stream(), snapshotDirectories(MetaDirectory.current(root, identity)).stream())
                .toList();
    }

    /** Passes the entries after {@code applied} to the handler, up to the end of the log or the first missing entry. */
    public void replay(Position applied, EntryHandler handler) throws IOException {
        Position reached = applied;
        for (Segment segment : LogReader.segments(MetaDirectory.current(root, identity))) {
            if (segment.last().orElse(Long.MAX_VALUE) <= reached.index()) {
                continue;
            }
            for (LogEntryProto entry : LogReader.entries(segment)) {
                if (entry.getIndex() == reached.index() + 1 && entry.getTerm() >= reached.term()) {
                    reached = new Position(entry.getTerm(), entry.getIndex());
                    handler.accept(
                            reached,
                            entry.hasStateMachineLogEntry()
                                    ? Optional.of(entry.getStateMachineLogEntry()
                                            .getLogData()
                                            .asReadOnlyByteBuffer())
                                    : Optional.empty());
                }
            }
        }
    }

    /** Returns the data of the last log entry that has commands. */
    public Optional<ByteBuffer> lastData() throws IOException {
        List<Segment> segments = LogReader.segments(MetaDirectory.current(root, identity));
        for (int index = segments.size() - 1; index >= 0; index--) {
            Optional<ByteBuffer> data = LogReader.entries(segments.get(index)).stream()
                    .filter(LogEntryProto::hasStateMachineLogEntry)
                    .reduce((earlier, later) -> later)
                    .map(entry -> entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            if (data.isPresent()) {
                return data;
            }
        }
        return Optional.empty();
    }

    private static List<Path> snapshotDirectories(Path current) throws IOException {
        return Snapshots.newestFirst(current.resolveSibling("sm"));
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Returns true if the ids include a majority of each set of voters. */
    public static boolean isMajority(Collection<String> ids, List<List<String>> voterSets) {
        return voterSets.stream()
                .allMatch(voters -> 2 * voters.stream().filter(ids::contains).count() > voters.size());
    }
}
