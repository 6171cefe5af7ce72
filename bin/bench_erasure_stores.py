"""The servers of the benchmark group erasure: each uses six directories as its disks."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import bench_peers
from bench_load import BUCKET, PAIR, ROOT

CODED, REPLICAS, MINIO, THROTTLED = "Flare 4+2", "Flare with 3 replicas", "MinIO", "Flare 4+2 at the default repair rate"
DISKS = 6
VOTERS = 5
TIMEOUT_SECONDS = 180
POLL_SECONDS = 0.05


def wait_until(condition: Callable[[], object], description: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"bench: waited {TIMEOUT_SECONDS} s in vain until {description}")
        time.sleep(POLL_SECONDS)


def file_stats(directory: str) -> Iterator[os.stat_result]:
    """Yields the status of all files below the directory, and skips files that are deleted in the meantime."""
    for parent, _, names in os.walk(directory):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                yield os.stat(os.path.join(parent, name))


@dataclass
class Store:
    """A running server. data_folder is the subdirectory of each disk that holds the data of large objects."""

    name: str
    server: Any
    disks: list[str]
    data_folder: str

    def stored_bytes(self, disks: list[str]) -> int:
        return sum(stat.st_size for disk in disks for stat in file_stats(os.path.join(disk, self.data_folder)))

    def allocated_bytes(self) -> int:
        """Returns the disk space of the data once it is stable, because the last copy may be written after the response."""
        readings = [-1]

        def is_stable() -> bool:
            readings.append(sum(stat.st_blocks * 512 for disk in self.disks for stat in file_stats(os.path.join(disk, self.data_folder))))
            return readings[-3:] == [readings[-1]] * 3

        wait_until(is_stable, f"{self.name} has stopped writing")
        return readings[-1]

    def admin(self, path: str, method: str = "GET") -> Any:
        with urllib.request.urlopen(urllib.request.Request(self.server.admin + path, method=method), timeout=60) as response:
            return json.loads(response.read() or "null")

    def set_repair_paused(self, paused: bool) -> None:
        if self.name != MINIO:
            self.admin("/admin/repair/" + ("pause" if paused else "resume"), "POST")

    def usable_nodes(self) -> list[int]:
        return [node["id"] for node in self.admin("/admin/status")["nodes"] if node["state"] == "active" and node["usable"]]

    def has_all_voters(self) -> bool:
        return bool(self.admin("/admin/status")["raft"]["voters"] == (1 if self.name == REPLICAS else VOTERS))

    def fail_disk(self, disk: str) -> None:
        """Replaces the directory with a regular file, so that the server cannot create it again."""
        self.replace(disk, lambda: open(disk, "x").close())

    def swap_disk(self, disk: str) -> None:
        self.replace(disk, lambda: os.makedirs(disk, exist_ok=True))

    def replace(self, disk: str, create: Callable[[], None]) -> None:
        # The old files stay until the run ends, because deleting them would disturb the measurement.
        os.rename(disk, f"{disk}.removed-{time.monotonic_ns()}")
        create()


class Stores:
    """Starts and stops the servers, all on the file system of the working directory."""

    def __init__(self, work: str, bench: Any, cleaner: bench_peers.Cleaner) -> None:
        self.work, self.bench, self.cleaner = work, bench, cleaner
        self.running: list[Store] = []

    def make_disks(self, label: str) -> list[str]:
        disks = [os.path.join(self.work, f"{label}-disks", f"disk{number}") for number in range(1, DISKS + 1)]
        for disk in disks:
            os.makedirs(disk)
        return disks

    def start_flare(self, name: str) -> Store:
        label = {CODED: "coded", REPLICAS: "replicas", THROTTLED: "throttled"}[name]
        disks = self.make_disks(label)
        options = [self.bench.TRASH] + ([] if name == THROTTLED else ["-Dflare.repair.rate=100GiB"])
        if name == REPLICAS:
            options += ["-Dflare.copies=3", *(f"-Dflare.data.dirs.{index}={disk}" for index, disk in enumerate(disks))]
        else:
            options += ["-Dflare.coding=4+2", *disks]
        # Data nodes and Raft peers use consecutive ports, and a peer that is replaced gets a new one.
        port = self.bench.free_ports(30)
        server = self.bench.start_flare(self.work, label, options, ROOT | {"FLARE_DATA_PORT": str(port), "FLARE_RAFT_PORT": str(port + 10)})
        self.cleaner.knows(server.processes[0].pid)
        server.name = name
        store = Store(name, server, disks, "chunks")
        self.running.append(store)
        wait_until(lambda: len(store.usable_nodes()) == DISKS and store.has_all_voters(), f"{name} has all its data nodes and voters")
        return store

    def start_minio(self) -> Store:
        peers = bench_peers.Peers(self.work, self.bench, self.cleaner)
        program = shutil.which("minio")
        if not program:
            peers.install(("minio-server",))
        disks = self.make_disks("minio")
        address = f"127.0.0.1:{self.bench.free_ports(1)}"
        environment = {
            "MINIO_ROOT_USER": PAIR[0],
            "MINIO_ROOT_PASSWORD": PAIR[1],
            "MINIO_UPDATE": "off",
            "MINIO_BROWSER": "off",
            "MINIO_STORAGE_CLASS_STANDARD": "EC:2",
            "MINIO_KMS_SECRET_KEY": "bench:" + base64.b64encode(os.urandom(32)).decode(),
            # Allows directories on the root file system.
            "MINIO_CI_CD": "1",
        }
        command = [os.path.abspath(program) if program else "minio", "server", *disks, "--address", address]
        store = Store(MINIO, peers.run(MINIO, command, "http://" + address, environment), disks, BUCKET)
        self.running.append(store)
        self.bench.wait_for(f"http://{address}/minio/health/cluster")
        return store

    def stop(self, store: Store) -> None:
        self.running.remove(store)
        bench_peers.stop(store.server, self.cleaner)
