"""The benchmark group tools: curl, the AWS CLI and rclone copy files of several sizes to and from Flare and MinIO.

docs/development/benchmarks.md describes the method.
"""

import dataclasses
import filecmp
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

from bench_deployments import DeploymentServers, select_deployments, start_deployment
from bench_load import BUCKET, KIB, MIB, PAIR
from bench_options import Options, select
from bench_processes import Processes, Service
from bench_report import divide
from bench_servers import FLARE

# The size and the number of the files that one command copies.
BATCHES = {"300k": (300 * KIB, 100), "3m": (3 * MIB, 30), "37m": (37 * MIB, 4), "700m": (700 * MIB, 1), "5g": (5120 * MIB, 1)}
DEFAULT_BATCHES = "300k,3m,37m,700m"
DEFAULT_DEPLOYMENTS = "six-disks,cluster-https"
TOOLS = ("curl", "aws", "rclone")
WARM_UP_SECONDS = 70


def select_tools(options: Options) -> tuple[list[str], list[str]]:
    """Returns the selected batches and tools."""
    return select("--rows", options.rows or ("300k" if options.smoke else DEFAULT_BATCHES), BATCHES), select(
        "--clients", options.clients, TOOLS
    )


class Copier:
    """Runs the tools with their defaults. Each server has one folder of objects for each batch."""

    def __init__(self, deployment: DeploymentServers, programs: dict[str, str]) -> None:
        self.work = Path(deployment.servers.processes.work)
        self.programs = programs
        self.certificate = deployment.certificate

    def create_files(self, batch: str) -> None:
        size, count = BATCHES[batch]
        (self.work / batch).mkdir()
        for number in range(count):
            with open(self.work / batch / str(number), "wb") as file:
                for written in range(0, size, MIB):
                    file.write(os.urandom(min(MIB, size - written)))

    def create_bucket(self, service: Service) -> None:
        self.run("curl", service, ["-X", "PUT", f"{service.url}/{BUCKET}"])

    def upload(self, tool: str, service: Service, batch: str) -> float:
        local, remote = self.work / batch, f"{BUCKET}/{batch}"
        arguments = {
            "curl": ["-T", f"{local}/[0-{BATCHES[batch][1] - 1}]", f"{service.url}/{remote}/"],
            "aws": ["s3", "cp", "--recursive", str(local), f"s3://{remote}"],
            "rclone": ["copy", "--ignore-times", str(local), f"store:{remote}"],
        }
        return self.run(tool, service, arguments[tool])

    def download(self, tool: str, service: Service, batch: str) -> float:
        local, remote = self.work / "downloaded", f"{BUCKET}/{batch}"
        arguments = {
            "curl": ["--create-dirs", "-o", f"{local}/#1", f"{service.url}/{remote}/[0-{BATCHES[batch][1] - 1}]"],
            "aws": ["s3", "cp", "--recursive", f"s3://{remote}", str(local)],
            "rclone": ["copy", f"store:{remote}", str(local)],
        }
        seconds = self.run(tool, service, arguments[tool])
        if not all(filecmp.cmp(file, local / file.name, shallow=False) for file in (self.work / batch).iterdir()):
            raise SystemExit(f"bench: the files that {tool} downloaded from {service.name} differ from the uploaded ones")
        shutil.rmtree(local)
        return seconds

    def run(self, tool: str, service: Service, arguments: list[str]) -> float:
        """Returns the duration of the command in seconds."""
        common = {
            "curl": ["-sSf", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", ":".join(PAIR), "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"],
            "aws": ["--endpoint-url", service.url],
            "rclone": ["--config", os.devnull],
        }
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.work), "AWS_EC2_METADATA_DISABLED": "true"}
        environment |= {"AWS_ACCESS_KEY_ID": PAIR[0], "AWS_SECRET_ACCESS_KEY": PAIR[1], "AWS_DEFAULT_REGION": "us-east-1"}
        remote = {"TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": service.url, "ENV_AUTH": "true"}
        environment |= {f"RCLONE_CONFIG_STORE_{name}": value for name, value in remote.items()}
        if self.certificate:
            environment[{"curl": "CURL_CA_BUNDLE", "aws": "AWS_CA_BUNDLE", "rclone": "RCLONE_CA_CERT"}[tool]] = self.certificate.path
        os.sync()
        began = time.monotonic()
        subprocess.run([self.programs[tool], *common[tool], *arguments], env=environment, stdout=subprocess.DEVNULL, check=True)
        return time.monotonic() - began


def warm_up(copier: Copier, service: Service, tools: list[str], batches: list[str], seconds: int) -> None:
    """Repeats the smaller batches, because the JIT compiler needs many requests."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for tool in tools:
            for batch in batches[:3]:
                copier.upload(tool, service, batch)
                copier.download(tool, service, batch)


def measure(table: Any, copier: Copier, services: list[Service], tool: str, batch: str, rounds: int) -> None:
    size, count = BATCHES[batch]
    rates: dict[str, dict[str, list[float]]] = {"upload": defaultdict(list), "download": defaultdict(list)}
    for number in range(rounds):
        for service in services[:: -1 if number % 2 else 1]:
            rates["upload"][service.name].append(size * count / MIB / copier.upload(tool, service, batch))
            rates["download"][service.name].append(size * count / MIB / copier.download(tool, service, batch))
    for direction, by_server in rates.items():
        own = by_server.pop(FLARE)
        ratios = ", ".join(f"{statistics.median(divide(own, other)):.2f} of {name}" for name, other in by_server.items())
        row = (f"{tool}: {direction} of {count} × {batch}", f"{statistics.median(own):,.0f} MiB/s", ratios, "", "")
        print("bench:", *row, file=sys.stderr, flush=True)
        table.rows.append(row)


def compare_tools(work: str, table: Any, bench: Any, options: Options) -> None:
    batches, tools = select_tools(options)
    deployments, _, peers = select_deployments(
        dataclasses.replace(options, deployments=options.deployments or DEFAULT_DEPLOYMENTS, rows=None)
    )
    warm_up_seconds = (0 if options.smoke else WARM_UP_SECONDS) if options.warm_up is None else options.warm_up
    with Processes(tempfile.mkdtemp(dir=work)) as installations:
        programs = {tool: installations.find_program(tool) for tool in {"curl", *tools}}
        for deployment in deployments:
            with start_deployment(work, bench, options, deployment, peers) as (servers, services):
                table.fact(f"== {deployment.title} ==", "")
                copier = Copier(servers, programs)
                for batch in batches:
                    copier.create_files(batch)
                for service in services:
                    copier.create_bucket(service)
                    if service.admins:
                        warm_up(copier, service, tools, batches, warm_up_seconds)
                for batch in batches:
                    for tool in tools:
                        measure(table, copier, services, tool, batch, options.rounds)
