package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.codec.CommandSpec.Trait;
import flare.metadata.wire.OpenSessionOrder;
import flare.metadata.wire.Operation;
import flare.metadata.wire.Operation.CommandCase;
import flare.metadata.wire.RenewSessionOrder;
import flare.model.BlobId;
import java.util.List;
import java.util.Optional;

/** Specs of the commands for the sessions of API processes. */
final class SessionSpecs {

    static final List<CommandSpec<?, ?>> ALL = List.of(
            CommandSpec.of(
                            Command.OpenSession.class,
                            CommandCase.OPEN_SESSION,
                            SessionSpecs::write,
                            from -> read(from.getOpenSession()))
                    .with(Trait.WITHOUT_SESSION, Trait.KEEPS_SESSION),
            CommandSpec.of(
                            Command.RenewSession.class,
                            CommandCase.RENEW_SESSION,
                            SessionSpecs::write,
                            from -> read(from.getRenewSession()))
                    .since(renew -> renew.abandoned().stream()
                            .mapToInt(ContentCodec::level)
                            .max()
                            .orElse(1))
                    .checked(SessionSpecs::check)
                    .with(Trait.KEEPS_SESSION),
            CommandSpec.of(
                            Command.CloseSession.class,
                            CommandCase.CLOSE_SESSION,
                            (close, to) -> to.getCloseSessionBuilder().setSession(close.session()),
                            from -> new Command.CloseSession(
                                    from.getCloseSession().getSession()))
                    .with(Trait.WITHOUT_SESSION, Trait.KEEPS_SESSION),
            CommandSpec.of(
                            Command.ExpireSession.class,
                            CommandCase.EXPIRE_SESSION,
                            (expire, to) -> to.getExpireSessionBuilder()
                                    .setSession(expire.session())
                                    .setTerm(expire.term()),
                            from -> new Command.ExpireSession(
                                    from.getExpireSession().getSession(),
                                    from.getExpireSession().getTerm()))
                    .with(Trait.WITHOUT_SESSION));

    private SessionSpecs() {}

    private static void write(Command.OpenSession open, Operation.Builder to) {
        OpenSessionOrder.Builder message = to.getOpenSessionBuilder()
                .setProcess(ValueCodec.encode(open.process()))
                .setFeatureLevel(open.featureLevel());
        open.url().ifPresent(url -> message.setUrl(url.toString()));
    }

    private static Command.OpenSession read(OpenSessionOrder open) throws MalformedEntryException {
        return new Command.OpenSession(
                ValueCodec.decode(open.getProcess()),
                open.hasUrl() ? Optional.of(Field.url(open.getUrl())) : Optional.empty(),
                open.getFeatureLevel());
    }

    private static void write(Command.RenewSession renew, Operation.Builder to) {
        RenewSessionOrder.Builder message = to.getRenewSessionBuilder()
                .setSession(renew.session())
                .setWriteMark(renew.writeMark())
                .setReadMark(renew.readMark());
        renew.abandoned().forEach(blob -> message.addAbandoned(ValueCodec.encode(blob)));
    }

    private static Command.RenewSession read(RenewSessionOrder renew) throws MalformedEntryException {
        return new Command.RenewSession(
                renew.getSession(),
                renew.getWriteMark(),
                renew.getReadMark(),
                Field.of(
                        "abandoned",
                        () -> renew.getAbandonedList().stream()
                                .map(ValueCodec::decode)
                                .toList()));
    }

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
