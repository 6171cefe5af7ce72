"""The command line options of the groups that compare Flare with other stores."""

from __future__ import annotations

import argparse
import os
from collections.abc import Collection
from dataclasses import dataclass, fields


@dataclass(frozen=True)
class Options:
    """None selects the default of the group."""

    rounds: int
    rows: str | None
    deployments: str | None
    peers: str | None
    clients: str | None
    flare: str
    baseline: str | None
    seconds: int | None
    warm_up: int | None
    smoke: bool
    objects: int | None

    @staticmethod
    def of(arguments: argparse.Namespace) -> Options:
        return Options(**{field.name: getattr(arguments, field.name) for field in fields(Options)})


def add_arguments(parser: argparse.ArgumentParser, home: str) -> None:
    group = parser.add_argument_group("options of the groups that compare servers (docs/development/benchmarks.md)")
    group.add_argument("--rows", help="such as put-64m,get-16k; put selects all rows that start with put (default: all)")
    group.add_argument("--deployments", help="of one-disk, six-disks and cluster-default, -plain, -https and -limited (default: all)")
    group.add_argument("--peers", help="such as minio,garage, or none (default: all)")
    group.add_argument("--clients", help="of plain, chunked and warp (only if WARP is set), or for tools of curl, aws and rclone")
    group.add_argument(
        "--flare", metavar="DIR", type=find_launcher, default=home, help="measure this checkout, unpacked package or launcher"
    )
    group.add_argument("--baseline", metavar="DIR", type=find_launcher, help="also measure this checkout or unpacked package")
    group.add_argument("--seconds", type=int, help="the duration of one measurement")
    group.add_argument(
        "--warm-up", metavar="SECONDS", type=int, help="the total warm-up of each Flare in peers, cluster-peers, deployments and tools"
    )
    group.add_argument("--smoke", action="store_true", help="use few objects and short times, to test the benchmark itself")


def find_launcher(directory: str) -> str:
    if os.path.isfile(directory) and os.access(directory, os.X_OK):
        return os.path.abspath(directory)
    for path in (os.path.join(directory, "flare"), os.path.join(directory, "bin", "flare")):
        if os.path.isfile(path):
            return os.path.abspath(path)
    raise argparse.ArgumentTypeError(f"{directory} contains neither flare nor bin/flare. Pass a checkout or an unpacked package.")


def select(option: str, value: str | None, available: Collection[str]) -> list[str]:
    """Returns the names that a comma-separated value selects, in the order of the available names."""
    if value is None:
        return list(available)
    selected: set[str] = set()
    for word in value.split(","):
        matches = {name for name in available if name == word or name.startswith(word + "-")}
        if not matches:
            raise SystemExit(f"bench: {option} {word} is unknown in this group. Choose from {', '.join(available)}.")
        selected |= matches
    return [name for name in available if name in selected]


def select_peers(options: Options, available: Collection[str]) -> list[str]:
    return [] if options.peers == "none" else select("--peers", options.peers, available)
