package flare.admin.doctor;

import flare.config.MinioBehavior;
import flare.config.S3Settings;
import flare.config.Settings;
import flare.config.VaultSettings;
import flare.config.ldap.LdapSettings;
import flare.config.oidc.ProviderSettings;
import flare.http.token.ClusterSecret;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings that must be equal in all API processes, because otherwise the result of a request depends on the
 * process that serves it, or background work changes with the leader.
 *
 * <p>Processes exchange only fingerprints that are keyed with the cluster secret. Without that secret, a fingerprint
 * cannot be used to test a guessed password.
 */
public final class SharedSettings {

    private static final String NAME = "settings";
    private static final String ROOT_ACCESS_KEY = "flare.s3.root-access-key";
    private static final String ROOT_SECRET_KEY = "flare.s3.root-secret-key";
    private static final String ROOT_ID = "flare.s3.root-id";
    private static final String REGION = "flare.s3.region";

    /** Differences in other settings are only warnings, because an operator may have intended them. */
    private static final Set<String> ESSENTIAL = Set.of(ROOT_ACCESS_KEY, ROOT_SECRET_KEY, ROOT_ID, REGION);

    /** Parsed values, so that "60s" equals "1m". Their text must stay the same in later versions. */
    private final Map<String, Object> values = new TreeMap<>();

    private final ClusterSecret secret;

    /** @param rootSecretDigest identifies the root secret key in use, whether it comes from a variable or a file */
    public SharedSettings(Settings settings, String rootSecretDigest, ClusterSecret secret) {
        this.secret = secret;
        S3Settings s3 = settings.s3();
        values.put(ROOT_ACCESS_KEY, s3.rootAccessKey().orElse(""));
        values.put(ROOT_SECRET_KEY, rootSecretDigest);
        values.put(ROOT_ID, s3.rootId());
        values.put(REGION, s3.region());
        values.put("flare.s3.clock-skew", s3.clockSkew());
        values.put("flare.s3.presigned-v2", s3.presignedV2());
        values.put("flare.s3.minio-api", s3.minioApi());
        MinioBehavior minio = MinioBehavior.withCredentials(s3, true);
        values.put("flare.s3.minio-compatible", s3.minioCompatible());
        values.put("flare.s3.any-region", minio.has(MinioBehavior.Rule.ANY_REGION));
        values.put("flare.s3.minio-session-policies", minio.has(MinioBehavior.Rule.SESSION_POLICIES));
        values.put("flare.s3.minio-cors-origins", sorted(s3.minioCorsOrigins()));
        values.put("flare.s3.domain", sorted(s3.domain()));
        values.put("flare.s3.website-domain", sorted(s3.websiteDomain()));
        values.put("flare.s3.ignored-headers", sorted(s3.ignoredHeaders()));
        values.put("flare.s3.storage-classes", sorted(s3.storageClasses()));
        values.put("flare.s3.default-object-ownership", s3.defaultObjectOwnership());
        values.put("flare.admin.token", settings.admin().token().orElse(""));
        values.put("flare.admin.provider-key-lifetime", settings.admin().providerKeyLifetime());
        values.put("flare.encryption.new-buckets", settings.encryption().newBuckets());
        values.put("flare.encryption.automatic", settings.encryption().automatic());
        settings.encryption()
                .staticKey()
                .ifPresent(keys ->
                        values.put("flare.encryption.static-key", keys.strip().split("[,\\s]", 2)[0]));
        VaultSettings vault = settings.encryption().vault();
        vault.address().ifPresent(address -> values.put("flare.encryption.vault.key", vault.keyPath()));
        values.put("flare.write-quorum", settings.object().writeQuorum());
        values.put("flare.etag", settings.object().etag());
        values.put("flare.max-object-size", settings.object().maxObjectSize().bytes());
        values.put("flare.min-part-size", settings.object().minPartSize().bytes());
        values.put("flare.data.token-ttl", settings.data().tokenTtl());
        values.put("flare.session.expire-after", settings.session().expireAfter());
        values.put("flare.lifecycle.day", settings.lifecycle().day());
        values.put("flare.repair.upload-max-age", settings.repair().uploadMaxAge());
        values.put("flare.declare.buckets", settings.declare().buckets());
        LdapSettings ldap = settings.ldap();
        // Each machine may use its nearest server.
        values.put("flare.ldap.url", ldap.isOn());
        values.put("flare.ldap.user-base", ldap.userBase().orElse(""));
        values.put("flare.ldap.user-filter", ldap.userFilter());
        values.put("flare.ldap.group-base", ldap.groupBase().orElse(""));
        values.put("flare.ldap.group-filter", ldap.groupFilter().orElse(""));
        values.put("flare.oidc", sorted(settings.oidc().providers().keySet()));
        settings.oidc().providers().forEach((name, provider) -> addProvider("flare.oidc." + name, provider));
    }

    private void addProvider(String prefix, ProviderSettings provider) {
        values.put(prefix + ".issuer", provider.issuer().orElseThrow());
        values.put(prefix + ".audience", sorted(provider.audience()));
        values.put(prefix + ".client-id", provider.clientId().orElse(""));
        values.put(prefix + ".scopes", sorted(provider.scopes()));
        values.put(prefix + ".groups-claim", provider.groupsClaim());
        values.put(prefix + ".groups", sorted(provider.groups()));
        values.put(prefix + ".policy-claim", provider.policyClaim().orElse(""));
        values.put(prefix + ".identifying-claims", sorted(provider.identifyingClaims()));
        provider.clientSecret().ifPresent(value -> values.put(prefix + ".client-secret", value));
    }

    private static String sorted(Collection<String> words) {
        return words.stream().sorted().distinct().collect(Collectors.joining("\n"));
    }

    /** Returns each setting's fingerprints, one for each accepted cluster secret, so that they match during a rotation. */
    public Map<String, List<String>> fingerprints() {
        Map<String, List<String>> fingerprints = new TreeMap<>();
        values.forEach((key, value) -> fingerprints.put(key, secret.fingerprintsOf(key + "=" + value)));
        return fingerprints;
    }

    /** Returns a finding for each setting that differs. A process that does not report a setting is not compared. */
    public static List<Finding> compare(List<ProcessReport> reports) {
        Map<String, Map<List<String>, List<String>>> namesByValue = new TreeMap<>();
        for (ProcessReport report : reports) {
            report.fingerprints().forEach((key, fingerprints) -> {
                var groups = namesByValue.computeIfAbsent(key, first -> new LinkedHashMap<>());
                List<String> group = groups.keySet().stream()
                        .filter(known -> !Collections.disjoint(known, fingerprints))
                        .findFirst()
                        .orElse(fingerprints);
                groups.computeIfAbsent(group, first -> new ArrayList<>()).add(report.name());
            });
        }
        return namesByValue.entrySet().stream()
                .filter(setting -> setting.getValue().size() > 1)
                .map(setting -> difference(setting.getKey(), setting.getValue().values()))
                .toList();
    }

    private static Finding difference(String key, Collection<List<String>> groups) {
        return new Finding(
                NAME,
                key,
                ESSENTIAL.contains(key) ? Severity.FAIL : Severity.WARN,
                groups.stream()
                        .map(names -> String.join(", ", names))
                        .collect(Collectors.joining("; another on ", "one value on ", "")),
                "Set the same value on all machines, and restart those that you change");
    }
}
