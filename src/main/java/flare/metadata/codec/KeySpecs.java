package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import flare.model.FlareException;
import flare.model.encryption.KmsKey;
import flare.model.encryption.MasterKey;
import java.util.List;

/** Defines how the commands that manage master keys are encoded, decoded and validated. */
final class KeySpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.SetMasterKeys.class, Operation::getSetMasterKeys)
                    .since(set -> set.keys().stream().anyMatch(MasterKey::isInVault)
                            ? FeatureLevel.VAULT
                            : FeatureLevel.BASELINE)
                    .checked(KeySpecs::check),
            CommandSpec.of(Command.EnableNamedKey.class, Operation::getEnableNamedKey)
                    .checked(enable -> FlareException.validated(() -> KmsKey.requireName(enable.name()))));

    private KeySpecs() {}

    private static void check(Command.SetMasterKeys set) {
        int keys = set.keys().size();
        CommandCheck.require(keys >= 1 && keys <= MasterKey.MAX_KEYS, "number of master keys", keys);
        long ids = set.keys().stream().map(MasterKey::id).distinct().count();
        CommandCheck.require(ids == keys, "number of distinct ids among " + keys + " master keys", ids);
    }
}
