package flare.admin.doctor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks that the files needed at startup are still usable, so that a restart would succeed. Logs each problem when it
 * appears and when it is resolved. The metadata directory and the encryption key file are not covered here, because
 * they have their own checks, which also suspend writes.
 */
public final class RequiredFilesCheck implements Check {

    private static final Logger LOG = LoggerFactory.getLogger(RequiredFilesCheck.class);
    private static final String NAME = "next start";

    /** Reads a file exactly as the server does at startup. */
    @FunctionalInterface
    public interface Probe {

        /**
         * Reads the file. Returns a description if the file is valid but has changed in a possibly harmful way. Throws
         * an exception with the reason if the file would make the next startup fail.
         */
        Optional<String> read();
    }

    private record RequiredFile(Path path, Probe probe, String remedy) {}

    private final Executor blocking;
    private final List<RequiredFile> files = new CopyOnWriteArrayList<>();
    private List<Finding> problems = List.of();

    public RequiredFilesCheck(Executor blocking) {
        this.blocking = blocking;
    }

    /** Registers a file that was read at startup. Pipes are ignored, because they can be read only once. */
    public void add(Path path, Probe probe, String remedy) {
        if (Files.isRegularFile(path) || Files.notExists(path)) {
            files.add(new RequiredFile(path, probe, remedy));
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletionStage<List<Finding>> run() {
        return CompletableFuture.supplyAsync(this::check, blocking);
    }

    /** Checks all files. This method blocks. */
    public List<Finding> check() {
        List<Finding> findings = files.stream().map(RequiredFilesCheck::check).toList();
        report(findings.stream()
                .filter(finding -> finding.severity() != Severity.OK)
                .toList());
        return findings;
    }

    /** Returns the number of files with a problem at the last check. */
    public synchronized int problems() {
        return problems.size();
    }

    private static Finding check(RequiredFile file) {
        String subject = file.path().toString();
        try {
            return file.probe()
                    .read()
                    .map(change ->
                            Finding.warn(NAME, subject, change, "If the change is not intended, " + file.remedy()))
                    .orElseGet(() -> Finding.ok(NAME, subject, "readable and valid"));
        } catch (RuntimeException e) {
            return Finding.fail(
                    NAME,
                    subject,
                    "this file would be unusable at the next startup: " + e.getMessage(),
                    "To fix this, " + file.remedy());
        }
    }

    private synchronized void report(List<Finding> now) {
        for (Finding problem : now) {
            if (!problems.contains(problem)) {
                LOG.atLevel(problem.severity() == Severity.FAIL ? Level.ERROR : Level.WARN)
                        .log("{}: {}. {}", problem.subject(), problem.value(), problem.wayOut());
            }
        }
        for (Finding earlier : problems) {
            if (now.stream().noneMatch(problem -> problem.subject().equals(earlier.subject()))) {
                LOG.info(
                        "The problem with {} is resolved, so the file is usable at the next startup",
                        earlier.subject());
            }
        }
        problems = now;
    }
}
