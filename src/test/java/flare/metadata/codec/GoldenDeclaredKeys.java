package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.List;
import java.util.Optional;

/** A golden entry that declares a new key and replaces the secret of an existing one. It follows {@link GoldenEntry}. */
final class GoldenDeclaredKeys {

    private static final CanonicalId USER = new CanonicalId("d".repeat(CanonicalId.LENGTH));

    private GoldenDeclaredKeys() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = List.of(
                new Command.CreateUser(
                        new UserProfile(USER, new UserName("declared"), Optional.empty(), Optional.empty()),
                        Optional.of(new AccessCredentials("OLD", "the first secret"))),
                new Command.AddUserKey(USER, new AccessCredentials("MANUAL", "not declared")),
                new Command.DeclareUserKey(USER, new AccessCredentials("OLD", "the second secret")),
                new Command.DeclareUserKey(USER, new AccessCredentials("NEW", "a declared secret")));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
