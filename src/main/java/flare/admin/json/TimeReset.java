package flare.admin.json;

/** The JSON of {@code POST /admin/metadata/reset-time}: the log time before and after the reset, in ISO 8601. */
public record TimeReset(boolean changed, String before, String after) {}
