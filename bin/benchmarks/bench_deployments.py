"""The benchmark group deployments: Flare, started as the documentation recommends, compared with MinIO.

docs/development/benchmarks.md describes the method.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from bench_clients import Clients, is_transfer
from bench_load import KIB, MIB, ROOT, Row
from bench_options import Options, select, select_peers
from bench_peers import SINGLE_ROWS, Comparison, Rows
from bench_processes import NAMESPACE_ADDRESS, Processes, Service, network_namespace, wait_until
from bench_servers import BASELINE, CLUSTER_SIZE, FLARE, MINIO, PEERS, Servers, await_responses
from bench_tls import create_certificate

ROWS = {name: SINGLE_ROWS[name][0] for name in ("put-64m", "get-64m", "put-1m", "get-1m", "put-16k", "get-16k")}
ROWS["get-ranges"] = dataclasses.replace(ROWS["get-64m"], connections=16, range_bytes=256 * KIB)
# These rows run only in the deployments that have a goal for them.
MORE_ROWS = {
    "put-200m": Row("PUT", 200 * MIB, 1, 4),
    "put-5m": Row("PUT", 5 * MIB, 4, 40),
    "get-5m": Row("GET", 5 * MIB, 4, 40),
    "put-parts": Row("PUT", 40 * MIB, 4, 8, part_bytes=8 * MIB),
    "put-encrypted": Row("PUT", 12 * MIB, 4, 16, encrypted=True),
    "get-encrypted": Row("GET", 12 * MIB, 4, 16, encrypted=True),
}
ALL_ROWS = ROWS | MORE_ROWS
WARM_UP_SECONDS = 70
# The machines share one device, so this is the total of three links with 500 Mbit/s each.
LIMITED_LINKS = ("ip link set lo mtu 1500", "tc qdisc add dev lo root tbf rate 1500mbit burst 256k latency 20ms")
DATA_SHARDS, PARITY_SHARDS, VOTERS = 4, 2, 5
S3_PORT, ADMIN_PORT = 8000, 8001
# Flare counts all loopback addresses as one machine, so a cluster uses these addresses in a network namespace.
HOSTS = {name: [f"198.18.{subnet}.{number}" for number in range(1, CLUSTER_SIZE + 1)] for subnet, name in enumerate((FLARE, BASELINE), 1)}
ALL_HOSTS = [host for hosts in HOSTS.values() for host in hosts]


@dataclass(frozen=True)
class Deployment:
    """goals maps the name of a row to its minimum ratio to MinIO."""

    title: str
    goals: dict[str, float]
    machines: int = CLUSTER_SIZE
    disks_per_machine: int = 2
    flare_arguments: tuple[str, ...] = ()
    https: bool = False
    network_commands: tuple[str, ...] = ()

    def build_rows(self, names: list[str]) -> Rows:
        return {name: (self.spread_connections(ALL_ROWS[name]), self.goals.get(name)) for name in names if name in ROWS | self.goals}

    def spread_connections(self, row: Row) -> Row:
        """Rounds the connections of a row that uses wrk, which opens the same number to each machine."""
        if is_transfer(row):
            return row
        return dataclasses.replace(row, connections=round(row.connections / self.machines) * self.machines)


DEPLOYMENTS = {
    "one-disk": Deployment(
        "one disk", dict.fromkeys(("put-64m", "get-64m", "get-1m", "put-16k", "get-ranges"), 1.1), machines=1, disks_per_machine=1
    ),
    "six-disks": Deployment("six disks", dict.fromkeys(("put-64m", "get-64m", *MORE_ROWS), 1.2), machines=1, disks_per_machine=6),
    "cluster-default": Deployment("cluster, TLS only between Flare's nodes", dict.fromkeys(ROWS.keys() - {"get-16k"}, 0.8)),
    "cluster-plain": Deployment(
        "cluster, no TLS",
        {"put-64m": 1.0, "get-64m": 1.0, "put-1m": 1.0, "get-1m": 1.2, "put-16k": 1.5, "get-ranges": 1.2},
        flare_arguments=("-Dflare.nodes-tls.auto=false", "-Dflare.raft.insecure=true"),
    ),
    "cluster-https": Deployment("cluster, TLS everywhere", dict.fromkeys(ROWS.keys() - {"get-16k"}, 1.0), https=True),
    "cluster-limited": Deployment("cluster with limited links, TLS only between Flare's nodes", {}, network_commands=LIMITED_LINKS),
}


def select_deployments(options: Options) -> tuple[list[Deployment], list[str], list[str]]:
    """Returns the selected deployments, rows and peers."""
    deployments = [DEPLOYMENTS[name] for name in select("--deployments", options.deployments, DEPLOYMENTS)]
    if any(deployment.https for deployment in deployments) and not shutil.which("openssl"):
        raise SystemExit("bench: cluster-https needs openssl. Install it, or select other deployments with --deployments.")
    # The clusters run first, so that a missing permission for the namespace or its limit ends the run at once.
    deployments.sort(key=lambda deployment: (not deployment.network_commands, -deployment.machines))
    return deployments, select("--rows", options.rows, ALL_ROWS), [PEERS[peer] for peer in select_peers(options, ("minio",))]


def compare_deployments(work: str, table: Any, bench: Any, options: Options) -> None:
    deployments, row_names, peers = select_deployments(options)
    for deployment in deployments:
        if not (rows := deployment.build_rows(row_names)):
            continue
        print(f"bench: {deployment.title}", file=sys.stderr, flush=True)
        with start_deployment(work, bench, options, deployment, peers) as (servers, services):
            comparison = Comparison(bench, options, Clients(servers.servers.processes.work, bench, options), services)
            table.fact(f"== {deployment.title} ==", "")
            comparison.measure(table, rows, WARM_UP_SECONDS)
            comparison.report_memory(table)


@contextlib.contextmanager
def start_deployment(
    work: str, bench: Any, options: Options, deployment: Deployment, peers: list[str]
) -> Iterator[tuple[DeploymentServers, list[Service]]]:
    with Processes(tempfile.mkdtemp(dir=work)) as processes:
        # This may install the peers, which is not possible within the namespace.
        servers = DeploymentServers(Servers(processes, bench, options, peers), deployment)
        with network_namespace(ALL_HOSTS) if deployment.machines > 1 else contextlib.nullcontext():
            for command in deployment.network_commands:
                subprocess.run(command.split(), check=True)
            yield servers, servers.start()


class DeploymentServers:
    """Starts the stores of one deployment, with directories as disks."""

    def __init__(self, servers: Servers, deployment: Deployment) -> None:
        self.servers, self.deployment = servers, deployment
        self.scheme = "https" if deployment.https else "http"
        self.certificate = create_certificate(servers.make_directory("tls"), [NAMESPACE_ADDRESS, *ALL_HOSTS]) if deployment.https else None

    def start(self) -> list[Service]:
        # MinIO reports ready with a quorum of its disks. It connects to the others while Flare starts.
        peers = [self.start_minio()] if MINIO in self.servers.names else []
        return [self.start_flare(name) for name in self.servers.launchers] + peers

    def start_minio(self) -> Service:
        environment = {"MINIO_BROWSER": "off", "MINIO_KMS_SECRET_KEY": "bench:" + base64.b64encode(os.urandom(32)).decode()}
        if self.deployment.disks_per_machine > 1:
            environment["MINIO_STORAGE_CLASS_STANDARD"] = f"EC:{PARITY_SHARDS}"
        if self.deployment.machines == 1:
            return self.servers.start_minio(self.make_disks(), environment)
        first = self.servers.bench.free_ports(2 * self.deployment.machines)
        ports = [first + 2 * index for index in range(self.deployment.machines)]
        by_machine = [[f"{self.scheme}://{NAMESPACE_ADDRESS}:{port}{disk}" for disk in self.make_disks()] for port in ports]
        # The machines alternate, as in MinIO's expansion of node{1...3}/disk{1...2}.
        disks = [disk for one_per_machine in zip(*by_machine) for disk in one_per_machine]
        return self.servers.launch_minio(NAMESPACE_ADDRESS, ports, disks, environment, self.certificate)

    def start_flare(self, name: str) -> Service:
        if self.deployment.machines == 1:
            service = self.servers.start_flare(name, self.servers.launchers[name], [*self.deployment.flare_arguments, *self.make_disks()])
        else:
            service = self.start_flare_cluster(name)
        if self.deployment.disks_per_machine > 1:
            wait_until(lambda: is_complete(service), f"{name} uses {DATA_SHARDS}+{PARITY_SHARDS} with all its data nodes and voters")
        return service

    def start_flare_cluster(self, name: str) -> Service:
        hosts, token = HOSTS[name], os.urandom(32).hex()
        urls = [f"{self.scheme}://{host}:{S3_PORT}" for host in hosts]
        service = Service(name, urls, [], [f"http://{host}:{ADMIN_PORT}" for host in hosts], admin_token=token)
        shared = ROOT | {"FLARE_CLUSTER_SECRET": os.urandom(32).hex(), "FLARE_ADMIN_TOKEN": token, "FLARE_REQUIRE_MOUNTS": "false"}
        shared |= {"FLARE_PORT": str(S3_PORT), "FLARE_ADMIN_PORT": str(ADMIN_PORT)}
        if self.certificate:
            shared |= {"FLARE_TLS_CERTIFICATE": self.certificate.path, "FLARE_TLS_KEY": self.certificate.key_path}
        command = [self.servers.launchers[name], "server", *self.deployment.flare_arguments, "--peers", ",".join(hosts)]
        for host in hosts:
            own = {"FLARE_BIND": host, "FLARE_DATA_DIR": self.servers.make_directory(name)}
            self.servers.launch(service, f"flare-{host}", [*command, *self.make_disks()], shared | own)
        await_responses(service, [admin + "/health/ready" for admin in service.admins])
        return service

    def make_disks(self) -> list[str]:
        return [self.servers.make_directory("disk") for _ in range(self.deployment.disks_per_machine)]


def is_complete(flare: Service) -> bool:
    status = flare.admin("/admin/status")
    actual = (sum(node["usable"] for node in status["nodes"]), status["raft"]["voters"], status["cluster"].get("codingScheme"))
    return actual == (DATA_SHARDS + PARITY_SHARDS, VOTERS, f"{DATA_SHARDS}+{PARITY_SHARDS}")
