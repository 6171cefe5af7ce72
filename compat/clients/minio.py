"""MinIO's clients: minio-java, whose job is compat.MinioJob, and the command line mc."""

import json
import os
import types

import install as packages
import tree
from context import Context
from steps import equal, true

NAME = "minio-java"
install = packages.java


def job(c):
    c.relay(["java", "-Xmx512m", "-cp", c.installed, "compat.MinioJob"])


def mc_job(c: Context) -> None:
    bucket = f"flare/{c.bucket}"

    def mc(*arguments: str, fails: bool | str = False) -> str:
        return c.run(os.path.join(c.installed, "bin", "mc"), "--quiet", *arguments, fails=fails).decode()

    with c.step("create a bucket", needed=True):
        mc("alias", "set", "flare", c.endpoint, c.access_key, c.secret_key)
        mc("mb", bucket)
    with c.step("cp --enc-s3 of 20 MB, in parts"):
        source = tree.random_file(c.path("20mb"), 20_000_000, 1)
        mc("cp", "--enc-s3", f"{bucket}/encrypted", source, f"{bucket}/encrypted")
        true("-" in json.loads(mc("stat", "--json", f"{bucket}/encrypted"))["etag"], "it was not a multipart upload")
        c.every_object_has("x-amz-server-side-encryption: AES256")
        mc("cp", f"{bucket}/encrypted", c.path("back"))
        c.same_file(c.path("back"), source)
    with c.step("find by tags and by metadata"):
        mc("cp", "--tags", "kind=photo", "--attr", "shot-by=anna", os.path.join(c.tree, "plain.txt"), f"{bucket}/tagged")
        equal(mc("find", bucket, "--tags", "kind=photo").split(), [f"{bucket}/tagged"], "found by tags")
        equal(mc("find", bucket, "--metadata", "shot-by=anna").split(), [f"{bucket}/tagged"], "found by metadata")
    with c.step("mirror --preserve, twice, and back"):
        mc("mirror", "--preserve", c.tree, f"{bucket}/tree")
        mc("mirror", "--preserve", c.tree, f"{bucket}/tree")
        mc("mirror", "--preserve", f"{bucket}/tree", c.path("tree"))
        c.same_tree(c.path("tree"))
    with c.step("admin commands name the flare command"):
        mc("admin", "info", "flare", fails="flare status")
        mc("admin", "user", "add", "flare", "anna", "a-secret-of-anna", fails="flare user")
        mc("quota", "info", bucket, fails="flare bucket quota")


MC = types.SimpleNamespace(NAME="mc", install=lambda: packages.conda("minio"), job=mc_job)
