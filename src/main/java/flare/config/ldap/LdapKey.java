package flare.config.ldap;

import java.util.Locale;

/** The settings of a directory that have a variable in MinIO. Messages show both names, because people use either. */
public enum LdapKey {
    URL("SERVER_ADDR"),
    INSECURE("SERVER_INSECURE"),
    SKIP_VERIFY("TLS_SKIP_VERIFY"),
    BIND_DN("LOOKUP_BIND_DN"),
    BIND_PASSWORD("LOOKUP_BIND_PASSWORD"),
    USER_BASE("USER_DN_SEARCH_BASE_DN"),
    USER_FILTER("USER_DN_SEARCH_FILTER"),
    GROUP_BASE("GROUP_SEARCH_BASE_DN"),
    GROUP_FILTER("GROUP_SEARCH_FILTER");

    public static final String MINIO_PREFIX = "MINIO_IDENTITY_LDAP_";

    private final String minioSuffix;

    LdapKey(String minioSuffix) {
        this.minioSuffix = minioSuffix;
    }

    public String setting() {
        return "flare.ldap." + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String minioVariable() {
        return MINIO_PREFIX + minioSuffix;
    }

    @Override
    public String toString() {
        return setting() + " (" + minioVariable() + ")";
    }
}
