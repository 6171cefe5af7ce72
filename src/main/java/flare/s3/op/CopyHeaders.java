package flare.s3.op;

import flare.model.Fault;
import flare.model.FlareException;
import flare.model.ObjectInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/**
 * The response headers of a copy that are known once its source has been checked. A copy starts again if its source is
 * replaced, but it must not contradict headers that have already been sent.
 */
final class CopyHeaders {

    private final CompletableFuture<Void> known = new CompletableFuture<>();
    private List<HttpHeader> headers = List.of();
    private boolean sent;

    /** Records the headers of an attempt to copy the source. Throws CONFLICT if other headers have been sent. */
    void set(ObjectInfo source, List<HttpHeader> others) {
        List<HttpHeader> all = new ArrayList<>(CopyHandler.sourceVersion(source));
        all.addAll(others);
        synchronized (this) {
            if (sent && !all.equals(headers)) {
                throw new FlareException(
                        Fault.CONFLICT, "The copy source " + source.key() + " changed during the copy. Try again");
            }
            headers = all;
        }
        known.complete(null);
    }

    /** Returns the headers as soon as they are known. They can no longer change afterward. */
    CompletionStage<List<HttpHeader>> send() {
        return known.thenApply(done -> {
            synchronized (this) {
                sent = true;
                return headers;
            }
        });
    }
}
