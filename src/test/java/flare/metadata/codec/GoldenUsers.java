package flare.metadata.codec;

import flare.metadata.Command;
import flare.model.BucketInfo.Document;
import flare.model.CanonicalId;
import flare.model.user.AccessCredentials;
import flare.model.user.PolicyName;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A golden entry with the commands for users. It follows {@link GoldenEntry}. */
final class GoldenUsers {

    private static final CanonicalId FIRST = new CanonicalId("0123456789abcdef".repeat(4));
    private static final CanonicalId SECOND = new CanonicalId("f".repeat(64));

    private GoldenUsers() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = commands();
        List<Envelope> envelopes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            envelopes.add(new Envelope(1, 200 + i, 200, commands.get(i)));
        }
        return new EntryCodec.Entry(LogTime.of(GoldenEntry.STAMP_MILLIS + 1), envelopes);
    }

    private static List<Command<?>> commands() {
        Document policy = new Document("{\"Statement\":[]}".getBytes(StandardCharsets.UTF_8));
        return List.of(
                new Command.CreateUser(
                        new UserProfile(
                                FIRST, new UserName("anna"), Optional.of("Anna Ü"), Optional.of("a@example.com")),
                        Optional.of(new AccessCredentials("ANNA", "a secret of anna"))),
                new Command.CreateUser(
                        new UserProfile(SECOND, new UserName("bob"), Optional.empty(), Optional.empty()),
                        Optional.empty()),
                new Command.AddUserKey(FIRST, new AccessCredentials("A2", "another secret")),
                new Command.AddUserKey(SECOND, new AccessCredentials("BOB", "a secret of bob/+=ü")),
                new Command.EnableUserKey(FIRST, "ANNA", false),
                new Command.SetUserPolicy(FIRST, new PolicyName("read"), Optional.of(policy)),
                new Command.SetUserPolicy(FIRST, new PolicyName("all"), Optional.of(policy)),
                new Command.SetUserPolicy(FIRST, new PolicyName("all"), Optional.empty()),
                new Command.EnableUser(FIRST, false),
                new Command.AddUserKey(FIRST, new AccessCredentials("A3", "a third secret")),
                new Command.RemoveUserKey(FIRST, "A3"),
                new Command.CreateUser(
                        new UserProfile(
                                new CanonicalId("a".repeat(64)),
                                new UserName("gone"),
                                Optional.empty(),
                                Optional.empty()),
                        Optional.of(new AccessCredentials("GONE", "a secret of nobody"))),
                new Command.RemoveUser(new CanonicalId("a".repeat(64))));
    }
}
