package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.ClusterState;
import flare.metadata.Command;
import flare.metadata.HandlerTable;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.Outcome;
import flare.metadata.rows.SettingRows;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.setting.SettingCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the commands of one log entry to its batch in order. It has no effects other than on that batch. */
final class EntryApplier {

    static final HandlerTable<EntryApplier> HANDLERS = new HandlerTable<EntryApplier>()
            .onAll(ClusterCommands.HANDLERS, applier -> applier.cluster)
            .onAll(
                    CodingCommands.HANDLERS,
                    applier -> new CodingCommands(applier.entry, applier.cluster, applier.workers))
            .onAll(SessionCommands.HANDLERS, applier -> applier.sessions)
            .onAll(CopyCommands.HANDLERS, applier -> applier.copies)
            .onAll(BucketCommands.HANDLERS, applier -> applier.buckets)
            .onAll(ObjectCommands.HANDLERS, applier -> applier.objects)
            .onAll(Successors.HANDLERS, applier -> new Successors(applier.entry, applier.objects, applier.workers))
            .onAll(LockCommands.HANDLERS, applier -> applier.locks)
            .onAll(LifecycleCommands.HANDLERS, applier -> applier.lifecycles)
            .onAll(TimeCommands.HANDLERS, applier -> applier.time)
            .onAll(MultipartCommands.HANDLERS, applier -> applier.uploads)
            .onAll(UserCommands.HANDLERS, applier -> applier.users)
            .onAll(LoginCommands.HANDLERS, applier -> new LoginCommands(applier.entry, applier.users))
            .onAll(PolicyCommands.HANDLERS, applier -> new PolicyCommands(applier.entry, applier.users))
            .onAll(TargetCommands.HANDLERS, applier -> new TargetCommands(applier.entry))
            .onAll(ChangeLogCommands.HANDLERS, applier -> new ChangeLogCommands(applier.entry, applier.buckets))
            .onAll(SubscriptionCommands.HANDLERS, applier -> new SubscriptionCommands(applier.entry))
            .onWrapper(ChangeCommand.WithCause.class, with -> with.command())
            .on(Command.Conditional.class, EntryApplier::applyConditional)
            .onAll(HistoryCommands.HANDLERS, applier -> new HistoryCommands(applier.entry, applier.buckets))
            .onAll(HistoryJobs.HANDLERS, applier -> new HistoryJobs(applier.entry, applier.buckets, applier.objects))
            .onAll(KeyCommands.HANDLERS, applier -> applier.keys)
            .onAll(WorkerCommands.HANDLERS, applier -> applier.workers)
            .onAll(SpaceCommands.HANDLERS, applier -> applier.space);

    private final ApplyContext entry;
    private final ClusterCommands cluster;
    private final SessionCommands sessions;
    private final CopyCommands copies;
    private final BucketCommands buckets;
    private final ObjectCommands objects;
    private final LockCommands locks;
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
        this.copies = new CopyCommands(entry, cluster, workers);
        this.sessions = new SessionCommands(entry, cluster, copies);
        this.objects = new ObjectCommands(entry, cluster, sessions, buckets);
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
        entry.reserveVersions(commands.size());
        time.followClocks();
        for (int index = 0; index < commands.size(); index++) {
            entry.startCommand(index);
            outcomes.add(applyOnce(commands.get(index)));
        }
        return outcomes;
    }

    private Outcome applyOnce(Envelope envelope) {
        // Ending a session is idempotent, and must also succeed if the session has already ended.
        boolean repeatable = envelope.session() == 0
                || envelope.command() instanceof Command.CloseSession
                || envelope.command() instanceof Command.ExpireSession;
        if (repeatable) {
            return execute(envelope.command());
        }
        Optional<Outcome> earlier = sessions.earlierOutcome(envelope);
        if (earlier.isPresent()) {
            return earlier.get();
        }
        Outcome outcome = execute(envelope.command());
        sessions.saveOutcome(envelope, outcome);
        return outcome;
    }

    private Outcome execute(Command<?> command) {
        try {
            CommandSpecs.of(command).check(command);
            entry.setCommand(command);
            return new Outcome.Accepted(HANDLERS.handle(command, this));
        } catch (FlareException failure) {
            return rejection(failure);
        }
    }

    private Command.Done applyConditional(Command.Conditional conditional) {
        SettingCondition condition = conditional.condition();
        ApplyContext.require(
                SettingRows.ofBatch(entry.batch()).etag(condition.setting()).equals(condition.etag()),
                Fault.PRECONDITION_FAILED,
                () -> "Another client has changed the settings of "
                        + condition.setting().subject() + " at the same time");
        entry.setCommand(conditional.command());
        HANDLERS.handle(conditional.command(), this);
        return new Command.Done();
    }

    /** Converts the failure to an outcome, using a fault that is known at the cluster's feature level. */
    private Outcome rejection(FlareException failure) {
        Fault fault = failure.fault();
        ClusterState state = fault.since() == 1 ? null : cluster.cluster();
        int level = state == null ? 1 : state.featureLevel();
        return new Outcome.Rejected(fault.at(level), String.valueOf(failure.getMessage()));
    }
}
