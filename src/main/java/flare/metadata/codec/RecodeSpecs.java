package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.FeatureLevel;
import flare.metadata.wire.AddSuccessorOrder;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.ReplaceBlobsOrder;
import java.util.List;

/** Specs of the commands that replace blobs with rewritten ones. */
final class RecodeSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.AddSuccessor.class,
                            CommandCase.ADD_SUCCESSOR,
                            (add, to) -> to.getAddSuccessorBuilder()
                                    .setBlob(ValueCodec.encode(add.blob()))
                                    .setSuccessor(ValueCodec.encode(add.successor()))
                                    .setTerm(add.term()),
                            from -> read(from.getAddSuccessor()))
                    .checked(add -> CommandCheck.successor(add.successor()))
                    .since(FeatureLevel.RECODING)
                    .with(CommandSpec.Trait.GROWS),
            CommandSpec.of(
                            Command.ReplaceBlobs.class,
                            CommandCase.REPLACE_BLOBS,
                            (replace, to) -> to.getReplaceBlobsBuilder()
                                    .setVersion(replace.version())
                                    .addAllBlobs(replace.blobs().stream()
                                            .map(ValueCodec::encode)
                                            .toList())
                                    .setTerm(replace.term()),
                            from -> read(from.getReplaceBlobs()))
                    .checked(replace ->
                            CommandCheck.rows("blobs", replace.blobs().size()))
                    .since(FeatureLevel.RECODING));

    private RecodeSpecs() {}

    private static Command.AddSuccessor read(AddSuccessorOrder add) {
        return new Command.AddSuccessor(
                ValueCodec.decode(add.getBlob()), ValueCodec.decode(add.getSuccessor()), add.getTerm());
    }

    private static Command.ReplaceBlobs read(ReplaceBlobsOrder replace) {
        return new Command.ReplaceBlobs(
                replace.getVersion(),
                replace.getBlobsList().stream().map(ValueCodec::decode).toList(),
                replace.getTerm());
    }
}
