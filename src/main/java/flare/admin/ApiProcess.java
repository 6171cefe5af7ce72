package flare.admin;

import flare.admin.backup.BackupAdministration;
import flare.admin.identity.IdentityAdministration;
import flare.admin.replication.ReplicationAdministration;
import flare.background.repair.ReadabilityCheck;
import flare.model.FlareException;
import java.time.Clock;
import java.util.function.Supplier;

/** The services that implement the admin API in an API process. They report errors as {@link FlareException}. */
public record ApiProcess(
        MetadataReader reader,
        ClusterStatus status,
        ClusterNodes nodes,
        SettingsAdministration settings,
        BackgroundWork work,
        Locations locations,
        IdentityAdministration identity,
        BucketDocuments buckets,
        Declarations declarations,
        UserImports userImports,
        KeyAdministration keys,
        Supplier<ReplicationAdministration> replication,
        Supplier<BackupAdministration> backups,
        ReadabilityCheck readability,
        boolean encryptsAll) {

    public RaftAdministration raft() {
        return new RaftAdministration(reader.metadata());
    }

    public MetadataAdministration metadata() {
        return new MetadataAdministration(reader, Clock.systemUTC());
    }

    public RecodeAdministration recode() {
        return new RecodeAdministration(reader);
    }

    public SpaceAdministration space() {
        return new SpaceAdministration(reader, nodes);
    }

    public OpenUploads uploads() {
        return new OpenUploads(reader.metadata(), Clock.systemUTC());
    }
}
