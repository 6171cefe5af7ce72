"""Signed transfers of large objects. Unlike wrk, which runs for a fixed time, these run until all objects are complete."""

from __future__ import annotations

import concurrent.futures
import http.client
import os
import re
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

from bench_load import MIB, sign

CONNECTIONS = 4
OBJECT_BYTES = 64 * MIB


class RequestFailed(Exception):
    pass


class Transfers:
    def __init__(self) -> None:
        self.content = memoryview(os.urandom(OBJECT_BYTES))

    def run(self, paths: list[str], transfer: Callable[[str], None]) -> tuple[float, list[str]]:
        """Transfers one object per path. Returns the rate of the successful transfers in MiB/s, and the errors of the others."""

        def attempt(path: str) -> str | None:
            try:
                transfer(path)
                return None
            except (RequestFailed, OSError, http.client.HTTPException) as error:
                return f"{path}: {error!r}"

        begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
            errors = [error for error in pool.map(attempt, paths) if error]
        return (len(paths) - len(errors)) * OBJECT_BYTES / MIB / (time.monotonic() - begin), errors

    def put(self, server: Any, path: str) -> None:
        with Connection(server) as connection:
            connection.send_signed("PUT", path, "", self.content).read()

    def put_parts(self, server: Any, path: str, part_bytes: int, parts: int, headers: dict[str, str]) -> None:
        with Connection(server) as connection:
            created = connection.send_signed("POST", path, "uploads=", b"", headers).read().decode()
            upload = "uploadId=" + urllib.parse.quote(re.findall("<UploadId>(.+?)</UploadId>", created)[0], safe="")
            listed = ""
            for number in range(1, parts + 1):
                part = self.content[(number - 1) * part_bytes : number * part_bytes]
                response = connection.send_signed("PUT", path, f"partNumber={number}&{upload}", part)
                response.read()
                listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{response.headers['ETag']}</ETag></Part>"
            document = f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>"
            result = connection.send_signed("POST", path, upload, document.encode()).read()
            if b"<Error>" in result:
                raise RequestFailed(result[:300])

    def get(self, server: Any, path: str) -> None:
        buffer, received = bytearray(MIB), 0
        with Connection(server) as connection:
            response = connection.send_signed("GET", path, "", None)
            while count := response.readinto(buffer):
                received += count
        if received != OBJECT_BYTES:
            raise RequestFailed(f"received {received} of {OBJECT_BYTES} bytes")


class Connection(http.client.HTTPConnection):
    def __init__(self, server: Any) -> None:
        super().__init__(server.url.removeprefix("http://"), timeout=60)
        self.server = server

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def send_signed(
        self, method: str, path: str, query: str, body: bytes | memoryview | None, headers: dict[str, str] | None = None
    ) -> http.client.HTTPResponse:
        self.request(method, f"{path}?{query}" if query else path, body, sign(self.server, method, (path, query), headers or {}))
        response = self.getresponse()
        if response.status != 200:
            raise RequestFailed(f"{method} returned {response.status}: {response.read()[:300]!r}")
        return response
