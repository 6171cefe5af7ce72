"""Runs the commands of docs/from-minio.md, as written, between a real MinIO and a Flare that already has data."""

import base64
import json
import os
import re
import subprocess
import time
from typing import Any

import install as packages
from context import LIMIT_SECONDS, Context
from server import HOME, free_ports
from steps import Failure, equal, true

NAME = "from-minio"
GUIDE = os.path.join(HOME, "docs", "from-minio.md")
MINIO_USER, MINIO_PASSWORD = "minio-root", "minio-root-secret"
COPIED = ["backups", "empty", "history", "mixed", "photos", "vault"]
ODD_KEY = "2026/a b+c&ü.txt"
SSE = "X-Amz-Server-Side-Encryption"
LOCK_MODE, LOCK_DATE = "X-Amz-Object-Lock-Mode", "X-Amz-Object-Lock-Retain-Until-Date"


def install() -> str:
    packages.apt("jq", "unzip")
    return packages.conda("minio")


class Guide:
    """The guide's shell blocks by heading. Only the addresses and credentials are filled in."""

    def __init__(self, c: Context, minio: str) -> None:
        self.c = c
        with open(GUIDE) as f:
            sections = re.split(r"^#+ (?:\d\. )?(.*)\n", f.read(), flags=re.MULTILINE)
        blocks = {title: re.findall(r"```sh\n(.*?)```", text, re.DOTALL) for title, text in zip(sections[1::2], sections[2::2])}
        self.blocks = {title: "".join(found) for title, found in blocks.items() if found}
        self.not_run = set(self.blocks) - {"Set up the tools"}
        self.setup = self.blocks["Set up the tools"]
        for placeholder, value in {
            "http://127.0.0.1:9000": minio,
            "http://127.0.0.1:8000": c.endpoint,
            "MINIO_USER": MINIO_USER,
            "MINIO_PASSWORD": MINIO_PASSWORD,
            "ACCESS_KEY": c.access_key,
            "SECRET_KEY": c.secret_key,
        }.items():
            true(placeholder in self.setup, f"the guide's setup has no {placeholder}")
            self.setup = self.setup.replace(placeholder, value)

    def run(self, title: str, fails: bool = False) -> str:
        """Runs a section in a shell that has run the setup, and returns its output."""
        self.not_run.discard(title)
        done = subprocess.run(
            ["bash", "-c", self.setup + self.blocks[title]],
            env=self.c.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=LIMIT_SECONDS,
        )
        if (done.returncode != 0) != fails:
            raise Failure(f"{title} ended with {done.returncode}: {done.stdout[-1200:]}")
        return done.stdout

    def check(self) -> tuple[dict[str, str], str]:
        """Returns the final check's verdict for each bucket, and its output."""
        output = self.run("Check the copy")
        return {bucket: verdict for verdict, bucket in re.findall(r"^(OK|DIFFERENT|NOT COPIED): (\S+)$", output, re.MULTILINE)}, output


def mc(c: Context, *arguments: str) -> str:
    return c.run("mc", "--quiet", *arguments).decode()


def stat(c: Context, target: str) -> dict[str, Any]:
    return json.loads(mc(c, "stat", "--json", target))


def file(c: Context, text: str) -> str:
    with open(c.path("upload"), "w") as f:
        f.write(text)
    return c.path("upload")


def put(c: Context, target: str, text: str, *options: str) -> None:
    mc(c, "cp", *options, file(c, text), target)


def policy(c: Context, action: str, resource: str) -> str:
    statement = {"Effect": "Allow", "Action": [action], "Resource": [f"arn:aws:s3:::{resource}"]}
    return file(c, json.dumps({"Version": "2012-10-17", "Statement": [statement]}))


def status(c: Context, key: str, method: str, path: str) -> int:
    """Returns Flare's status for a request signed with a key from MinIO."""
    signature = ["--aws-sigv4", f"aws:amz:{c.region}:s3", "--user", f"{key}:{key}-secret", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
    body = ["-d", "x"] if method == "PUT" else []
    return int(c.run("curl", "-s", "-o", os.devnull, "-w", "%{http_code}", "-X", method, *body, *signature, f"{c.endpoint}/{path}"))


def fill_buckets(c: Context) -> None:
    mc(c, "mb", "old/photos", "old/vault", "old/mixed", "old/history", "old/empty", "old/shared")
    mc(c, "mb", "--with-lock", "old/backups")
    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 10))
    put(c, "old/backups/expired", "expired", "--attr", f"{LOCK_MODE}=GOVERNANCE;{LOCK_DATE}={soon}")
    put(c, "old/backups/held", "held", "--legal-hold", "on")
    mc(c, "retention", "set", "--default", "compliance", "2d", "old/backups")
    put(c, "old/backups/locked", "locked")

    put(c, "old/photos/public/cat", "cat", "--tags", "kind=cat", "--attr", "Cache-Control=max-age=60;Camera=old")
    put(c, f"old/photos/{ODD_KEY}", "odd")
    put(c, "old/photos/deleted-later", "deleted")
    put(c, "old/photos/changed-later", "before")
    mc(c, "anonymous", "set", "download", "old/photos/public/")
    mc(c, "tag", "set", "old/photos", "team=a b&cost=1%2B1")
    mc(c, "ilm", "rule", "add", "--prefix", "tmp/", "--expire-days", "30", "old/photos")

    mc(c, "encrypt", "set", "sse-s3", "old/vault")
    put(c, "old/vault/large", "0123456789" * 2_000_000)
    put(c, "old/mixed/plain", "plain")
    put(c, "old/mixed/sse-s3", "sse-s3", "--enc-s3", "old/mixed")
    put(c, "old/mixed/sse-kms", "sse-kms", "--enc-kms", "old/mixed=key")
    mc(c, "version", "enable", "old/history")
    mc(c, "ilm", "rule", "add", "--noncurrent-expire-days", "7", "old/history")
    put(c, "old/history/page", "first")
    put(c, "old/history/page", "second")
    put(c, "old/shared/both", "of MinIO")

    mc(c, "mb", "new/only-in-flare", "new/shared")
    for key in ("only-in-flare/own", "shared/own", "shared/both"):
        put(c, f"new/{key}", "written to Flare")
    while time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()) <= soon:
        time.sleep(0.2)


def add_users(c: Context) -> None:
    for user in ("anna", "former"):
        mc(c, "admin", "user", "add", "old", user, f"{user}-secret")
    mc(c, "admin", "policy", "attach", "old", "readwrite", "--user", "former")
    mc(c, "admin", "user", "disable", "old", "former")
    mc(c, "admin", "policy", "create", "old", "all-photos", policy(c, "s3:*", "photos/*"))
    mc(c, "admin", "policy", "attach", "old", "all-photos", "diagnostics", "--user", "anna")
    mc(c, "admin", "policy", "create", "old", "read-history", policy(c, "s3:GetObject", "history/*"))
    mc(c, "admin", "group", "add", "old", "readers", "anna")
    mc(c, "admin", "policy", "attach", "old", "read-history", "--group", "readers")
    for key, options in (("app-key", []), ("reports-key", ["--policy", policy(c, "s3:GetObject", "photos/*")])):
        mc(c, "admin", "user", "svcacct", "add", "old", "anna", "--access-key", key, "--secret-key", f"{key}-secret", *options)


def job(c: Context) -> None:
    address = f"127.0.0.1:{free_ports(1)}"
    minio = f"http://{address}"
    c.environment |= {
        "PATH": os.pathsep.join([os.path.join(c.installed, "bin"), HOME, c.environment["PATH"]]),
        "FLARE_ADMIN": c.server.admin,
        "MINIO_ROOT_USER": MINIO_USER,
        "MINIO_ROOT_PASSWORD": MINIO_PASSWORD,
        "MINIO_KMS_SECRET_KEY": "key:" + base64.b64encode(bytes(range(32))).decode(),
        "MINIO_BROWSER": "off",
        "MINIO_UPDATE": "off",
    }
    with c.running("minio", "server", "--address", address, c.path("minio"), url=minio + "/minio/health/live"):
        with c.step("fill MinIO, and Flare with data of its own", needed=True):
            mc(c, "alias", "set", "old", minio, MINIO_USER, MINIO_PASSWORD)
            mc(c, "alias", "set", "new", c.endpoint, c.access_key, c.secret_key)
            mc(c, "ready", "old")
            add_users(c)
            fill_buckets(c)
        guide = Guide(c, minio)
        copy(c, guide)
        verify_buckets(c)
        verify_check(c, guide)
        verify_users(c, guide)
        with c.step("the remaining commands; step 3 is harmless afterwards"):
            guide.run("The same name on both sides")
            equal(mc(c, "cat", "new/shared-from-minio/both"), "of MinIO")
            guide.run("Browsers on other origins")
            preflight = {"Origin": "https://app.example.com", "Access-Control-Request-Method": "PUT"}
            c.fetch(f"{c.endpoint}/photos/x", "OPTIONS", headers=preflight)
            guide.run("Switch over")
            put(c, "new/photos/changed-later", "after the switch")
            guide.run("Copy the objects", fails=True)
            equal(mc(c, "cat", "new/photos/changed-later"), "after the switch")
            equal(guide.not_run, set(), "sections that were not run")


def copy(c: Context, guide: Guide) -> None:
    with c.step("prepare the buckets, twice", needed=True):
        for _ in range(2):
            equal(re.findall("(?:SKIPPED|NOT COPIED).*", guide.run("Prepare the buckets")), ["SKIPPED: Flare already has a bucket shared"])
    with c.step("step 4 does nothing before the copy", needed=True):
        true("Complete step 3 first" in guide.run("Set default retention and lifecycle rules"), "step 4 gave no warning")
        true(not stat(c, "new/backups")["ObjectLock"].get("mode"), "the default retention was set before the copy")
    with c.step("copy, with an expired retention", needed=True):
        true("backups/expired" in guide.run("Copy the objects", fails=True), "the copy does not name the expired object")
        guide.run("Expired retention")
        guide.run("Copy the objects")
    with c.step("copy what changed meanwhile", needed=True):
        mc(c, "rm", "old/photos/deleted-later")
        put(c, "old/photos/changed-later", "after")
        put(c, "new/history/own", "written to Flare")
        guide.run("Copy the objects")
        guide.run("Set default retention and lifecycle rules")
        equal(mc(c, "cat", "new/photos/changed-later"), "after")
        c.run("mc", "stat", "new/photos/deleted-later", fails="does not exist")


def verify_buckets(c: Context) -> None:
    with c.step("what only Flare had is unchanged"):
        for key in ("only-in-flare/own", "shared/own", "shared/both", "history/own"):
            equal(mc(c, "cat", f"new/{key}"), "written to Flare", key)
    with c.step("encrypted objects are still encrypted"):
        for key in ("vault/large", "mixed/sse-s3", "mixed/sse-kms"):
            equal(stat(c, f"new/{key}")["metadata"].get(SSE), "AES256", key)
    with c.step("versioning, locks, tags and the policy arrived"):
        equal(stat(c, "new/history")["Versioning"]["status"], "Enabled")
        equal(stat(c, "new/backups")["ObjectLock"], {"enabled": "Enabled", "mode": "COMPLIANCE", "validity": "2DAYS"})
        equal(stat(c, "new/backups/locked")["metadata"][LOCK_DATE][:19], stat(c, "old/backups/locked")["metadata"][LOCK_DATE][:19])
        held = stat(c, "new/backups/held")["metadata"]
        equal((held.get("X-Amz-Object-Lock-Legal-Hold"), held.get(LOCK_MODE)), ("ON", None))
        equal(stat(c, "new/photos").get("tagging"), {"team": "a b", "cost": "1+1"})
        equal(json.loads(mc(c, "tag", "list", "--json", "new/photos/public/cat"))["tagset"], {"kind": "cat"})
        equal(c.fetch(f"{c.endpoint}/photos/public/cat"), b"cat")
        c.fetch(f"{c.endpoint}/photos/changed-later", wanted=403)


def verify_check(c: Context, guide: Guide) -> None:
    with c.step("the check passes a complete copy"):
        mc(c, "rm", "new/history/own")
        verdicts, output = guide.check()
        true(verdicts == dict.fromkeys(COPIED, "OK") | {"shared": "NOT COPIED"}, output)
    with c.step("the check finds a difference of each kind"):
        mc(c, "legalhold", "clear", "new/backups/held")
        mc(c, "version", "enable", "old/empty")
        put(c, "new/history/page", "SECOND")
        mc(c, "encrypt", "clear", "new/mixed")
        put(c, "new/mixed/sse-s3", "sse-s3")
        mc(c, "anonymous", "set", "none", "new/photos")
        mc(c, "encrypt", "clear", "new/vault")
        verdicts, output = guide.check()
        true(verdicts == dict.fromkeys(COPIED, "DIFFERENT") | {"shared": "NOT COPIED"}, output)


def verify_users(c: Context, guide: Guide) -> None:
    with c.step("users keep their secrets and permissions, also when copied twice"):
        for _ in range(2):
            equal(re.findall("NOT COPIED.*", guide.run("Copy the users")), ["NOT COPIED: access key reports-key"])
        guide.run("Keys with their own policy")
        for key, method, path, wanted in (
            ("anna", "PUT", "photos/new", 200),
            ("anna", "GET", "history/page", 200),
            ("anna", "PUT", "history/page", 403),
            ("app-key", "PUT", "photos/new", 200),
            ("reports-key", "GET", "photos/new", 200),
            ("reports-key", "PUT", "photos/new", 403),
            ("former", "GET", "photos/new", 403),
        ):
            equal(status(c, key, method, path), wanted, f"{method} {path} by {key}")
