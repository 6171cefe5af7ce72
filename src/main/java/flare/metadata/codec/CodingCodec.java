package flare.metadata.codec;

import flare.metadata.wire.CodingPolicyValue;
import flare.metadata.wire.CodingValue;
import flare.metadata.wire.ShardValue;
import flare.model.layout.Coding;
import flare.model.layout.CodingPolicy;
import flare.model.layout.FailureDomain;
import flare.model.layout.Shard;
import java.util.Optional;

/** Converts the values of erasure coding to and from Protocol Buffers. */
public final class CodingCodec {

    private CodingCodec() {}

    public static CodingValue encode(Coding coding) {
        return CodingValue.newBuilder()
                .setData(coding.data())
                .setParity(coding.parity())
                .build();
    }

    public static Coding decode(CodingValue coding) {
        return new Coding(coding.getData(), coding.getParity());
    }

    public static ShardValue encode(Shard shard) {
        return ShardValue.newBuilder()
                .setCoding(encode(shard.coding()))
                .setParity(shard.parity())
                .build();
    }

    public static Shard decode(ShardValue shard) {
        return new Shard(decode(shard.getCoding()), shard.getParity());
    }

    static CodingPolicyValue encode(CodingPolicy policy) {
        CodingPolicyValue.Builder encoded = CodingPolicyValue.newBuilder()
                .setAuto(policy.auto())
                .setFailureDomain(policy.domain().name());
        policy.scheme().ifPresent(scheme -> encoded.setScheme(encode(scheme)));
        return encoded.build();
    }

    static CodingPolicy decode(CodingPolicyValue policy) {
        return new CodingPolicy(
                policy.hasScheme() ? Optional.of(decode(policy.getScheme())) : Optional.empty(),
                policy.getAuto(),
                FailureDomain.valueOf(policy.getFailureDomain()));
    }
}
