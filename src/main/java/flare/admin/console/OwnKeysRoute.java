package flare.admin.console;

import flare.admin.identity.OwnKeys;
import flare.admin.json.user.NewKey;
import flare.auth.iam.Principal;
import flare.util.Json;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /console/keys} lists, creates and removes the access keys of the user who is logged in. */
record OwnKeysRoute(OwnKeys keys) {

    private static final String PATH = "keys";

    static boolean handles(String path) {
        return path.equals(PATH) || path.startsWith(PATH + "/");
    }

    CompletionStage<HttpResponse> handle(ConsoleRequest request, Principal caller, byte[] body) {
        CompletionStage<?> result =
                request.path().equals(PATH) ? allKeys(request, caller, body) : oneKey(request, caller);
        return result.thenApply(value -> ConsoleResponses.json(200, value));
    }

    private CompletionStage<?> allKeys(ConsoleRequest request, Principal caller, byte[] body) {
        return switch (request.method()) {
            case "GET", "HEAD" -> keys.list(caller, request.origin());
            case "POST" ->
                keys.add(caller, request.origin(), parse(body)).thenApply(key -> key.recordIn(request.audit()));
            default ->
                throw ConsoleException.methodNotAllowed("GET, HEAD, POST", "This path supports only GET and POST");
        };
    }

    private CompletionStage<?> oneKey(ConsoleRequest request, Principal caller) {
        String accessKey = decode(request.path().substring(PATH.length() + 1));
        return switch (request.method()) {
            case "GET", "HEAD" -> keys.show(caller, request.origin(), accessKey);
            case "DELETE" -> keys.remove(caller, request.origin(), accessKey);
            default ->
                throw ConsoleException.methodNotAllowed("GET, HEAD, DELETE", "This path supports only GET and DELETE");
        };
    }

    private static String decode(String segment) {
        try {
            return URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new ConsoleException(400, "The access key in the path has an invalid percent escape");
        }
    }

    private static NewKey parse(byte[] body) {
        try {
            return Json.readStrictly(body, NewKey.class);
        } catch (IOException e) {
            // The parser's message is dropped because it might quote a secret key.
            throw new ConsoleException(
                    400,
                    "The request body must be a JSON object with only these optional string fields: accessKey, secretKey, name, expires, limit");
        }
    }
}
