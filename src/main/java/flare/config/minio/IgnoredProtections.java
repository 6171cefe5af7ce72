package flare.config.minio;

import flare.config.InvalidSettingException;
import flare.config.UncheckedSettings;
import java.util.ArrayList;
import java.util.List;

/** Stops a server that does not translate MinIO's variables if they ask for a protection that it would lack. */
public final class IgnoredProtections {

    /** @param settings the settings of which any one replaces the variables, without the prefix "flare." */
    private record Protection(String variables, String remedy, List<String> settings) {}

    private static final List<Protection> PROTECTIONS = List.of(
            new Protection(
                    "MINIO_(ROOT_USER|ROOT_PASSWORD|PASSWORD|ACCESS_KEY|SECRET_KEY)(_FILE)?",
                    "FLARE_ROOT_ACCESS_KEY and FLARE_ROOT_SECRET_KEY",
                    List.of("s3.root-access-key", "s3.root-secret-key", "s3.root-secret-key-file")),
            new Protection("MINIO_KMS_AUTO_ENCRYPTION", "FLARE_AUTO_ENCRYPTION", List.of("encryption.automatic")),
            // Kubernetes sets the SERVICE and PORT variables if a service is named minio-kms.
            new Protection(
                    "MINIO_KMS_(?!AUTO_ENCRYPTION$|SERVICE_|PORT$|PORT_).*",
                    "FLARE_STATIC_KEY",
                    List.of(
                            "encryption.static-key",
                            "encryption.static-key-file",
                            "encryption.key-file",
                            "encryption.vault.address")),
            new Protection(
                    "MINIO_AUDIT_[A-Z]+_ENABLE(_.*)?",
                    "FLARE_AUDIT_WEBHOOK_URL",
                    List.of("audit.webhook.url", "audit.file", "audit.stdout")),
            new Protection(MinioParity.VARIABLE, MinioParity.SETTING, List.of("coding", "copies")));

    private IgnoredProtections() {}

    /** @param reason a sentence that says why the variables are ignored */
    public static void reject(MinioEnvironment environment, UncheckedSettings own, String reason) {
        List<String> problems = new ArrayList<>();
        for (Protection protection : PROTECTIONS) {
            List<String> names = environment.names().stream()
                    .filter(name -> name.matches(protection.variables())
                            && isOn(environment.first(name).orElseThrow()))
                    .toList();
            if (!names.isEmpty() && protection.settings().stream().noneMatch(key -> own.isSet("flare." + key))) {
                problems.add("Remove " + String.join(", ", names) + ", or set " + protection.remedy() + ".");
            }
        }
        if (!problems.isEmpty()) {
            throw new InvalidSettingException("Cannot start without the protection that MinIO's variables ask for. "
                    + reason + "\n  " + String.join("\n  ", problems));
        }
    }

    private static boolean isOn(MinioEnvironment.Value value) {
        return !value.isOff() && !value.text().equalsIgnoreCase("EC:0");
    }
}
