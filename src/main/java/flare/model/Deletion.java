package flare.model;

import java.util.Objects;
import java.util.Optional;

/**
 * The result of a delete.
 *
 * @param removed true if a version or delete marker was removed, or if a new delete marker hides an existing object
 * @param versionId the id of the new delete marker, or the version id that the request named
 * @param deleteMarker true if {@code versionId} refers to a delete marker
 */
public record Deletion(boolean removed, Optional<VersionId> versionId, boolean deleteMarker) {

    public Deletion {
        Objects.requireNonNull(versionId);
    }
}
