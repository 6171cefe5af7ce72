"""The benchmark's group lifecycle: passes over a million objects of which a hundredth is due, and what clients notice of them.

A day lasts some seconds here. On each of the first days a hundredth is written, and later the rest; then the rules are set so that
those hundredths expire one midnight after the other. Clients are measured during each pass, and again in the same day without one.
"""

from __future__ import annotations

import base64
import hashlib
import statistics
import time
import urllib.request
from typing import Any

from bench_load import KIB, Load, Row, put_all

BUCKETS = 1_000
OBJECTS = 1_000_000
DUE = OBJECTS // 100
DAY = 20
SECONDS = 4
CLIENTS = (Row("PUT", 16 * KIB, 8, 1000), Row("GET", 16 * KIB, 8, 1000))


def today() -> int:
    return int(time.time() // DAY)


def await_day(day: int) -> None:
    time.sleep(max(0.0, day * DAY - time.time()))


def put(server: Any, target: str, body: bytes) -> None:
    headers = {"Content-MD5": base64.b64encode(hashlib.md5(body).digest()).decode()}
    urllib.request.urlopen(urllib.request.Request(server.url + target, body, headers, method="PUT")).close()


def set_rules(server: Any, days: int) -> None:
    rule = f"<Rule><ID>age</ID><Status>Enabled</Status><Filter/><Expiration><Days>{days}</Days></Expiration></Rule>"
    for bucket in range(BUCKETS):
        put(server, f"/bucket-{bucket}?lifecycle", f"<LifecycleConfiguration>{rule}</LifecycleConfiguration>".encode())


def write(work: str, server: Any, folder: str, count: int) -> None:
    put_all(work, server, f'"/bucket-%d/{folder}/%07d", n % {BUCKETS}, n', count, 1)


def counted(server: Any, metric: str) -> int:
    with urllib.request.urlopen(server.admin + "/metrics") as answer:
        lines = answer.read().decode().splitlines()
    return round(sum(float(line.split()[-1]) for line in lines if line.startswith(f"flare_lifecycle_{metric}_total")))


def await_expired(server: Any, count: int, day: int) -> None:
    while counted(server, "expired") < count:
        if today() > day:
            raise SystemExit(f"bench: {counted(server, 'expired'):,} objects have expired, and not {count:,}")
        time.sleep(0.2)


def fill(work: str, server: Any, load: Load, passes: int) -> int:
    """Answers the day at whose beginning the first hundredth is due."""
    for bucket in range(BUCKETS):
        put(server, f"/bucket-{bucket}", b"")
    set_rules(server, 100_000)
    load.prepare(server, CLIENTS)
    first = today() + 1
    for day in range(first, first + passes):
        await_day(day)
        write(work, server, f"day-{day}", DUE)
        if today() != day:
            raise SystemExit(f"bench: this machine does not store {DUE:,} objects in {DAY} s")
    await_day(first + passes)
    write(work, server, "later", OBJECTS - passes * DUE)
    for row in CLIENTS:
        load.run(server, row, DAY)
    due = today() + 2
    set_rules(server, due - first - 1)
    return due


def bench(work: str, table: Any, rounds: int, bench: Any) -> None:
    load = Load(work, bench)
    server = bench.start_flare(work, "lifecycle", [f"-Dflare.lifecycle.day={DAY}s", "-Dflare.admin.bucket-metrics=0"])
    slow: dict[Row, list[tuple[float, float]]] = {row: [] for row in CLIENTS}
    passes, reads, beside = [], [], []
    try:
        first = fill(work, server, load, rounds * len(CLIENTS))
        for number, row in enumerate(CLIENTS * rounds):
            day = first + number
            read = counted(server, "read")
            await_day(day)
            await_expired(server, number * DUE + 1, day)
            began, before = time.time(), counted(server, "expired")
            during = load.run(server, row, SECONDS).slow
            beside.append(counted(server, "expired") - before)
            await_expired(server, (number + 1) * DUE, day)
            passes.append(time.time() - began)
            reads.append(counted(server, "read") - read)
            slow[row].append((during, load.run(server, row, SECONDS).slow))
    finally:
        server.stop()
    middle = statistics.median
    table.fact(f"a pass over {OBJECTS:,} objects, {DUE:,} due", f"{middle(passes):.1f} s; {middle(reads):,.0f} rows read")
    table.fact(f"  expired in the {SECONDS} s in which clients are measured", f"{middle(beside):,.0f}")
    for row, pairs in slow.items():
        figures = f"{middle(pair[0] for pair in pairs) * 1000:.1f} ms; without {middle(pair[1] for pair in pairs) * 1000:.1f} ms"
        table.rows.append((f"  p99 of {row.name}", figures, f"{middle(a / b for a, b in pairs):.2f} times", "", "≤ 1.2"))
