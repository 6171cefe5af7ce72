"""Replicates to a real MinIO and a real SeaweedFS. The AWS CLI reads the destination."""

import contextlib
import os
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import install as packages
from clients.import_stores import HEADERS, run_seaweedfs, write_note
from context import Context
from importing import SOURCE_ACCESS_KEY, SOURCE_SECRET_KEY, Aws
from server import HOME, free_ports
from steps import equal

COMPARED_HEADERS = ("ContentType", "CacheControl", "ContentLength")
RETAIN_UNTIL = "2090-01-01T00:00:00Z"


@contextlib.contextmanager
def run_minio(c: Context, directory: str) -> Iterator[str]:
    address = f"127.0.0.1:{free_ports(1)}"
    settings = [f"MINIO_ROOT_USER={SOURCE_ACCESS_KEY}", f"MINIO_ROOT_PASSWORD={SOURCE_SECRET_KEY}", "MINIO_BROWSER=off", "MINIO_UPDATE=off"]
    with c.running(
        "env", *settings, os.path.join(directory, "bin", "minio"), "server", "--address", address, "store", url=f"http://{address}"
    ):
        yield f"http://{address}"


def flare(c: Context, *arguments: str, fails: str | bool = False) -> None:
    c.run(os.path.join(HOME, "flare"), *arguments, "--admin", c.server.admin, fails=fails)


def replicate(c: Context, *commands: str) -> None:
    """Runs the subcommands, and waits until the destination has caught up."""
    for command in commands:
        flare(c, "replication", command, c.bucket, c.bucket)
    flare(c, "replication", "wait", c.bucket, "--timeout", "60s")


def read_history(c: Context, store: Aws, key: str) -> list[str]:
    versions = store.api("list-object-versions", c.bucket, "--prefix", key)["Versions"]
    return [store.read_version(c.bucket, key, version["VersionId"]).decode() for version in reversed(versions)]


def check(c: Context, source: Aws, store: Aws) -> None:
    bucket = c.bucket
    with c.step("existing objects", needed=True):
        for side in (source, store):
            side.api("create-bucket", bucket, "--object-lock-enabled-for-bucket")
        source.s3("cp", c.big, f"s3://{bucket}/big", *HEADERS)
        for key, text in (("changed", "0"), ("changed", "1"), ("deleted", "1"), ("a b/ü+&%", "")):
            write_note(c, source, bucket, key, text)
        with open(c.path("secret"), "w") as file:
            file.write(SOURCE_SECRET_KEY)
        credentials = ["--access-key", SOURCE_ACCESS_KEY, "--secret-key-file", c.path("secret")]
        flare(c, "target", "add", bucket, "--s3", store.endpoint, *credentials, "--pair", f"{bucket}:{bucket}")
        replicate(c, "add")
        store.s3("cp", f"s3://{bucket}/big", "big")
        c.same_file(c.path("big"))
        expected, actual = (side.api("head-object", bucket, "--key", "big") for side in (source, store))
        equal([actual.get(name) for name in COMPARED_HEADERS], [expected.get(name) for name in COMPARED_HEADERS], "headers")
    with c.step("a backlog arrives in order, with its deletions", needed=True):
        flare(c, "replication", "pause", bucket)
        write_note(c, source, bucket, "changed", "2")
        write_note(c, source, bucket, "short-lived", "1")
        for key in ("changed", "deleted", "short-lived"):
            source.s3("rm", f"s3://{bucket}/{key}")
        write_note(c, source, bucket, "changed", "3")
        source.s3("cp", c.big, f"s3://{bucket}/big")
        replicate(c, "resume")
        equal(sorted(store.list_objects(bucket)), sorted(source.list_objects(bucket)), "keys")
        equal(read_history(c, store, "changed"), ["1", "2", "3"], "history")
        equal(read_history(c, store, "short-lived"), ["1"], "history")
    with c.step("later tags and locks"):
        changed = (bucket, "--key", "changed")
        source.api("put-object-tagging", *changed, "--tagging", "TagSet=[{Key=color,Value=dark red}]")
        source.api("put-object-retention", *changed, "--retention", f"Mode=GOVERNANCE,RetainUntilDate={RETAIN_UNTIL}")
        source.api("put-object-legal-hold", *changed, "--legal-hold", "Status=ON")
        replicate(c)
        equal(store.api("get-object-tagging", *changed)["TagSet"], [{"Key": "color", "Value": "dark red"}], "tags")
        equal(store.api("get-object-retention", *changed)["Retention"]["RetainUntilDate"][:10], RETAIN_UNTIL[:10], "retention")
        equal(store.api("get-object-legal-hold", *changed)["LegalHold"]["Status"], "ON", "legal hold")
    with c.step("neither a change of an old version nor a resync writes an object"):
        before = store.list_versions(bucket)
        for key in ("changed", "deleted"):
            oldest = source.api("list-object-versions", bucket, "--prefix", key)["Versions"][-1]["VersionId"]
            source.api("put-object-tagging", bucket, "--key", key, "--version-id", oldest, "--tagging", "TagSet=[{Key=a,Value=b}]")
        replicate(c, "resync")
        equal(store.list_versions(bucket), before, "versions")
    # SeaweedFS 4.18 resets the content type of an object when its retention or legal hold changes.
    expected, actual = (side.api("head-object", *changed)["ContentType"] for side in (source, store))
    if bucket.endswith(SEAWEEDFS.NAME) and actual != expected:
        with c.step("verify reports the content type that the store has lost"):
            flare(c, "replication", "verify", bucket, fails="changed: These headers differ: content-type")
            write_note(c, source, bucket, "changed", "4")
            replicate(c)
    with c.step("verify finds no difference"):
        flare(c, "replication", "verify", bucket, "--bytes")
        flare(c, "replication", "remove", bucket)


@dataclass(frozen=True)
class Destination:
    """A job in the form that compat/run expects of a module."""

    NAME: str
    package: str
    run: Callable[[Context, str], contextlib.AbstractContextManager[str]]

    def install(self) -> tuple[str, str]:
        return packages.conda(self.package), packages.python("aws", "awscli")

    def job(self, c: Context) -> None:
        directory, aws = c.installed
        with self.run(c, directory) as endpoint:
            check(c, Aws(c, aws, c.endpoint, c.access_key, c.secret_key), Aws(c, aws, endpoint, SOURCE_ACCESS_KEY, SOURCE_SECRET_KEY))


MINIO = Destination("replicate-minio", "minio", run_minio)
SEAWEEDFS = Destination("replicate-seaweed", "seaweedfs", run_seaweedfs)
