package flare.cli.history;

import flare.admin.json.history.JobList;
import flare.admin.json.history.JobStatus;
import flare.cli.common.AdminConnection;
import flare.cli.common.CommandFailedException;
import flare.cli.common.ExitCode;
import flare.cli.common.ProgressLine;
import flare.cli.common.ProgressPoller;
import flare.model.history.RestoreTotals;
import flare.util.Json;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Waits for jobs, shows their progress, and prints their results. */
final class JobWaiter {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Option(
            names = "--no-wait",
            description = "Return at once. The job continues on the server; see 'flare history jobs'.")
    private boolean noWait;

    /** Returns the exit code, which is a failure if the job was canceled or has left out a key. */
    int finish(BucketOptions bucket, KeyOptions keys, JobStatus started) {
        JobStatus job = bucket.server.show(
                Json.bytes(await(bucket.server, started)), JobStatus.class, HistoryText::printResult);
        if (job.state().equals("done") && job.totals().equals(RestoreTotals.NONE)) {
            keys.rejectLikelyTypo(bucket.name);
        }
        return exitCode(job);
    }

    int finishPurge(BucketOptions bucket, KeyOptions keys, JobList started) {
        List<JobStatus> jobs =
                started.jobs().stream().map(job -> await(bucket.server, job)).toList();
        boolean erasedNothing = jobs.stream().allMatch(job -> job.state().equals("done") && job.examined() == 0);
        bucket.server.show(Json.bytes(new JobList(jobs)), JobList.class, (list, out) -> {
            if (erasedNothing) {
                out.println("Nothing was erased, because the history has no matching changes.");
            } else {
                jobs.forEach(job -> HistoryText.printResult(job, out));
            }
        });
        if (erasedNothing) {
            keys.rejectLikelyTypo(bucket.name);
        }
        return jobs.stream().mapToInt(JobWaiter::exitCode).max().orElse(0);
    }

    private JobStatus await(AdminConnection server, JobStatus started) {
        server.printText(out -> out.println("Started " + HistoryText.kindOf(started) + " " + started.id()
                + ". It runs on the server; 'flare history cancel " + started.bucket() + "' stops it."));
        ProgressPoller poller = new ProgressPoller(server);
        String target = new HistoryCall(server, "/jobs")
                .with("bucket", started.bucket())
                .with("id", started.historyId())
                .target();
        JobStatus job = started;
        try (ProgressLine line = server.progressLine("Waiting")) {
            while (!noWait && job.ended() == null) {
                show(line, job);
                // Leave more time after a failure, so that the wait outlasts an election or a restart.
                Optional<JobList> jobs = poller.poll(target, JobList.class);
                job = jobs.map(list -> find(list, started.id())).orElse(job);
                if (job.ended() == null) {
                    ProgressPoller.pause(POLL_INTERVAL.multipliedBy(jobs.isPresent() ? 1 : 4));
                }
            }
        }
        return job;
    }

    private static void show(ProgressLine line, JobStatus job) {
        if (job.expected() > 0) {
            line.show(job.examined(), job.expected(), () -> HistoryText.summarize(job));
        } else {
            line.show(() -> HistoryText.summarize(job));
        }
    }

    private static JobStatus find(JobList list, long id) {
        return list.jobs().stream()
                .filter(job -> job.id() == id)
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailedException("The job has ended, but later jobs have replaced its result."));
    }

    private static int exitCode(JobStatus job) {
        return job.state().equals("canceled") || !job.problems().isEmpty() ? ExitCode.FAILURE : 0;
    }
}
