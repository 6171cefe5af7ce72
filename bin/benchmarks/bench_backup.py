"""The benchmark group backup: whole-store backups and restores, compared with rclone sync.

docs/development/benchmarks.md describes the method.
"""

import concurrent.futures
import os
import shutil
import statistics
import time
from collections.abc import Callable, Iterable
from typing import Any

from bench_load import KIB, MIB, ROOT
from bench_options import Options, select
from bench_pair import Data, ServerPair, interleave, report_minimum, request
from bench_processes import Processes
from bench_report import divide
from bench_servers import FLARE, Servers

BUCKET = "original"
MAX_SHARE_SENT = 0.03
# Each row has its data, and the lowest acceptable speed relative to rclone.
ROWS = {"large": (Data(32, 1, 64 * MIB), 1.0), "small": (Data(100_000, 200, 16 * KIB), 5.0)}


def count_bytes(directory: str) -> int:
    return sum(os.path.getsize(os.path.join(parent, name)) for parent, _, names in os.walk(directory) for name in names)


def time_until_durable(action: Callable[[], object]) -> float:
    """Includes a sync, because rclone does not sync the files that it writes."""
    os.sync()
    began = time.monotonic()
    action()
    os.sync()
    return time.monotonic() - began


class Site(ServerPair):
    """A store with one row's data, and two directories for its backups."""

    def __init__(self, servers: Servers, options: Options, data: Data) -> None:
        super().__init__(servers, options, from_minio=False)
        servers.stop(self.target)
        self.size, self.count = data.size, data.smoke_versions if options.smoke else data.versions
        self.work = servers.make_directory("backup")
        self.key, self.backups, self.mirror = (os.path.join(self.work, name) for name in ("key", "backups", "mirror"))
        self.run("backup-key", [options.flare, "backup", "key", self.key], {})
        request(self.source, "PUT", f"/{BUCKET}")
        self.put(range(self.count))

    def put(self, numbers: Iterable[int]) -> None:
        body = os.urandom(self.size)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda number: request(self.source, "PUT", f"/{BUCKET}/{number // 1000}/{number}", body=body), numbers))

    def back_up(self) -> None:
        command = [self.options.flare, "backup", "run", self.backups, "--key", self.key, "--start-over", "--admin", self.source.admins[0]]
        self.run("backup-run", command, {"FLARE_ADMIN_TOKEN": self.source.admin_token})

    def time_backup(self) -> float:
        shutil.rmtree(self.backups, ignore_errors=True)
        os.mkdir(self.backups)
        return time_until_durable(self.back_up)

    def time_rclone_backup(self) -> float:
        shutil.rmtree(self.mirror, ignore_errors=True)
        return time_until_durable(lambda: self.run_rclone("sync", f"source:{BUCKET}", self.mirror))

    def time_restore(self) -> float:
        store = os.path.join(self.work, "restored")
        command = [self.options.flare, "backup", "restore", self.backups, store, "--key", self.key]
        ports = dict.fromkeys(("FLARE_PORT", "FLARE_ADMIN_PORT", "FLARE_DATA_PORT", "FLARE_RAFT_PORT"), "0")
        seconds = time_until_durable(lambda: self.run("backup-restore", command, ROOT | ports))
        shutil.rmtree(store)
        return seconds

    def time_rclone_restore(self) -> float:
        """Includes the start of an empty server, as a restore does."""

        def restore() -> None:
            self.target = self.start_flare(FLARE)
            self.run_rclone("sync", self.mirror, f"target:{BUCKET}")

        before = set(os.listdir(self.processes.work))
        seconds = time_until_durable(restore)
        self.servers.stop(self.target)
        for name in set(os.listdir(self.processes.work)) - before:
            shutil.rmtree(os.path.join(self.processes.work, name), ignore_errors=True)
        return seconds

    def measure(self, table: Any, goal: float) -> None:
        subject = f"{self.count:,} objects of {self.size // KIB:,} KiB"
        for title, own, rclone in (
            ("backing up", self.time_backup, self.time_rclone_backup),
            ("restoring", self.time_restore, self.time_rclone_restore),
        ):
            seconds = interleave(self.options, {"flare": own, "rclone": rclone})
            value = f"{statistics.median(seconds['flare']):.1f} s"
            report_minimum(table, f"{title} {subject}", value, divide(seconds["rclone"], seconds["flare"]), "rclone", goal)
        if self.count >= 100:
            before = count_bytes(self.backups)
            self.put(range(0, self.count, 100))
            self.back_up()
            share = (count_bytes(self.backups) - before) / (self.count * self.size)
            wanted = f"≤ {MAX_SHARE_SENT:.0%}" + ("" if share <= MAX_SHARE_SENT else "  MISSED")
            table.fact(f"sent after overwriting every 100th of {subject}", f"{share:.2%} of their bytes", wanted)


def select_rows(options: Options) -> list[str]:
    if options.baseline:
        raise SystemExit("bench: the group backup does not support --baseline. Run it once for each build, with --flare.")
    return select("--rows", options.rows, ROWS)


def measure_backup(work: str, table: Any, bench: Any, options: Options) -> None:
    with Processes(work) as processes:
        servers = Servers(processes, bench, options, [])
        for row in select_rows(options):
            data, goal = ROWS[row]
            site = Site(servers, options, data)
            site.measure(table, goal)
            servers.stop(site.source)
            shutil.rmtree(site.work)
