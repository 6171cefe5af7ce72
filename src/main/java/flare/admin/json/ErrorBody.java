package flare.admin.json;

import flare.model.Fault;

/** The JSON of every error response. */
public record ErrorBody(String error) {

    public static int statusOf(Fault fault) {
        return switch (fault) {
            case NO_SUCH_NODE,
                    NO_SUCH_CONFIGURATION,
                    NO_SUCH_BUCKET,
                    NO_SUCH_KEY,
                    NO_SUCH_VERSION,
                    NO_SUCH_UPLOAD,
                    NO_SUCH_USER,
                    NO_SUCH_ACCESS_KEY,
                    NO_SUCH_USER_POLICY,
                    NO_SUCH_POLICY,
                    NO_SUCH_TARGET,
                    NO_SUCH_KMS_KEY,
                    NO_SUCH_GROUP -> 404;
            case CONFLICT,
                    BUCKET_NOT_READY,
                    IN_USE,
                    USER_ALREADY_EXISTS,
                    ACCESS_KEY_ALREADY_EXISTS,
                    KMS_KEY_EXISTS,
                    KMS_KEY_DISABLED,
                    LIMIT_EXCEEDED -> 409;
            case ACCESS_DENIED -> 403;
            case METHOD_NOT_ALLOWED -> 405;
            case CURSOR_EXPIRED -> 410;
            case PRECONDITION_FAILED -> 412;
            case INVALID_ARGUMENT,
                    INVALID_REQUEST,
                    INVALID_BUCKET_NAME,
                    INVALID_URI,
                    KEY_TOO_LONG,
                    MALFORMED_ACCESS_POLICY -> 400;
            case NOT_IMPLEMENTED -> 501;
            case SLOW_DOWN, UNAVAILABLE -> 503;
            default -> 500;
        };
    }
}
