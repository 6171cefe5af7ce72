"""The benchmark's group peers: Flare beside MinIO, SeaweedFS and Garage, by the same signed requests in turn.

Each keeps one copy and syncs it before it answers, where it can. The servers are those of conda-forge, installed into a
folder of this run by micromamba. Load and servers share the machine, so ratios of one run count, not figures.
"""

from __future__ import annotations

import http.client
import os
import shutil
import statistics
import subprocess
import time
from typing import Any

import bench_s3
from bench_load import KIB, LISTED, MIB, PAGE, PAIR, ROOT, Figures, Load, Row

PACKAGES = ("minio-server", "seaweedfs", "garage")
SECONDS = 4
FIRST_SECONDS = 10
TRANSFERS = 500


ROWS = (
    Row("PUT", 64 * MIB, 4, 8),
    Row("GET", 64 * MIB, 4, 8),
    Row("PUT", MIB, 16, 64),
    Row("GET", MIB, 16, 64),
    Row("PUT", 64 * KIB, 32, 1000),
    Row("GET", 64 * KIB, 32, 1000),
    Row("PUT", 16 * KIB, 32, 1000),
    Row("GET", 16 * KIB, 32, 1000),
    Row("PUT", 4 * KIB, 32, 1000),
    Row("GET", 4 * KIB, 32, 1000),
    Row("GET", 0, 4, LISTED // PAGE),
)
WANTED = {64 * MIB: "≥ 1.1", MIB: "≥ 1.1", 0: "≥ 1.1", 64 * KIB: "≥ 1.5", 16 * KIB: "≥ 1.5"}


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


class Peers:
    """Starts the other servers on loopback."""

    def __init__(self, work: str, bench: Any, cleaner: Cleaner) -> None:
        self.work, self.bench, self.cleaner = work, bench, cleaner
        self.programs = os.path.join(work, "programs")

    def install(self, packages: tuple[str, ...] = PACKAGES) -> None:
        micromamba = shutil.which("micromamba")
        if not micromamba:
            raise SystemExit(
                "bench: micromamba is needed to install "
                + ", ".join(packages)
                + ": see https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html"
            )
        command = [micromamba, "create", "-y", "-q", "-p", self.programs, "-c", "conda-forge", "--no-rc", *packages]
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode:
            raise SystemExit("bench: the peers could not be installed:\n" + done.stderr[-2000:])

    def folder(self, name: str) -> str:
        path = os.path.join(self.work, name)
        os.makedirs(path, exist_ok=True)
        return path

    def run(self, name: str, command: list[str], url: str, env: dict[str, str] | None = None) -> Any:
        """The started server, once something answers at the address."""
        command[0] = os.path.join(self.programs, "bin", command[0])
        with open(os.path.join(self.work, name + ".log"), "w") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, env={**os.environ, **(env or {})}, cwd=self.work)
        self.cleaner.knows(process.pid)
        deadline = time.time() + 60
        while time.time() < deadline and process.poll() is None:
            try:
                connection = http.client.HTTPConnection(url.removeprefix("http://"), timeout=2)
                connection.request("GET", "/")
                connection.getresponse().read()
                return self.bench.Server(name, url, [process])
            except OSError:
                time.sleep(0.1)
        with open(os.path.join(self.work, name + ".log")) as log:
            raise SystemExit(f"bench: {name} did not start:\n{log.read()[-2000:]}")

    def minio(self) -> Any:
        port = self.bench.free_ports(2)
        address = f"127.0.0.1:{port}"
        command = ["minio", "server", self.folder("minio"), "--address", address, "--console-address", f"127.0.0.1:{port + 1}"]
        env = {"MINIO_ROOT_USER": PAIR[0], "MINIO_ROOT_PASSWORD": PAIR[1], "MINIO_UPDATE": "off"}
        return self.run("MinIO", command, "http://" + address, env)

    def seaweedfs(self) -> Any:
        port = self.bench.free_ports(9)
        config = os.path.join(self.work, "seaweedfs.json")
        with open(config, "w") as out:
            out.write(
                '{"identities": [{"name": "bench", "actions": ["Admin", "Read", "Write", "List"], "credentials": '
                f'[{{"accessKey": "{PAIR[0]}", "secretKey": "{PAIR[1]}"}}]}}]}}'
            )
        places = ("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc")
        ports = [f"-{place}={port + i}" for i, place in enumerate((*places, "s3.port", "s3.port.grpc"))]
        local = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={self.folder('seaweedfs')}", "-s3.port.iceberg=0"]
        # A bucket takes several volumes, and by default there is room for few.
        room = ["-master.volumeSizeLimitMB=1024", "-volume.max=100"]
        command = ["weed", "server", "-s3", f"-s3.config={config}", *local, *room, *ports]
        # Whatever it is told, it makes a socket in /tmp for some of its ports.
        for number in range(port, port + 9):
            self.cleaner.knows_files(f"/tmp/seaweedfs-*-{number}.sock")
        server = self.run("SeaweedFS", command, f"http://127.0.0.1:{port + 6}")
        # Without this rule an answered write may be in the page cache only.
        shell = [os.path.join(self.programs, "bin", "weed"), "shell", f"-master=127.0.0.1:{port}.{port + 1}"]
        rule = "fs.configure -locationPrefix=/buckets/ -fsync -apply\n"
        for _ in range(20):
            done = subprocess.run(shell, input=rule, capture_output=True, text=True, timeout=60)
            if '"fsync"' in done.stdout:
                return server
            time.sleep(1)
        raise SystemExit("bench: SeaweedFS takes no rule for fsync:\n" + done.stdout + done.stderr)

    def garage(self) -> Any:
        port = self.bench.free_ports(3)
        folder = self.folder("garage")
        config = os.path.join(self.work, "garage.toml")
        with open(config, "w") as out:
            out.write(
                f'metadata_dir = "{folder}/meta"\ndata_dir = "{folder}/data"\ndb_engine = "lmdb"\n'
                "replication_factor = 1\nmetadata_fsync = true\ndata_fsync = true\ncompression_level = 'none'\n"
                f'rpc_bind_addr = "127.0.0.1:{port}"\nrpc_public_addr = "127.0.0.1:{port}"\nrpc_secret = "{PAIR[1]}"\n'
                f'[s3_api]\ns3_region = "{bench_s3.REGION}"\napi_bind_addr = "127.0.0.1:{port + 1}"\n'
            )
        server = self.run("Garage", ["garage", "-c", config, "server"], f"http://127.0.0.1:{port + 1}")

        def tell(*words: str) -> str:
            command = [os.path.join(self.programs, "bin", "garage"), "-c", config, *words]
            return subprocess.run(command, capture_output=True, text=True, check=True).stdout

        node = tell("node", "id", "-q").split("@")[0].strip()
        tell("layout", "assign", "-z", "here", "-c", "100G", node)
        tell("layout", "apply", "--version", "1")
        tell("key", "import", "--yes", "-n", "bench", *PAIR)
        tell("key", "allow", "--create-bucket", PAIR[0])
        return server


def resident(server: Any) -> float:
    """MiB of memory that the server's processes have."""
    total = 0
    for pid in server.pids():
        with open(f"/proc/{pid}/status") as status:
            total += next(int(line.split()[1]) for line in status if line.startswith("VmRSS"))
    return total / 1024


def start_flare(work: str, bench: Any, cleaner: Cleaner, warm_up: str = "never") -> Any:
    server = bench.start_flare(work, "flare", [bench.TRASH], ROOT | {"FLARE_WARM_UP": warm_up})
    server.name = "Flare"
    cleaner.knows(server.processes[0].pid)
    return server


def stop(server: Any, cleaner: Cleaner) -> None:
    server.stop()
    cleaner.forgets(server.processes[0].pid)


def first_seconds(work: str, bench: Any, cleaner: Cleaner, load: Load, warm_up: str) -> dict[Row, tuple[float, float, float]]:
    """What a server does in its first seconds, started anew for each row, how long the start took, and its memory then."""
    rates = {}
    for row in ROWS:
        server = start_flare(work, bench, cleaner, warm_up)
        try:
            memory = resident(server)
            rates[row] = (load.run(server, row, FIRST_SECONDS).rate, server.ready_after, memory)
        finally:
            stop(server, cleaner)
    return rates


def bench(work: str, table: Any, rounds: int, bench: Any) -> None:
    cleaner = Cleaner(work)
    try:
        measure(work, table, rounds, bench, cleaner)
    finally:
        cleaner.clean()


def measure(work: str, table: Any, rounds: int, bench: Any, cleaner: Cleaner) -> None:
    peers, load, figures = Peers(work, bench, cleaner), Load(work, bench), Figures()
    peers.install()
    # Rows are short, and it is the steady rates that are compared.
    servers = [start_flare(work, bench, cleaner, "start"), peers.minio(), peers.seaweedfs(), peers.garage()]
    try:
        idle = {server.name: resident(server) for server in servers}
        for server in servers:
            load.prepare(server, ROWS)
        for number in range(rounds + 1):
            for row in ROWS:
                for server in servers:
                    sample = load.run(server, row, SECONDS)
                    if number:  # The round before the first warms up.
                        figures.add(server.name, row, sample)
        busy = {}
        for server in servers:
            refused = load.run(server, Row("GET", MIB, TRANSFERS, 64), SECONDS, may_refuse=True).refused
            busy[server.name] = f"{resident(server):,.0f} MiB" + (f", {refused:,} requests refused" if refused else "")
    finally:
        for server in servers:
            stop(server, cleaner)
    report(table, figures, [server.name for server in servers])
    for warm_up, title in (("never", "without a warm-up"), ("start", "after a warm-up")):
        first = first_seconds(work, bench, cleaner, load, warm_up)
        took, memory = (statistics.median(start[i] for start in first.values()) for i in (1, 2))
        table.fact(f"Flare's first {FIRST_SECONDS} s, {title}", f"ready after {took:.0f} s, with {memory:,.0f} MiB")
        for row, (rate, _, _) in first.items():
            share = rate / figures.median("Flare", row, lambda sample: sample.rate)
            table.rows.append((f"  {row.name}", f"{rate:,.0f} {row.unit[0]}", f"{share:.2f} of its steady rate", "", "≥ 0.7"))
    for server in servers:
        memory = f"{idle[server.name]:,.0f} MiB; {busy[server.name]}"
        table.fact(f"{server.name}: memory after its start; after {TRANSFERS} transfers at once", memory)


def report(table: Any, figures: Figures, names: list[str]) -> None:
    own, others = names[0], names[1:]
    for row in ROWS:
        for name in names:
            rate = figures.median(name, row, lambda sample: sample.rate)
            middle, slow = (figures.median(name, row, of) * 1000 for of in (lambda s: s.median, lambda s: s.slow))
            table.rows.append(
                (
                    f"{row.name}: {name}" if name == own else f"  {name}",
                    f"{rate:,.0f} {row.unit[0]}; p50 {middle:.1f} ms, p99 {slow:.1f} ms",
                    f"{figures.ratio(own, others, row):.2f} of the best peer" if name == own else "",
                    f"{figures.median(name, row, lambda sample: sample.cpu):.2f} s/s",
                    WANTED.get(row.size, "") if name == own else "",
                )
            )
