package flare.model;

import java.util.Objects;

/**
 * A version's place among those of its key.
 *
 * @param id as clients name it
 * @param latest whether it is the key's newest
 * @param deleteMarker whether it says that the key is deleted; it has no bytes then
 * @param idVisible whether readers are told the id: that of a null version only if its bucket has versioning, or had
 * @param rulesRevision the number of its bucket's lifecycle rules, by which it may expire; 0: there are none
 */
public record VersionMark(VersionId id, boolean latest, boolean deleteMarker, boolean idVisible, long rulesRevision) {

    /** What a bucket that never had versioning has of each key. */
    public static final VersionMark ONLY = new VersionMark(VersionId.NULL, true, false);

    public VersionMark {
        Objects.requireNonNull(id);
    }

    public VersionMark(VersionId id, boolean latest, boolean deleteMarker) {
        this(id, latest, deleteMarker, !id.isNull(), 0);
    }
}
