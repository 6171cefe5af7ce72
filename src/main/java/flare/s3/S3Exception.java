package flare.s3;

import flare.model.Fault;
import flare.model.FlareException;
import flare.s3.wire.ErrorMapping;
import flare.s3.wire.S3Errors;

/** An S3 error returned to a {@link LocalClient}. It is already logged, and its message is safe to show to clients. */
public final class S3Exception extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Fault fault;

    S3Exception(FlareException error) {
        super(S3Errors.message(error), null, false, false);
        this.fault = error.fault();
    }

    public Fault fault() {
        return fault;
    }

    public int status() {
        return ErrorMapping.of(fault).status();
    }
}
