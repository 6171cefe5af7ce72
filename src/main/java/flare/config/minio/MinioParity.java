package flare.config.minio;

import flare.config.InvalidSettingException;
import flare.config.NodeSettings;
import flare.config.minio.MinioEnvironment.Value;
import flare.model.layout.Coding;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the parity of MinIO's standard storage class into an erasure coding scheme. */
final class MinioParity {

    static final String VARIABLE = "MINIO_STORAGE_CLASS_STANDARD";
    static final String SETTING = "flare.coding";

    private static final Pattern PARITY = Pattern.compile("EC:([0-9]{1,2})");
    private static final int AUTO_PARITY = 2;
    /** The widest scheme that {@code auto} would choose. Wider ones save little space and slow down repairs. */
    private static final int MAX_DATA = 8;

    private static final int MIN_DISKS = 3;
    private static final int MIN_ZONES = 3;

    private MinioParity() {}

    /** Returns empty if Flare's default protects at least as well as MinIO would. */
    static Optional<String> scheme(Value variable, NodeSettings node) {
        int machines = Math.max(1, node.peers().size());
        int disks = node.disks().size() * machines;
        Matcher written = PARITY.matcher(variable.text());
        if (!written.matches()) {
            throw unusable(variable, "expected EC: and a number, such as EC:2");
        }
        int parity = Integer.parseInt(written.group(1));
        if (parity == 0 || disks < MIN_DISKS) {
            return Optional.empty();
        }
        int data = Math.min(MAX_DATA, disks - parity);
        if (machines >= MIN_ZONES) {
            // A machine may hold only as many shards as a stripe can lose.
            data = Math.min(data, parity * (machines - 1));
        }
        if (parity > Coding.MAX_PARITY || data < Coding.MIN_DATA) {
            throw unusable(
                    variable,
                    "Flare supports at most EC:" + Math.min(Coding.MAX_PARITY, disks - Coding.MIN_DATA) + " on " + disks
                            + " disks");
        }
        return Optional.of(parity == AUTO_PARITY ? "auto" : new Coding(data, parity).toString());
    }

    private static InvalidSettingException unusable(Value variable, String reason) {
        return new InvalidSettingException("Cannot use " + variable.source() + "=" + variable.text() + ": " + reason
                + ". Change or remove the variable, or set " + SETTING + " (docs/erasure-coding.md).");
    }
}
