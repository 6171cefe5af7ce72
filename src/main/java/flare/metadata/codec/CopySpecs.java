package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import java.util.List;

/** Specs of the commands that reclaim, repair and move the copies of chunks. */
final class CopySpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.FreeBlob.class, Operation::getFreeBlob)
                    .checked(free -> CommandCheck.limit(free.limit()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(Command.FreeOrphans.class, Operation::getFreeOrphans)
                    .checked(free -> CommandCheck.rows("chunks", free.chunks().size()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(Command.AdoptCopies.class, Operation::getAdoptCopies)
                    .checked(adopt -> CommandCheck.rows("chunks", adopt.chunks().size()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(Command.ClearFreed.class, Operation::getClearFreed)
                    .checked(clear -> CommandCheck.rows("copies", clear.copies().size())),
            CommandSpec.of(Command.PlanCopy.class, Operation::getPlanCopy),
            CommandSpec.of(Command.CommitCopy.class, Operation::getCommitCopy),
            CommandSpec.of(Command.AbandonCopy.class, Operation::getAbandonCopy),
            CommandSpec.of(Command.DropCopy.class, Operation::getDropCopy),
            CommandSpec.of(Command.RetireCopy.class, Operation::getRetireCopy),
            CommandSpec.of(Command.DropShard.class, Operation::getDropShard)
                    .checked(drop ->
                            CommandCheck.rows("verified shards", drop.verified().size())),
            CommandSpec.of(Command.AlignChunks.class, Operation::getAlignChunks)
                    .checked(align -> CommandCheck.rows("chunks", align.chunks().size())));

    private CopySpecs() {}
}
