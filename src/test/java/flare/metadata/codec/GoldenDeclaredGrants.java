package flare.metadata.codec;

import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.model.CanonicalId;
import flare.model.user.Change;
import flare.model.user.SessionSecret;
import flare.model.user.UserName;
import flare.model.user.UserProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** A golden entry with the grants of two declarations, and a revocation that allows for clock skew. It follows {@link GoldenEntry}. */
final class GoldenDeclaredGrants {

    private GoldenDeclaredGrants() {}

    static EntryCodec.Entry entry() {
        List<Command<?>> commands = new ArrayList<>(
                List.of(new Command.CloseSession(1), new Command.OpenSession(new UUID(98, 99), Optional.empty(), 13)));
        for (int level = 2; level <= 13; level++) {
            commands.add(new Command.RaiseFeatureLevel(level));
        }
        CanonicalId id = new CanonicalId("9".repeat(CanonicalId.LENGTH));
        commands.addAll(List.of(
                new IdentityCommand.RecordGrants(
                        "/etc/flare/state.conf",
                        Change.adding(List.of("PUBLIC/assets/", "PUBLIC/site/", "ENABLED/job/"))),
                new IdentityCommand.RecordGrants(
                        "FLARE_BUCKETS", new Change<>(Set.of("PUBLIC/assets/"), Set.of("PUBLIC/site/"))),
                new Command.CreateUser(
                        new UserProfile(id, new UserName("job"), Optional.empty(), Optional.empty()), Optional.empty()),
                new IdentityCommand.SetSessionSecret(id, new SessionSecret(new byte[SessionSecret.BYTES]), true)));
        return new EntryCodec.Entry(
                LogTime.of(GoldenEntry.STAMP_MILLIS + 1),
                commands.stream().map(command -> new Envelope(0, 0, 0, command)).toList());
    }
}
