package flare.s3.wire;

import flare.model.BucketName;
import flare.model.Fault;
import flare.model.FlareException;
import flare.telemetry.LogMarkers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What becomes of a failure: what its client may know of it, and what the log does. */
public final class S3Errors {

    private static final Logger LOG = LoggerFactory.getLogger(S3Errors.class);

    private S3Errors() {}

    /** The refusal within what stages put around it; INTERNAL for what nobody foresaw. */
    public static FlareException of(Throwable failure) {
        Throwable cause = FlareException.unwrap(failure);
        return cause instanceof FlareException refusal
                ? refusal
                : new FlareException(Fault.INTERNAL, "unforeseen: " + cause, cause);
    }

    public static FlareException noSuchBucket(BucketName name) {
        return new FlareException(Fault.NO_SUCH_BUCKET, "there is no bucket " + name).with("BucketName", name);
    }

    /** Returns the message of an error response. A missing bucket is reported in S3's words, which clients compare. */
    public static String message(FlareException refusal) {
        if (refusal.fault() == Fault.NO_SUCH_BUCKET) {
            return "The specified bucket does not exist";
        }
        return refusal.clientMessage();
    }

    public static void log(String requestId, FlareException refusal) {
        switch (refusal.fault()) {
            case INTERNAL, DATA_DAMAGED, NO_SUCH_NODE -> LOG.error("Request {} failed", requestId, refusal);
            // Who sent it may see no more than a client's "403". The id is last: what differs in its beginning is no
            // repetition.
            case SIGNATURE_MISMATCH ->
                LOG.warn(LogMarkers.REPEATING, "Wrong signature: {} (request {})", refusal.getMessage(), requestId);
            case UNAVAILABLE -> LOG.warn("Request {}: {}", requestId, withCause(refusal));
            default -> {
                if (refusal.isHiddenFromClients()) {
                    LOG.warn(LogMarkers.REPEATING, "Request rejected: {} (request {})", withCause(refusal), requestId);
                } else {
                    LOG.debug("Request {} refused: {}", requestId, refusal.getMessage());
                }
            }
        }
    }

    private static String withCause(FlareException refusal) {
        String message = String.valueOf(refusal.getMessage());
        String cause = FlareException.rootMessage(refusal);
        return message.contains(cause) ? message : message + ": " + cause;
    }
}
