package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import flare.model.KmsErrors;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import flare.model.encryption.WrappedKey;
import java.util.List;

/** Defines how the commands that manage master keys are encoded, decoded and validated. */
final class KeySpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.SetMasterKeys.class, Operation::getSetMasterKeys)
                    .checked(KeySpecs::check)
                    .since(set -> set.keys().stream().anyMatch(MasterKey::isNamed) ? FeatureLevel.NAMED_KEYS : 4),
            CommandSpec.of(Command.EnableNamedKey.class, Operation::getEnableNamedKey)
                    .checked(enable -> KmsErrors.checkArgument(() -> KmsKey.requireName(enable.name())))
                    .since(FeatureLevel.NAMED_KEYS));

    private KeySpecs() {}

    static int level(WrappedKey key) {
        return key.kms().isPresent() ? FeatureLevel.NAMED_KEYS : 4;
    }

    static int level(List<WrappedKey> keys) {
        return keys.stream().mapToInt(KeySpecs::level).max().orElse(4);
    }

    static int level(Command.NewKeys keys) {
        return Math.max(level(keys.own().stream().toList()), level(keys.content()));
    }

    private static void check(Command.SetMasterKeys set) {
        int keys = set.keys().size();
        CommandCheck.require(keys >= 1 && keys <= MasterKey.MAX_KEYS, "number of master keys", keys);
        long ids = set.keys().stream().map(MasterKey::id).distinct().count();
        CommandCheck.require(ids == keys, "number of distinct ids among " + keys + " master keys", ids);
    }
}
