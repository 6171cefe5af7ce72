package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.Operation;
import flare.model.BlobId;
import java.util.List;

/** Specs of the commands for the sessions of API processes. */
final class SessionSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(Command.OpenSession.class, Operation::getOpenSession)
                    .neededByStart()
                    .with(Trait.WITHOUT_SESSION, Trait.KEEPS_SESSION),
            CommandSpec.of(Command.RenewSession.class, Operation::getRenewSession)
                    .checked(SessionSpecs::check)
                    .neededByStart()
                    .with(Trait.KEEPS_SESSION),
            CommandSpec.of(Command.CloseSession.class, Operation::getCloseSession)
                    .neededByStart()
                    .with(Trait.WITHOUT_SESSION, Trait.KEEPS_SESSION),
            CommandSpec.of(Command.ExpireSession.class, Operation::getExpireSession)
                    .neededByStart()
                    .with(Trait.WITHOUT_SESSION));

    private SessionSpecs() {}

    private static void check(Command.RenewSession renew) {
        CommandCheck.require(renew.writeMark() >= 0, "write mark", renew.writeMark());
        CommandCheck.require(renew.readMark() >= 0, "read mark", renew.readMark());
        for (Command.NewContent.Blob blob : renew.abandoned()) {
            BlobId id = blob.id();
            CommandCheck.require(id.session() == renew.session(), "session of abandoned blob " + id, id.session());
            CommandCheck.require(
                    blob.chunks().stream().allMatch(chunk -> chunk.id().blob().equals(id)),
                    "chunks of abandoned blob " + id,
                    blob.chunks().size());
            blob.chunks().forEach(CommandCheck::checkedLength);
        }
    }
}
