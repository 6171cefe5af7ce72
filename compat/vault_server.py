"""A real Vault on loopback, with TLS and storage in files. This module needs only the standard library, so benchmarks can use it too."""

import json
import os
import ssl
import subprocess
import time
import urllib.request
from pathlib import Path
from typing import Any, Self

import install
from server import HOME, free_ports
from steps import Failure

# The certificate is valid for 127.0.0.1, but not for 127.0.0.2.
CERTIFICATE = os.path.join(HOME, "src/test/resources/tls/rsa.crt")
PRIVATE_KEY = os.path.join(HOME, "src/test/resources/tls/rsa.key")
START_SECONDS = 60


def manual_policy() -> str:
    """Returns the policy that the manual recommends."""
    return Path(HOME, "docs/vault.md").read_text().split("<<'EOF'\n")[1].split("EOF\n")[0]


class Vault:
    """Has the transit key 'flare', and a token for it in token_file."""

    def __init__(self, work: str) -> None:
        self.port = free_ports(2)
        self.address = f"https://127.0.0.1:{self.port}"
        self.directory = Path(work, "vault-server")
        self.token_file = self.directory / "token"
        self.audit_log = self.directory / "audit.log"
        self.tokens: list[str] = []
        self.root_token = self.unseal_key = ""
        self.process: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> Self:
        self.directory.mkdir(parents=True)
        tls = {"tls_cert_file": CERTIFICATE, "tls_key_file": PRIVATE_KEY}
        configuration = {
            "storage": {"file": {"path": str(self.directory / "data")}},
            "listener": [{"tcp": {"address": f"{host}:{self.port}", **tls}} for host in ("127.0.0.1", "127.0.0.2")],
            "api_addr": self.address,
            "disable_mlock": True,
            "disable_clustering": True,
        }
        (self.directory / "config.json").write_text(json.dumps(configuration))
        try:
            self.start()
            keys = self.call("sys/init", secret_shares=1, secret_threshold=1)
            self.root_token, self.unseal_key = keys["root_token"], keys["keys"][0]
            self.unseal()
            self.call("sys/audit/file", type="file", options={"file_path": str(self.audit_log)})
            self.call("sys/mounts/transit", type="transit")
            self.call("transit/keys/flare")
            self.call("sys/policies/acl/flare", policy=manual_policy())
            self.issue_token()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def start(self) -> None:
        """Vault starts sealed."""
        command = [os.path.join(install.conda("vault"), "bin", "vault"), "server", "-config", str(self.directory / "config.json")]
        environment = {"HOME": str(self.directory), "CHECKPOINT_DISABLE": "1", "AWS_EC2_METADATA_DISABLED": "true"}
        with open(self.directory / "output.log", "a") as log:
            self.process = subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        deadline = time.monotonic() + START_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            try:
                self.call("sys/seal-status", "GET")
                return
            except OSError:
                time.sleep(0.1)
        raise Failure("Vault did not start: " + (self.directory / "output.log").read_text()[-1000:])

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def call(self, path: str, method: str = "POST", **fields: object) -> Any:
        body = json.dumps(fields).encode() if method == "POST" else None
        request = urllib.request.Request(f"{self.address}/v1/{path}", body, {"X-Vault-Token": self.root_token}, method=method)
        with urllib.request.urlopen(request, timeout=30, context=ssl.create_default_context(cafile=CERTIFICATE)) as response:
            return json.loads(response.read() or "{}")

    def unseal(self) -> None:
        self.call("sys/unseal", key=self.unseal_key)

    def issue_token(self) -> None:
        self.tokens.append(self.call("auth/token/create", policies=["flare"])["auth"]["client_token"])
        self.token_file.with_suffix(".new").write_text(self.tokens[-1] + "\n")
        self.token_file.with_suffix(".new").replace(self.token_file)

    def revoke_token(self) -> None:
        self.call("auth/token/revoke", token=self.tokens[-1])

    def requests(self) -> int:
        """Returns the number of requests in the audit log."""
        return sum(json.loads(line)["type"] == "request" for line in self.audit_log.read_text().splitlines())

    def variables(self) -> dict[str, str]:
        return {"FLARE_VAULT_ADDRESS": self.address, "FLARE_VAULT_TOKEN_FILE": str(self.token_file), "FLARE_VAULT_CA_FILE": CERTIFICATE}
