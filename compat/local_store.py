"""A store with listed disks on loopback addresses, for the jobs that start, stop and kill their own servers."""

import json
import os
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

from context import Context
from server import ACCESS_KEY, HOME, REGION, SECRET_KEY, Server, free_ports
from steps import true

FLARE = os.path.join(HOME, "flare")
HOSTS = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
ADMIN_TOKEN = "the-admin-token-of-a-local-store"


def wait_until(condition: Callable[[], object], what: str, seconds: int = 60) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        true(time.monotonic() < deadline, f"after {seconds} s, it is not true that {what}")
        time.sleep(0.2)


class LocalStore:
    """One server or a cluster, with the same disk names on each machine."""

    def __init__(self, c: Context, name: str, hosts: list[str], names: list[str], options: list[str]) -> None:
        self.c, self.hosts, self.options, self.home = c, hosts, options, Path(c.path(name))
        self.port = free_ports(30)
        self.machines: list[Server] = []
        self.disks = {host: [str(self.home / host / disk) for disk in names] for host in hosts}
        self.shared = {
            "FLARE_CLUSTER_SECRET": os.urandom(32).hex(),
            "FLARE_ADMIN_TOKEN": ADMIN_TOKEN,
            "FLARE_DATA_PORT": str(self.port + 20),
            "FLARE_REQUIRE_MOUNTS": "false",
        }
        for disks in self.disks.values():
            for disk in disks:
                os.makedirs(disk)

    def launch(self, host: str, variables: dict[str, str]) -> Server:
        peers = ["--peers", ",".join(self.hosts)] if len(self.hosts) > 1 else []
        options = [*self.options, *peers, *self.disks[host]]
        log = self.home / host / "server.log"
        if log.exists():
            log.rename(log.with_name(f"server-{time.monotonic_ns()}.log"))
        machine = Server(
            str(self.home / host), options=options, variables=self.shared | variables | {"FLARE_BIND": host}, first_port=self.port
        )
        machine.endpoint, machine.admin = f"http://{host}:{self.port}", f"http://{host}:{self.port + 1}"
        return machine

    def start(self, variables: dict[str, str]) -> None:
        self.stop()
        self.machines = [self.launch(host, variables) for host in self.hosts]
        for machine in self.machines:
            machine.wait()

    def stop(self) -> None:
        for machine in self.machines:
            machine.process.terminate()
        for machine in self.machines:
            machine.stop()

    def flare(self, *arguments: str, fails: bool | str = False) -> str:
        variables = {"FLARE_ADMIN": self.machines[0].admin, "FLARE_ADMIN_TOKEN": ADMIN_TOKEN}
        return self.c.run(FLARE, *arguments, env=variables, fails=fails).decode()

    def admin(self, path: str, method: str = "GET", machine: int = 0) -> Any:
        headers = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
        request = urllib.request.Request(f"{self.machines[machine].admin}/admin/{path}", method=method, headers=headers)
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.load(response)

    def reports(self, text: str) -> bool:
        return all(text in json.dumps(self.admin("status", machine=index)) for index in range(len(self.machines)))

    def s3(self, machine: Server, path: str, *options: str) -> tuple[int, bytes]:
        signing = [
            "--aws-sigv4",
            f"aws:amz:{REGION}:s3",
            "-u",
            f"{ACCESS_KEY}:{SECRET_KEY}",
            "-H",
            "x-amz-content-sha256: UNSIGNED-PAYLOAD",
        ]
        output = self.c.run("curl", "-sS", "--noproxy", "*", "-w", "%{http_code}", *signing, *options, f"{machine.endpoint}/data{path}")
        return int(output[-3:]), output[:-3]

    def restore(self, backups: str, number: int, variables: dict[str, str]) -> None:
        """Restores onto the disks of the first machine, with the key in the file backup.key."""
        host = self.hosts[0]
        ports = {f"FLARE_{kind}PORT": str(self.port + offset) for offset, kind in enumerate(("", "ADMIN_", "RAFT_"))}
        root = {"FLARE_ROOT_ACCESS_KEY": ACCESS_KEY, "FLARE_ROOT_SECRET_KEY": SECRET_KEY}
        environment = self.shared | ports | root | variables | {"FLARE_DATA_DIR": str(self.home / host / "data")}
        options = ["--key", self.c.path("backup.key"), "--backup", str(number)]
        self.c.run(FLARE, "backup", "restore", backups, *self.disks[host], *options, env=environment)
