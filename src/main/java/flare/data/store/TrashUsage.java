package flare.data.store;

public record TrashUsage(long files, long bytes) {}
