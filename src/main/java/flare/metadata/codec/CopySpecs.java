package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.AdoptCopiesOrder;
import flare.metadata.wire.AlignChunksOrder;
import flare.metadata.wire.ChunkIdValue;
import flare.metadata.wire.ClearFreedOrder;
import flare.metadata.wire.CopyOrder;
import flare.metadata.wire.DropShardOrder;
import flare.metadata.wire.FreeBlobOrder;
import flare.metadata.wire.FreeOrphansOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.PlanCopyOrder;
import flare.metadata.wire.RetireCopyOrder;
import flare.model.ChunkId;
import flare.model.NodeId;
import java.util.List;
import java.util.OptionalLong;

/** Specs of the commands that reclaim, repair and move the copies of chunks. */
final class CopySpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.FreeBlob.class,
                            CommandCase.FREE_BLOB,
                            (free, to) -> to.getFreeBlobBuilder()
                                    .setBlob(ValueCodec.encode(free.blob()))
                                    .setLimit(free.limit())
                                    .setTerm(free.term()),
                            from -> read(from.getFreeBlob()))
                    .checked(free -> CommandCheck.limit(free.limit()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(
                            Command.FreeOrphans.class,
                            CommandCase.FREE_ORPHANS,
                            (free, to) -> to.getFreeOrphansBuilder()
                                    .setNode(free.node().value())
                                    .addAllChunks(write(free.chunks()))
                                    .setTerm(free.term()),
                            from -> read(from.getFreeOrphans()))
                    .checked(free -> CommandCheck.rows("chunks", free.chunks().size()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(
                            Command.AdoptCopies.class,
                            CommandCase.ADOPT_COPIES,
                            (adopt, to) -> to.getAdoptCopiesBuilder()
                                    .setNode(adopt.node().value())
                                    .addAllChunks(write(adopt.chunks()))
                                    .setTerm(adopt.term()),
                            from -> read(from.getAdoptCopies()))
                    .checked(adopt -> CommandCheck.rows("chunks", adopt.chunks().size()))
                    .with(Trait.WITHOUT_SESSION),
            CommandSpec.of(
                            Command.ClearFreed.class,
                            CommandCase.CLEAR_FREED,
                            CopySpecs::write,
                            from -> read(from.getClearFreed()))
                    .checked(clear -> CommandCheck.rows("copies", clear.copies().size())),
            CommandSpec.of(
                    Command.PlanCopy.class,
                    CommandCase.PLAN_COPY,
                    (plan, to) -> to.getPlanCopyBuilder()
                            .setChunk(ValueCodec.encode(plan.chunk()))
                            .setTarget(plan.target().value())
                            .setTerm(plan.term()),
                    from -> read(from.getPlanCopy())),
            CommandSpec.of(
                    Command.CommitCopy.class,
                    CommandCase.COMMIT_COPY,
                    (commit, to) ->
                            write(commit.chunk(), commit.target(), commit.pendingIndex(), to.getCommitCopyBuilder()),
                    from -> commit(from.getCommitCopy())),
            CommandSpec.of(
                    Command.AbandonCopy.class,
                    CommandCase.ABANDON_COPY,
                    (abandon, to) -> write(
                            abandon.chunk(), abandon.target(), abandon.pendingIndex(), to.getAbandonCopyBuilder()),
                    from -> abandon(from.getAbandonCopy())),
            CommandSpec.of(
                            Command.DropCopy.class,
                            CommandCase.DROP_COPY,
                            CopySpecs::write,
                            from -> drop(from.getDropCopy()))
                    .since(drop -> drop.checkedAt().isPresent() ? 2 : 1)
                    .withFallback(drop -> new Command.DropCopy(drop.chunk(), drop.node(), OptionalLong.empty())),
            CommandSpec.of(
                            Command.RetireCopy.class,
                            CommandCase.RETIRE_COPY,
                            CopySpecs::write,
                            from -> read(from.getRetireCopy()))
                    .since(2)
                    .withFallback(retire -> new Command.DropCopy(retire.chunk(), retire.node(), OptionalLong.empty())),
            CommandSpec.of(
                            Command.DropShard.class,
                            CommandCase.DROP_SHARD,
                            CopySpecs::write,
                            from -> read(from.getDropShard()))
                    .checked(drop ->
                            CommandCheck.rows("verified shards", drop.verified().size()))
                    .since(FeatureLevel.ERASURE_CODING),
            CommandSpec.of(
                            Command.AlignChunks.class,
                            CommandCase.ALIGN_CHUNKS,
                            (align, to) -> to.getAlignChunksBuilder()
                                    .addAllChunks(write(align.chunks()))
                                    .setTerm(align.term()),
                            from -> read(from.getAlignChunks()))
                    .checked(align -> CommandCheck.rows("chunks", align.chunks().size())));

    private CopySpecs() {}

    private static List<ChunkIdValue> write(List<ChunkId> chunks) {
        return chunks.stream().map(ValueCodec::encode).toList();
    }

    private static List<ChunkId> read(List<ChunkIdValue> chunks) throws MalformedEntryException {
        return Field.of("chunks", () -> chunks.stream().map(ValueCodec::decode).toList());
    }

    private static Command.FreeBlob read(FreeBlobOrder free) throws MalformedEntryException {
        return new Command.FreeBlob(
                Field.of("blob", () -> ValueCodec.decode(free.getBlob())), free.getLimit(), free.getTerm());
    }

    private static Command.FreeOrphans read(FreeOrphansOrder free) throws MalformedEntryException {
        return new Command.FreeOrphans(Field.node(free.getNode()), read(free.getChunksList()), free.getTerm());
    }

    private static Command.AdoptCopies read(AdoptCopiesOrder adopt) throws MalformedEntryException {
        return new Command.AdoptCopies(Field.node(adopt.getNode()), read(adopt.getChunksList()), adopt.getTerm());
    }

    private static void write(Command.ClearFreed clear, Operation.Builder to) {
        ClearFreedOrder.Builder message = to.getClearFreedBuilder();
        clear.copies().forEach(copy -> message.addCopies(ValueCodec.encode(copy)));
    }

    private static Command.ClearFreed read(ClearFreedOrder clear) throws MalformedEntryException {
        return new Command.ClearFreed(Field.of(
                "copies",
                () -> clear.getCopiesList().stream().map(ValueCodec::decode).toList()));
    }

    private static Command.PlanCopy read(PlanCopyOrder plan) throws MalformedEntryException {
        return new Command.PlanCopy(
                ValueCodec.decode(plan.getChunk()),
                Field.of("target", () -> new NodeId(plan.getTarget())),
                plan.getTerm());
    }

    private static CopyOrder.Builder write(ChunkId chunk, NodeId node, long pendingIndex, CopyOrder.Builder to) {
        return to.setChunk(ValueCodec.encode(chunk)).setNode(node.value()).setPendingIndex(pendingIndex);
    }

    private static Command.CommitCopy commit(CopyOrder commit) throws MalformedEntryException {
        return new Command.CommitCopy(
                ValueCodec.decode(commit.getChunk()), Field.node(commit.getNode()), commit.getPendingIndex());
    }

    private static Command.AbandonCopy abandon(CopyOrder abandon) throws MalformedEntryException {
        return new Command.AbandonCopy(
                ValueCodec.decode(abandon.getChunk()), Field.node(abandon.getNode()), abandon.getPendingIndex());
    }

    private static void write(Command.DropCopy drop, Operation.Builder to) {
        CopyOrder.Builder message = write(drop.chunk(), drop.node(), 0, to.getDropCopyBuilder());
        drop.checkedAt().ifPresent(message::setCheckedAt);
    }

    private static Command.DropCopy drop(CopyOrder drop) throws MalformedEntryException {
        return new Command.DropCopy(
                ValueCodec.decode(drop.getChunk()),
                Field.node(drop.getNode()),
                drop.hasCheckedAt() ? OptionalLong.of(drop.getCheckedAt()) : OptionalLong.empty());
    }

    private static void write(Command.RetireCopy retire, Operation.Builder to) {
        RetireCopyOrder.Builder message = to.getRetireCopyBuilder()
                .setChunk(ValueCodec.encode(retire.chunk()))
                .setNode(retire.node().value())
                .setTerm(retire.term());
        retire.others().forEach(node -> message.addOthers(node.value()));
    }

    private static Command.RetireCopy read(RetireCopyOrder retire) throws MalformedEntryException {
        return new Command.RetireCopy(
                ValueCodec.decode(retire.getChunk()),
                Field.node(retire.getNode()),
                ValueCodec.nodes(retire.getOthersList()),
                retire.getTerm());
    }

    private static void write(Command.DropShard drop, Operation.Builder to) {
        DropShardOrder.Builder message = to.getDropShardBuilder()
                .setChunk(ValueCodec.encode(drop.chunk()))
                .setNode(drop.node().value())
                .setCheckedAt(drop.checkedAt());
        drop.verified()
                .forEach(shard -> message.addVerifiedBuilder()
                        .setOrdinal(shard.ordinal())
                        .setNode(shard.node().value()));
    }

    private static Command.DropShard read(DropShardOrder drop) throws MalformedEntryException {
        List<Command.ShardLocation> verified = Field.of(
                "verified",
                () -> drop.getVerifiedList().stream()
                        .map(shard -> new Command.ShardLocation(shard.getOrdinal(), new NodeId(shard.getNode())))
                        .toList());
        return new Command.DropShard(
                ValueCodec.decode(drop.getChunk()), Field.node(drop.getNode()), verified, drop.getCheckedAt());
    }

    private static Command.AlignChunks read(AlignChunksOrder align) throws MalformedEntryException {
        return new Command.AlignChunks(read(align.getChunksList()), align.getTerm());
    }
}
