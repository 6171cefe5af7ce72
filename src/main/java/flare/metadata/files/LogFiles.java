package flare.metadata.files;

import flare.metadata.PeerIds;
import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.state.ReplicatedState.Position;
import flare.util.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes Ratis files. Log segments are named {@code log_FIRST-LAST} or {@code log_inprogress_FIRST}. */
public final class LogFiles {

    /** A log segment file. {@code last} is the index of its last entry, or empty if the segment is still open. */
    record Segment(Path file, long first, OptionalLong last) {}

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    public static final String CONFIGURATION = "raft-meta.conf";

    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

    private LogFiles() {}

    /** Returns the index of the oldest remaining entry, or empty if there is no log. */
    public static OptionalLong firstIndex(Path directory) throws IOException {
        return segments(directory).stream().mapToLong(Segment::first).min();
    }

    static List<Segment> segments(Path directory) throws IOException {
        // A failed lookup must not make the log look empty.
        if (Files.notExists(directory)) {
            return List.of();
        }
        return DurableFiles.children(directory).stream()
                .flatMap(file -> segment(file).stream())
                .toList();
    }

    private static Optional<Segment> segment(Path file) {
        Matcher name = SEGMENT.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                name.group(1) == null
                        ? new Segment(
                                file, Long.parseLong(name.group(2)), OptionalLong.of(Long.parseLong(name.group(3))))
                        : new Segment(file, Long.parseLong(name.group(1)), OptionalLong.empty()));
    }

    /**
     * Returns the number of voters in the stored configuration, or empty if it cannot be read. During a membership
     * change, returns the larger of the old and the new number.
     */
    public static OptionalInt recordedVoters(Path directory) throws IOException {
        return configuration(directory)
                .map(conf -> OptionalInt.of(Math.max(conf.getPeersCount(), conf.getOldPeersCount())))
                .orElse(OptionalInt.empty());
    }

    /** Returns the sets of voters in a peer's stored configuration: two during a change, and none if it is unknown. */
    public static List<List<String>> recordedVoterSets(Path root) throws IOException {
        Optional<Identity> identity = MetaDirectory.readIdentity(root);
        return identity.isEmpty()
                ? List.of()
                : configuration(MetaDirectory.current(root, identity.get()))
                        .map(StoppedPeer::voters)
                        .orElse(List.of());
    }

    /** Returns all members of the stored configuration, or an empty list if it cannot be read. */
    public static List<RaftPeer> recordedPeers(Path directory) throws IOException {
        return configuration(directory).stream()
                .flatMap(conf -> Stream.concat(conf.getPeersList().stream(), conf.getListenersList().stream()))
                .map(ProtoUtils::toRaftPeer)
                .toList();
    }

    /**
     * Describes the loss of the stored configuration, if a snapshot has replaced the log that could restore it. Ratis
     * would then fall back to the initial members, so the founder of a group would elect itself as the sole voter. A
     * peer that joined as a local peer falls back to being a listener, which is safe.
     */
    static Optional<String> configurationLoss(Path directory, Identity peer) throws IOException {
        boolean lost = !PeerIds.isLocal(peer.peer())
                && recordedPeers(directory).isEmpty()
                && !Snapshots.newestFirst(directory.resolveSibling("sm")).isEmpty()
                && StoredConfiguration.findInLog(directory).isEmpty();
        return lost ? Optional.of(directory.resolve(CONFIGURATION) + " is missing or damaged") : Optional.empty();
    }

    /** Creates the Ratis files of a single-peer group whose log starts after the snapshot. No vote is recorded. */
    public static void begin(Path directory, Position snapshot, Identity peer, String address) throws IOException {
        LogEntryProto members = LogEntryProto.newBuilder()
                .setTerm(snapshot.term())
                .setIndex(snapshot.index())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addPeers(RaftPeerProto.newBuilder()
                                .setId(ByteString.copyFromUtf8(peer.peer()))
                                .setAddress(address)))
                .build();
        DurableFiles.replace(directory.resolve(CONFIGURATION), members.toByteArray());
        VoteFile.write(directory.resolve(VoteFile.NAME), snapshot.term());
    }

    private static Optional<RaftConfigurationProto> configuration(Path directory) throws IOException {
        return configurationEntry(directory).map(LogEntryProto::getConfigurationEntry);
    }

    static Optional<LogEntryProto> configurationEntry(Path directory) throws IOException {
        Path file = directory.resolve(CONFIGURATION);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)));
        } catch (InvalidProtocolBufferException e) {
            LOG.warn("Cannot parse {}", file, e);
            return Optional.empty();
        }
    }
}
