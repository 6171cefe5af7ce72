"""Configures and starts Flare, MinIO, SeaweedFS and Garage, as single servers or as clusters on this machine.

All sync a write before they acknowledge it. A cluster has three processes and survives the loss of one.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from collections.abc import Sequence
from typing import Any

import bench_s3
from bench_load import PAIR, ROOT
from bench_options import Options
from bench_processes import Processes, Service, wait_until
from bench_tls import CLIENT_CONTEXT, Certificate

FLARE, BASELINE = "Flare", "Baseline Flare"
MINIO, SEAWEEDFS, GARAGE = "MinIO", "SeaweedFS", "Garage"
PEERS = {"minio": MINIO, "seaweedfs": SEAWEEDFS, "garage": GARAGE}
PROGRAMS = {MINIO: "minio", SEAWEEDFS: "weed", GARAGE: "garage"}
LOOPBACK = "127.0.0.1"
CLUSTER_SIZE = 3
# Data nodes and Raft peers use consecutive ports, and a peer that is replaced gets a new one.
FLARE_PORTS = 40
ADMIN_OFFSET, DATA_OFFSET, RAFT_OFFSET = 1, 2, 10


class Servers:
    """Starts each server in a new directory. names lists the servers of the run, beginning with Flare."""

    def __init__(self, processes: Processes, bench: Any, options: Options, peers: list[str]) -> None:
        self.processes, self.bench = processes, bench
        self.launchers = {FLARE: options.flare} | ({BASELINE: options.baseline} if options.baseline else {})
        self.programs = {peer: processes.find_program(PROGRAMS[peer]) for peer in peers}
        self.names = [*self.launchers, *peers]

    def start_single(self, name: str, flare_arguments: Sequence[str] = ()) -> Service:
        if name == MINIO:
            return self.start_minio([self.make_directory(name)], {})
        if name == SEAWEEDFS:
            return self.start_seaweedfs()
        return self.start_garage(1) if name == GARAGE else self.start_flare(name, self.launchers[name], list(flare_arguments))

    def start_cluster(self, name: str, flare_arguments: Sequence[str], minio_host: str) -> Service:
        if name == MINIO:
            return self.start_minio_cluster(minio_host)
        return self.start_garage(CLUSTER_SIZE) if name == GARAGE else self.start_flare_cluster(name, flare_arguments)

    def stop(self, service: Service) -> None:
        self.processes.stop(service.processes)

    def make_directory(self, name: str) -> str:
        return tempfile.mkdtemp(prefix=name.lower().replace(" ", "-") + "-", dir=self.processes.work)

    def start_flare(self, name: str, launcher: str, arguments: list[str]) -> Service:
        return self.launch_flare(name, launcher, {self.bench.free_ports(FLARE_PORTS): arguments}, {})

    def start_flare_cluster(self, name: str, flare_arguments: Sequence[str]) -> Service:
        first = self.bench.free_ports(CLUSTER_SIZE * FLARE_PORTS)
        ports = {f"node{index}": first + index * FLARE_PORTS for index in range(CLUSTER_SIZE)}
        shared = ["-Dflare.coding=2+1", "-Dflare.data.nodes=1", *flare_arguments]
        shared += [f"-Dflare.raft.peers.{i}={peer}@{LOOPBACK}:{port + RAFT_OFFSET}" for i, (peer, port) in enumerate(ports.items())]
        arguments = {port: [*shared, f"-Dflare.raft.peer={peer}"] for peer, port in ports.items()}
        service = self.launch_flare(name, self.launchers[name], arguments, {"FLARE_CLUSTER_SECRET": os.urandom(32).hex()})

        def is_complete() -> bool:
            status = service.admin("/admin/status")
            usable = sum(node["usable"] for node in status["nodes"])
            return usable == status["raft"]["voters"] == CLUSTER_SIZE and status["cluster"]["codingScheme"] == "2+1"

        wait_until(is_complete, f"{name} uses 2+1 with all its data nodes and voters")
        return service

    def launch_flare(self, name: str, launcher: str, arguments: dict[int, list[str]], environment: dict[str, str]) -> Service:
        """arguments maps the first port of each process to the arguments of that process."""
        urls = [f"http://{LOOPBACK}:{port}" for port in arguments]
        service = Service(name, urls, [], [f"http://{LOOPBACK}:{port + ADMIN_OFFSET}" for port in arguments])
        for port, own_arguments in arguments.items():
            directory = self.make_directory(name)
            places = {
                "FLARE_DATA_DIR": directory,
                "FLARE_PORT": str(port),
                "FLARE_ADMIN_PORT": str(port + ADMIN_OFFSET),
                "FLARE_DATA_PORT": str(port + DATA_OFFSET),
                "FLARE_RAFT_PORT": str(port + RAFT_OFFSET),
            }
            self.launch(service, directory, [launcher, "server", *own_arguments], ROOT | places | environment)
            token_file = os.path.join(directory, "admin-token")
        await_responses(service, [admin + "/health/ready" for admin in service.admins])
        # Older versions store no token.
        if os.path.exists(token_file):
            with open(token_file) as stored:
                service.admin_token = stored.read().strip()
        return service

    def start_minio(self, disks: list[str], environment: dict[str, str]) -> Service:
        return self.launch_minio(LOOPBACK, [self.bench.free_ports(2)], disks, environment)

    def start_minio_cluster(self, host: str) -> Service:
        first = self.bench.free_ports(2 * CLUSTER_SIZE)
        ports = [first + 2 * index for index in range(CLUSTER_SIZE)]
        disks = [f"http://{host}:{port}{self.make_directory(MINIO)}" for port in ports]
        return self.launch_minio(host, ports, disks, {"MINIO_STORAGE_CLASS_STANDARD": "EC:1"})

    def launch_minio(
        self, host: str, ports: list[int], disks: list[str], environment: dict[str, str], certificate: Certificate | None = None
    ) -> Service:
        scheme, tls = ("https", ["--certs-dir", certificate.directory]) if certificate else ("http", [])
        service = Service(MINIO, [f"{scheme}://{host}:{port}" for port in ports], [])
        shared = {"MINIO_ROOT_USER": PAIR[0], "MINIO_ROOT_PASSWORD": PAIR[1], "MINIO_UPDATE": "off"}
        if len(disks) > 1:
            shared["MINIO_CI_CD"] = "on"  # Allows several directories on the root file system.
        for port in ports:
            addresses = ["--address", f"{host}:{port}", "--console-address", f"{host}:{port + 1}"]
            self.launch(service, f"minio-{port}", [self.programs[MINIO], "server", *disks, *addresses, *tls], shared | environment)
        await_responses(service, [url + "/minio/health/cluster" for url in service.urls])
        return service

    def start_seaweedfs(self) -> Service:
        port, directory = self.bench.free_ports(9), self.make_directory(SEAWEEDFS)
        credentials = [{"accessKey": PAIR[0], "secretKey": PAIR[1]}]
        with open(directory + ".json", "w") as out:
            json.dump({"identities": [{"name": "bench", "actions": ["Admin", "Read", "Write", "List"], "credentials": credentials}]}, out)
        places = ("master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc")
        ports = [f"-{place}={port + i}" for i, place in enumerate((*places, "s3.port", "s3.port.grpc"))]
        local = [f"-ip={LOOPBACK}", f"-ip.bind={LOOPBACK}", f"-dir={directory}", "-s3.port.iceberg=0"]
        # A bucket uses several volumes, and the default limit allows only a few.
        volumes = ["-master.volumeSizeLimitMB=1024", "-volume.max=100"]
        # SeaweedFS always creates sockets in /tmp for some of its ports.
        for number in range(port, port + 9):
            self.processes.cleaner.knows_files(f"/tmp/seaweedfs-*-{number}.sock")
        service, weed = Service(SEAWEEDFS, [f"http://{LOOPBACK}:{port + 6}"], []), self.programs[SEAWEEDFS]
        self.launch(service, directory, [weed, "server", "-s3", f"-s3.config={directory}.json", *local, *volumes, *ports], {})
        await_responses(service, service.urls, (403,))
        # Without this rule, an acknowledged write may be only in the page cache.
        rule = "fs.configure -locationPrefix=/buckets/ -fsync -apply\n"
        shell = [weed, "shell", f"-master={LOOPBACK}:{port}.{port + 1}"]
        wait_until(
            lambda: '"fsync"' in subprocess.run(shell, input=rule, capture_output=True, text=True, timeout=60).stdout,
            "SeaweedFS accepts the rule for fsync",
        )
        return service

    def start_garage(self, count: int) -> Service:
        first = self.bench.free_ports(2 * count)
        ports = [first + 2 * index for index in range(count)]
        service, configs = Service(GARAGE, [f"http://{LOOPBACK}:{port + 1}" for port in ports], []), []
        for port in ports:
            directory = self.make_directory(GARAGE)
            configs.append(directory + ".toml")
            with open(configs[-1], "w") as out:
                out.write(
                    f'metadata_dir = "{directory}/meta"\ndata_dir = "{directory}/data"\ndb_engine = "lmdb"\n'
                    f"replication_factor = {count}\nmetadata_fsync = true\ndata_fsync = true\ncompression_level = 'none'\n"
                    f'rpc_bind_addr = "{LOOPBACK}:{port}"\nrpc_public_addr = "{LOOPBACK}:{port}"\nrpc_secret = "{PAIR[1]}"\n'
                    f'[s3_api]\ns3_region = "{bench_s3.REGION}"\napi_bind_addr = "{LOOPBACK}:{port + 1}"\n'
                )
            self.launch(service, directory, [self.programs[GARAGE], "-c", configs[-1], "server"], {})
        await_responses(service, service.urls, (403,))

        def garage(*words: str, config: str = configs[0]) -> str:
            done = subprocess.run([self.programs[GARAGE], "-c", config, *words], capture_output=True, text=True, timeout=60)
            if done.returncode:
                raise SystemExit(f"bench: garage {' '.join(words)} failed:\n{done.stderr[-2000:]}")
            return done.stdout.strip()

        nodes = [garage("node", "id", "-q", config=config) for config in configs]
        for index, node in enumerate(nodes):
            for config in configs[:index]:
                garage("node", "connect", node, config=config)
            garage("layout", "assign", "-z", f"zone{index}", "-c", "100G", node.split("@")[0])
        garage("layout", "apply", "--version", "1")
        garage("key", "import", "--yes", "-n", "bench", *PAIR)
        garage("key", "allow", "--create-bucket", PAIR[0])
        return service

    def launch(self, service: Service, label: str, command: list[str], environment: dict[str, str]) -> None:
        if not service.processes:
            print(f"bench: starting {service.name}", file=sys.stderr, flush=True)
        service.processes.append(self.processes.start(os.path.basename(label), command, environment))


def await_responses(service: Service, urls: list[str], statuses: Sequence[int] = (200,)) -> None:
    def responds(url: str) -> bool:
        for process in service.processes:
            if process.poll() is not None:
                raise SystemExit(f"bench: {service.name} exited with status {process.returncode} during its start. See its log above.")
        try:
            with urllib.request.urlopen(url, timeout=2, context=CLIENT_CONTEXT) as response:
                return response.status in statuses
        except urllib.error.HTTPError as error:
            return error.code in statuses
        except OSError:
            return False

    wait_until(lambda: all(responds(url) for url in urls), f"{service.name} is ready")
