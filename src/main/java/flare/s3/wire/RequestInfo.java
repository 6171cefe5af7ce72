package flare.s3.wire;

import flare.http.Headers;
import flare.s3.route.Operation;
import java.util.Optional;

/**
 * A request as its error document repeats it.
 *
 * @param id of the request
 * @param host of the process that answers
 * @param target as it was sent
 * @param operation empty where it was refused before that was known
 */
public record RequestInfo(
        String id, String host, String method, String target, Headers headers, Optional<Operation> operation) {

    String path() {
        int mark = target.indexOf('?');
        return mark < 0 ? target : target.substring(0, mark);
    }
}
