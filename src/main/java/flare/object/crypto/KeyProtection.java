package flare.object.crypto;

import java.util.List;
import java.util.Map;

/**
 * Decides whether shares may take the place of the whole key on the disks. The key must survive every failure that the
 * data survives. Data directories never count, because a container may lose its own at any restart.
 *
 * @param allowsShares false while the store may still be opened by a version that reads only whole keys
 * @param dataSurvives the number of disk failures that the best protected data survives
 * @param otherMachines for each other API process, the number of disk failures that destroy its shares of each key
 */
public record KeyProtection(boolean allowsShares, int dataSurvives, List<Map<String, Integer>> otherMachines) {

    /** Even with fewer copies of the chunks, the metadata and the objects in it can be recovered after two failures. */
    private static final int MIN_SURVIVES = 2;

    public KeyProtection {
        dataSurvives = Math.max(dataSurvives, MIN_SURVIVES);
        otherMachines = List.copyOf(otherMachines);
    }

    /** Returns true if this number of disks could ever hold the key as shares alone. */
    boolean isWorthSplitting(int disks) {
        return allowsShares && disks >= KeyShare.NEEDED && (disks - 1 > dataSurvives || !otherMachines.isEmpty());
    }

    /** Returns true if the decision depends on other machines, given this machine's disks and its losses by key. */
    public boolean needsOtherMachines(int disks, Map<String, Integer> ownLosses) {
        return allowsShares
                && disks >= KeyShare.NEEDED
                && (ownLosses.isEmpty() || ownLosses.values().stream().anyMatch(losses -> losses <= dataSurvives));
    }

    /**
     * Returns true if this machine needs no whole copy of the key. Each machine keeps enough to rebuild the key alone,
     * so the key is lost only if it is destroyed on all of them.
     *
     * @param ownLosses the number of disk failures that destroy this machine's shares of the key
     */
    boolean sharesSuffice(String fingerprint, int ownLosses) {
        int otherLosses = otherMachines.stream()
                .mapToInt(machine -> machine.getOrDefault(fingerprint, 0))
                .sum();
        return allowsShares && ownLosses > 0 && ownLosses + otherLosses > dataSurvives;
    }
}
