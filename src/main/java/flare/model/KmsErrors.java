package flare.model;

/** The errors of requests that use named encryption keys. */
public final class KmsErrors {

    private KmsErrors() {}

    public static FlareException notFound(String name) {
        return new FlareException(
                Fault.NO_SUCH_KMS_KEY,
                "The KMS key '" + name + "' does not exist. Create it with 'flare encryption key create'");
    }

    public static FlareException disabled(String name) {
        return new FlareException(
                Fault.KMS_KEY_DISABLED,
                "The KMS key '" + name + "' is disabled. Enable it with 'flare encryption key enable'");
    }
}
