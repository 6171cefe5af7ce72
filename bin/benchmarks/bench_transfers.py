"""Signed transfers of large objects. Unlike wrk, which runs for a fixed time, these run until all objects are complete."""

from __future__ import annotations

import concurrent.futures
import http.client
import os
import random
import re
import time
import urllib.parse
from collections.abc import Callable, Iterable
from typing import Any

from bench_chunks import CHUNK_BYTES, ChunkedBody, hash_chunks
from bench_load import MAX_OFFSET, MIB, PAIR, sign
from bench_tls import UrlConnection

CONNECTIONS = 4
OBJECT_BYTES = 64 * MIB
# The default of minio-go, which also sends four parts at a time.
SIGNED_PART_BYTES = 16 * MIB


class RequestFailed(Exception):
    pass


TRANSFER_ERRORS = (RequestFailed, OSError, http.client.HTTPException)


class Transfers:
    def __init__(self) -> None:
        self.content = memoryview(os.urandom(OBJECT_BYTES + MAX_OFFSET))
        self.hashed_chunks = hash_chunks(self.content[:OBJECT_BYTES])

    def run(self, paths: list[str], transfer: Callable[[str], None]) -> tuple[float, list[str]]:
        """Transfers one object per path. Returns the rate of the successful transfers in MiB/s, and the errors of the others."""

        def attempt(path: str) -> str | None:
            try:
                transfer(path)
                return None
            except TRANSFER_ERRORS as error:
                return f"{path}: {error!r}"

        begin = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
            errors = [error for error in pool.map(attempt, paths) if error]
        return (len(paths) - len(errors)) * OBJECT_BYTES / MIB / (time.monotonic() - begin), errors

    def put(self, server: Any, path: str, size: int = OBJECT_BYTES, headers: dict[str, str] | None = None) -> None:
        body = (self.content[random.randrange(MAX_OFFSET) :][: min(OBJECT_BYTES, size - sent)] for sent in range(0, size, OBJECT_BYTES))
        with Connection(server) as connection:
            connection.exchange("PUT", path, body, sign(server, "PUT", (path, ""), headers or {}) | {"content-length": str(size)}).read()

    def put_parts(self, server: Any, path: str, part_bytes: int, parts: int, headers: dict[str, str]) -> None:
        with Connection(server) as connection:
            upload, etags = connection.create_upload(path, headers), []
            for number in range(1, parts + 1):
                part = self.content[(number - 1) * part_bytes : number * part_bytes]
                etags.append(read_etag(connection.send_signed("PUT", path, f"partNumber={number}&{upload}", part)))
            connection.complete_upload(path, upload, etags)

    def put_signed_parts(self, server: Any, path: str) -> None:
        """Uploads the object as minio-go does over plain HTTP: in concurrent parts, with a signature for each chunk."""

        def put_part(number: int, body: ChunkedBody) -> str:
            query = f"partNumber={number}&{upload}"
            headers, signatures = body.sign(server, (path, query), PAIR)
            with Connection(server) as own:
                return read_etag(
                    own.exchange("PUT", f"{path}?{query}", body.encode(signatures), headers | {"content-length": str(body.encoded_size)})
                )

        chunks_per_part = SIGNED_PART_BYTES // CHUNK_BYTES
        parts = [ChunkedBody(random.sample(self.hashed_chunks, chunks_per_part)) for _ in range(OBJECT_BYTES // SIGNED_PART_BYTES)]
        with Connection(server) as connection:
            upload = connection.create_upload(path, {})
        with concurrent.futures.ThreadPoolExecutor(len(parts)) as pool:
            etags = list(pool.map(put_part, range(1, len(parts) + 1), parts))
        with Connection(server) as connection:
            connection.complete_upload(path, upload, etags)

    def get(self, server: Any, path: str, size: int = OBJECT_BYTES) -> None:
        buffer, received = bytearray(MIB), 0
        with Connection(server) as connection:
            response = connection.send_signed("GET", path, "", None)
            while count := response.readinto(buffer):
                received += count
        if received != size:
            raise RequestFailed(f"received {received} of {size} bytes")


class Connection(UrlConnection):
    def __init__(self, server: Any) -> None:
        super().__init__(server.url)
        self.server = server

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def send_signed(
        self, method: str, path: str, query: str, body: bytes | memoryview | None, headers: dict[str, str] | None = None
    ) -> http.client.HTTPResponse:
        return self.exchange(method, f"{path}?{query}" if query else path, body, sign(self.server, method, (path, query), headers or {}))

    def exchange(
        self, method: str, target: str, body: bytes | memoryview | Iterable[bytes] | None, headers: dict[str, str]
    ) -> http.client.HTTPResponse:
        self.request(method, target, body, headers)
        response = self.getresponse()
        if response.status != 200:
            raise RequestFailed(f"{method} returned {response.status}: {response.read()[:300]!r}")
        return response

    def create_upload(self, path: str, headers: dict[str, str]) -> str:
        """Returns the query parameter that names the new multipart upload."""
        created = self.send_signed("POST", path, "uploads=", b"", headers).read().decode()
        return "uploadId=" + urllib.parse.quote(re.findall("<UploadId>(.+?)</UploadId>", created)[0], safe="")

    def complete_upload(self, path: str, upload: str, etags: list[str]) -> None:
        listed = "".join(f"<Part><PartNumber>{number}</PartNumber><ETag>{etag}</ETag></Part>" for number, etag in enumerate(etags, 1))
        result = self.send_signed("POST", path, upload, f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode()).read()
        if b"<Error>" in result:
            raise RequestFailed(result[:300])


def read_etag(response: http.client.HTTPResponse) -> str:
    response.read()
    return response.headers["ETag"]
