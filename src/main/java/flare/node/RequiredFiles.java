package flare.node;

import flare.admin.doctor.RequiredFilesCheck;
import flare.auth.iam.RootAccount;
import flare.config.Settings;
import flare.config.SettingsFile;
import flare.data.store.StoreIdentity;
import flare.http.tls.NodeCertificate;
import flare.http.tls.ServedCertificate;
import flare.node.process.ShutdownStack;
import flare.object.StaticKeys;
import flare.telemetry.Metrics;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import scala.concurrent.ExecutionContextExecutor;

/** Periodically checks the files that a restart needs, by loading them with the same code as the startup. */
final class RequiredFiles {

    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final String PUT_BACK = "restore the file before you restart this process";

    private record Setting(String name, Function<Settings, Object> value) {}

    /** Settings that are risky to change, because they determine where data is stored and how it is protected. */
    private static final List<Setting> CRITICAL = List.of(
            new Setting("flare.data-dir", settings -> settings.node().dataDir()),
            new Setting("flare.disks", settings -> settings.node().disks()),
            new Setting("flare.metadata-dirs", settings -> settings.node().metadataDirs()),
            new Setting("flare.data.dirs", settings -> settings.data().dirs()),
            new Setting("flare.data.nodes", settings -> settings.data().nodes()),
            new Setting("flare.raft.peer", settings -> settings.raft().peer()),
            new Setting(
                    "flare.encryption.key-file",
                    settings -> settings.encryption().keyFile()),
            new Setting(
                    "flare.encryption.static-key",
                    settings -> settings.encryption().staticKey()),
            new Setting(
                    "flare.encryption.static-key-file",
                    settings -> settings.encryption().staticKeyFile()),
            new Setting("flare.cluster-secret", settings -> settings.node().clusterSecret()),
            new Setting("flare.cluster-secret-file", settings -> settings.node().clusterSecretFile()),
            new Setting("flare.s3.root-access-key", settings -> settings.s3().rootAccessKey()),
            new Setting("flare.s3.root-secret-key", settings -> settings.s3().rootSecretKey()),
            new Setting("flare.admin.token", settings -> settings.admin().token()),
            new Setting(
                    "flare.http.tls.certificate",
                    settings -> settings.http().tls().certificate()),
            new Setting(
                    "flare.nodes-tls.certificate",
                    settings -> settings.nodesTls().certificate()));

    private RequiredFiles() {}

    static RequiredFilesCheck start(ActorSystem<?> system, Metrics metrics, ShutdownStack shutdown) {
        ExecutionContextExecutor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        RequiredFilesCheck files = new RequiredFilesCheck(blocking);
        shutdown.repeat("required files", PERIOD, PERIOD, files::check);
        metrics.gauge(
                "flare.required.files.problems",
                "Number of files needed for a restart that are missing, unreadable, or changed in a way "
                        + "that could cause problems after a restart",
                files::problems);
        return files;
    }

    /** Adds the secret files, the certificates with their keys, and the identity files of the data nodes. */
    static void add(RequiredFilesCheck files, Settings settings, Secrets.Loaded secret, DataRole data) {
        secret.file()
                .ifPresent(
                        used -> files.add(used.file(), loads(() -> Secrets.readClusterSecret(used.file())), PUT_BACK));
        settings.nodesTls()
                .certificate()
                .ifPresent(path -> files.add(
                        path, loads(() -> NodeCertificate.check(settings.nodesTls(), Clock.systemUTC())), PUT_BACK));
        data.identities()
                .forEach((path, node) -> files.add(
                        path,
                        loads(() -> StoreIdentity.verify(path, node)),
                        PUT_BACK + ", or first move the node's copies away with 'flare node drain'. If the node's data "
                                + "is gone too, restart with an empty directory, which joins as a new node, and run "
                                + "'flare node lost' for the old node"));
        if (settings.node().isApi()) {
            settings.encryption().staticKeyFile().ifPresent(path -> addStaticKey(files, settings, path));
            settings.http()
                    .tls()
                    .certificate()
                    .ifPresent(path -> files.add(
                            path,
                            loads(() -> ServedCertificate.check(settings.http().tls())),
                            PUT_BACK));
        }
    }

    private static void addStaticKey(RequiredFilesCheck files, Settings settings, Path path) {
        Supplier<Optional<String>> fingerprint = () ->
                Secrets.staticKeys(settings.encryption(), setting -> setting).map(StaticKeys::fingerprint);
        Optional<String> inUse = fingerprint.get();
        files.add(
                path,
                () -> fingerprint.get().equals(inUse)
                        ? Optional.empty()
                        : Optional.of("after a restart, the server would use a different static key"),
                PUT_BACK);
    }

    static void addRootSecret(RequiredFilesCheck files, Settings settings, RootAccount inUse) {
        settings.s3()
                .rootSecretKeyFile()
                .ifPresent(path -> files.add(
                        path,
                        () -> Secrets.root(settings.s3())
                                .filter(next -> !next.secret().isSameAs(inUse.secret()))
                                .map(next -> "after a restart, the server would use a different root secret key"),
                        PUT_BACK));
    }

    /** Adds the settings file. Only the server command calls this, because an embedded Flare has no known file. */
    static void addSettingsFile(RequiredFilesCheck files, Settings inUse, String overrides) {
        String file = System.getProperty("config.file");
        if (file != null) {
            files.add(Path.of(file), () -> criticalChanges(inUse, overrides), PUT_BACK);
        }
    }

    private static Optional<String> criticalChanges(Settings inUse, String overrides) {
        SettingsFile.check();
        Settings next = Settings.load(overrides);
        List<String> changed = CRITICAL.stream()
                .filter(setting ->
                        !setting.value().apply(inUse).equals(setting.value().apply(next)))
                .map(Setting::name)
                .toList();
        return changed.isEmpty()
                ? Optional.empty()
                : Optional.of("the next start would use another value for " + String.join(", ", changed));
    }

    private static RequiredFilesCheck.Probe loads(Runnable loader) {
        return () -> {
            loader.run();
            return Optional.empty();
        };
    }
}
