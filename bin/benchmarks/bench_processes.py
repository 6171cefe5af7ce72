"""Starts, observes and stops the processes of the compared servers."""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import shutil
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

TIMEOUT_SECONDS = 180
STOP_SECONDS = 10
POLL_SECONDS = 0.05
PACKAGES = {"minio": "minio-server", "weed": "seaweedfs", "garage": "garage", "rclone": "rclone", "aws": "awscli"}
CLONE_NEWNET = 0x40000000
# From the range that RFC 2544 reserves for benchmarks.
NAMESPACE_ADDRESS = "198.18.0.1"


def wait_until(condition: Callable[[], object], description: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"bench: waited {TIMEOUT_SECONDS} s in vain until {description}")
        time.sleep(POLL_SECONDS)


@dataclass
class Service:
    """A running server or cluster. urls has the S3 endpoint of each process, and admins has Flare's admin ports."""

    name: str
    urls: list[str]
    processes: list[subprocess.Popen[bytes]]
    admins: list[str] = field(default_factory=list)
    launched_at: float = field(default_factory=time.monotonic)
    admin_token: str = ""

    @property
    def url(self) -> str:
        return self.urls[0]

    def pids(self) -> list[int]:
        return [process.pid for process in self.processes]

    def resident_mib(self) -> float:
        """Returns the mean resident memory of the processes."""
        total_kib = 0
        for pid in self.pids():
            with open(f"/proc/{pid}/status") as status:
                total_kib += next(int(line.split()[1]) for line in status if line.startswith("VmRSS"))
        return total_kib / 1024 / len(self.processes)

    def admin(self, path: str, method: str = "GET", index: int = 0) -> Any:
        request = urllib.request.Request(self.admins[index] + path, method=method)
        if self.admin_token:
            request.add_header("Authorization", f"Bearer {self.admin_token}")
        with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
            return json.loads(response.read() or "null")


class Cleaner:
    """Ends processes and removes a folder when this process is gone, however that came."""

    def __init__(self, folder: str) -> None:
        self.pids = os.path.join(folder, "pids")
        self.files = os.path.join(folder, "files")
        for path in (self.pids, self.files):
            open(path, "w").close()
        script = (
            'cat >/dev/null; for pid in $(cat "$1/pids"); do kill -9 "$pid" 2>/dev/null; done; '
            'for file in $(cat "$1/files"); do rm -f "$file"; done; rm -rf "$1"'
        )
        self.process = subprocess.Popen(["sh", "-c", script, "sh", folder], stdin=subprocess.PIPE, start_new_session=True)

    def knows(self, pid: int) -> None:
        with open(self.pids, "a") as out:
            out.write(f"{pid}\n")

    def forgets(self, pid: int) -> None:
        """Of one that has ended: its number may be given to another."""
        with open(self.pids) as known:
            left = [line for line in known if int(line) != pid]
        with open(self.pids, "w") as out:
            out.writelines(left)

    def knows_files(self, pattern: str) -> None:
        with open(self.files, "a") as out:
            out.write(pattern + "\n")

    def clean(self) -> None:
        assert self.process.stdin
        self.process.stdin.close()
        self.process.wait()


class Processes:
    """Owns the processes and the working directory of a run. If the run fails, prints the end of each log."""

    def __init__(self, work: str) -> None:
        self.work, self.cleaner = work, Cleaner(work)
        self.running: list[subprocess.Popen[bytes]] = []

    def __enter__(self) -> Processes:
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        if error and not isinstance(error, KeyboardInterrupt):
            for name in sorted(name for name in os.listdir(self.work) if name.endswith(".log")):
                with open(os.path.join(self.work, name), errors="replace") as log:
                    print(f"bench: {name} ends with:\n{''.join(log.readlines()[-15:])}", file=sys.stderr)
        try:
            self.stop(list(self.running))
        finally:
            self.cleaner.clean()

    def find_program(self, name: str) -> str:
        """Returns the path of a program on the PATH, or installs the program for this run."""
        prefix = os.path.join(self.work, "programs", name)
        if program := shutil.which(name) or shutil.which(name, path=os.path.join(prefix, "bin")):
            return os.path.abspath(program)
        if not shutil.which("micromamba"):
            raise SystemExit(f"bench: {name} is not on the PATH. Add it, or add micromamba (https://mamba.readthedocs.io) to install it.")
        command = ["micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "--no-rc", PACKAGES[name]]
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode:
            raise SystemExit(f"bench: cannot install {PACKAGES[name]}:\n{done.stderr[-2000:]}")
        return os.path.join(prefix, "bin", name)

    def start(self, label: str, command: list[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
        with open(os.path.join(self.work, label + ".log"), "w") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | environment, cwd=self.work)
        self.cleaner.knows(process.pid)
        self.running.append(process)
        return process

    def stop(self, processes: list[subprocess.Popen[bytes]]) -> None:
        for process in processes:
            process.terminate()
        deadline = time.monotonic() + STOP_SECONDS
        for process in processes:
            try:
                process.wait(max(0, deadline - time.monotonic()))
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()
            self.running.remove(process)
            self.cleaner.forgets(process.pid)


def is_in_container() -> bool:
    return os.path.exists("/.dockerenv") or os.path.exists("/run/.containerenv") or "KUBERNETES_SERVICE_HOST" in os.environ


@contextlib.contextmanager
def network_namespace(more_addresses: Sequence[str] = ()) -> Iterator[str]:
    """Moves this thread, and all that it starts, to a new network. Yields a further address of its loopback device."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as original:
        if not shutil.which("ip") or libc.unshare(CLONE_NEWNET):
            raise SystemExit(
                "bench: cannot create a network namespace, which the selected clusters need."
                " Install the ip command and run as root with CAP_SYS_ADMIN."
                " Otherwise, run cluster-peers without minio in --peers, or deployments with --deployments one-disk,six-disks."
            )
        try:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            for address in (NAMESPACE_ADDRESS, *more_addresses):
                subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
            yield NAMESPACE_ADDRESS
        finally:
            if libc.setns(original.fileno(), CLONE_NEWNET):
                raise SystemExit(f"bench: cannot leave the network namespace: {os.strerror(ctypes.get_errno())}")
