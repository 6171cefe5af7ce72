package flare.metadata.state;

import flare.metadata.Command;
import flare.metadata.codec.Envelope;
import flare.metadata.codec.Outcome;
import flare.model.BlobId;
import flare.model.Fault;
import flare.model.FlareException;
import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The model's sessions, with their marks and saved outcomes. */
final class ModelSessions {

    static final class Row {
        String process = "";
        Optional<URI> url = Optional.empty();
        int level;
        boolean live = true;
        long writeMark;
        long readMark;
        long lowest;
        Instant renewed = Instant.EPOCH;
        final Map<Long, Outcome> results = new HashMap<>();
        final Set<BlobId> abandoned = new HashSet<>();
    }

    final TreeMap<Long, Row> all = new TreeMap<>();
    private final ModelEntry entry;
    private long last;

    ModelSessions(ModelEntry entry) {
        this.entry = entry;
    }

    /** Runs the effect once per operation, and returns the first outcome for retries. */
    Outcome applyOnce(Envelope envelope, Supplier<Outcome> effect) {
        Row session = all.get(envelope.session());
        if (session == null || !session.live) {
            return new Outcome.Rejected(Fault.UNAVAILABLE, "session");
        }
        if (envelope.sequence() < session.lowest) {
            return new Outcome.Rejected(Fault.CONFLICT, "answered");
        }
        if (envelope.lowestUnanswered() > session.lowest) {
            session.lowest = envelope.lowestUnanswered();
            session.results.keySet().removeIf(sequence -> sequence < session.lowest);
        }
        Outcome kept = session.results.get(envelope.sequence());
        if (kept != null) {
            return kept;
        }
        Outcome outcome = effect.get();
        if (envelope.sequence() >= session.lowest) {
            session.results.put(envelope.sequence(), outcome);
        }
        return outcome;
    }

    long open(Command.OpenSession open) {
        last = Math.max(entry.index(), last + 1);
        Row session = new Row();
        session.process = open.process().toString();
        session.level = open.featureLevel();
        session.url = open.url();
        session.readMark = entry.index();
        session.renewed = entry.now();
        all.put(last, session);
        return last;
    }

    /** Renews a session. The blobs in {@code committed} are kept even if they are reported as abandoned. */
    Command.Done renew(Command.RenewSession renew, Set<BlobId> committed) {
        Row session = live(renew.session());
        session.writeMark = Math.max(session.writeMark, renew.writeMark());
        session.readMark = Math.max(session.readMark, renew.readMark());
        session.renewed = Instant.ofEpochMilli(Math.max(entry.nowMillis(), session.renewed.toEpochMilli() + 1));
        renew.abandoned().stream()
                .map(Command.NewContent.Blob::id)
                .filter(blob -> !committed.contains(blob))
                .forEach(session.abandoned::add);
        session.abandoned.removeIf(blob -> blob.counter() < session.writeMark);
        return new Command.Done();
    }

    Row live(long id) {
        Row session = all.get(id);
        if (session == null || !session.live) {
            throw new FlareException(Fault.UNAVAILABLE, "session");
        }
        return session;
    }

    Command.Done close(long id) {
        Row session = all.get(id);
        if (session == null) {
            throw new FlareException(Fault.CONFLICT, "never issued");
        }
        session.live = false;
        session.results.clear();
        session.abandoned.clear();
        return new Command.Done();
    }

    boolean checkNewBlob(BlobId blob) {
        Row session = all.get(blob.session());
        return session != null
                && session.live
                && blob.counter() >= session.writeMark
                && !session.abandoned.contains(blob);
    }

    /** Returns true if there is a live session and all live sessions support the level. */
    boolean support(int level) {
        List<Row> live = all.values().stream().filter(session -> session.live).toList();
        return !live.isEmpty() && live.stream().allMatch(session -> session.level >= level);
    }
}
