"""Runs MinIO's benchmark tool warp as a load generator. The output format is that of warp 1.3.1."""

from __future__ import annotations

import bisect
import csv
import datetime
import os
import subprocess
import time
from typing import Any

import bench_s3
from bench_load import PAIR, Row, Sample, summarize
from bench_processes import POLL_SECONDS, Service

# The limit for uploading the objects of a GET, and for deleting all objects afterward.
OVERHEAD_SECONDS = 600
COLUMNS = ("index", "thread", "method", "client", "objects", "bytes", "endpoint", "key", "error", "start", "first_byte", "end")


class Warp:
    def __init__(self, program: str, work: str, bench: Any) -> None:
        self.program, self.work, self.bench = program, work, bench

    def run(self, service: Service, row: Row, seconds: int) -> Sample:
        """Computes the result from warp's list of requests, because its own report omits runs of a few seconds."""
        hosts = ",".join(url.partition("://")[2] for url in service.urls)
        command = [self.program, row.method.lower(), f"--host={hosts}", f"--access-key={PAIR[0]}", f"--secret-key={PAIR[1]}"]
        command += [f"--region={bench_s3.REGION}", "--bucket=warp", f"--obj.size={row.size}", f"--concurrent={row.connections}"]
        command += [f"--duration={seconds}s", "--benchdata=warp", "--stdout"]
        command += [f"--objects={row.objects}"] if row.method == "GET" else []
        command += ["--tls", "--insecure"] if service.url.startswith("https:") else []
        output = os.path.join(self.work, "warp.tsv")
        times, cpu_seconds = self.observe(service, command, output, seconds + OVERHEAD_SECONDS)
        with open(output, newline="") as lines:
            requests = [line for line in csv.DictReader(lines, COLUMNS, delimiter="\t") if line["method"] == row.method and line["end"]]
        if not requests:
            raise SystemExit(f"bench: warp listed no requests for {row.name} on {service.name}. Set WARP to warp 1.3.1.")
        spans = [(timestamp(request["start"]), timestamp(request["end"])) for request in requests]
        begin, end = min(start for start, _ in spans), max(end for _, end in spans)
        used = cpu_seconds[min(bisect.bisect(times, end), len(times) - 1)] - cpu_seconds[max(bisect.bisect(times, begin) - 1, 0)]
        latencies = [finish - start for (start, finish), request in zip(spans, requests) if not request["error"]]
        return summarize(row, latencies, len(requests) - len(latencies), end - begin, used)

    def observe(self, service: Service, command: list[str], output: str, limit_seconds: int) -> tuple[list[float], list[float]]:
        """Runs warp, and samples the server's CPU time so that the caller can exclude warp's preparation and cleanup."""
        times: list[float] = []
        cpu_seconds: list[float] = []
        with open(output, "w") as out, open(os.path.join(self.work, "warp.log"), "w") as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=log, cwd=self.work)
        try:
            while process.poll() is None:
                times.append(time.time())
                cpu_seconds.append(self.bench.cpu_seconds(service.pids()))
                if times[-1] - times[0] > limit_seconds:
                    raise SystemExit(f"bench: warp did not finish on {service.name} within {limit_seconds} s")
                time.sleep(POLL_SECONDS)
        finally:
            process.kill()
        if process.returncode:
            raise SystemExit(f"bench: warp exited with status {process.returncode} on {service.name}. See its log above.")
        return times, cpu_seconds


def timestamp(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()
