"""Signed requests of one kind to one server, by wrk, and the figures of several such runs."""

from __future__ import annotations

import concurrent.futures
import os
import random
import re
import statistics
import subprocess
import time
import urllib.parse
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

import bench_s3
from bench_chunks import CHUNK_BYTES, ChunkedBody, hash_chunks
from bench_tls import UrlConnection

KIB, MIB = 1 << 10, 1 << 20
# Garage wants its key pairs to look so, and the others take them.
PAIR = ("GK" + "0123456789ab" * 2, "0123456789abcdef" * 4)
BUCKET = "bench"
LISTED = 10_000
PAGE = 1_000
# Each body starts at a random offset in the same random data, because Garage stores equal content only once.
MAX_OFFSET = MIB
ROOT = {"FLARE_ROOT_ACCESS_KEY": PAIR[0], "FLARE_ROOT_SECRET_KEY": PAIR[1]}


@dataclass(frozen=True)
class Row:
    """What is measured: a method with objects of a size, or a listing."""

    method: str
    size: int
    connections: int
    objects: int
    encrypted: bool = False
    prefix: str = ""
    range_bytes: int = 0
    part_bytes: int = 0

    @property
    def headers(self) -> dict[str, str]:
        return {"x-amz-server-side-encryption": "AES256"} if self.encrypted else {}

    @property
    def name(self) -> str:
        if self.size == 0:
            return f"LIST {LISTED:,} keys, {self.connections} connections"
        if self.range_bytes:
            return f"GET ranges of {self.range_bytes // KIB} KiB, {self.connections} connections"
        size = f"{self.size // MIB} MiB" if self.size >= MIB else f"{self.size // KIB} KiB"
        size += f" in parts of {self.part_bytes // MIB} MiB" if self.part_bytes else ""
        size += " with SSE-S3" if self.encrypted else ""
        return f"{self.method} {size}, {self.connections} connection" + ("s" if self.connections > 1 else "")

    @property
    def unit(self) -> tuple[str, float]:
        """Its name, and how many of them a request is."""
        if self.size == 0:
            return "keys/s", PAGE
        return ("MiB/s", self.size / MIB) if self.size >= MIB and not self.range_bytes else ("/s", 1)


@dataclass(frozen=True)
class Sample:
    """Of one row on one server: in its unit a second, seconds of a request, CPU seconds a second, requests without success."""

    rate: float
    median: float
    slow: float
    cpu: float
    refused: int


def summarize(row: Row, latencies: list[float], failed: int, seconds: float, cpu_seconds: float) -> Sample:
    """latencies has the seconds of each successful request."""
    ordered = sorted(latencies) or [seconds]
    p50, p99 = (ordered[int(len(ordered) * share)] for share in (0.5, 0.99))
    return Sample(len(latencies) * row.unit[1] / seconds, p50, p99, cpu_seconds / seconds, failed)


@dataclass
class Figures:
    samples: dict[tuple[str, Row], list[Sample]] = field(default_factory=dict)

    def add(self, server: str, row: Row, sample: Sample) -> None:
        self.samples.setdefault((server, row), []).append(sample)

    def median(self, server: str, row: Row, of: Callable[[Sample], float]) -> float:
        return statistics.median(of(sample) for sample in self.samples[server, row])

    def ratio(self, server: str, others: list[str], row: Row) -> float:
        """The median over the rounds: a slow minute hits all."""
        rounds = range(len(self.samples[server, row]))
        return statistics.median(
            self.samples[server, row][i].rate / max(self.samples[other, row][i].rate for other in others) for i in rounds
        )


SCRIPT = """
local signatures = {{ {signatures} }}
local dates = {{ {dates} }}
local paths = {{ {paths} }}
local ranges = {{ {ranges} }}
local chunk_signatures = {{ {chunk_signatures} }}
local offsets = {{ {offsets} }}
local hosts = {{ {hosts} }}
local ports = {{ {ports} }}
local threads = 0
local requests = {{}}
function setup(thread)
  thread:set("place", threads)
  thread.addr = wrk.lookup(hosts[threads % #hosts + 1], ports[threads % #ports + 1])[1]
  threads = threads + 1
end
local function encode(body, signed)
  local pieces = {{}}
  for n = 0, #signed / 64 - 1 do
    local chunk = body:sub(n * {chunk_bytes} + 1, (n + 1) * {chunk_bytes})
    pieces[n + 1] = string.format("%x;chunk-signature=%s\\r\\n", #chunk, signed:sub(n * 64 + 1, n * 64 + 64)) .. chunk .. "\\r\\n"
  end
  return table.concat(pieces)
end
function init(args)
  at = 0
  local file = io.open("{body}", "rb")
  {headers}
  -- Made once: the load shares the processors with the server. Each thread has its own share of the requests.
  for n = place + 1, math.max(#paths, #ranges, {threads}), {threads} do
    local i = (n - 1) % #paths + 1
    local body
    if "{method}" == "PUT" then file:seek("set", offsets[i]); body = file:read({size}) end
    wrk.headers["Range"] = ranges[n]
    wrk.headers["Authorization"] = signatures[i]
    wrk.headers["x-amz-date"] = dates[i]
    requests[#requests + 1] = wrk.format("{method}", paths[i], nil, chunk_signatures[i] and encode(body, chunk_signatures[i]) or body)
  end
  file:close()
end
function request()
  at = at % #requests + 1
  return requests[at]
end
"""


class Load:
    """Signed requests to a server, by wrk."""

    def __init__(self, work: str, bench: Any) -> None:
        self.work, self.bench = work, bench
        self.body = os.path.join(work, "body")
        self.content = memoryview(os.urandom(64 * MIB + MAX_OFFSET))
        with open(self.body, "wb") as out:
            out.write(self.content)

    def random_body(self, size: int) -> bytes:
        return bytes(self.content[random.randrange(MAX_OFFSET) :][:size])

    def ask(self, server: Any, path: str, body: bytes, headers: dict[str, str]) -> int:
        connection = UrlConnection(server.url)
        connection.request("PUT", path, body, sign(server, "PUT", (path, ""), headers))
        answer = connection.getresponse()
        answer.read()
        connection.close()
        return answer.status

    def put(self, server: Any, path: str, body: bytes, headers: dict[str, str]) -> None:
        """A server may answer before it can keep anything."""
        deadline = time.time() + 60
        while (status := self.ask(server, path, body, headers)) >= 300:
            if time.time() > deadline:
                raise SystemExit(f"bench: {server.name} answered PUT {path} with {status}")
            time.sleep(1)

    def prepare(self, server: Any, rows: Iterable[Row]) -> None:
        """Makes the bucket, and all that the rows read and list."""
        self.ask(server, f"/{BUCKET}", b"", {})
        self.put(server, f"/{BUCKET}/list/000000", b"x", {})
        paths: dict[str, Row] = {}
        for row in rows:
            if row.size:
                paths |= {path: row for path, _ in self.targets(row)}
            else:
                paths |= {f"/{BUCKET}/list/{i:06d}": row for i in range(LISTED)}
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            list(pool.map(lambda path: self.put(server, path, self.random_body(paths[path].size or 1), paths[path].headers), paths))

    def targets(self, row: Row) -> list[tuple[str, str]]:
        """Paths and queries."""
        if row.size:
            folder = f"{row.size}-encrypted" if row.encrypted else row.size
            return [(f"/{BUCKET}/{row.prefix}{folder}/{i:06d}", "") for i in range(row.objects)]
        keys = (f"list%2F{i * PAGE:06d}" for i in range(row.objects))
        return [(f"/{BUCKET}", f"list-type=2&max-keys={PAGE}&prefix=list%2F&start-after={key}") for key in keys]

    def write_script(self, server: Any, row: Row, threads: int, ranges: Sequence[str], chunked: bool) -> str:
        targets = self.targets(row)
        offsets = [random.randrange(MAX_OFFSET) for _ in targets]
        if chunked:
            bodies = [ChunkedBody(hash_chunks(self.content[offset : offset + row.size])) for offset in offsets]
            signed = [body.sign(server, target, PAIR) for body, target in zip(bodies, targets)]
        else:
            signed = [(sign(server, row.method, target, row.headers if row.method == "PUT" else {}), []) for target in targets]
        shared = {name: value for name, value in signed[0][0].items() if name not in ("authorization", "x-amz-date")}
        script = os.path.join(self.work, "signed.lua")
        with open(script, "w") as out:
            out.write(
                SCRIPT.format(
                    signatures=",\n".join(f'"{headers["authorization"]}"' for headers, _ in signed),
                    paths=",\n".join(f'"{path}{"?" if query else ""}{query}"' for path, query in targets),
                    dates=", ".join(f'"{headers["x-amz-date"]}"' for headers, _ in signed),
                    ranges=", ".join(f'"{value}"' for value in ranges),
                    chunk_signatures=",\n".join(f'"{"".join(signatures)}"' for _, signatures in signed if signatures),
                    offsets=", ".join(map(str, offsets)),
                    chunk_bytes=CHUNK_BYTES,
                    hosts=", ".join(f'"{urllib.parse.urlsplit(url).hostname}"' for url in server.urls),
                    ports=", ".join(f'"{url.rpartition(":")[2]}"' for url in server.urls),
                    threads=threads,
                    headers="; ".join(f'wrk.headers["{name}"] = "{value}"' for name, value in shared.items()),
                    method=row.method,
                    size=row.size,
                    body=self.body,
                )
            )
        return script

    def run(
        self, server: Any, row: Row, seconds: int, may_refuse: bool = False, ranges: Sequence[str] = (), chunked: bool = False
    ) -> Sample:
        """If ranges has values for the Range header, the requests cycle through them. chunked signs each chunk of a body.

        In a cluster, each thread of wrk connects to another process. All requests have the Host header of the first process.
        """
        threads = max(len(server.urls), 1 if row.size >= 64 * MIB or row.connections == 1 else 2)
        script = self.write_script(server, row, threads, ranges, chunked)
        command = ["wrk", f"-t{threads}", f"-c{row.connections}", f"-d{seconds}s", "--latency", "--timeout", "60s"]
        before = self.bench.cpu_seconds(server.pids())
        out_text = subprocess.run([*command, "-s", script, server.url], capture_output=True, text=True, check=True).stdout
        used = self.bench.cpu_seconds(server.pids()) - before
        refused = re.search(r"Non-2xx or 3xx responses: (\d+)", out_text)
        socket_errors = re.search(r"Socket errors: (.*)", out_text)
        if (refused or socket_errors) and not may_refuse:
            raise SystemExit(f"bench: {server.name} did not take {row.name}:\n{out_text}")
        requests = float(found(r"Requests/sec: +([0-9.]+)", out_text))
        # On a busy machine, wrk runs longer than it was asked to.
        elapsed = int(found(r"(\d+) requests in", out_text)) / requests if requests else seconds
        return Sample(
            requests * row.unit[1],
            span(found(r"50% +(\S+)", out_text)),
            span(found(r"99% +(\S+)", out_text)),
            used / elapsed,
            sum(int(count) for match in (refused, socket_errors) if match for count in re.findall(r"\d+", match[1])),
        )


# wrk knows no number of requests, and makes one request that it never sends. So keys go round until all were answered.
PUT_ALL = """
local body, sent, answered = string.rep("x", {size}), 0, 0
function request()
  sent = sent + 1
  local n = sent % {count}
  return wrk.format("PUT", string.format({path}), nil, body)
end
function response(status)
  if status ~= 200 then print("a PUT was answered " .. status); os.exit(1) end
  answered = answered + 1
  if answered == {count} + 1000 then os.exit(0) end
end
"""


def put_all(work: str, server: Any, path: str, count: int, size: int) -> float:
    """Writes so many objects, unsigned, and answers how many that were a second. path: Lua's arguments to format that of number n."""
    script = os.path.join(work, "all.lua")
    with open(script, "w") as out:
        out.write(PUT_ALL.format(size=size, count=count, path=path))
    began = time.time()
    command = ["wrk", "-t1", "-c64", "-d2h", "--timeout", "60s", "-s", script, server.url]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode or "requests in" in done.stdout:
        raise SystemExit(f"bench: not all objects were stored:\n{done.stdout}{done.stderr}")
    return count / (time.time() - began)


def sign(server: Any, method: str, target: tuple[str, str], headers: dict[str, str]) -> dict[str, str]:
    return bench_s3.signed(method, server, target[0], headers, "UNSIGNED-PAYLOAD", target[1], PAIR)


def found(pattern: str, text: str) -> str:
    match = re.search(pattern, text)
    if not match:
        raise SystemExit(f"bench: wrk printed no {pattern}:\n{text}")
    return match[1]


def span(text: str) -> float:
    """Seconds, from wrk's way to write them."""
    number, unit = re.fullmatch(r"([0-9.]+)(us|ms|s|m)", text).groups()  # type: ignore[union-attr]
    return float(number) * {"us": 1e-6, "ms": 1e-3, "s": 1.0, "m": 60.0}[unit]
