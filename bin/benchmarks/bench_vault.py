"""The benchmark group vault: encrypted objects on a server with Vault, compared with a server with a key file."""

import sys
import time
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "compat"))

from bench_load import KIB, MIB, ROOT, Figures, Load, Row
from vault_server import Vault

ROWS = (
    Row("PUT", 16 * KIB, 32, 1000, encrypted=True),
    Row("GET", 16 * KIB, 32, 1000, encrypted=True),
    Row("GET", 64 * MIB, 4, 4, encrypted=True),
)
SECONDS = 3
WARM_UP_ROUNDS = 4


def bench(work: str, table: Any, rounds: int, bench: Any) -> None:
    load, figures, servers = Load(work, bench), Figures(), []
    with Vault(work) as vault:
        try:
            for name, variables in (("key-file", {}), ("with-vault", vault.variables())):
                servers.append(bench.start_flare(work, name, [bench.TRASH], ROOT | variables))
                load.prepare(servers[-1], ROWS)
            calls_before, begin, requests = vault.requests(), time.monotonic(), 0.0
            for number in range(-WARM_UP_ROUNDS, rounds):
                for row in ROWS:
                    for server in servers if number % 2 else reversed(servers):
                        sample = load.run(server, row, SECONDS)
                        if sample.refused:
                            raise SystemExit(f"bench: {sample.refused} requests to {server.name} failed")
                        if server.name == "with-vault":
                            requests += sample.rate * SECONDS / row.unit[1]
                        if number >= 0:
                            figures.add(server.name, row, sample)
            calls, minutes = vault.requests() - calls_before, (time.monotonic() - begin) / 60
        finally:
            for server in servers:
                server.stop()
    for row in ROWS:
        for name, label in (("key-file", f"{row.name}: key file"), ("with-vault", "  Vault")):
            table.rows.append(
                (
                    label,
                    f"{figures.median(name, row, lambda sample: sample.rate):,.0f} {row.unit[0]}",
                    "" if name == "key-file" else f"{figures.ratio(name, ['key-file'], row):.2f} of key file",
                    f"{figures.median(name, row, lambda sample: sample.cpu):.2f} s/s",
                    "" if name == "key-file" else "≥ 0.95",
                )
            )
    table.rows.append((f"Calls to Vault for {requests:,.0f} requests", f"{calls} in {minutes:.1f} minutes", "", "", "1 per minute"))
