package flare.config;

import flare.config.value.NotAllowedException;
import flare.model.layout.CodingChoice;

/** The initial erasure coding settings of a new cluster. After they are applied, the metadata holds them. */
public record CodingSettings(String coding, Domain failureDomain) {

    public enum Domain {
        AUTO,
        DISK,
        ZONE
    }

    public CodingSettings {
        try {
            CodingChoice.parse(coding);
        } catch (IllegalArgumentException invalid) {
            throw new NotAllowedException("coding", CodingChoice.ALLOWED);
        }
    }

    public CodingChoice choice() {
        return CodingChoice.parse(coding);
    }
}
