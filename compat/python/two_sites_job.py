"""Invariant RP5: two sites converge after faults, and then only check each other. The commands are those of docs/replication.md."""

import contextlib
import json
import os
import re
import time
from pathlib import Path

from two_sites_cluster import NODES, Site
from two_sites_load import BUCKET, KEYS, Load

from server import HOME
from steps import Ended, Steps, line, true

SILENCE_SECONDS = 10
step = Steps(line)


def documented(page: str, pattern: str) -> str:
    return str(re.findall(pattern, Path(HOME, "docs", page).read_text(), re.DOTALL)[0])


def install(name: str, cleanup: contextlib.ExitStack) -> Site:
    site = Site(name)
    cleanup.callback(site.kill)
    site.wait()
    site.clients[0].create_bucket(Bucket=BUCKET)
    return site


def prepare(site: Site) -> list[str]:
    """Prepares a destination, and returns the options with which another site adds it as a target."""
    site.flare("bucket", "set", BUCKET, "versioning", "on")
    site.flare("bucket", "set", BUCKET, "object-lock", "on")
    policy = documented("replication.md", r"```json\n(.*?)```")
    for_locks = documented("replication.md", r"If the source has object lock, add.*?```json\n(.*?)```")
    Path("replicate.json").write_text(policy.replace("[{", f"[{for_locks}, {{", 1))
    site.flare("policy", "put", "replicate", "--file", "replicate.json")
    key = json.loads(site.flare("user", "add", "replicator", "--policy", "replicate", "--json"))
    secret = f"{site.name}.secret"
    Path(secret).write_text(key["secretKey"])
    return ["--flare", site.link.url, "--access-key", key["accessKey"], "--secret-key-file", secret, "--pair", f"{BUCKET}:{BUCKET}"]


def check_convergence(load: Load, *sites: Site) -> None:
    with step("wait and verify --bytes succeed on both sites", needed=True):
        for site in sites:
            site.flare("replication", "wait", BUCKET, "--timeout", "2m")
        for site in sites:
            site.flare("replication", "verify", BUCKET, "--bytes")
    quiet_since = time.monotonic()
    with step(f"boto3 finds equal sites, with all {len(load.acknowledged)} writes"):
        load.compare(*sites)
    with step("the links carry only identity checks"):
        time.sleep(max(0, quiet_since + SILENCE_SECONDS - time.monotonic()))
        true(all(site.link.last_traffic < quiet_since for site in sites), "a site sent requests although nothing had changed")


def inject_faults(load: Load, east: Site, west: Site) -> None:
    with load.running((east, west), (west, east)):
        load.await_writes(100)
        for site in (east, west):
            site.crash(site.find_leader())
            load.await_writes(30)
        east.link.is_cut = west.link.is_cut = True
        load.await_writes(150)
        west.crash(west.find_leader())
        east.link.is_cut = west.link.is_cut = False
        load.await_writes(50)
        east.crash(*range(NODES))
        load.await_writes(50)
    true(load.completed_checks > 0, "no version had the status COMPLETED")


def run(cleanup: contextlib.ExitStack) -> None:
    load = Load(int(os.environ.get("STORM_SEED", "1")))
    with step("two clusters replicate in both directions", needed=True):
        east, west = install("east", cleanup), install("west", cleanup)
        # These versions have null ids, and the next ones have hex ids.
        for key in KEYS[:5]:
            load.put(east.clients[0], key, load.random)
        to_east, to_west = prepare(east), prepare(west)
        for key in KEYS:
            load.put(east.clients[0], key, load.random)
        east.flare("target", "add", "west", *to_west)
        west.flare("target", "add", "east", *to_east)
        rules = json.loads(documented("replication.md", r"--replication-configuration '(.*?)'"))
        east.clients[0].put_bucket_replication(Bucket=BUCKET, ReplicationConfiguration=rules)
        west.flare("replication", "add", BUCKET, "east")
    with step("both sites write during kills and a cut link", needed=True):
        inject_faults(load, east, west)
    check_convergence(load, east, west)
    with step("east is lost, and is rebuilt under the same URL while west writes", needed=True):
        east.kill()
        east.link.is_cut = True
        with load.running((west, east)):
            load.await_writes(30)
        link = east.link
        east = install("east", cleanup)
        east.link, link.ports, link.is_cut = link, east.ports, False
        west.flare("target", "update", "east", *prepare(east))
        state = west.flare("replication", "wait", BUCKET, "--timeout", "2m", status=1)
        true("incomplete" in state, f"west did not notice that east was rebuilt: {state}")
        west.flare("replication", "verify", BUCKET, status=1)
        with load.running((west, east)):
            west.flare("replication", "resync", BUCKET, "--with-replicas")
            west.flare("replication", "wait", BUCKET, "--timeout", "2m")
    with step("the writers switch back to east", needed=True):
        east.flare("target", "add", "west", *to_west)
        east.flare("replication", "add", BUCKET, "west")
        west.flare("replication", "wait", BUCKET, "--timeout", "2m")
        west.flare("replication", "verify", BUCKET, "--ignore-extra")
        with load.running((east, west)):
            load.await_writes(30)
    check_convergence(load, east, west)
    with step("fsck finds no problem"):
        for site in (east, west):
            site.flare("fsck")


with contextlib.suppress(Ended), contextlib.ExitStack() as stack:
    run(stack)
print("done")
