package flare.metadata.peer;

import flare.metadata.codec.EntryCodec;
import flare.metadata.files.FoundPeer;
import flare.metadata.files.PeerRecord.Origin;
import flare.metadata.files.RestoredGroup;
import flare.metadata.files.StoppedPeer;
import flare.metadata.recovery.Ownership;
import flare.util.io.IoReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects old metadata that was in use after a restore had replaced it, because the server saw no record of the restore.
 * Each version may then have acknowledged writes that the other lacks, so the operator must choose between them.
 */
final class DivergedMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(DivergedMetadata.class);

    private DivergedMetadata() {}

    /** Throws if a directory with the old metadata has log entries from after the restore. */
    static void reject(List<FoundPeer> found, Origin restored) throws IOException {
        long restoredMillis = RestoredGroup.restoredMillis(restored.group());
        List<Path> outdated = found.stream()
                .filter(peer -> Ownership.of(peer, Optional.of(restored)) == Ownership.OUTDATED)
                .map(FoundPeer::directory)
                .toList();
        if (restoredMillis != 0 && outdated.stream().anyMatch(directory -> lastUseMillis(directory) > restoredMillis)) {
            throw new IOException("The metadata was restored at " + Instant.ofEpochMilli(restoredMillis)
                    + ", but the old metadata in " + outdated
                    + " was in use after that, so each may have writes that the other lacks. Nothing was changed."
                    + " Choose one of them, as described under \"Old and restored metadata\" in docs/recovery.md.");
        }
    }

    /** Returns 0 if the time is unknown. Damage is expected here, because it is often the reason for the restore. */
    private static long lastUseMillis(Path directory) {
        try {
            Optional<StoppedPeer> peer = StoppedPeer.read(directory);
            Optional<ByteBuffer> data = peer.isPresent() ? peer.get().lastData() : Optional.empty();
            return data.isPresent() ? EntryCodec.decode(data.get()).time().stampMillis() : 0;
        } catch (IOException e) {
            LOG.warn("Cannot determine when the old metadata in {} was last used: {}", directory, IoReason.of(e));
            return 0;
        }
    }
}
