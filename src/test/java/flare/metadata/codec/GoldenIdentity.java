package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.Change;
import flare.model.user.ExternalIdentity;
import flare.model.user.ExternalLogin;
import flare.model.user.GroupName;
import flare.model.user.KeyMode;
import flare.model.user.KeyOptions;
import flare.model.user.PolicyName;
import flare.model.user.SessionSecret;
import flare.model.user.TrustRule;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A golden entry with every {@link IdentityCommand}. It follows {@link GoldenEntry}. */
final class GoldenIdentity {

    private static final CanonicalId LOCAL = new CanonicalId("e".repeat(CanonicalId.LENGTH));
    private static final CanonicalId EXTERNAL = new CanonicalId("f".repeat(CanonicalId.LENGTH));
    private static final PolicyName KEPT = new PolicyName("kept");
    private static final PolicyName REMOVED = new PolicyName("removed");
    private static final GroupName OPS = new GroupName("ops");
    private static final GroupName GONE = new GroupName("gone");

    private GoldenIdentity() {}

    static EntryCodec.Entry entry() {
        KeyOptions options = new KeyOptions(
                Optional.of("backup"),
                Optional.of(Instant.parse("2030-01-01T00:00:00Z")),
                Optional.of(document("limit")));
        TrustRule rule = new TrustRule("k8s", Map.of("sub", "system:serviceaccount:db:*", "aud", "flare"));
        ExternalLogin login = new ExternalLogin(
                new UserProfile(EXTERNAL, new UserName("anna@corp"), Optional.of("Anna"), Optional.empty()),
                new ExternalIdentity("corp", "subject/1", Map.of("email", "anna@example.com")),
                Set.of(KEPT, REMOVED),
                Set.of(OPS),
                ExternalLogin.Source.UNKNOWN);
        List<Command<?>> commands = List.of(
                new IdentityCommand.PutPolicy(KEPT, document("kept")),
                new IdentityCommand.PutPolicy(REMOVED, document("removed")),
                new IdentityCommand.ChangeGroup(OPS, Change.adding(List.of(KEPT, REMOVED)), true),
                new IdentityCommand.ChangeGroup(OPS, Change.removing(List.of(REMOVED)), false),
                new IdentityCommand.ChangeGroup(GONE, Change.adding(List.of(KEPT)), true),
                new IdentityCommand.RemoveGroup(GONE),
                new IdentityCommand.RemovePolicy(REMOVED),
                new IdentityCommand.CreateUserWithDefaults(
                        new UserProfile(LOCAL, new UserName("local"), Optional.empty(), Optional.empty()),
                        Optional.of(new AccessCredentials("PLAIN", "a plain secret"))),
                new IdentityCommand.ChangeUser(LOCAL, Change.adding(List.of(KEPT)), Change.adding(List.of(OPS))),
                new IdentityCommand.PutKey(
                        LOCAL, new AccessCredentials("LIMITED", "a limited secret"), options, KeyMode.ADD),
                new IdentityCommand.PutKey(
                        LOCAL, new AccessCredentials("PLAIN", "a second secret"), KeyOptions.NONE, KeyMode.REPLACE),
                new IdentityCommand.PutKey(
                        LOCAL, new AccessCredentials("DECLARED", "a declared secret"), options, KeyMode.DECLARE),
                new IdentityCommand.ChangeTrustRules(
                        LOCAL, new Change<>(Set.of(rule), Set.of(new TrustRule("ci", Map.of("sub", "old"))))),
                new IdentityCommand.SetSessionSecret(LOCAL, secret('1'), true),
                new IdentityCommand.LogInExternal(login, secret('2')));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }

    private static Document document(String id) {
        return new Document(("{\"Id\": \"" + id + "\"}").getBytes(StandardCharsets.UTF_8));
    }

    private static SessionSecret secret(char filling) {
        return new SessionSecret(
                String.valueOf(filling).repeat(SessionSecret.BYTES).getBytes(StandardCharsets.UTF_8));
    }
}
