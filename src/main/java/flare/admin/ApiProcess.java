package flare.admin;

import flare.model.FlareException;
import java.time.Clock;

/** The services behind the admin API of a running API process. Their results fail with {@link FlareException}. */
public record ApiProcess(
        MetadataReader reader,
        ClusterStatus status,
        ClusterNodes nodes,
        BackgroundWork work,
        Locations locations,
        UserAdministration users,
        BucketDocuments buckets,
        KeyAdministration keys) {

    public RaftAdministration raft() {
        return new RaftAdministration(reader.metadata());
    }

    public SettingsAdministration settings() {
        return new SettingsAdministration(reader);
    }

    public MetadataAdministration metadata() {
        return new MetadataAdministration(reader, Clock.systemUTC());
    }

    public SpaceAdministration space() {
        return new SpaceAdministration(reader, nodes);
    }

    public OpenUploads uploads() {
        return new OpenUploads(reader.metadata(), Clock.systemUTC());
    }
}
