package flare.config;

/** Reports an unknown setting or an invalid value. The message names the key, the value and what was expected. */
public final class InvalidSettingException extends RuntimeException {

    public InvalidSettingException(String message) {
        super(message);
    }
}
