package flare.config.minio;

import flare.config.InvalidSettingException;
import flare.config.ldap.LdapKey;
import flare.config.minio.MinioEnvironment.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** MinIO's variables for an LDAP directory. */
record MinioLdap(MinioEnvironment environment) {

    private static final String ENABLE = LdapKey.MINIO_PREFIX + "ENABLE";
    private static final String START_TLS = LdapKey.MINIO_PREFIX + "SERVER_STARTTLS";
    private static final Set<String> ON = Set.of("on", "true", "t", "yes", "1", "enable", "enabled");

    /** Returns the values by Flare's keys, or none if LDAP is off. As in MinIO, the server's address turns it on. */
    Map<String, Value> settings() {
        Optional<Value> address = environment.first(LdapKey.URL.minioVariable());
        if (address.isEmpty() || environment.first(ENABLE).filter(Value::isOff).isPresent()) {
            return Map.of();
        }
        Map<String, Value> settings = new LinkedHashMap<>();
        for (LdapKey key : LdapKey.values()) {
            environment.first(key.minioVariable()).ifPresent(value -> settings.put(key.setting(), value));
        }
        boolean startsTls = isOn(START_TLS);
        boolean isInsecure = isOn(LdapKey.INSECURE.minioVariable());
        String url = address.get().text();
        if (!url.contains("://")) {
            url = (startsTls || isInsecure ? "ldap://" : "ldaps://") + url;
        }
        settings.put(LdapKey.URL.setting(), new Value(address.get().source(), url));
        replace(settings, LdapKey.INSECURE, isInsecure && !startsTls);
        replace(settings, LdapKey.SKIP_VERIFY, isOn(LdapKey.SKIP_VERIFY.minioVariable()));
        return settings;
    }

    /** Returns the variables that affect {@link #settings} without being the source of a value. */
    static List<String> switches() {
        return List.of(ENABLE, START_TLS);
    }

    private static void replace(Map<String, Value> settings, LdapKey key, boolean isOn) {
        settings.computeIfPresent(key.setting(), (name, value) -> new Value(value.source(), Boolean.toString(isOn)));
    }

    /** Rejects other words, because a guess could turn off TLS. */
    private boolean isOn(String variable) {
        Optional<Value> value = environment.first(variable).filter(given -> !given.isOff());
        if (value.isPresent() && !ON.contains(value.get().text().toLowerCase(Locale.ROOT))) {
            throw new InvalidSettingException(
                    variable + " = " + value.get().text() + " is not allowed: expected on or off");
        }
        return value.isPresent();
    }
}
