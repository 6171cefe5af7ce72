package flare.cli;

import flare.admin.doctor.Diagnosis;
import flare.admin.doctor.Finding;
import flare.admin.doctor.Severity;
import flare.cli.common.ExitCode;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/** The verdict and the findings, as {@code flare status} and {@code flare doctor} print them. */
final class DiagnosisLines {

    private DiagnosisLines() {}

    /** Returns 0 for DEGRADED, because scripts poll the status while a node is down or a disk is being replaced. */
    static int exitCode(Diagnosis diagnosis) {
        if (diagnosis.verdict() == Diagnosis.Verdict.UNHEALTHY) {
            return ExitCode.FAILURE;
        }
        return diagnosis.verdict() == Diagnosis.Verdict.UNKNOWN ? ExitCode.UNREACHABLE : 0;
    }

    static void printVerdict(Diagnosis diagnosis, PrintWriter out) {
        out.println(String.format("%-9s %s", diagnosis.verdict(), diagnosis.summary()));
    }

    /** Prints one line for each problem and warning. Warnings with the same remedy share a line. */
    static void printBriefly(Diagnosis diagnosis, PrintWriter out) {
        diagnosis.findings().stream()
                .filter(finding -> finding.severity() != Severity.OK)
                .collect(Collectors.groupingBy(DiagnosisLines::groupOf, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(similar -> out.println(line(similar.get(0), similar.size() - 1)));
    }

    private static Object groupOf(Finding finding) {
        return finding.severity() == Severity.FAIL || finding.wayOut() == null
                ? finding
                : List.of(finding.check(), finding.wayOut());
    }

    private static String line(Finding finding, int similar) {
        return (finding.severity() == Severity.FAIL ? "PROBLEM   " : "WARNING   ")
                + describe(finding)
                + (similar == 0 ? "" : " ('flare doctor' lists " + similar + " more)")
                + (finding.wayOut() == null ? "" : ". " + finding.wayOut());
    }

    static String describe(Finding finding) {
        if (finding.check().equals(Diagnosis.STATUS_WARNING)) {
            return (finding.value() + " " + finding.subject()).strip();
        }
        return finding.check() + (finding.subject().isEmpty() ? "" : ", " + finding.subject()) + ": " + finding.value();
    }
}
