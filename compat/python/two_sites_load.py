"""Writers that record what was acknowledged, and a comparison of sites that uses only the ordinary S3 API."""

import concurrent.futures
import contextlib
import datetime
import hashlib
import random
import threading
import time
from collections.abc import Iterator
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError
from two_sites_cluster import Site

from steps import equal, true

BUCKET = "photos"
KEYS = [f"shared/{number}" for number in range(20)] + ["a b/ü+&%", "x//../y"]
PART_BYTES = 5 << 20
MARKER = "delete marker"
COMPARED = ("ContentType", "Metadata", "ServerSideEncryption", "ObjectLockMode", "ObjectLockRetainUntilDate", "ObjectLockLegalHoldStatus")
Version = tuple[str, str]


def reference(version: Version) -> dict[str, str]:
    return {"Bucket": BUCKET, "Key": version[0], "VersionId": version[1]}


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


class Load:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.acknowledged: dict[Version, str] = {}
        self.completed_checks = 0

    def put(self, s3: Any, key: str, rng: random.Random) -> Version:
        target = {"Bucket": BUCKET, "Key": key}
        options = {"ContentType": "image/png", "Metadata": {"number": str(rng.random())}}
        options |= rng.choice([{}, {"Tagging": "first=1"}, {"ServerSideEncryption": "AES256"}])
        data = rng.randbytes(rng.choices([0, 100, 20_000, 400_000, PART_BYTES + 1000], [5, 50, 35, 9, 1])[0])
        if len(data) <= PART_BYTES:
            response = s3.put_object(**target, **options, Body=data)
        else:
            target["UploadId"] = s3.create_multipart_upload(**target, **options)["UploadId"]
            bodies = enumerate((data[:PART_BYTES], data[PART_BYTES:]), 1)
            parts = [{"PartNumber": n, "ETag": s3.upload_part(**target, PartNumber=n, Body=body)["ETag"]} for n, body in bodies]
            response = s3.complete_multipart_upload(**target, MultipartUpload={"Parts": parts})
        version = (key, response.get("VersionId", "null"))
        self.acknowledged[version] = digest(data)
        return version

    @contextlib.contextmanager
    def running(self, *pairs: tuple[Site, Site]) -> Iterator[None]:
        """Writes to the first site of each pair while the block runs."""
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writers = [pool.submit(self.write, *pair, random.Random(self.random.random()), stop) for pair in pairs * 2]
            try:
                yield
            finally:
                stop.set()
            for writer in writers:
                writer.result()

    def await_writes(self, count: int) -> None:
        wanted, deadline = len(self.acknowledged) + count, time.monotonic() + 60
        while len(self.acknowledged) < wanted:
            true(time.monotonic() < deadline, "the writers make no progress")
            time.sleep(0.1)

    def write(self, site: Site, other: Site, rng: random.Random, stop: threading.Event) -> None:
        own: list[Version] = []
        while not stop.wait(0.08):
            s3, key, choice = rng.choice(site.clients), rng.choice(KEYS), rng.randrange(10)
            # Requests fail while a node is down. Their changes may or may not exist, but the sites must agree on them.
            with contextlib.suppress(BotoCoreError, ClientError):
                if choice < 4 or not own:
                    own.append(self.put(s3, key, rng))
                elif choice == 4:
                    self.acknowledged[key, s3.delete_object(Bucket=BUCKET, Key=key)["VersionId"]] = MARKER
                elif choice == 5:
                    s3.put_object_tagging(Bucket=BUCKET, Key=key, Tagging={"TagSet": [{"Key": site.name, "Value": str(rng.random())}]})
                elif choice == 6:
                    until = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)
                    s3.put_object_retention(Bucket=BUCKET, Key=key, Retention={"Mode": "GOVERNANCE", "RetainUntilDate": until})
                elif choice == 7:
                    s3.put_object_legal_hold(**reference(rng.choice(own[-3:])), LegalHold={"Status": rng.choice(["ON", "OFF"])})
                else:
                    self.check_status(s3, rng.choice(other.clients), rng.choice(own[-10:]))

    def check_status(self, source: Any, destination: Any, version: Version) -> None:
        """Invariant RP4: the destination has every version whose status is COMPLETED."""
        if source.head_object(**reference(version)).get("ReplicationStatus") == "COMPLETED":
            try:
                equal(destination.head_object(**reference(version))["ReplicationStatus"], "REPLICA", "status at the destination")
                self.completed_checks += 1
            except ClientError as error:
                true(error.response["Error"]["Code"] != "404", f"{version} is COMPLETED, but the destination lacks it")

    def compare(self, first: Site, second: Site) -> None:
        """Checks that both sites have the same history, and that it includes every acknowledged write."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            one, other = pool.map(read_bucket, (first.clients[0], second.clients[0]))
        equal(one.keys() ^ other.keys(), set(), "versions on only one site")
        for version, properties in one.items():
            equal(
                {name: (value, other[version][name]) for name, value in properties.items() if value != other[version][name]},
                {},
                str(version),
            )
        for version, content in self.acknowledged.items():
            equal(one.get(version, {}).get("content"), content, f"content of {version}")


def read_bucket(s3: Any) -> dict[Version, dict[str, Any]]:
    found: dict[Version, dict[str, Any]] = {}
    for page in s3.get_paginator("list_object_versions").paginate(Bucket=BUCKET, PaginationConfig={"PageSize": 7}):
        for entry in page.get("Versions", []) + page.get("DeleteMarkers", []):
            version = (entry["Key"], entry["VersionId"])
            true(version not in found, f"{version} is listed twice")
            modified = entry["LastModified"]
            found[version] = {"position": len(found), "latest": entry["IsLatest"], "modified": modified, "content": MARKER}
            if "ETag" in entry:
                read = s3.get_object(**reference(version))
                found[version] |= {name: read.get(name) for name in COMPARED} | {
                    "etag": read["ETag"],
                    "content": digest(read["Body"].read()),
                }
                found[version]["tags"] = s3.get_object_tagging(**reference(version))["TagSet"] if read.get("TagCount") else []
    return found
