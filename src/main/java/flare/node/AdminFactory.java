package flare.node;

import flare.admin.ApiProcess;
import flare.admin.BucketDocuments;
import flare.admin.ClusterNodes;
import flare.admin.ClusterStatus;
import flare.admin.Declarations;
import flare.admin.KeyAdministration;
import flare.admin.Locations;
import flare.admin.MetadataReader;
import flare.admin.ServingCheck;
import flare.admin.SettingsAdministration;
import flare.admin.backup.BackupAdministration;
import flare.admin.identity.IdentityAdministration;
import flare.admin.identity.LdapAdministration;
import flare.admin.json.NodeHealth;
import flare.admin.replication.ReplicationAdministration;
import flare.admin.userimport.UserImporter;
import flare.auth.iam.UserService;
import flare.auth.ldap.LdapDirectory;
import flare.background.repair.Repair;
import flare.config.Settings;
import flare.metadata.Metadata;
import flare.node.process.ShutdownStack;
import flare.object.service.ObjectLocator;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Wires the services behind the admin API of an API node. */
final class AdminFactory {

    /** The running components that the admin services use. */
    record Components(
            LocalDisks disks,
            KnownNodes nodes,
            Supplier<List<NodeHealth>> health,
            Repair repair,
            NewStore newStore,
            UserService users,
            Optional<LdapDirectory> directory,
            BucketDocuments buckets,
            Declarations declarations,
            KeyAdministration keys,
            ObjectLocator locator,
            Supplier<ReplicationAdministration> replication,
            Supplier<BackupAdministration> backups) {}

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Https https;
    private final OpenedMetadata opened;
    private final ShutdownStack shutdown;

    AdminFactory(ActorSystem<?> system, Settings settings, Https https, OpenedMetadata opened, ShutdownStack shutdown) {
        this.system = system;
        this.settings = settings;
        this.https = https;
        this.opened = opened;
        this.shutdown = shutdown;
    }

    ApiProcess start(Components parts) {
        LocalDisks disks = parts.disks();
        Supplier<List<String>> localReasons = () -> Stream.of(
                        opened.raft().notReadyReasons(),
                        opened.baseline().waitReason().stream().toList(),
                        disks.packsNotReady(),
                        parts.newStore().notReadyReason().stream().toList())
                .flatMap(List::stream)
                .distinct()
                .toList();
        MetadataReader reader =
                new MetadataReader(opened.metadata(), settings.raft().readTimeout());
        ClusterNodes nodes = new ClusterNodes(
                reader,
                parts.health(),
                parts.nodes()::awaitState,
                settings.object().writeQuorum());
        RepairAdmin work = new RepairAdmin(parts.repair(), system);
        return new ApiProcess(
                reader,
                new ClusterStatus(
                        reader,
                        nodes,
                        work,
                        parts.keys(),
                        https::status,
                        localReasons,
                        known -> Stream.of(opened.directoryProblems(), disks.warnings(known))
                                .flatMap(List::stream)
                                .toList(),
                        !settings.node().disks().isEmpty(),
                        servingCheck(opened.metadata(), localReasons, disks)),
                nodes,
                new SettingsAdministration(reader, nodes, parts.nodes()::awaitSettings),
                work,
                new Locations(parts.locator()::page, parts.health()),
                IdentityAdministration.of(
                        parts.users(), parts.directory(), opened.metadata(), settings, InstantSource.system()),
                parts.buckets(),
                parts.declarations(),
                new UserImporter(
                        parts.users(),
                        new LdapAdministration(parts.directory(), parts.users().policies()),
                        settings.s3().rootAccessKey(),
                        system.dispatchers().lookup(DispatcherSelector.blocking())),
                parts.keys(),
                parts.replication(),
                parts.backups(),
                RepairFactory.readability(system, settings, opened, parts.nodes()),
                settings.encryption().automatic());
    }

    private ServingCheck servingCheck(Metadata metadata, Supplier<List<String>> localReasons, LocalDisks disks) {
        ServingCheck check = new ServingCheck(
                metadata::status,
                localReasons,
                disks::notReadyReasons,
                settings.session().expireAfter(),
                System::nanoTime);
        check.passWhile(opened.raft()::isReadOnly);
        shutdown.repeat("serving check", Duration.ZERO, ServingCheck.SAMPLE_INTERVAL, check::sample);
        return check;
    }
}
