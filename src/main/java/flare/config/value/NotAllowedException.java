package flare.config.value;

/** Thrown by a settings record for an invalid value. {@code RecordBinder} adds the value as it was written. */
public final class NotAllowedException extends IllegalArgumentException {

    private final String key;
    private final String allowed;

    /**
     * @param key the HOCON key, relative to the record
     * @param allowed a phrase that follows "expected", such as {@code at least 1}
     */
    public NotAllowedException(String key, String allowed) {
        super(key + " is not allowed: expected " + allowed);
        this.key = key;
        this.allowed = allowed;
    }

    public String key() {
        return key;
    }

    public String allowed() {
        return allowed;
    }
}
