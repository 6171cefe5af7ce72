package flare.node;

import flare.admin.KeyAdministration;
import flare.admin.PeerCalls;
import flare.admin.doctor.CheckedDirectory;
import flare.admin.doctor.EncryptionKeyCheck;
import flare.admin.doctor.Severity;
import flare.config.Settings;
import flare.metadata.Metadata;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.encryption.NamedKey;
import flare.node.process.Await;
import flare.node.process.ShutdownStack;
import flare.object.EncryptionKeys;
import flare.object.EncryptionSource;
import flare.object.StaticKeys;
import flare.object.common.ObjectEnvironment;
import flare.object.service.BucketRulesGuard;
import flare.telemetry.Metrics;
import flare.util.io.DiskSet;
import flare.util.memory.MemoryBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.stream.Materializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the object layer of an API node, and keeps its encryption keys current. */
final class ObjectsFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ObjectsFactory.class);
    private static final Duration KEYS_LIMIT = Duration.ofSeconds(10);
    private static final Duration KEYS_PERIOD = Duration.ofMinutes(1);
    private static final Duration PROTECTION_PERIOD = Duration.ofSeconds(5);
    private static final Duration VAULT_PERIOD = Duration.ofSeconds(1);
    private static final Duration KEY_FILE_PERIOD = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final Settings settings;
    private final Metrics metrics;
    private final Optional<DiskSet> disks;
    private final OpenedMetadata opened;
    private final ShutdownStack shutdown;
    private final Optional<StaticKeys> staticKeys;

    ObjectsFactory(
            ActorSystem<?> system,
            Settings settings,
            Metrics metrics,
            Optional<DiskSet> disks,
            OpenedMetadata opened,
            ShutdownStack shutdown) {
        this.system = system;
        this.settings = settings;
        this.metrics = metrics;
        this.disks = disks;
        this.opened = opened;
        this.shutdown = shutdown;
        this.staticKeys = Secrets.staticKeys(settings.encryption(), setting -> setting);
    }

    ObjectEnvironment environment(
            DataRole local, Secrets.Loaded secret, ClusterIdentity cluster, KnownNodes nodes, MemoryBudget heap) {
        Metadata metadata = opened.metadata();
        return new ObjectEnvironment(
                new BucketRulesGuard(metadata),
                nodes.placement(),
                nodes.connected(),
                nodes::isSilent,
                nodes.map()::fullNodes,
                nodes.reads(),
                nodes.writes(),
                settings.object(),
                heap,
                settings.session(),
                nodes::clusterSettings,
                new EncryptionSource(
                        settings.encryption().keyFileIn(settings.node().dataDir()),
                        settings.encryption().markerIn(settings.node().dataDir()),
                        local.checkedDirectories().stream()
                                .map(CheckedDirectory::directory)
                                .toList(),
                        disks,
                        KeyAdministration.others(
                                metadata,
                                new PeerCalls(
                                        secret.secret(),
                                        cluster::get,
                                        metadata.status().peer()),
                                secret.secret()),
                        staticKeys,
                        settings.encryption()
                                .vault()
                                .address()
                                .map(address -> new EncryptionSource.Vault(
                                        settings.encryption().vault(),
                                        system.dispatchers().lookup(DispatcherSelector.blocking()))),
                        settings.encryption().automatic()),
                metrics.registry(),
                System::nanoTime,
                Materializer.matFromSystem(system.classicSystem()));
    }

    /** Loads key changes that happened while this process was down, and keeps checking for new ones. */
    void watchKeys(EncryptionKeys keys) {
        Await.done("Loading the encryption keys", keys.state().handle((state, failure) -> true), KEYS_LIMIT);
        if (settings.raft().peers().isEmpty()
                || keys.known().missing().isEmpty()
                || keys.known().vault().filter(EncryptionKeys.Vault::inUse).isPresent()) {
            logKeyFailures(keys);
        } else {
            // The other machines may still be starting, so give the periodic check time to fetch the key.
            LOG.warn(
                    "Waiting for another machine to supply the encryption key {}. Until then, this one cannot read or write encrypted objects.",
                    String.join(", ", keys.known().missing()));
            Cancellable report = system.scheduler()
                    .scheduleOnce(
                            KEYS_PERIOD.multipliedBy(2).plus(KEYS_LIMIT),
                            () -> logKeyFailures(keys),
                            system.dispatchers().lookup(DispatcherSelector.blocking()));
            shutdown.add("encryption key report", report::cancel);
        }

        shutdown.repeat(
                "encryption keys", KEYS_PERIOD, KEYS_PERIOD, () -> keys.state().exceptionally(unread -> keys.known()));
        shutdown.repeat("encryption key shares", Duration.ZERO, PROTECTION_PERIOD, keys::reviewProtection);
        shutdown.repeat("encryption key file", KEY_FILE_PERIOD, KEY_FILE_PERIOD, keys::checkFile);
        watchVault(keys);
        metrics.gauge(
                "flare.encryption.keys.memory.only",
                "Number of encryption keys that are in memory but not in the key file, and that a restart "
                        + "would lose",
                () -> keys.known().memoryOnly().size());
    }

    private void watchVault(EncryptionKeys keys) {
        AtomicBoolean running = new AtomicBoolean();
        shutdown.repeat("Vault", Duration.ZERO, VAULT_PERIOD, () -> {
            if (running.compareAndSet(false, true)) {
                CompletableFuture.completedStage(keys)
                        .thenCompose(EncryptionKeys::reviewVault)
                        .whenComplete((done, failure) -> {
                            running.set(false);
                            if (failure != null) {
                                LOG.debug("Cannot review the keys in Vault", failure);
                            }
                        });
            }
        });
        metrics.gauge(
                "flare.encryption.vault.failing",
                "1 if the last call to Vault failed, so that encrypted objects are locked, or would be after a restart",
                () -> keys.known()
                                .vault()
                                .flatMap(EncryptionKeys.Vault::problem)
                                .isPresent()
                        ? 1
                        : 0);
    }

    private static void logKeyFailures(EncryptionKeys keys) {
        EncryptionKeyCheck.of(keys.known()).stream()
                .filter(finding -> finding.severity() == Severity.FAIL)
                .forEach(finding -> LOG.error("Encryption: {}. {}.", finding.value(), finding.wayOut()));
    }

    /**
     * Creates the static key's named key. This binds a new store to the static
     * key, so that a later start without that key cannot create a key file instead.
     */
    void createDefaultKey(EncryptionKeys keys) {
        if (staticKeys.isEmpty()) {
            return;
        }
        String name = staticKeys.get().name();
        keys.changeNamed(name, NamedKey.Action.CREATE).whenComplete((created, failure) -> {
            if (failure != null && !FlareException.hasFault(failure, Fault.KMS_KEY_EXISTS)) {
                LOG.warn(
                        "Cannot create the default key '{}'. Its first use tries again: {}",
                        name,
                        FlareException.unwrap(failure).getMessage());
            }
        });
    }
}
