package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.DirectoryAccount;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.SessionSecret;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A golden entry with linked groups, and an active and a suspended user from a directory. It follows {@link GoldenEntry}. */
final class GoldenLdap {

    private static final GroupName STAFF = new GroupName("staff");
    private static final String STAFF_DN = "cn=Staff,dc=example";

    private GoldenLdap() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        for (int level = 2; level <= 13; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        GroupName former = new GroupName("former");
        commands.addAll(List.of(
                new IdentityCommand.LinkGroup(STAFF, Optional.of(STAFF_DN)),
                new IdentityCommand.LinkGroup(former, Optional.of("cn=Former,dc=example")),
                new IdentityCommand.LinkGroup(former, Optional.empty()),
                store("a", Optional.empty(), 0),
                store("b", Optional.empty(), 0),
                new IdentityCommand.PutKey(
                        id("a"),
                        new AccessCredentials("PERMANENT", "a permanent secret"),
                        KeyOptions.NONE,
                        KeyMode.ADD)));
        long revision = Golden.SECOND.index() * EntryCodec.MAX_COMMANDS + commands.size() - 2;
        commands.add(store("b", Optional.of("the account is disabled in the directory"), revision));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static Command<?> store(String name, Optional<String> suspension, long revision) {
        ExternalLogin login = new ExternalLogin(
                new UserProfile(id(name), new UserName(name), Optional.empty(), Optional.empty()),
                new DirectoryAccount(
                                "entryUUID:" + name, name, "uid=" + name + ",dc=example", List.of(STAFF_DN), suspension)
                        .toIdentity(),
                Set.of(),
                Set.of(STAFF),
                ExternalLogin.Source.BROWSER);
        return new IdentityCommand.StoreDirectoryUser(
                new IdentityCommand.LogInExternal(login, new SessionSecret(new byte[SessionSecret.BYTES])), revision);
    }

    private static CanonicalId id(String name) {
        return new CanonicalId((name + "1").repeat(CanonicalId.LENGTH / 2));
    }
}
