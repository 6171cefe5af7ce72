"""The AWS CLI and rclone with default settings, on a server with the erasure coding scheme 4+2: disk usage and integrity."""

import glob
import os
from collections.abc import Callable

import tree
from clients import aws, rclone
from context import Context
from pasted import paste
from server import Server, free_ports
from steps import equal, true

NAME = "erasure"
MIB = 1 << 20
DISKS = 6
MIN_RATIO, MAX_RATIO = 1.5, 1.55
# The AWS CLI uploads files from 8 MiB in parts of 8 MiB, and rclone uploads files from 200 MiB in parts of 5 MiB.
SIZES = (3 * MIB + 1, 20 * MIB + 12_345, 100 * MIB + 654_321, 300 * MIB + 1_234_567)


def install() -> tuple[str, str]:
    return aws.install(), rclone.install()


def job(c: Context) -> None:
    os.makedirs(c.path("server"))
    options = ["-Dflare.coding=4+2", f"-Dflare.data.nodes={DISKS}", f"-Dflare.data.port={free_ports(DISKS)}"]
    server = Server(c.path("server"), options=options)
    try:
        server.wait()
        c.server, c.endpoint = server, server.endpoint
        transfer_files(c)
        with c.step("the server with erasure coding returned no 5xx"):
            equal([response for response in server.answers() if response[1] >= 500], [], "operations and statuses")
    finally:
        server.stop()


def transfer_files(c: Context) -> None:
    c.make_bucket()
    example = paste(c, "aws").then
    paste(c, "rclone")
    aws_program, rclone_program = c.installed
    clients: dict[str, tuple[str, Callable[[str, str], object]]] = {
        "aws": ("s3://", lambda source, target: c.run(aws_program, *example[: example.index("s3")], "s3", "cp", source, target)),
        "rclone": ("flare:", lambda source, target: c.run(rclone_program, "copyto", source, target)),
    }
    for size in SIZES:
        original = tree.random_file(c.path("original"), size, size)
        for client, (prefix, copy) in clients.items():
            remote, label = f"{prefix}{c.bucket}/{client}-{size}", f"{client}, {size / MIB:.1f} MiB"
            before = allocated_bytes(c)
            with c.step(f"{label}: upload", needed=True):
                copy(original, remote)
            ratio = (allocated_bytes(c) - before) / size
            with c.step(f"{label}: takes {ratio:.3f} times its size"):
                true(MIN_RATIO <= ratio <= MAX_RATIO, f"the ratio must be between {MIN_RATIO} and {MAX_RATIO}")
            with c.step(f"{label}: download and compare"):
                copy(remote, c.path("download"))
                c.same_file(c.path("download"), original)
                os.remove(c.path("download"))


def allocated_bytes(c: Context) -> int:
    paths = glob.glob(c.path("server", "data", "*", "chunks", "**"), recursive=True)
    return sum(os.stat(path).st_blocks * 512 for path in paths if os.path.isfile(path))
