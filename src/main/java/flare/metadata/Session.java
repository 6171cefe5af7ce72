package flare.metadata;

import flare.model.BlobId;
import flare.model.layout.ChunkRecord;
import java.util.List;

/**
 * An API process's registration in the state machine. The process renews the session every few seconds and reports two
 * values. The <em>write mark</em> is the lowest sequence number (the counter in the blob id) of any blob that is still
 * being written. The <em>read mark</em> is the lowest log index that a read in flight may depend on. When a session
 * ends, the process opens a new one with a new id.
 *
 * <p>Thread-safe. Every method fails with UNAVAILABLE while no session is live.
 */
public interface Session {

    /** Returns the session id, which combines the cluster epoch with the log index at which the session was opened. */
    long id();

    /** Returns a new blob id, which is in flight until it is passed to {@link #settle} or {@link #abandon}. */
    BlobId newBlob();

    /** Marks a blob as no longer in flight. Call this if it was committed, or if none of its data was sent. */
    void settle(BlobId blob);

    /**
     * Reports that a blob will never be committed. The next session renewal marks the copies in {@code chunks} FREED,
     * and the blob stays in flight until that renewal is applied. The orphan sweep finds any copies that are not
     * listed.
     */
    void abandon(BlobId blob, List<ChunkRecord> chunks);

    /**
     * Reports copies that may exist on nodes but were left out when the blob was committed. The next session renewal
     * marks them FREED unless repair has started to use them. Call this only after the writes of these copies have
     * ended. Otherwise a copy could appear later and remain on disk until the orphan sweep finds it.
     */
    void reportUnusedCopies(BlobId blob, List<ChunkRecord> chunks);

    /** Registers a read before its first query. Copies freed from now on are kept until the pin is closed (I13). */
    Pin pin();

    /** Keeps the data of a read in flight from being deleted. Closing it more than once has no effect. */
    interface Pin extends AutoCloseable {

        /** Returns the id of the session that holds the pin. {@link Query.OpenObject} checks that it is still live. */
        long session();

        @Override
        void close();
    }
}
