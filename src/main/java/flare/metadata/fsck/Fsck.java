package flare.metadata.fsck;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import flare.metadata.FsckRepair;
import flare.metadata.FsckReport;
import flare.metadata.rows.EntryBatch;
import flare.metadata.rows.Family;
import flare.metadata.rows.Keys;
import flare.metadata.rows.RowReader;
import flare.metadata.state.ReplicatedState;
import flare.metadata.state.RocksState;
import flare.metadata.wire.CountersRow;
import flare.metadata.wire.PositionRow;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows of the metadata with each other, for everything that is recorded twice: counts of references, traces,
 * usages, objects and versions, the queues, and rows that need one another. Each scan reads in order and
 * keeps a few rows; only references need a table, which holds a set number of blobs, and as many passes as that takes.
 *
 * <p>Changes nothing, or has what is recorded twice be what the rows it stands for say: versions and parts say which blobs are
 * counted on, chunks and FREED and PENDING rows what each node holds. What nothing else tells
 * is not made up: {@link LostContent} stands for it.
 */
public final class Fsck {

    /** Of a table of references: some tens of mebibytes. */
    public static final int BLOBS_PER_PASS = 250_000;

    private final RowReader rows;
    private final int blobsPerPass;
    private final FsckFindings findings;

    public Fsck(RowReader rows, int blobsPerPass) {
        this(rows, blobsPerPass, new FsckFindings());
    }

    private Fsck(RowReader rows, int blobsPerPass, FsckFindings findings) {
        this.rows = rows;
        this.blobsPerPass = blobsPerPass;
        this.findings = findings;
    }

    public static FsckReport run(RocksState state, int blobsPerPass) {
        return state.read(rows -> new Fsck(rows, blobsPerPass).run());
    }

    /** Puts right what it can in a state that no log is behind, in writes for a number of problems each. */
    public static void repair(RocksState state, FsckRepair repair, int blobsPerPass, int batchSize) throws IOException {
        AtomicBoolean done = new AtomicBoolean();
        while (!done.get()) {
            state.change(state.applied(), entry -> {
                FsckFindings findings = new FsckFindings(repair, entry.batch(), batchSize);
                done.set(new Fsck(entry.batch(), blobsPerPass, findings).check());
            });
        }
    }

    public FsckReport run() {
        check();
        PositionRow position = meta(Keys.POSITION, PositionRow.parser(), PositionRow.getDefaultInstance());
        return findings.report(new ReplicatedState.Position(position.getTerm(), position.getIndex()));
    }

    /** Whether nothing is left to be put right. */
    private boolean check() {
        CountersRow counters = meta(Keys.COUNTERS, CountersRow.parser(), CountersRow.getDefaultInstance());
        // Contents say what is referred to, and that which blobs are dead: each repair stands on the one before.
        new FsckVersions(rows, findings).check(counters);
        if (!findings.applyRepairs()) {
            return false;
        }
        new FsckAges(rows, findings).check();
        if (!findings.applyRepairs()) {
            return false;
        }
        new FsckReferences(rows, findings, blobsPerPass).check(counters);
        if (!findings.applyRepairs()) {
            return false;
        }
        new FsckCopies(rows, findings).check(counters);
        return findings.applyRepairs();
    }

    private <M extends Message> M meta(byte[] key, Parser<M> parser, M none) {
        byte @Nullable [] row = rows.get(Family.META, key);
        return row == null ? none : EntryBatch.parse(Family.META, row, parser);
    }
}
