package flare.cli;

import flare.admin.doctor.Diagnosis;
import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import flare.cli.common.AdminConnection;
import flare.cli.common.ExitCode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Diagnose problems and suggest fixes.",
            "Checks all machines: disk sync speed and free space, the Raft peers, each data node and its clock, "
                    + "chunk copies, alarms, open files and the settings that must match. Writes a small test file to "
                    + "each disk for half a second. A data-only process checks only its own disks."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  flare doctor",
            "  flare doctor --all",
            "  flare doctor --admin http://10.0.0.7:8001 --json",
            "",
            "Exit status: 0 no check failed, 1 a check failed, 2 usage error, 3 server or leader unreachable."
        })
final class DoctorCommand implements Callable<Integer> {

    @Mixin
    private AdminConnection server;

    @Option(names = "--all", description = "Also show the checks that passed.")
    private boolean all;

    @Override
    public Integer call() {
        Diagnosis diagnosis = server.get("/admin/doctor?scope=cluster", Diagnosis.class, this::print);
        return diagnosis.worst() == Severity.FAIL ? ExitCode.FAILURE : DiagnosisLines.exitCode(diagnosis);
    }

    private void print(Diagnosis report, PrintWriter out) {
        DiagnosisLines.printVerdict(report, out);
        long passed = report.findings().stream()
                .filter(finding -> finding.severity() == Severity.OK)
                .count();
        report.findings().stream()
                .filter(finding -> all || finding.severity() != Severity.OK)
                .forEach(finding -> print(finding, out));
        out.println(report.findings().size() + " checks, " + passed + " passed");
    }

    private static void print(Finding finding, PrintWriter out) {
        out.println(String.format("%-5s %s", finding.severity(), DiagnosisLines.describe(finding)));
        if (finding.wayOut() != null) {
            out.println("      -> " + finding.wayOut());
        }
    }
}
