package flare.telemetry.audit;

/** The fields of an audit line, in the order of output. Their names are a released interface (docs/audit-log.md). */
public enum AuditField {
    TIME("time"),
    API("api"),
    OPERATION("operation"),
    REQUEST("request"),
    PARENT("parent"),
    REMOTE("remote"),
    IDENTITY("identity"),
    USER("user"),
    ACCESS_KEY("accessKey"),
    KEY_OWNER("keyOwner"),
    PARENT_ACCESS_KEY("parentAccessKey"),
    SESSION_NAME("sessionName"),
    PROVIDER("provider"),
    SUBJECT("subject"),
    ISSUED_ACCESS_KEY("issuedAccessKey"),
    ISSUED_SESSION_NAME("issuedSessionName"),
    METHOD("method"),
    HOST("host"),
    PATH("path"),
    QUERY("query"),
    BUCKET("bucket"),
    KEY("key"),
    VERSION_ID("versionId"),
    UPLOAD_ID("uploadId"),
    COPY_SOURCE("copySource"),
    OBJECTS("objects"),
    RULE("rule"),
    STATUS("status"),
    ERROR("error"),
    ABORTED("aborted"),
    BYTES_IN("bytesIn"),
    BYTES_OUT("bytesOut"),
    MILLIS("millis"),
    USER_AGENT("userAgent");

    final String jsonName;

    AuditField(String jsonName) {
        this.jsonName = jsonName;
    }
}
