package flare.metadata.codec;

import flare.metadata.wire.ClaimValue;
import flare.metadata.wire.ExternalIdentityValue;
import flare.metadata.wire.TrustRuleValue;
import flare.model.user.ExternalIdentity;
import flare.model.user.TrustRule;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Converts trust rules and external identities to and from Protocol Buffers. */
public final class IdentityCodec {

    private IdentityCodec() {}

    public static TrustRuleValue encode(TrustRule rule) {
        return TrustRuleValue.newBuilder()
                .setProvider(rule.provider())
                .addAllClaims(encodeClaims(rule.claims()))
                .build();
    }

    public static TrustRule decode(TrustRuleValue rule) {
        return new TrustRule(rule.getProvider(), decodeClaims(rule.getClaimsList()));
    }

    public static ExternalIdentityValue encode(ExternalIdentity identity) {
        return ExternalIdentityValue.newBuilder()
                .setProvider(identity.provider())
                .setSubject(identity.subject())
                .addAllClaims(encodeClaims(identity.claims()))
                .addAllGroups(identity.groups())
                .build();
    }

    public static ExternalIdentity decode(ExternalIdentityValue identity) {
        return new ExternalIdentity(
                identity.getProvider(),
                identity.getSubject(),
                decodeClaims(identity.getClaimsList()),
                identity.getGroupsList());
    }

    /** Converts policy or group names to their stored form. */
    public static List<String> encodeNames(Collection<?> names) {
        return names.stream().map(Object::toString).toList();
    }

    /** Converts each element, and keeps their order. */
    public static <F, T> Set<T> decodeAll(List<F> encoded, Function<F, T> decode) {
        return encoded.stream().map(decode).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static List<ClaimValue> encodeClaims(Map<String, String> claims) {
        return claims.entrySet().stream()
                .map(claim -> ClaimValue.newBuilder()
                        .setName(claim.getKey())
                        .setValue(claim.getValue())
                        .build())
                .toList();
    }

    private static Map<String, String> decodeClaims(List<ClaimValue> claims) {
        return claims.stream().collect(Collectors.toMap(ClaimValue::getName, ClaimValue::getValue));
    }
}
