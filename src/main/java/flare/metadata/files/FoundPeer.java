package flare.metadata.files;

import flare.metadata.files.MetaDirectory.Identity;
import flare.metadata.files.PeerRecord.Origin;
import flare.util.io.IoReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The contents of a metadata directory, which are read without locking or changing it.
 *
 * @param id the peer's id, or empty if the directory is unused or its identity is unreadable
 * @param members the address of each member of the last Raft configuration that the peer has applied
 * @param joining true if the peer has not been confirmed as a member yet
 * @param damage the reason why the peer cannot be started
 */
public record FoundPeer(
        Path directory,
        Optional<String> id,
        Optional<PeerRecord> peerRecord,
        Map<String, String> members,
        boolean joining,
        Optional<String> damage) {

    public FoundPeer {
        members = Map.copyOf(members);
    }

    public static FoundPeer in(Path directory) {
        Optional<Identity> identity = Optional.empty();
        Optional<PeerRecord> peerRecord = Optional.empty();
        Map<String, String> members = new HashMap<>();
        Optional<String> damage = Optional.empty();
        try {
            peerRecord = PeerRecord.read(directory);
            identity = MetaDirectory.readIdentity(directory);
            if (identity.isPresent()) {
                Path current = MetaDirectory.current(directory, identity.get());
                LogFiles.recordedPeers(current)
                        .forEach(peer -> members.put(peer.getId().toString(), peer.getAddress()));
                damage = LogFiles.configurationLoss(current, identity.get());
            } else if (hasLogOrState(directory)) {
                damage = Optional.of(directory.resolve(MetaDirectory.IDENTITY) + " is missing");
            }
        } catch (IOException e) {
            damage = Optional.of(IoReason.of(e));
        } catch (UncheckedIOException e) {
            damage = Optional.of(e.getMessage() == null ? e.toString() : e.getMessage());
        }
        return new FoundPeer(
                directory,
                identity.map(Identity::peer),
                peerRecord,
                members,
                Files.exists(directory.resolve(MetaDirectory.JOINING)),
                damage);
    }

    /**
     * Returns true if the directory has a log or a state. An interrupted first start has neither, because the identity
     * is written first.
     */
    private static boolean hasLogOrState(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(directory, 4)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(
                            name -> name.startsWith("log_") || name.startsWith("generation-") || name.equals("import"));
        }
    }

    /** Returns true if a new peer may be created in the directory. */
    public boolean isUnused() {
        return id.isEmpty() && damage.isEmpty();
    }

    /** Returns true if the peer never became a member. A missing configuration is no proof, because it may be lost. */
    public boolean neverJoined() {
        return damage.isEmpty()
                && (members.isEmpty()
                        ? joining
                        : id.filter(members::containsKey).isEmpty());
    }

    public Optional<Origin> origin() {
        return isUnused() ? Optional.empty() : peerRecord.flatMap(PeerRecord::origin);
    }

    /** Returns true if the peer was imported, and no server with {@code flare.disks} has started it. */
    public boolean isImported() {
        return peerRecord.filter(record -> record.port() == 0).isPresent();
    }
}
