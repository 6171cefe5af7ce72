package flare.cli;

import flare.admin.doctor.Diagnosis;
import flare.admin.json.CertificateStatus;
import flare.admin.json.Status;
import flare.admin.json.WorkerStatus;
import flare.cli.backup.BackupLines;
import flare.cli.common.AdminConnection;
import flare.cli.common.Text;
import flare.metadata.WorkerCursor;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Show the cluster, its data nodes and its background work.",
            "The first line is the verdict on the whole cluster, as in 'flare doctor'. Exits with status 1 if it "
                    + "is UNHEALTHY, and with status 3 if the server or the leader is unreachable."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare status                                             Local server",
            "  flare status --admin http://10.0.0.2:8001                Remote server",
            "  flare status --json | jq '.workers[] | select(.alarm)'   Only alarms"
        })
final class StatusCommand implements Callable<Integer> {

    private static final Set<String> BYTE_WORKERS =
            Set.of(WorkerCursor.RECODE, WorkerCursor.TRANSITION, WorkerCursor.BACKUP);

    @Mixin
    private AdminConnection server;

    @Option(names = "--all", description = "Also list the workers that have nothing to do.")
    private boolean all;

    @Override
    public Integer call() {
        byte[] response = server.fetch("/admin/status?scope=cluster");
        Diagnosis diagnosis = server.read(response, Diagnosis.class);
        server.show(response, Status.class, (status, out) -> {
            DiagnosisLines.printVerdict(diagnosis, out);
            DiagnosisLines.printBriefly(diagnosis, out);
            printDetails(status, out);
        });
        return DiagnosisLines.exitCode(diagnosis);
    }

    private void printDetails(Status status, PrintWriter out) {
        out.println("server    flare " + status.version());
        Status.Raft raft = status.raft();
        if (raft == null && status.cluster() == null) {
            out.println(
                    "role      data only; for the cluster's status, query an API node, such as a machine in FLARE_PEERS");
        }
        if (status.cluster() != null) {
            Status.Cluster cluster = status.cluster();
            out.println("cluster   " + cluster.id() + ", copies " + cluster.wantedCopies() + ", chunk size "
                    + Text.bytes(cluster.chunkBytes()) + ", " + cluster.placementStrategy());
        }
        if (raft != null && !raft.peer().isEmpty()) {
            out.println("raft      peer " + raft.peer() + ", leader " + (raft.leader() == null ? "none" : raft.leader())
                    + ", term " + raft.term() + ", applied " + raft.appliedIndex() + " of " + raft.committedIndex()
                    + (raft.sessionLive() ? "" : ", NO LIVE SESSION"));
        }
        if (status.counts() != null) {
            Status.Counts counts = status.counts();
            out.println("data      " + Text.count(counts.objects(), "object") + ", "
                    + Text.count(counts.chunks(), "chunk") + "; " + counts.repairs() + " awaiting repair, "
                    + Text.count(counts.freed(), "copy") + " awaiting deletion");
        }
        if (status.space() != null) {
            out.println("space     " + SpaceCommand.line(status.space()));
        }
        ProtectionLines.print(status, status.workers(), out);
        Optional.ofNullable(status.recode())
                .flatMap(RecodeCommand::summary)
                .ifPresent(line -> out.println("recode    " + line));
        Optional.ofNullable(status.backup())
                .flatMap(BackupLines::summarize)
                .ifPresent(line -> out.println("backup    " + line));
        if (status.certificate() != null) {
            out.println("https     " + certificate(status.certificate()));
        }
        if (!status.nodes().isEmpty()) {
            out.println();
            Text.nodes(
                    out,
                    status.nodes().stream().filter(node -> !node.wasRemoved()).toList());
        }
        if (!status.workers().isEmpty()) {
            out.println();
            printWorkers(status.workers(), out);
        }
    }

    private void printWorkers(List<WorkerStatus> workers, PrintWriter out) {
        List<WorkerStatus> shown = workers.stream()
                .filter(worker -> all || !worker.hasNothingToReport())
                .toList();
        if (!shown.isEmpty()) {
            workers(out, shown);
        }
        int hidden = workers.size() - shown.size();
        if (hidden > 0) {
            out.println(Text.count(hidden, "idle worker") + "; --all shows " + (hidden == 1 ? "it" : "them"));
        }
    }

    private static String certificate(CertificateStatus certificate) {
        return String.join(", ", certificate.names())
                + (certificate.expired() ? ", EXPIRED on " : ", expires ")
                + certificate.notAfter()
                + (certificate.problem() == null
                        ? ""
                        : "; the new certificate IS NOT SERVED: " + certificate.problem());
    }

    static void workers(PrintWriter out, List<WorkerStatus> workers) {
        Text.table(
                out,
                List.of("WORKER", "STATE", "DONE", "LEFT", "PER SECOND", "ETA", "NOTE"),
                workers,
                worker -> List.of(
                        worker.name(),
                        worker.state(),
                        amount(worker, worker.done()),
                        worker.left() < 0 ? "?" : amount(worker, worker.left()),
                        rate(worker),
                        worker.secondsLeft() == null || worker.healsNothing()
                                ? ""
                                : Text.duration(worker.secondsLeft()),
                        worker.alarm() == null ? worker.note() : "ALARM: " + worker.alarm()));
    }

    private static String amount(WorkerStatus worker, long amount) {
        return countsBytes(worker) ? Text.bytes(amount) : Long.toString(amount);
    }

    private static String rate(WorkerStatus worker) {
        double rate = worker.healsNothing() ? 0 : worker.perSecond();
        return countsBytes(worker) ? Text.bytes(Math.round(rate)) : String.format(Locale.ROOT, "%.1f", rate);
    }

    private static boolean countsBytes(WorkerStatus worker) {
        return BYTE_WORKERS.contains(worker.name());
    }
}
