"""Root's S3 keys destroy a restic repository and a Delta table on three machines, and history restores both through leader kills."""

import contextlib
import datetime
import json
import os
import shutil
import time
from collections.abc import Mapping
from typing import Any

import install as packages
from context import Context
from server import HOME, Server, free_ports
from steps import equal, true

NAME = "history"
HOSTS = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
BUCKETS = ["restic", "lake"]
JOB_SECONDS = 180


def install() -> dict[str, str]:
    """Returns the interpreter for each script."""
    packages.apt("restic")
    return {"history_job.py": packages.python("python"), "import_delta_job.py": packages.python("python", "deltalake")}


def start_cluster(
    c: Context, stack: contextlib.ExitStack, variables: Mapping[str, str | None] | None = None, name: str = ""
) -> list[Server]:
    port, machines = free_ports(30), []
    shared = {"FLARE_CLUSTER_SECRET": os.urandom(32).hex(), "FLARE_DATA_PORT": str(port + 20), "FLARE_REQUIRE_MOUNTS": "false"}
    shared["FLARE_ADMIN_TOKEN"] = c.environment["FLARE_ADMIN_TOKEN"]
    for host in HOSTS:
        os.makedirs(c.path(name, host, "disk"))
        options = ["--peers", ",".join(HOSTS), c.path(name, host, "disk")]
        machine = Server(
            c.path(name, host), options=options, variables={**shared, **(variables or {}), "FLARE_BIND": host}, first_port=port
        )
        stack.callback(machine.stop)
        machine.endpoint, machine.admin = f"http://{host}:{port}", f"http://{host}:{port + 1}"
        machines.append(machine)
    for machine in machines:
        machine.wait()
    return machines


def admin(c: Context, machine: Server, path: str, method: str = "GET") -> Any:
    token = f"Authorization: Bearer {c.environment['FLARE_ADMIN_TOKEN']}"
    return json.loads(c.run("curl", "-sS", "--fail", "--retry", "8", "-X", method, "-H", token, f"{machine.admin}/admin/{path}"))


def python(c: Context, script: str, *arguments: str) -> bytes:
    return c.run(c.installed[script], "-B", os.path.join(HOME, "compat", "python", script), *arguments)


def restore_through_a_kill(c: Context, machines: list[Server], bucket: str, moment: str) -> None:
    leader = next(machine for machine in machines if admin(c, machine, "status")["raft"]["leading"])
    survivor = next(machine for machine in machines if machine is not leader)
    deadline = time.monotonic() + JOB_SECONDS

    def await_job(machine: Server, field: str) -> Any:
        while not (state := admin(c, machine, f"history/jobs?bucket={bucket}")["jobs"][0]).get(field):
            true(time.monotonic() < deadline, f"the job makes no progress: {state}")
        return state

    admin(c, leader, f"history/restore?bucket={bucket}&at={moment}&delete-newer=true", "POST")
    await_job(leader, "examined")
    leader.process.kill()
    leader.process.wait()
    killed = datetime.datetime.now(datetime.UTC)
    ended = await_job(survivor, "ended")
    true(datetime.datetime.fromisoformat(ended["ended"]) > killed, "the job ended before the kill")
    equal((ended["state"], ended["problems"]), ("done", []), "the job's result")
    leader.start("a")
    leader.wait()


def check_expiry(c: Context, machine: Server) -> None:
    python(c, "history_job.py", "empty", *BUCKETS)
    true(admin(c, machine, "space")["totals"]["raw"]["copyBytes"] > 0, "the history holds no data")
    for history in admin(c, machine, "history")["histories"]:
        c.run("flare", "history", "enable", history["bucket"], "--id", str(history["id"]), "--keep", "1s", "--shorten")
    deadline = time.monotonic() + JOB_SECONDS
    while True:
        c.run("flare", "reclaim")
        space = admin(c, machine, "space")
        left = [space["history"]["records"], *(space["totals"]["raw"][kind] for kind in ("copyBytes", "freedBytes", "trashBytes"))]
        if not any(left):
            break
        true(time.monotonic() < deadline, f"records and bytes remain: {left}")
    c.run("flare", "fsck", "--disks")


def job(c: Context) -> None:
    c.environment |= {"PATH": os.pathsep.join([HOME, c.environment["PATH"]]), "FLARE_ADMIN_TOKEN": os.urandom(16).hex()}
    c.environment |= dict.fromkeys(("NO_PROXY", "no_proxy"), ",".join(["127.0.0.1", *HOSTS]))
    source = c.path("source")
    with contextlib.ExitStack() as stack:
        with c.step("start three machines, with history for new buckets", needed=True):
            machines = start_cluster(c, stack)
            first = machines[0]
            c.environment |= {"FLARE_ADMIN": first.admin, "AWS_ENDPOINT_URL": first.endpoint, "AWS_ALLOW_HTTP": "true"}
            c.environment |= {"RESTIC_REPOSITORY": f"s3:{first.endpoint}/restic", "RESTIC_PASSWORD": "compat"}
            c.run("flare", "history", "default", "7d")
        with c.step("write a restic repository and a Delta table", needed=True):
            python(c, "history_job.py", "create", *BUCKETS)
            c.run("flare", "bucket", "set", "restic", "versioning", "on")
            shutil.copytree(c.tree, source)
            shutil.copy(c.big, os.path.join(source, "big"))
            c.run("restic", "--no-cache", "init")
            c.run("restic", "--no-cache", "backup", "-q", source)
            for commit in range(3):
                python(c, "import_delta_job.py", "append", str(commit))
            listing = python(c, "history_job.py", "list", *BUCKETS)
            moment = admin(c, first, "history")["now"]
        with c.step("root overwrites and deletes all versions, and one bucket", needed=True):
            python(c, "import_delta_job.py", "overwrite", "9")
            python(c, "history_job.py", "overwrite", *BUCKETS)
            python(c, "history_job.py", "empty", *BUCKETS)
            c.signed("-X", "DELETE", f"{first.endpoint}/lake")
            c.signed("-X", "PUT", "-d", "ransom note", f"{first.endpoint}/restic/snapshots/{'0' * 64}")
        for bucket in BUCKETS:
            with c.step(f"restore {bucket}, and kill the leader in the middle", needed=True):
                restore_through_a_kill(c, machines, bucket, moment)
        with c.step("the same keys and ETags"):
            equal(python(c, "history_job.py", "list", *BUCKETS), listing, "the listing")
        with c.step("restic check --read-data, and the same files"):
            c.run("restic", "--no-cache", "check", "--read-data")
            c.run("restic", "--no-cache", "restore", "latest", "--target", c.path("restored"))
            c.same_tree(c.path("restored") + source, source)
        with c.step("the table has the same rows"):
            equal(json.loads(python(c, "import_delta_job.py", "read", "0", "2999-01-01T00:00:00Z")), [[0], [0, 1, 2]], "the commits")
        with c.step("after expiry, the space is free and fsck is clean"):
            check_expiry(c, first)
