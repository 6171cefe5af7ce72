"""HTTPS for the servers of a benchmark: a self-signed certificate, and connections that trust it."""

from __future__ import annotations

import http.client
import os
import ssl
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass

# Trusts only the certificates that this process has created.
CLIENT_CONTEXT = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TIMEOUT_SECONDS = 60


@dataclass(frozen=True)
class Certificate:
    """A certificate and its private key, under the file names that MinIO expects."""

    directory: str

    @property
    def path(self) -> str:
        return os.path.join(self.directory, "public.crt")

    @property
    def key_path(self) -> str:
        return os.path.join(self.directory, "private.key")


def create_certificate(directory: str, addresses: Iterable[str]) -> Certificate:
    """Creates a certificate for the IP addresses, and makes CLIENT_CONTEXT and MinIO's processes trust it."""
    certificate = Certificate(directory)
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "90"]
    command += ["-subj", "/CN=bench", "-addext", "subjectAltName=" + ",".join(f"IP:{address}" for address in addresses)]
    done = subprocess.run([*command, "-out", certificate.path, "-keyout", certificate.key_path], capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"bench: openssl cannot create a certificate:\n{done.stderr}")
    os.mkdir(os.path.join(directory, "CAs"))
    os.link(certificate.path, os.path.join(directory, "CAs", "bench.crt"))
    CLIENT_CONTEXT.load_verify_locations(certificate.path)
    return certificate


class UrlConnection(http.client.HTTPConnection):
    """A connection to http://HOST:PORT or https://HOST:PORT."""

    def __init__(self, url: str) -> None:
        self.scheme, _, address = url.partition("://")
        super().__init__(address, timeout=TIMEOUT_SECONDS)

    def connect(self) -> None:
        super().connect()
        if self.scheme == "https":
            self.sock = CLIENT_CONTEXT.wrap_socket(self.sock, server_hostname=self.host)
