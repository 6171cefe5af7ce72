package flare.node;

import flare.config.InvalidSettingException;
import flare.config.Settings;
import flare.config.SettingsFile;
import flare.config.StrayVariables;
import flare.config.minio.MinioEnvironment;
import flare.config.minio.MinioOptions;
import flare.node.process.DnsCache;
import flare.telemetry.Logging;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The settings of a server, from its command line, its variables and its settings file.
 *
 * @param overrides the settings of the command line and of MinIO's variables, in HOCON syntax
 */
record ServerSetup(MinioMode minio, String overrides, List<String> warnings) {

    /** Changes no file. Throws {@link InvalidSettingException} with the reason. */
    static ServerSetup resolve(List<String> directories, ClusterOptions cluster, MinioOptions minioOptions) {
        DnsCache.shorten();
        List<String> warnings = new ArrayList<>(SettingsFile.check());
        String overrides = cluster.addTo(ServerCommand.overrides(directories), directories);
        MinioMode minio = MinioMode.resolve(
                MinioEnvironment.actual(),
                minioOptions,
                directories,
                listed -> cluster.addTo(ServerCommand.overrides(listed), listed));
        warnings.addAll(StrayVariables.check(minio.settings()));
        ServerCommand.rejectConflictWithDisks(directories, minio.settings());
        return new ServerSetup(minio, overrides + minio.overrides(), warnings);
    }

    Settings settings() {
        return minio.settings();
    }

    /** Configures the log, and marks a new store that uses MinIO's variables. */
    void begin() {
        Logging.configure(settings().log(), !settings().node().disks().isEmpty());
        warnings.forEach(LoggerFactory.getLogger(ServerCommand.class)::warn);
        minio.beforeStart();
    }

    /** Omits the overrides, which may contain the root secret key. */
    @Override
    public String toString() {
        return "ServerSetup";
    }
}
