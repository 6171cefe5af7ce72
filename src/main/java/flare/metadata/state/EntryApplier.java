package flare.metadata.state;

import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.Outcome;
import flare.model.Fault;
import flare.model.FlareException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the commands of one log entry to its batch, in order. Pure but for the rows it reads and writes. */
final class EntryApplier {

    static final Effects<EntryApplier> EFFECTS = new Effects<EntryApplier>()
            .onAll(ClusterCommands.EFFECTS, applier -> applier.cluster)
            .onAll(SessionCommands.EFFECTS, applier -> applier.sessions)
            .onAll(CopyCommands.EFFECTS, applier -> applier.copies)
            .onAll(BucketCommands.EFFECTS, applier -> applier.buckets)
            .onAll(ObjectCommands.EFFECTS, applier -> applier.objects)
            .onAll(LockCommands.EFFECTS, applier -> applier.locks)
            .onAll(Quotas.EFFECTS, applier -> applier.quotas)
            .onAll(LifecycleCommands.EFFECTS, applier -> applier.lifecycles)
            .onAll(TimeCommands.EFFECTS, applier -> applier.time)
            .onAll(MultipartCommands.EFFECTS, applier -> applier.uploads)
            .onAll(UserCommands.EFFECTS, applier -> applier.users)
            .onAll(KeyCommands.EFFECTS, applier -> applier.keys)
            .onAll(WorkerCommands.EFFECTS, applier -> applier.workers)
            .onAll(SpaceCommands.EFFECTS, applier -> applier.space);

    private final ApplyContext entry;
    private final ClusterCommands cluster;
    private final SessionCommands sessions;
    private final CopyCommands copies;
    private final BucketCommands buckets;
    private final ObjectCommands objects;
    private final LockCommands locks;
    private final Quotas quotas;
    private final LifecycleCommands lifecycles;
    private final TimeCommands time;
    private final MultipartCommands uploads;
    private final UserCommands users;
    private final KeyCommands keys;
    private final WorkerCommands workers;
    private final SpaceCommands space;

    EntryApplier(ApplyContext entry) {
        this.entry = entry;
        this.workers = new WorkerCommands(entry);
        this.buckets = new BucketCommands(entry);
        this.cluster = new ClusterCommands(entry, workers, buckets);
        this.copies = new CopyCommands(entry, cluster);
        this.sessions = new SessionCommands(entry, cluster, copies);
        this.objects = new ObjectCommands(entry, cluster, sessions, copies, buckets);
        this.quotas = new Quotas(entry, buckets);
        this.lifecycles = new LifecycleCommands(entry, buckets, objects);
        this.time = new TimeCommands(entry, lifecycles);
        this.locks = new LockCommands(entry, buckets, objects.versions());
        this.uploads = new MultipartCommands(entry, buckets, objects);
        this.users = new UserCommands(entry);
        this.keys = new KeyCommands(entry);
        this.space = new SpaceCommands(entry, objects.references());
    }

    List<Outcome> apply(List<Envelope> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (int place = 0; place < commands.size(); place++) {
            entry.at(place);
            outcomes.add(once(commands.get(place)));
        }
        return outcomes;
    }

    private Outcome once(Envelope envelope) {
        // Ending a session twice is the same as once, and must work for one that has ended.
        boolean repeatable = envelope.session() == 0
                || envelope.command() instanceof Command.CloseSession
                || envelope.command() instanceof Command.ExpireSession;
        if (repeatable) {
            return attempt(envelope.command());
        }
        Optional<Outcome> known = sessions.known(envelope);
        if (known.isPresent()) {
            return known.get();
        }
        Outcome outcome = attempt(envelope.command());
        sessions.keep(envelope, outcome);
        return outcome;
    }

    private Outcome attempt(Command<?> command) {
        try {
            CommandSpecs.of(command).check(command);
            return new Outcome.Accepted(EFFECTS.of(command, this));
        } catch (FlareException refused) {
            return refusal(refused);
        }
    }

    /** By a fault that all processes of the cluster can read. */
    private Outcome refusal(FlareException refused) {
        Fault fault = refused.fault();
        ClusterState state = fault.since() == 1 ? null : cluster.cluster();
        int level = state == null ? 1 : state.featureLevel();
        return new Outcome.Refused(fault.at(level), String.valueOf(refused.getMessage()));
    }
}
