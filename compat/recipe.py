"""Support for jobs that run an example of docs/applications.md as it is written."""

import contextlib
import os
import re
from collections.abc import Iterator
from pathlib import Path

from context import Context, check_answers
from server import ACCESS_KEY, HOME, SECRET_KEY, Server

MINIO_ROOT = {
    "FLARE_ROOT_ACCESS_KEY": None,
    "FLARE_ROOT_SECRET_KEY": None,
    "MINIO_ROOT_USER": ACCESS_KEY,
    "MINIO_ROOT_PASSWORD": SECRET_KEY,
}


def code_blocks(heading: str, replacements: dict[str, str]) -> list[str]:
    """Returns the code blocks of a section, after replacing their placeholders."""
    section = Path(HOME, "docs", "applications.md").read_text().split(f"\n### {heading}\n")[1].split("\n##")[0]
    for placeholder, value in replacements.items():
        section = section.replace(placeholder, value)
    return re.findall(r"```\w+\n(.*?)```", section, re.DOTALL)


@contextlib.contextmanager
def own_server(c: Context, certificate: str | None = None, key: str | None = None) -> Iterator[None]:
    """Points the context at a new server with the job's bucket. The server gets its root credentials from MinIO's variables."""
    os.makedirs(c.path("server"))
    server = Server(c.path("server"), certificate, key, variables=MINIO_ROOT)
    try:
        server.wait()
        c.endpoint = server.endpoint
        if certificate:
            c.environment["CURL_CA_BUNDLE"] = certificate
        c.make_bucket()
        yield
        check_answers(c.step, {}, server.answers())
    finally:
        server.stop()
