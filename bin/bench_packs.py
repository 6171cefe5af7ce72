"""The benchmark's group packs: the disk that a million small objects take once every second one was overwritten.

Settings are the default ones, and all in the data directory counts: metadata, indexes and trash, too.
"""

from __future__ import annotations

import os
import subprocess
import time
from typing import Any

OBJECTS = 1_000_000
SIZE = 16 * 1024
CONNECTIONS = 64

# wrk knows no number of requests, and makes one request that it never sends. So keys go round until all were answered.
SCRIPT = """
local body, sent, answered = string.rep("x", {size}), 0, 0
function request()
  sent = sent + 1
  return wrk.format("PUT", string.format("/object/%07d", sent % {count} * {step}), nil, body)
end
function response(status)
  if status ~= 200 then print("a PUT was answered " .. status); os.exit(1) end
  answered = answered + 1
  if answered == {count} + 1000 then os.exit(0) end
end
"""


def put(work: str, server: Any, step: int) -> float:
    """Writes one of each so many keys; answers how many that were a second."""
    script = os.path.join(work, "packs.lua")
    with open(script, "w") as out:
        out.write(SCRIPT.format(size=SIZE, count=OBJECTS // step, step=step))
    began = time.time()
    command = ["wrk", "-t1", f"-c{CONNECTIONS}", "-d2h", "--timeout", "60s", "-s", script, server.url]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode or "requests in" in done.stdout:
        raise SystemExit(f"bench: not all objects were stored:\n{done.stdout}{done.stderr}")
    return OBJECTS // step / (time.time() - began)


def taken(directory: str) -> int:
    """Bytes of the blocks of all files. Some go while they are counted, of which du complains."""
    return int(subprocess.run(["du", "-sk", directory], capture_output=True, text=True).stdout.split()[0]) * 1024


def bench(work: str, table: Any, bench: Any) -> None:
    server = bench.start_flare(work, "packs")
    try:
        for name, step, wanted in ((f"{OBJECTS:,} objects of 16 KiB", 1, ""), ("  every second one overwritten", 2, "≤ 2")):
            rate = put(work, server, step)
            share = taken(os.path.join(work, "packs")) / (OBJECTS * SIZE)
            table.rows.append((name, f"{rate:,.0f}/s", f"{share:.2f} times their bytes on disk", "", wanted))
    finally:
        server.stop()
