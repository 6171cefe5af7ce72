package flare.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import flare.config.value.ValueReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Expands {@code flare.disks}, and changes the defaults of the settings that depend on the number of disks. */
final class DiskDefaults {

    static final String ORIGIN = "the defaults for flare.disks";

    private static final String DISKS = "flare.disks";
    private static final String METADATA_DIRS = "flare.metadata-dirs";
    private static final List<String> CLASSES = List.of("flare.hdd-disks", "flare.ssd-disks");
    private static final String COPIES = "flare.copies";
    private static final int MAX_COPIES = 3;
    private static final int MIN_DISKS_FOR_CODING = 3;

    private DiskDefaults() {}

    static Config apply(Config config) {
        try {
            List<Path> disks = DiskList.expand(words(config, DISKS));
            Config expanded = config.withValue(DISKS, toValue(disks))
                    .withValue(METADATA_DIRS, toValue(metadataDirs(config, disks)));
            int inDefaultClass = disks.size();
            for (String key : CLASSES) {
                List<Path> declared = expand(key, () -> DiskList.expand(words(config, key)));
                expanded = expanded.withValue(key, toValue(declared));
                inDefaultClass -= declared.size();
            }
            return disks.isEmpty()
                    ? expanded
                    : defaults(config, Math.max(1, inDefaultClass)).withFallback(expanded);
        } catch (ConfigException e) {
            // A value has the wrong type. Binding the settings reports it, together with the allowed values.
            return config;
        }
    }

    /** The list has the syntax of the disks, and must not overlap them. */
    private static List<Path> metadataDirs(Config config, List<Path> disks) {
        return expand(METADATA_DIRS, () -> {
            List<Path> directories = DiskList.expand(words(config, METADATA_DIRS));
            directories.forEach(directory -> disks.forEach(disk -> DiskList.requireSeparate(disk, directory)));
            return directories;
        });
    }

    /** Reports the mistakes in a list of directories under the list's own name. */
    private static List<Path> expand(String key, Supplier<List<Path>> list) {
        try {
            return list.get();
        } catch (InvalidSettingException e) {
            throw new InvalidSettingException(String.valueOf(e.getMessage()).replace(DISKS, key));
        }
    }

    private static List<String> words(Config config, String key) {
        return isText(config, key) ? DiskList.split(config.getString(key)) : config.getStringList(key);
    }

    private static ConfigValue toValue(List<Path> paths) {
        return ConfigValueFactory.fromIterable(
                paths.stream().map(Path::toString).toList());
    }

    private static Config defaults(Config config, int localDisks) {
        // The other peers have not started yet, so assume that each of them has as many disks as this process.
        int disks = localDisks * Math.max(1, count(config, "flare.raft.peers")) + count(config, "flare.data-nodes");
        Map<String, Object> values = new HashMap<>();
        values.put(COPIES, Math.min(disks, MAX_COPIES));
        values.put("flare.slow-disk-wait", "20s");
        // Coding raises the number of copies, so it would override a lower number that the operator has chosen.
        boolean enoughCopies = isDefault(config, COPIES) || config.getInt(COPIES) >= Math.min(disks - 1, MAX_COPIES);
        if (disks >= MIN_DISKS_FOR_CODING && enoughCopies) {
            values.put("flare.coding", "auto");
        }
        if (isDefault(config, "flare.repair.rate") && isDefault(config, "flare.repair.parallel")) {
            values.put("flare.repair.disk-rate", "100MiB");
        }
        values.keySet().removeIf(key -> !isDefault(config, key));
        return ConfigFactory.parseMap(values, ORIGIN);
    }

    private static boolean isDefault(Config config, String key) {
        return "reference.conf".equals(config.getValue(key).origin().resource());
    }

    private static boolean isText(Config config, String key) {
        return config.getValue(key).valueType() == ConfigValueType.STRING;
    }

    private static int count(Config config, String key) {
        return ValueReader.texts(config, key, String.class).size();
    }
}
