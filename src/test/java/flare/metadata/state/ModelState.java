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
        if (command instanceof Command.Conditional conditional) {
            SettingCondition condition = conditional.condition();
            ModelEntry.require(
                    buckets.etag(condition.setting()).equals(condition.etag()), Fault.PRECONDITION_FAILED, "changed");
            return execute(conditional.command());
        } else if (command instanceof Command.CreateBucket create) {
            return buckets.create(create);
        } else if (command instanceof Command.DeleteBucket delete) {
            return buckets.delete(delete);
        } else if (command instanceof Command.SetVersioning set) {
            return buckets.setVersioning(set);
        } else if (command instanceof Command.SetDocument set) {
            return buckets.setDocument(set);
        } else if (command instanceof Command.SetQuota set) {
            return quotas.set(set);
        } else if (command instanceof Command.SetLifecycle set) {
            return lifecycle.set(set);
        } else if (command instanceof Command.IndexAges index) {
            return lifecycle.index(index);
        } else if (command instanceof Command.ExpireVersions expire) {
            return lifecycle.expire(expire);
        } else if (command instanceof Command.PassMidnight pass) {
            return lifecycle.pass(pass);
        } else if (command instanceof Command.SetObjectLock set) {
            return locks.set(set);
        } else if (command instanceof Command.SetRetention set) {
            return locks.retain(set);
        } else if (command instanceof Command.SetLegalHold set) {
            return locks.hold(set);
        } else if (command instanceof Command.CopyObject copy) {
            return objects.copy(copy);
        } else if (command instanceof Command.RenameObject rename) {
            return objects.rename(rename);
        } else if (command instanceof Command.AmendVersion amend) {
            return objects.amend(amend);
        } else if (command instanceof Command.PutObject put) {
            return objects.put(put);
        } else if (command instanceof Command.DeleteObject delete) {
            return objects.delete(delete);
        } else if (command instanceof Command.PutReplicaMarker put) {
            return replicas.putMarker(put);
        } else if (command instanceof Command.AmendReplica amend) {
            return replicas.amend(amend);
        } else if (command instanceof Command.RemoveReplica remove) {
            return replicas.remove(remove);
        } else if (command instanceof Command.CreateUpload
                || command instanceof Command.PutPart
                || command instanceof Command.CopyPart
                || command instanceof Command.CompleteUpload
                || command instanceof Command.AbortUpload
                || command instanceof Command.ExpireUploads) {
            return uploads.execute(command);
        } else if (command instanceof Command.CreateUser
                || command instanceof Command.RemoveUser
                || command instanceof Command.EnableUser
                || command instanceof Command.AddUserKey
                || command instanceof Command.DeclareUserKey
                || command instanceof Command.RemoveUserKey
                || command instanceof Command.EnableUserKey
                || command instanceof Command.SetUserPolicy
                || command instanceof IdentityCommand) {
            return users.execute(
                    command, entry.version(), entry.now(), cluster.state == null ? 1 : cluster.state.featureLevel());
        }
        return executeOnCluster(command);
    }

    private Object executeOnCluster(Command<?> command) {
        if (command instanceof ChangeCommand<?> change) {
            Object result = changes.execute(change);
            if (change instanceof ChangeCommand.SetRules set && set.purpose() == Purpose.REPLICATION) {
                buckets.get(set.bucket()).tracked = true;
                buckets.get(set.bucket()).useGlobalIds(cluster);
            }
            return result;
        } else if (command instanceof Command.InitCluster init) {
            return cluster.init(init, buckets);
        } else if (command instanceof Command.RaiseFeatureLevel raise) {
            return cluster.raise(raise.level(), sessions);
        } else if (command instanceof Command.ResetTime reset) {
            if (entry.resetTime(reset.clock())) {
                lifecycle.restartAll();
                sessions.all.values().forEach(session -> session.renewed = entry.now());
            }
            return new Command.Done();
        } else if (command instanceof Command.ConfirmTime) {
            // The model's entries report no running time, so there are no gaps.
            return new Command.Done();
        } else if (command instanceof Command.SetClusterSettings set) {
            return cluster.set(set, nodes);
        } else if (command instanceof Command.SetCoding set) {
            set.term().ifPresent(entry::requireTerm);
            return cluster.setCoding(set, nodes);
        } else if (command instanceof Command.AddNode add) {
            return nodes.add(add);
        } else if (command instanceof Command.UpdateNode update) {
            return nodes.update(update);
        } else if (command instanceof Command.MarkLost mark) {
            return nodes.markLost(mark);
        } else if (command instanceof Command.ReturnNode back) {
            return nodes.returnNode(back);
        } else if (command instanceof Command.PlaceNode place) {
            String zone = nodes.get(place.node()).zone();
            Command.Done done = nodes.place(place);
            if (!nodes.get(place.node()).zone().equals(zone)) {
                workers.restartZoneCheck();
            }
            return done;
        } else if (command instanceof Command.SetNodeState set) {
            return nodes.setState(set, copies.hasRecords(set.node()));
        } else if (command instanceof Command.DrainNode drain) {
            return nodes.drain(drain);
        } else if (command instanceof Command.CountSpace count) {
            return space.count(count);
        } else if (command instanceof Command.SaveCursor save) {
            return workers.save(save);
        } else if (command instanceof Command.SetMasterKeys set) {
            return keys.set(set);
        } else if (command instanceof Command.EnableNamedKey enable) {
            return keys.enable(enable);
        } else if (command instanceof Command.ControlWorker order) {
            return workers.control(order);
        }
        return executeOnSessions(command);
    }

    private Object executeOnSessions(Command<?> command) {
        if (command instanceof Command.OpenSession open) {
            return sessions.open(open);
        } else if (command instanceof Command.RenewSession renew) {
            Command.Done done = sessions.renew(renew, blobs.all.keySet());
            copies.abandon(renew.abandoned());
            return done;
        } else if (command instanceof Command.CloseSession close) {
            return sessions.close(close.session());
        } else if (command instanceof Command.ExpireSession expire) {
            entry.requireTerm(expire.term());
            return sessions.close(expire.session());
        }
        return executeOnCopies(command);
    }

    private Object executeOnCopies(Command<?> command) {
        if (command instanceof Command.FreeBlob free) {
            return copies.freeBlob(free);
        } else if (command instanceof Command.FreeOrphans orphans) {
            return copies.freeOrphans(orphans);
        } else if (command instanceof Command.AdoptCopies adopt) {
            return copies.adopt(adopt);
        } else if (command instanceof Command.ClearFreed clear) {
            return copies.clearFreed(clear);
        } else if (command instanceof Command.PlanCopy plan) {
            return copies.plan(plan);
        } else if (command instanceof Command.CommitCopy commit) {
            return copies.commit(commit);
        } else if (command instanceof Command.AbandonCopy abandon) {
            return copies.abandon(abandon);
        } else if (command instanceof Command.RetireCopy retire) {
            entry.requireTerm(retire.term());
            return copies.drop(new Copy(retire.node(), retire.chunk()), retire.others(), OptionalLong.empty());
        } else if (command instanceof Command.DropCopy drop) {
            return copies.drop(new Copy(drop.node(), drop.chunk()), List.of(), drop.checkedAt());
        } else if (command instanceof Command.DropShard drop) {
            return copies.dropShard(drop);
        } else if (command instanceof Command.AddSuccessor add) {
            return new ModelSuccessors(this).add(add);
        } else if (command instanceof Command.ReplaceBlobs replace) {
            return new ModelSuccessors(this).replace(replace);
        } else if (command instanceof Command.AlignChunks align) {
            return copies.align(align);
        }
        throw new AssertionError(command);
    }
}
