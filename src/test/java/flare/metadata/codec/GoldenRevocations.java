package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.ExternalLogin.Source;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A golden entry with outdated logins, removed users and a key's serial number. It follows {@link GoldenEntry}. */
final class GoldenRevocations {

    private GoldenRevocations() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(61, 62), Optional.empty(), 12)));
        for (int level = 2; level <= 12; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        commands.addAll(List.of(
                logIn("1", Source.TOKEN, 100, "readwrite"),
                logIn("1", Source.BROWSER, 200, "readonly"),
                logIn("1", Source.TOKEN, 100, "readwrite"),
                logIn("2", Source.UNDATED_TOKEN, 0, "readonly"),
                new Command.RemoveUser(profile("2").id()),
                new Command.CreateUser(profile("3"), Optional.empty()),
                new Command.RemoveUser(profile("3").id()),
                new Command.CreateUser(profile("4"), Optional.of(new AccessCredentials("SERIAL", "a plain secret")))));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static Command<?> logIn(String digit, Source source, long issuedSeconds, String policy) {
        ExternalIdentity identity = new ExternalIdentity("corp", digit, Map.of("iat", Long.toString(issuedSeconds)));
        return new IdentityCommand.LogInExternal(
                new ExternalLogin(profile(digit), identity, Set.of(new PolicyName(policy)), Set.of(), source),
                new SessionSecret(new byte[SessionSecret.BYTES]));
    }

    private static UserProfile profile(String digit) {
        return new UserProfile(
                new CanonicalId(digit.repeat(CanonicalId.LENGTH)),
                new UserName(digit + "@corp"),
                Optional.empty(),
                Optional.empty());
    }
}
