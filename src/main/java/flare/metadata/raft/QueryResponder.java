package flare.metadata.raft;

import flare.metadata.Query;
import flare.metadata.codec.QueryCodec;
import flare.metadata.ratis.RatisProperties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs linearizable queries for the {@link RemoteQueries} of other processes. */
final class QueryResponder {

    static final ByteString PREFIX = ByteString.copyFromUtf8("query 1 ");

    private static final Logger LOG = LoggerFactory.getLogger(QueryResponder.class);

    private final RatisNode node;
    private final boolean isStandalone;
    private final Executor readers = QueryThreads.start();

    QueryResponder(RatisNode node, boolean isStandalone) {
        this.node = node;
        this.isStandalone = isStandalone;
    }

    /** Returns an empty message after a failure, because an error would close the connection. */
    CompletableFuture<Message> respond(Message request) {
        if (isStandalone) {
            // The Raft port of a standalone server has no authentication, and results can contain secret keys.
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        byte[] query = request.getContent().substring(PREFIX.size()).toByteArray();
        return CompletableFuture.completedFuture(node)
                .thenCompose(RatisNode::confirm)
                .orTimeout(RatisProperties.REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(
                        confirmed -> Message.valueOf(ByteString.copyFrom(QueryCodec.respond(query, this::run))),
                        readers)
                .exceptionally(failure -> {
                    LOG.debug("Cannot run a query for another process", failure);
                    return Message.EMPTY;
                });
    }

    private Object run(Query<?> query) {
        return node.live().read(state -> {
            if (!(query instanceof Query.OpenObject open)) {
                return state.query(query);
            }
            // The caller has no session and thus no pin, so its download fails if the chunks are deleted meanwhile.
            long session = state.query(new Query.ListSessions()).live().stream()
                    .mapToLong(Query.SessionInfo::id)
                    .max()
                    .orElse(0);
            return state.query(new Query.OpenObject(open.bucket(), open.key(), open.version(), open.part(), session));
        });
    }
}
