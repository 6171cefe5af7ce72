package flare.metadata.raft;

import flare.metadata.files.CommitRecord;
import flare.metadata.files.MetaDirectory;
import flare.metadata.files.MetaDirectory.Identity;
import flare.util.DaemonThreads;
import flare.util.Poller;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one peer's {@link CommitRecord}s in the background. A write failure does not stop the peer. */
final class CommitRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(CommitRecorder.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final Identity identity;
    private final LocalDivision division;
    private final LocalGroup local;
    private final boolean isNew;
    private final Path inPeer;
    private final Path inDataDir;
    private final Set<Path> reported = new HashSet<>();
    private final Poller timer = new Poller();
    private volatile Map<String, Long> indexes = Map.of();

    CommitRecorder(MetaDirectory directory, Identity identity, LocalDivision division, LocalGroup local) {
        this.identity = identity;
        this.division = division;
        this.local = local;
        this.isNew = directory.unidentified();
        this.inPeer = CommitRecord.inPeer(directory.root());
        this.inDataDir = CommitRecord.inDataDir(local.dataDir(), identity);
    }

    /** Deletes the records of an earlier cluster, whose ids a founder reuses if {@code flare.raft.peers} is the same. */
    void forgetEarlierCluster() throws IOException {
        for (Path file : List.of(inPeer, inDataDir)) {
            if (isNew && CommitRecord.read(file).isPresent()) {
                Files.delete(file);
            }
        }
    }

    /** Loads the records. Throws if they show that this peer's log had entries after {@code last}. */
    void load(long last) throws IOException {
        if (!isNew) {
            CommitRecord.check(
                    identity,
                    last,
                    Stream.concat(CommitRecord.read(inDataDir).stream(), local.commitRecords().stream()));
            CommitRecord.read(inPeer)
                    .filter(found -> found.group().equals(identity.group()))
                    .ifPresent(found -> indexes = found.indexes());
        }
    }

    void start() {
        timer.repeat(PERIOD, PERIOD, this::write);
    }

    Optional<Long> indexOf(String peer) {
        return Optional.ofNullable(indexes.get(peer));
    }

    private void write() {
        Map<String, Long> known = new HashMap<>(indexes);
        division.find().stream()
                .flatMap(peer -> peer.getCommitInfos().stream())
                .filter(info -> info.getCommitIndex() > 0)
                .forEach(
                        info -> known.merge(info.getServer().getId().toStringUtf8(), info.getCommitIndex(), Math::max));
        // A peer that has always been alone may be restored from a copy of its directory.
        if (known.size() < 2 || known.equals(indexes)) {
            return;
        }
        for (Path file : List.of(inPeer, inDataDir)) {
            CommitRecord next = new CommitRecord(file, identity.group(), known);
            indexes = next.indexes();
            try {
                next.write();
            } catch (IOException e) {
                if (reported.add(file)) {
                    LOG.info(
                            "Cannot write {}, which helps to detect older copies of the metadata: {}",
                            file,
                            IoReason.of(e));
                }
            }
        }
    }

    /** Writes the records a last time, and waits a limited time for that. */
    void finish() {
        if (!timer.isShutdown()) {
            timer.execute(this::write);
        }
        stop();
        DaemonThreads.stop(timer, "A write of " + inPeer + " or " + inDataDir);
    }

    void stop() {
        timer.shutdown();
    }
}
