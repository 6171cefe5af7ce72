package flare.metadata.state;

import flare.metadata.ChangeCommand;
import flare.metadata.Command;
import flare.metadata.IdentityCommand;
import flare.metadata.Query;
import flare.metadata.codec.CommandSpecs;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.LogTime;
import flare.metadata.codec.Outcome;
import flare.metadata.state.ModelCopies.Copy;
import flare.model.Fault;
import flare.model.FlareException;
import flare.model.change.Purpose;
import flare.model.setting.SettingCondition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/** A simple in-memory state machine. It is the reference for {@link RocksState} and the core of the metadata fake. */
public final class ModelState implements SimpleState {

    final ModelEntry entry = new ModelEntry();
    final ModelWorkers workers = new ModelWorkers(entry);
    final ModelNodes nodes = new ModelNodes(entry);
    final ModelSessions sessions = new ModelSessions(entry);
    final ModelCluster cluster = new ModelCluster(workers);
    final ModelBuckets buckets = new ModelBuckets(entry);
    final ModelChanges changes = new ModelChanges(entry, buckets);
    final ModelBlobs blobs = new ModelBlobs();
    final ModelCopies copies = new ModelCopies(entry, cluster, nodes, sessions, blobs);
    final ModelLocks locks = new ModelLocks(entry, buckets, cluster);
    final ModelQuotas quotas = new ModelQuotas(buckets, () -> this.space);
    final ModelReplicas replicas = new ModelReplicas(entry, cluster, buckets, blobs, locks);
    final ModelKeys keys = new ModelKeys(entry);
    final ModelObjects objects = new ModelObjects(entry, buckets, blobs, copies, locks, quotas, replicas, keys);
    final ModelUploads uploads = new ModelUploads(entry, buckets, blobs, objects, locks, quotas, keys);
    final ModelLifecycle lifecycle = new ModelLifecycle(entry, buckets, objects, locks);
    final ModelUsers users = new ModelUsers();
    final ModelSpace space = new ModelSpace(entry, buckets, uploads, blobs, copies);

    @Override
    public Position applied() {
        return entry.position();
    }

    @Override
    public long stampMillis() {
        return entry.nowMillis();
    }

    @Override
    public List<Outcome> apply(Position position, LogTime time, List<Envelope> commands) {
        entry.begin(position, time);
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            entry.startCommand(i);
            outcomes.add(applyOnce(commands.get(i)));
        }
        return outcomes;
    }

    @Override
    public void skip(Position position) {
        entry.skip(position);
    }

    @Override
    public <R> R query(Query<R> query) {
        return new ModelQueries(this).execute(query);
    }

    @Override
    public void checkpoint(Path directory) {
        throw new UnsupportedOperationException("The in-memory model has no checkpoints");
    }

    @Override
    public void check(Path checkpoint, Position position, Collection<String> files) {
        throw new UnsupportedOperationException("The in-memory model has no checkpoints");
    }

    @Override
    public void close() {}

    private Outcome applyOnce(Envelope envelope) {
        Command<?> command = envelope.command();
        if (envelope.session() == 0
                || command instanceof Command.CloseSession
                || command instanceof Command.ExpireSession) {
            return attempt(command);
        }
        return sessions.applyOnce(envelope, () -> attempt(command));
    }

    private Outcome attempt(Command<?> command) {
        try {
            CommandSpecs.of(command).check(command);
            List<String> places = nodes.places();
            entry.origin = ChangeOrigin.of(command);
            entry.featureLevel = cluster.state == null ? 1 : cluster.state.featureLevel();
            Object result = execute(entry.origin.command());
            if (!places.equals(nodes.places())) {
                workers.nodesChanged();
            }
            return new Outcome.Accepted(result);
        } catch (FlareException rejection) {
            int level = cluster.state == null ? 1 : cluster.state.featureLevel();
            return new Outcome.Rejected(rejection.fault().at(level), String.valueOf(rejection.getMessage()));
        }
    }

    private Object execute(Command<?> command) {
        return switch (command) {
            case Command.Conditional conditional -> {
                SettingCondition condition = conditional.condition();
                ModelEntry.require(
                        buckets.etag(condition.setting()).equals(condition.etag()),
                        Fault.PRECONDITION_FAILED,
                        "changed");
                yield execute(conditional.command());
            }
            case Command.CreateBucket create -> buckets.create(create);
            case Command.DeleteBucket delete -> buckets.delete(delete);
            case Command.SetVersioning set -> buckets.setVersioning(set);
            case Command.SetDocument set -> buckets.setDocument(set);
            case Command.SetQuota set -> quotas.set(set);
            case Command.SetPrefixes set -> {
                buckets.get(set.bucket()).prefixes = set.rules();
                yield new Command.Done();
            }
            case Command.SetLifecycle set -> lifecycle.set(set);
            case Command.IndexAges index -> lifecycle.index(index);
            case Command.ExpireVersions expire -> lifecycle.expire(expire);
            case Command.PassMidnight pass -> lifecycle.pass(pass);
            case Command.SetObjectLock set -> locks.set(set);
            case Command.SetRetention set -> locks.retain(set);
            case Command.SetLegalHold set -> locks.hold(set);
            case Command.CopyObject copy -> objects.copy(copy);
            case Command.RenameObject rename -> objects.rename(rename);
            case Command.AmendVersion amend -> objects.amend(amend);
            case Command.PutObject put -> objects.put(put);
            case Command.DeleteObject delete -> objects.delete(delete);
            case Command.DiscardVersion discard -> objects.discard(discard);
            case Command.DiscardPart discard -> uploads.discard(discard);
            case Command.PutReplicaMarker put -> replicas.putMarker(put);
            case Command.AmendReplica amend -> replicas.amend(amend);
            case Command.RemoveReplica remove -> replicas.remove(remove);
            case Command.CreateUpload _,
                    Command.PutPart _,
                    Command.CopyPart _,
                    Command.CompleteUpload _,
                    Command.AbortUpload _,
                    Command.ExpireUploads _ -> uploads.execute(command);
            case Command.CreateUser _,
                    Command.RemoveUser _,
                    Command.EnableUser _,
                    Command.AddUserKey _,
                    Command.DeclareUserKey _,
                    Command.RemoveUserKey _,
                    Command.EnableUserKey _,
                    Command.SetUserPolicy _,
                    IdentityCommand _ ->
                users.execute(
                        command,
                        entry.version(),
                        entry.now(),
                        cluster.state == null ? 1 : cluster.state.featureLevel());
            default -> executeOnCluster(command);
        };
    }

    private Object executeOnCluster(Command<?> command) {
        return switch (command) {
            case ChangeCommand<?> change -> {
                Object result = changes.execute(change);
                if (change instanceof ChangeCommand.SetRules set && set.purpose() == Purpose.REPLICATION) {
                    buckets.get(set.bucket()).tracked = true;
                    buckets.get(set.bucket()).useGlobalIds(cluster);
                }
                yield result;
            }
            case Command.InitCluster init -> cluster.init(init, buckets);
            case Command.RaiseFeatureLevel raise -> cluster.raise(raise.level(), sessions);
            case Command.ResetTime reset -> {
                if (entry.resetTime(reset.clock())) {
                    lifecycle.restartAll();
                    sessions.all.values().forEach(session -> session.renewed = entry.now());
                }
                yield new Command.Done();
            }
            // The model's entries report no running time, so there are no gaps.
            case Command.ConfirmTime _ -> new Command.Done();
            case Command.SetClusterSettings set -> cluster.set(set, nodes);
            case Command.SetCoding set -> {
                set.term().ifPresent(entry::requireTerm);
                yield cluster.setCoding(set, nodes);
            }
            case Command.AddNode add -> nodes.add(add);
            case Command.UpdateNode update -> nodes.update(update);
            case Command.MarkLost mark -> nodes.markLost(mark);
            case Command.ReturnNode back -> nodes.returnNode(back);
            case Command.PlaceNode place -> {
                String zone = nodes.get(place.node()).zone();
                Command.Done done = nodes.place(place);
                if (!nodes.get(place.node()).zone().equals(zone)) {
                    workers.restartZoneCheck();
                }
                yield done;
            }
            case Command.SetNodeState set -> nodes.setState(set, copies.hasRecords(set.node()));
            case Command.DrainNode drain -> nodes.drain(drain);
            case Command.CountSpace count -> space.count(count);
            case Command.SaveCursor save -> workers.save(save);
            case Command.SetMasterKeys set -> keys.set(set);
            case Command.EnableNamedKey enable -> keys.enable(enable);
            case Command.ControlWorker order -> workers.control(order);
            default -> executeOnSessions(command);
        };
    }

    private Object executeOnSessions(Command<?> command) {
        return switch (command) {
            case Command.OpenSession open -> sessions.open(open);
            case Command.RenewSession renew -> {
                Command.Done done = sessions.renew(renew, blobs.all.keySet());
                copies.abandon(renew.abandoned());
                yield done;
            }
            case Command.CloseSession close -> sessions.close(close.session());
            case Command.ExpireSession expire -> {
                entry.requireTerm(expire.term());
                yield sessions.close(expire.session());
            }
            default -> executeOnCopies(command);
        };
    }

    private Object executeOnCopies(Command<?> command) {
        return switch (command) {
            case Command.FreeBlob free -> copies.freeBlob(free);
            case Command.FreeOrphans orphans -> copies.freeOrphans(orphans);
            case Command.AdoptCopies adopt -> copies.adopt(adopt);
            case Command.ClearFreed clear -> copies.clearFreed(clear);
            case Command.PlanCopy plan -> copies.plan(plan);
            case Command.CommitCopy commit -> copies.commit(commit);
            case Command.AbandonCopy abandon -> copies.abandon(abandon);
            case Command.RetireCopy retire -> {
                entry.requireTerm(retire.term());
                yield copies.drop(new Copy(retire.node(), retire.chunk()), retire.others(), OptionalLong.empty());
            }
            case Command.DropCopy drop -> copies.drop(new Copy(drop.node(), drop.chunk()), List.of(), drop.checkedAt());
            case Command.DropShard drop -> copies.dropShard(drop);
            case Command.AddSuccessor add -> new ModelSuccessors(this).add(add);
            case Command.ReplaceBlobs replace -> new ModelSuccessors(this).replace(replace);
            case Command.AlignChunks align -> copies.align(align);
            default -> throw new AssertionError(command);
        };
    }
}
