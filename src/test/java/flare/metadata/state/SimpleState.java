package flare.metadata.state;

import flare.metadata.Query;
import flare.model.BucketId;
import java.io.IOException;

/** A base for test states that have no change logs, no cache and nothing to compact. */
public interface SimpleState extends ReplicatedState {

    @Override
    default boolean isLogged(BucketId bucket) {
        return false;
    }

    @Override
    default boolean recordsAuthors(BucketId bucket) {
        return false;
    }

    @Override
    default long lastChangeLogIndex() {
        return 0;
    }

    @Override
    default <R> R queryInMemory(Query<R> query) {
        return query(query);
    }

    @Override
    default long tableBytes() throws IOException {
        return 0;
    }

    @Override
    default long flushBytes(long limitBytes) throws IOException {
        return limitBytes;
    }

    @Override
    default void compact(long minGainBytes, long spareBytes) throws IOException {}
}
