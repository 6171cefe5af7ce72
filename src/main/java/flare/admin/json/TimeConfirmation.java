package flare.admin.json;

/** The JSON of {@code POST /admin/metadata/confirm-time}: the downtime that now counts toward expiry. */
public record TimeConfirmation(long downtimeSeconds) {}
