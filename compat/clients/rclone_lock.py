"""rclone as a backup that nobody can delete before its time: it locks and encrypts what it writes."""

import os
import shutil
import time

import install as packages
from pasted import paste
from steps import equal, true

NAME = "rclone-lock"
OPTIONS = {
    "RCLONE_S3_BUCKET_OBJECT_LOCK_ENABLED": "true",
    "RCLONE_S3_OBJECT_LOCK_MODE": "COMPLIANCE",
    "RCLONE_S3_OBJECT_LOCK_RETAIN_UNTIL_DATE": "1d",
    "RCLONE_S3_SERVER_SIDE_ENCRYPTION": "AES256",
    "RCLONE_RETRIES": "1",
}
SHORT_SECONDS = 45


def install():
    return packages.go("rclone")


def job(c):
    paste(c, "rclone")
    c.environment |= OPTIONS
    remote, short = f"flare:{c.bucket}", f"flare:{c.bucket}-short"
    source = c.path("source")
    shutil.copytree(c.tree, os.path.join(source, "tree"))
    os.link(c.big, os.path.join(source, "big"))

    def rclone(*arguments, **options):
        return c.run(c.installed, *arguments, **options).decode()

    with c.step(f"an object that is locked for {SHORT_SECONDS} s can't be deleted"):
        rclone("copy", os.path.join(c.tree, "plain.txt"), short, "--s3-object-lock-retain-until-date", f"{SHORT_SECONDS}s")
        unlocked = time.monotonic() + SHORT_SECONDS + 1
        rclone("purge", short, fails="AccessDenied")
    with c.step(f"back up {c.count()} files and a big one, locked for a day", needed=True):
        rclone("copy", source, remote, "--transfers", "8")
        c.every_object_has("x-amz-object-lock-mode: COMPLIANCE", "x-amz-server-side-encryption: AES256")
    # The time for rclone is rounded down to a whole second.
    time.sleep(1)
    backed_up = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(1)
    with c.step("delete it all: it is hidden"):
        rclone("delete", remote)
        equal(rclone("lsf", "-R", "--files-only", remote), "", "keys")
    with c.step("delete all versions: refused"):
        rclone("purge", remote, "--transfers", "8", "--s3-bypass-governance-retention", fails="AccessDenied")
    with c.step("restore what there was, and compare"):
        rclone("copy", remote, c.path("restored"), "--s3-version-at", backed_up, "--transfers", "8")
        c.same_tree(c.path("restored"), source)
    with c.step("after its retention an object can be deleted"):
        time.sleep(max(0, unlocked - time.monotonic()))
        rclone("purge", short)
        true(f"{c.bucket}-short" not in rclone("lsf", "flare:"), "the bucket is still listed")
