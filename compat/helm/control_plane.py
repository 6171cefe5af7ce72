"""A real etcd, API server and controller manager on the loopback interface of the test's network namespace."""

import json
import os
import secrets
import ssl
import subprocess
import urllib.error
import urllib.request
from pathlib import Path

from commands import Json, run, wait_for
from network import GATEWAY

URL = "https://127.0.0.1:6443"
ETCD = "http://127.0.0.1:2379"
NAMESPACE = "storage"
CORE = f"/api/v1/namespaces/{NAMESPACE}"
NODE = "node-1"
CONTROLLERS = "statefulset,disruption,serviceaccount,garbagecollector,endpointslice,pvc-protection"


class ControlPlane:
    """Starts the processes. They end with the test's process namespace."""

    def __init__(self, work: Path) -> None:
        self._work = work
        self._programs = Path(os.environ["KUBERNETES_PROGRAMS"])
        self._token = secrets.token_hex(16)
        self._kubeconfig = work / "kubeconfig"
        self._start_api_server()
        self._start(
            "kube-controller-manager",
            f"--kubeconfig={self._kubeconfig}",
            f"--controllers={CONTROLLERS}",
            "--leader-elect=false",
            "--secure-port=0",
        )
        restricted = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.request("POST", "/api/v1/namespaces", {"metadata": {"name": NAMESPACE, "labels": restricted}})
        self.request("POST", "/api/v1/nodes", {"metadata": {"name": NODE}})
        wait_for("the default service account", lambda: self.find(f"{CORE}/serviceaccounts/default"))

    def _start_api_server(self) -> None:
        work = self._work
        key, certificate = create_certificate(work / "apiserver")
        (work / "tokens.csv").write_text(f"{self._token},admin,admin,system:masters\n")
        self._tls = ssl.create_default_context(cafile=certificate)
        kubeconfig = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": {"server": URL, "certificate-authority": str(certificate)}}],
            "users": [{"name": "test", "user": {"token": self._token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE}}],
            "current-context": "test",
        }
        self._kubeconfig.touch(0o600)
        self._kubeconfig.write_text(json.dumps(kubeconfig))
        self._start(
            "etcd", f"--data-dir={work}/etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}", "--unsafe-no-fsync"
        )
        self._start(
            "kube-apiserver",
            f"--etcd-servers={ETCD}",
            "--bind-address=127.0.0.1",
            f"--advertise-address={GATEWAY}",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            f"--tls-cert-file={certificate}",
            f"--tls-private-key-file={key}",
            f"--token-auth-file={work}/tokens.csv",
            "--authorization-mode=RBAC",
            f"--service-account-issuer={URL}",
            f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}",
        )
        wait_for("the API server", lambda: self._send("GET", "/readyz", None) == b"ok")

    def _start(self, program: str, *arguments: str) -> None:
        with (self._work / "logs" / f"{program}.log").open("w") as log:
            subprocess.Popen([self._programs / program, *arguments], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _send(self, method: str, path: str, body: Json | None) -> bytes:
        media_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": media_type}
        request = urllib.request.Request(URL + path, None if body is None else json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, timeout=30, context=self._tls) as response:
            return bytes(response.read())

    def request(self, method: str, path: str, body: Json | None = None) -> Json:
        return dict(json.loads(self._send(method, path, body)))

    def find(self, path: str) -> Json | None:
        try:
            return self.request("GET", path)
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return None
            raise

    def items(self, path: str) -> list[Json]:
        return list(self.request("GET", path)["items"])

    def create_secret(self, name: str, values: dict[str, str]) -> None:
        self.request("POST", f"{CORE}/secrets", {"metadata": {"name": name}, "stringData": values})

    def helm(self, *arguments: str | Path, stdin: str = "") -> str:
        return run(self._programs / "helm", f"--kubeconfig={self._kubeconfig}", *arguments, stdin=stdin)

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        return run(self._programs / "kubectl", f"--kubeconfig={self._kubeconfig}", *arguments, stdin=stdin)


def create_certificate(prefix: Path) -> tuple[Path, Path]:
    """Returns the key and the self-signed certificate of a server at 127.0.0.1."""
    key, certificate = prefix.with_suffix(".key"), prefix.with_suffix(".crt")
    options = "-x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=test -addext subjectAltName=IP:127.0.0.1".split()
    run("openssl", "req", *options, "-keyout", key, "-out", certificate)
    return key, certificate
