package flare.s3.wire;

import flare.http.Headers;
import flare.s3.route.Operation;
import java.util.Optional;

/**
 * Request details that may be included in an error response.
 *
 * @param id the request id
 * @param host the host id of this process
 * @param target the raw request target
 * @param operation empty if the request was rejected before routing
 */
public record RequestInfo(
        String id, String host, String method, String target, Headers headers, Optional<Operation> operation) {

    String path() {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }
}
