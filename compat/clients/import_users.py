"""Imports the identities of a real MinIO, and checks invariant IM3: each key can do what it could before, and no more.

python/import_users_job.py sends the same requests with every key to both servers. This module compares the results.
"""

import json
import os
import shlex
import subprocess
import time
from typing import Any, NamedTuple

import install as packages
from context import LIMIT_SECONDS, Context
from server import ACCESS_KEY, HOME, SECRET_KEY, Server, free_ports
from steps import equal, true

NAME = "import-users"
MINIO_ROOT = "old-root"


def statement(effect: str, actions: str, resources: str = "", **others: Any) -> dict[str, Any]:
    fields: dict[str, Any] = {"Effect": effect, **others}
    if actions:
        fields["Action"] = [action if ":" in action else f"s3:{action}" for action in actions.split()]
    return fields | ({"Resource": [f"arn:aws:s3:::{name}" for name in resources.split()]} if resources else {})


EVERYTHING = statement("Allow", "*", "*")
# NotAction is absent, because MinIO cannot export a policy that has it. PolicyTranslatorTest covers it.
POLICIES = {
    "bucket": [statement("Allow", "*", "photos/*")],
    "prefix": [statement("Allow", "*", "photos/home/*")],
    "plain": [statement("Allow", "GetObject PutObject DeleteObject ListBucket", "photos/*")],
    "versions": [statement("Allow", "GetObjectVersion DeleteObjectVersion ListBucketVersions GetObjectVersionTagging", "*")],
    "tags": [statement("Allow", "GetObjectTagging PutObjectTagging DeleteObjectTagging", "*")],
    "wildcards": [statement("Allow", "Get* List*", "app-*")],
    "suffix": [statement("Allow", "*", "*-logs")],
    "suffix-slash": [statement("Allow", "*", "*-logs/*")],
    "home": [
        statement("Allow", "GetObject PutObject", "photos/${aws:userid}/*"),
        statement("Allow", "ListBucket", "photos", Condition={"StringLike": {"s3:prefix": ["${aws:username}/*"]}}),
    ],
    "settings": [statement("Allow", "GetBucketPolicy PutBucketPolicy GetBucketVersioning CreateBucket", "*")],
    "no-delete": [EVERYTHING, statement("Deny", "DeleteObject", "photos/*"), statement("Deny", "PutObject", "app-logs")],
    "no-versions": [EVERYTHING, statement("Deny", "DeleteObjectVersion", "*"), statement("Deny", "GetObjectVersion", "app-logs/*")],
    "no-tags": [EVERYTHING, statement("Deny", "PutObjectTagging GetObjectTagging PutBucketPolicy", "*")],
    "no-list": [EVERYTHING, statement("Deny", "ListBucket ListenBucketNotification", "photos/*")],
    "not-resource": [statement("Allow", "*", NotResource=["arn:aws:s3:::photos/*"])],
    "address": [statement("Allow", "*", "*", Condition={"IpAddress": {"aws:SourceIp": ["127.0.0.0/8"]}})],
    "by-group": [EVERYTHING, statement("Deny", "PutObject", "photos/*", Condition={"StringEquals": {"aws:groups": ["guests"]}})],
    "no-upload": [statement("Deny", "PutObject", "*")],
}
# Each policy has a user of the same name.
USERS = [*POLICIES, "readonly", "writeonly", "readwrite", "consoleAdmin", "diagnostics"]
NEXT_MONTH = time.strftime("%Y-%m-%dT00:00:00Z", time.gmtime(time.time() + 30 * 86400))
ACCOUNTS = {
    "inherits": "plain",
    "limited": "readwrite --policy prefix.json",
    "wider": "readonly --policy bucket.json",
    "timed": f"plain --expiry {NEXT_MONTH} --name timed",
    "switched-off": "readwrite",
    "of-home": "home",
    "of-member": "member",
    "of-disabled": "disabled",
    "of-suspended": "suspended",
    "of-root": MINIO_ROOT,
    "of-root-limited": f"{MINIO_ROOT} --policy plain.json",
}
OTHER_USERS = ["member", "disabled", "suspended", "nothing"]
KEYS = [*USERS, *OTHER_USERS, *ACCOUNTS]

SETUP = [
    *(f"policy create old {name} {name}.json" for name in POLICIES),
    *(f"user add old {name} {name}-secret" for name in [*USERS, *OTHER_USERS]),
    *(f"policy attach old {name} --user {name}" for name in USERS),
    *(f"policy attach old bucket --user {name}" for name in ("member", "disabled", "suspended")),
    *(f"user svcacct add old {options} --access-key {name} --secret-key {name}-secret" for name, options in ACCOUNTS.items()),
    "group add old readers member",
    "policy attach old readonly no-upload --group readers",
    "group add old paused suspended",
    "group disable old paused",
    "user disable old disabled",
    "user svcacct disable old switched-off",
]
CHANGES = [
    "policy create old plain tags.json",
    "policy detach old no-upload --group readers",
    "user rm old bucket",
    "user svcacct rm old limited",
    "user enable old disabled",
    "group enable old paused",
]
CHANGED_KEYS = ["plain", "inherits", "member", "bucket", "limited", "disabled", "of-disabled", "suspended"]


class Explanation(NamedTuple):
    """Requests with another result in Flare than in MinIO, and the entry that the report must then have."""

    requests: str
    keys: str
    subject: str
    words: str
    in_flare: str = "denied"

    def covers(self, key: str, request: str, result: str) -> bool:
        names_key = self.keys == "*" or key in self.keys.split()
        return names_key and request.split()[0] in self.requests.split() and result == self.in_flare


EXPLANATIONS = [
    Explanation("ListBuckets", "*", "all users", "ListBuckets"),
    Explanation("ListBuckets", "prefix limited home of-home", "all users", "only a prefix", "allowed"),
    Explanation("PutObjectWithPublicAcl", "*", "all users", "rejects a public one", "AccessControlListNotSupported"),
    Explanation("PutObjectWithPublicAcl GetObjectAcl", "*", "all users", "ACL"),
    Explanation("GetObjectAcl", "prefix limited", "all users", "s3:GetObjectAcl", "allowed"),
    Explanation("ListObjectVersions", "no-list", "policy no-list", "s3:ListBucketVersions"),
    Explanation("PutObject PutObjectWithTags CopyObject CreateMultipartUpload", "by-group", "policy by-group", "aws:groups"),
]


class Programs(NamedTuple):
    minio: str
    python: str


def install() -> Programs:
    return Programs(os.path.join(packages.conda("minio"), "bin"), packages.python("python"))


def administer(c: Context, commands: list[str]) -> None:
    for command in commands:
        c.run(os.path.join(c.installed.minio, "mc"), "admin", *shlex.split(command))


def import_users(c: Context, server: Server, *options: str) -> list[dict[str, str]]:
    """Exports and imports the identities, and returns the entries of the report."""
    administer(c, ["cluster iam export old --output iam.zip"])
    command = [os.path.join(HOME, "flare"), "user", "import", c.path("iam.zip"), "--root-user", MINIO_ROOT, "--json", *options]
    done = subprocess.run(command, env=server.environment, capture_output=True, text=True, timeout=LIMIT_SECONDS)
    os.remove(c.path("iam.zip"))
    true(done.stdout.startswith("{"), f"the import failed: {done.stderr}")
    true("-secret" not in done.stdout, "the report contains a secret key")
    entries: list[dict[str, str]] = json.loads(done.stdout)["entries"]
    missing = sorted({entry["subject"] for entry in entries if entry["kind"] == "MISSING"})
    equal((done.returncode, missing), (1, ["policy by-group", "policy diagnostics"]), "exit status and missing items")
    return entries


def compare(c: Context, stores: dict[str, list[str]], keys: list[str], report: list[dict[str, str]]) -> set[Explanation]:
    """Checks the results of all requests, and returns the explanations that were needed."""
    job = os.path.join(HOME, "compat", "python", "import_users_job.py")
    results = json.loads(c.run(c.installed.python, job, env={"COMPAT_STORES": json.dumps(stores), "COMPAT_KEYS": " ".join(keys)}))
    true({"allowed", "denied"} <= {minio for _, _, minio, _ in results}, "MinIO gave the same result for every request")
    needed, wrong = set(), []
    for key, request, minio, flare in results:
        explanation = next((e for e in EXPLANATIONS if e.covers(key, request, flare)), None)
        if minio == flare:
            continue
        if explanation is None:
            wrong.append(f"{key}: {request}: {minio} in MinIO, {flare} in Flare")
        else:
            needed.add(explanation)
    print(f"    {len(results)} requests, {sum(minio != flare for _, _, minio, flare in results)} with different results")
    true(not wrong, f"{len(wrong)} unexplained differences:\n" + "\n".join(wrong))
    for e in needed:
        true(any(entry["subject"] == e.subject and e.words in entry["message"] for entry in report), f"the report lacks {e}")
    return needed


def check(c: Context, minio: str, server: Server) -> None:
    stores = {"minio": [minio, MINIO_ROOT, SECRET_KEY], "flare": [server.endpoint, ACCESS_KEY, SECRET_KEY]}
    with c.step(f"create {len(KEYS)} keys in MinIO", needed=True):
        c.run(os.path.join(c.installed.minio, "mc"), "alias", "set", "old", minio, MINIO_ROOT, SECRET_KEY)
        c.run(os.path.join(c.installed.minio, "mc"), "ready", "old")
        administer(c, SETUP)
        server.wait()
    with c.step("the import does what its dry run reports", needed=True):
        planned = import_users(c, server, "--dry-run")
        report = import_users(c, server)
        equal(report, planned, "report")
    with c.step("same results, except as reported"):
        equal(compare(c, stores, KEYS, report), set(EXPLANATIONS), "explanations in use")
    with c.step("a new export changes nothing"):
        equal([entry for entry in import_users(c, server) if entry["kind"] == "CHANGE"], [], "changes")
    with c.step("same results after changes in MinIO"):
        administer(c, CHANGES)
        compare(c, stores, CHANGED_KEYS, import_users(c, server))


def job(c: Context) -> None:
    for name, statements in POLICIES.items():
        with open(c.path(f"{name}.json"), "w") as f:
            json.dump({"Version": "2012-10-17", "Statement": statements}, f)
    address = f"127.0.0.1:{free_ports(1)}"
    c.environment |= {"MINIO_ROOT_USER": MINIO_ROOT, "MINIO_ROOT_PASSWORD": SECRET_KEY, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}
    server = Server(c.work)
    try:
        program = os.path.join(c.installed.minio, "minio")
        with c.running(program, "server", "--address", address, c.path("minio"), url=f"http://{address}/minio/health/live"):
            check(c, f"http://{address}", server)
    finally:
        server.stop()
