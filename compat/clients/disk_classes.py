"""Three machines with SSDs and hard disks: transitions under a load with kills and a lost disk, and a restored backup."""

import concurrent.futures
import contextlib
import itertools
import json
import random
import shutil
import threading
import time
from pathlib import Path

from clients import aws2, terraform_aws
from context import Context
from local_store import FLARE, HOSTS, LocalStore, wait_until
from server import Server
from steps import Failure, equal, true

NAME = "disk-classes"
SIZES = (150_000, 700_000, 3_000_000)
# The class in which the objects of each prefix must end up.
PREFIXES = {"warm": "ssd", "labeled": "hdd", "aging": "hdd"}
RULES = [{"ID": "cold", "Filter": {"Prefix": "aging/"}, "Status": "Enabled", "Transitions": [{"Days": 1, "StorageClass": "STANDARD_IA"}]}]
OPTIONS = ["-Dflare.lifecycle.day=2s", "-Dflare.repair.interval=500ms"]
RESOURCES = """
resource "aws_s3_bucket" "this" { bucket = var.bucket }
resource "aws_s3_bucket_lifecycle_configuration" "this" {
  bucket = aws_s3_bucket.this.id
  rule {
    id     = "by-age"
    status = "Enabled"
    filter { prefix = "logs/" }
    transition {
      days          = 30
      storage_class = "STANDARD_IA"
    }
    transition {
      days          = 90
      storage_class = "GLACIER_IR"
    }
    expiration { days = 365 }
    noncurrent_version_transition {
      noncurrent_days           = 7
      newer_noncurrent_versions = 2
      storage_class             = "ONEZONE_IA"
    }
  }
  rule {
    id     = "at-once"
    status = "Enabled"
    filter { object_size_greater_than = 1 }
    transition { storage_class = "INTELLIGENT_TIERING" }
  }
  rule {
    id     = "by-date"
    status = "Disabled"
    filter {}
    transition {
      date          = "2040-01-01T00:00:00Z"
      storage_class = "STANDARD_IA"
    }
  }
}
"""


def install() -> tuple[str, str]:
    return aws2.install(), terraform_aws.install()


class MixedStore(LocalStore):
    def __init__(self, c: Context, name: str, hosts: list[str], count: int) -> None:
        super().__init__(c, name, hosts, [f"{kind}{n}" for kind in ("ssd", "hdd") for n in range(count)], OPTIONS)

    def declaration(self, host: str) -> dict[str, str]:
        return {"FLARE_HDD_DISKS": " ".join(disk for disk in self.disks[host] if Path(disk).name.startswith("hdd"))}

    def launch(self, host: str, variables: dict[str, str]) -> Server:
        return super().launch(host, variables | self.declaration(host))

    def find_misplaced(self, keys: list[str]) -> list[str]:
        kinds = {node["id"]: node.get("diskClass", "ssd") for node in self.admin("status")["nodes"]}
        misplaced = []
        for key in keys:
            nodes: list[int] = []
            text = json.dumps(self.admin(f"objects/locate?bucket=data&key={key}"))
            json.loads(text, object_hook=lambda fields, found=nodes: found.extend([fields["node"]] if "node" in fields else []))
            if {kinds[node] for node in nodes} != {PREFIXES[key.split("/")[0]]}:
                misplaced.append(key)
        return misplaced

    def verify(self, written: dict[str, int]) -> None:
        for machine, (key, size) in zip(itertools.cycle(self.machines), written.items(), strict=False):
            true(self.s3(machine, f"/{key}") == (200, Path(self.c.path(str(size))).read_bytes()), f"{key} is not what was written")


def write(store: MixedStore, written: dict[str, int], stop: threading.Event) -> None:
    """Writes through the first machine, which is never killed, and overwrites earlier keys."""
    choices = random.Random(1)
    while not stop.wait(0.1):
        prefix, size = choices.choice(list(PREFIXES)), choices.choice(SIZES)
        key = f"{prefix}/{choices.randrange(30)}"
        label = ["-H", "x-amz-storage-class: STANDARD_IA"] if prefix == "labeled" else []
        written.pop(key, None)
        with contextlib.suppress(Failure):
            if store.s3(store.machines[0], f"/{key}", "-T", store.c.path(str(size)), *label)[0] == 200:
                written[key] = size


def disturb(store: MixedStore) -> None:
    for machine in store.machines[1:]:
        time.sleep(8)
        machine.kill_and_restart()
    disk = Path(store.disks[HOSTS[1]][-1])
    shutil.move(disk, disk.with_name("failed"))
    disk.mkdir()
    wait_until(lambda: any(node["state"] == "removed" for node in store.admin("status")["nodes"]), "the disk is rebuilt", 300)


def job(c: Context) -> None:
    for size in SIZES:
        Path(c.path(str(size))).write_bytes(random.Random(size).randbytes(size))
    c.environment |= {"NO_PROXY": "*", "no_proxy": "*"}
    written: dict[str, int] = {}
    with contextlib.ExitStack() as stack:
        store, restored = MixedStore(c, "cluster", HOSTS, 2), MixedStore(c, "restored", ["127.0.0.1"], 4)
        stack.callback(store.stop)
        stack.callback(restored.stop)
        with c.step("each class has its own scheme", needed=True):
            store.start({})
            wait_until(lambda: [own["room"]["codingScheme"] for own in store.admin("status").get("classes", [])] == ["4+2"] * 2, "both fit")
            equal(store.s3(store.machines[0], "", "-X", "PUT")[0], 200, "CreateBucket")
        with c.step("aws s3api reads back the rules that it set"):
            s3api = [c.installed[0], "s3api", "--endpoint-url", store.machines[0].endpoint]
            bucket = ["--bucket", "data"]
            rules = ["--lifecycle-configuration", json.dumps({"Rules": RULES})]
            c.run(*s3api, "put-bucket-lifecycle-configuration", *bucket, *rules)
            equal(json.loads(c.run(*s3api, "get-bucket-lifecycle-configuration", *bucket))["Rules"], RULES, "the rules")
        with c.step("Terraform sets transitions without drift"):
            terraform_aws.Project(c, c.installed[1], store.machines[0].endpoint, RESOURCES).apply_and_plan()
        with c.step("a load with two kills and a lost hard disk", needed=True), concurrent.futures.ThreadPoolExecutor() as pool:
            stop = threading.Event()
            load = pool.submit(write, store, written, stop)
            try:
                disturb(store)
            finally:
                stop.set()
            load.result()
            equal({key.split("/")[0] for key in written}, set(PREFIXES), "the prefixes with objects")
        with c.step("all shards are in their class and intact"):
            wait_until(lambda: not store.find_misplaced(list(written)), "the transitions are complete", 300)
            store.verify(written)
            store.flare("fsck", "--disks")
        with c.step("a restored backup keeps the classes"):
            c.run(FLARE, "backup", "key", c.path("backup.key"))
            Path(c.path("backups")).mkdir()
            store.flare("backup", "run", c.path("backups"), "--key", c.path("backup.key.pub"))
            store.stop()
            restored.restore(c.path("backups"), 1, restored.declaration("127.0.0.1"))
            restored.start({})
            restored.verify(written)
            equal(restored.find_misplaced(list(written)), [], "objects in the wrong class")
