package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.Operation;
import java.util.List;

/** Specs of the commands that replace blobs with rewritten ones. */
final class RecodeSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.AddSuccessor.class, Operation::getAddSuccessor)
                    .checked(add -> CommandCheck.successor(add.successor(), add.fromBackup()))
                    .since(add -> add.fromBackup() ? FeatureLevel.STORE_BACKUPS : FeatureLevel.BASELINE)
                    .with(CommandSpec.Trait.GROWS),
            CommandSpec.of(Command.ReplaceBlobs.class, Operation::getReplaceBlobs)
                    .checked(replace ->
                            CommandCheck.rows("blobs", replace.blobs().size())));

    private RecodeSpecs() {}
}
