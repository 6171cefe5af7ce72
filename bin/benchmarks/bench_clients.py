"""The kinds of client in a comparison with other stores. docs/development/benchmarks.md describes how they differ."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import itertools
import os
import random
import shutil
import time
from dataclasses import dataclass
from typing import Any

from bench_load import MIB, Load, Row, Sample, summarize
from bench_options import Options, select
from bench_processes import Service
from bench_transfers import OBJECT_BYTES, TRANSFER_ERRORS, Transfers
from bench_warp import Warp

PLAIN, CHUNKED, WARP = "plain", "chunked", "warp"
RANGES = 2000


@dataclass(frozen=True)
class Workload:
    row: Row
    client: str

    @property
    def keys(self) -> Row:
        """Returns the row with a key prefix of its own, so that no PUT replaces the objects that a GET reads."""
        return dataclasses.replace(self.row, prefix=f"{self.client}-{self.row.method.lower()}-")


def select_clients(options: Options) -> list[str]:
    configured = os.environ.get("WARP", "")
    names = select("--clients", options.clients or (None if configured else f"{PLAIN},{CHUNKED}"), (PLAIN, CHUNKED, WARP))
    if WARP in names and not shutil.which(configured):
        raise SystemExit(f"bench: the client warp needs the path of the program warp in the variable WARP, which is '{configured}'")
    return names


def is_transfer(row: Row) -> bool:
    """Returns true for the rows of large, whole objects. The other rows use wrk."""
    return row.size > MIB and not row.range_bytes


def choose_ranges(row: Row) -> list[str]:
    """Returns the same random values of the Range header for every server, or none if the row transfers whole objects."""
    offsets = random.Random(0).sample(range(row.size - row.range_bytes), RANGES) if row.range_bytes else []
    return [f"bytes={offset}-{offset + row.range_bytes - 1}" for offset in offsets]


class Clients:
    def __init__(self, work: str, bench: Any, options: Options) -> None:
        self.bench, self.load, self.transfers = bench, Load(work, bench), Transfers()
        self.names = select_clients(options)
        program = shutil.which(os.environ.get("WARP", ""))
        self.warp = Warp(os.path.abspath(program or ""), work, bench)

    def workloads(self, row: Row) -> list[Workload]:
        """Returns one workload for each selected client that sends different requests for the row."""
        if row.size == 0 or row.range_bytes or (is_transfer(row) and row.size != OBJECT_BYTES):
            names = [PLAIN]
        elif row.method == "GET" and row.size < OBJECT_BYTES:
            names = [PLAIN if name == CHUNKED else name for name in self.names]
        else:
            names = self.names
        return [Workload(row, name) for name in dict.fromkeys(names)]

    def prepare(self, service: Service, workloads: list[Workload]) -> None:
        """Creates the bucket and stores the objects that the workloads read. warp stores its own objects."""
        reads = [workload for workload in workloads if workload.row.method == "GET"]
        self.load.prepare(service, [workload.keys for workload in reads if workload.client == PLAIN])
        for workload in reads:
            if workload.client == CHUNKED:
                paths = [path for path, _ in self.load.targets(workload.keys)]
                if errors := self.transfers.run(paths, lambda path: self.transfers.put_signed_parts(service, path))[1]:
                    raise SystemExit(f"bench: cannot store the objects for {workload.row.name} on {service.name}: {errors[0]}")

    def run(self, service: Service, workload: Workload, seconds: int) -> Sample:
        """The rate of the result includes only successful requests."""
        row = workload.keys
        if workload.client == WARP:
            return self.warp.run(service, row, seconds)
        if is_transfer(row):
            return self.run_transfers(service, workload, seconds)
        sample = self.load.run(service, row, seconds, may_refuse=True, ranges=choose_ranges(row), chunked=workload.client == CHUNKED)
        return dataclasses.replace(sample, rate=max(0, sample.rate - sample.refused / seconds * row.unit[1]))

    def transfer(self, service: Service, workload: Workload, path: str) -> None:
        row = workload.row
        if row.method == "GET":
            self.transfers.get(service, path, row.size)
        elif row.part_bytes:
            self.transfers.put_parts(service, path, row.part_bytes, row.size // row.part_bytes, row.headers)
        elif workload.client == CHUNKED:
            self.transfers.put_signed_parts(service, path)
        else:
            self.transfers.put(service, path, row.size, row.headers)

    def run_transfers(self, service: Service, workload: Workload, seconds: int) -> Sample:
        """Completes all transfers that have started. wrk would drop them, although they can be most of a short run."""
        row = workload.keys
        paths, numbers = [path for path, _ in self.load.targets(row)], itertools.count()
        latencies: list[float] = []
        errors: list[Exception] = []

        def work(_: int) -> None:
            while (start := time.monotonic()) < begin + seconds:
                number = next(numbers)
                try:
                    machine = dataclasses.replace(service, urls=[service.urls[number % len(service.urls)]])
                    self.transfer(machine, workload, paths[number % len(paths)])
                    latencies.append(time.monotonic() - start)
                except TRANSFER_ERRORS as error:
                    errors.append(error)

        before, begin = self.bench.cpu_seconds(service.pids()), time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(row.connections) as pool:
            list(pool.map(work, range(row.connections)))
        return summarize(row, latencies, len(errors), time.monotonic() - begin, self.bench.cpu_seconds(service.pids()) - before)
