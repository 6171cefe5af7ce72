package flare.s3;

import flare.auth.iam.Principal;
import flare.config.MinioBehavior;
import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.authz.Authorization;
import flare.s3.authz.RequestPermissions;
import flare.s3.route.Operation;

/** Hides missing keys and delete markers from callers who may not list the bucket. */
final class ExistenceErrors {

    private ExistenceErrors() {}

    static FlareException hide(
            FlareException error,
            Operation operation,
            Principal principal,
            RequestPermissions rights,
            MinioBehavior minio) {
        boolean revealsExistence = error.fault() == Fault.NO_SUCH_KEY || error.fault() == Fault.NO_SUCH_VERSION;
        if (revealsExistence && !rights.mayList() && !minio.has(MinioBehavior.Rule.VISIBLE_MISSING_KEYS)) {
            return Authorization.deniedForMissingKey(principal, operation.name());
        }
        // For a copy, the response headers describe the target, so do not report the source's delete marker.
        return operation.route().rule().copies() && error.deleteMarker().isPresent()
                ? new FlareException(error.fault(), String.valueOf(error.getMessage()), error)
                : error;
    }
}
