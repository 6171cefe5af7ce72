package flare.admin.json;

/** The JSON of {@code POST /admin/metadata/reset-time}: the metadata's time before and after, in ISO 8601. */
public record TimeReset(boolean changed, String before, String after) {}
