package flare.config.value;

/** Thrown by a settings record for an invalid value. {@code RecordBinder} turns it into a message for the user. */
public final class NotAllowedException extends IllegalArgumentException {

    private final String key;
    private final String allowed;

    /**
     * @param key the HOCON key, relative to the record
     * @param allowed a phrase that follows "expected", such as {@code at least 1}
     */
    public NotAllowedException(String key, Object value, String allowed) {
        super(key + " = " + value + " is not allowed: expected " + allowed);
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
