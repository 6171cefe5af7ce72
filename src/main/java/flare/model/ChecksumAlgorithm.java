package flare.model;

/** The checksum algorithms of S3, each with the feature level that introduced it. */
public enum ChecksumAlgorithm {
    CRC32(1, 4),
    CRC32C(1, 4),
    CRC64NVME(1, 8),
    SHA1(1, 20),
    SHA256(1, 32),
    SHA512(4, 64),
    MD5(4, 16),
    XXHASH64(4, 8),
    XXHASH3(4, 8),
    XXHASH128(4, 16);

    private final int since;
    private final int bytes;

    ChecksumAlgorithm(int since, int bytes) {
        this.since = since;
        this.bytes = bytes;
    }

    /** Returns the feature level that introduced this algorithm. Older versions of Flare cannot read it. */
    public int since() {
        return since;
    }

    public int bytes() {
        return bytes;
    }

    /** Returns true if this algorithm is a CRC. An object's CRC can be computed from the CRCs of its parts. */
    public boolean isCrc() {
        return this == CRC32 || this == CRC32C || this == CRC64NVME;
    }
}
