"""boto3 gets access with a service account's token from a real kube-apiserver, set up as docs/sso.md describes."""

import contextlib
import json
import os
import secrets
import subprocess
import time
from collections.abc import Iterator

import install as packages
from context import Context
from server import HOME, Server, free_ports
from steps import Failure, equal, true

NAME = "kubernetes"
ROLE = "arn:aws:iam::000000000000:role/backup"
WORKLOAD = """
import boto3, sys
s3 = boto3.client("s3")
s3.put_object(Bucket=sys.argv[1], Key="dump", Body=b"rows")
print(s3.get_object(Bucket=sys.argv[1], Key="dump")["Body"].read().decode(), boto3.client("sts").get_caller_identity()["Arn"])
"""


def install() -> tuple[str, str]:
    packages.apt("curl", "openssl")
    return os.path.join(packages.conda("kubernetes"), "bin"), packages.python("python")


class ApiServer:
    """An etcd and a kube-apiserver on free ports of the loopback interface."""

    def __init__(self, c: Context, programs: str) -> None:
        self._c, self._programs = c, programs
        self._port = free_ports(3)
        self.url = f"https://127.0.0.1:{self._port}"
        self.certificate = c.path("apiserver.crt")

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        c, key = self._c, self._c.path("apiserver.key")
        options = "-x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=test -addext subjectAltName=IP:127.0.0.1".split()
        c.run("openssl", "req", *options, "-keyout", key, "-out", self.certificate)
        self._write_credentials()
        etcd, peer = f"http://127.0.0.1:{self._port + 1}", f"http://127.0.0.1:{self._port + 2}"
        etcd_options = [
            f"--data-dir={c.path('etcd')}",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            f"--initial-cluster=default={peer}",
            "--unsafe-no-fsync",
        ]
        api_options = [
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            f"--secure-port={self._port}",
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            f"--tls-cert-file={self.certificate}",
            f"--tls-private-key-file={key}",
            f"--token-auth-file={c.path('tokens.csv')}",
            "--authorization-mode=RBAC",
            f"--service-account-issuer={self.url}",
            f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}",
        ]
        with self._process("etcd", etcd_options), self._process("kube-apiserver", api_options) as process:
            self._wait(process)
            yield

    def _write_credentials(self) -> None:
        token = secrets.token_hex(16)
        kubeconfig = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": {"server": self.url, "certificate-authority": self.certificate}}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "db"}}],
            "current-context": "test",
        }
        write(self._c.path("tokens.csv"), f"{token},admin,admin,system:masters\n")
        write(self._c.path("kubeconfig"), json.dumps(kubeconfig))

    @contextlib.contextmanager
    def _process(self, program: str, options: list[str]) -> Iterator[subprocess.Popen[bytes]]:
        with open(self._c.path(f"{program}.log"), "w") as log:
            command = [os.path.join(self._programs, program), *options]
            process = subprocess.Popen(command, env=self._c.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        try:
            yield process
        finally:
            process.kill()
            process.wait()

    def _wait(self, process: subprocess.Popen[bytes]) -> None:
        deadline = time.monotonic() + 120
        while process.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(Failure):
                self.kubectl("get", "--raw", "/readyz")
                return
            time.sleep(1)
        with open(self._c.path("kube-apiserver.log")) as log:
            raise Failure(f"kube-apiserver did not become ready: {log.read()[-1000:]}")

    def kubectl(self, *arguments: str) -> str:
        command = [os.path.join(self._programs, "kubectl"), f"--kubeconfig={self._c.path('kubeconfig')}", *arguments]
        return str(self._c.run(*command).decode())

    def token_file(self, account: str, *options: str) -> str:
        return write(self._c.path(f"token-{secrets.token_hex(4)}"), self.kubectl("create", "token", account, *options))


def write(path: str, text: str) -> str:
    with open(path, "w") as file:
        file.write(text)
    return path


def job(c: Context) -> None:
    api = ApiServer(c, c.installed[0])
    with api.running():
        api.kubectl("create", "namespace", "db")
        for account in ("flare", "postgres", "other"):
            api.kubectl("create", "serviceaccount", account)
        common = {"issuer": api.url, "ca-file": api.certificate, "token-file": api.token_file("flare")}
        providers = {
            "k8s": common | {"audience": "flare", "jwks-url": f"{api.url}/openid/v1/jwks"},
            "discovered": common | {"audience": "second"},
        }
        os.makedirs(c.path("server"))
        options = [f"-Dflare.oidc.{name}.{key}={value}" for name, settings in providers.items() for key, value in settings.items()]
        server = Server(c.path("server"), options=options)
        try:
            server.wait()
            c.server, c.endpoint = server, server.endpoint
            use_tokens(c, api)
        finally:
            server.stop()


def use_tokens(c: Context, api: ApiServer) -> None:
    def flare(command: str) -> None:
        c.run(os.path.join(HOME, "flare"), *command.split(), env=c.server.environment)

    def workload(token_file: str, fails: str = "") -> str:
        variables = {
            "AWS_ACCESS_KEY_ID": "",
            "AWS_SECRET_ACCESS_KEY": "",
            "AWS_ENDPOINT_URL": c.endpoint,
            "AWS_ROLE_ARN": ROLE,
            "AWS_WEB_IDENTITY_TOKEN_FILE": token_file,
        }
        return str(c.run(c.installed[1], "-c", WORKLOAD, c.bucket, env=variables, fails=fails).decode().strip())

    with c.step("create a user with a trust rule", needed=True):
        c.make_bucket()
        flare("user add backup --no-key")
        flare("user attach backup readwrite")
        flare("user trust add backup --provider k8s --claim sub=system:serviceaccount:db:postgres")
    with c.step("flare doctor loads the cluster's keys"):
        flare("doctor")
    token = api.token_file("postgres", "--audience=flare")
    with c.step("boto3 writes and reads with variables alone"):
        equal(workload(token), "rows arn:aws:iam::000000000000:user/backup", "content and caller")
    with c.step("another service account is denied"):
        workload(api.token_file("other", "--audience=flare"), fails="AccessDenied")
    with c.step("a token for the API server is rejected"):
        workload(api.token_file("postgres"), fails="InvalidIdentityToken")
    with c.step("discovery, and a rule with a nested claim"):
        flare("user trust add backup --provider discovered --claim kubernetes.io.serviceaccount.name=other")
        true(workload(api.token_file("other", "--audience=second")).startswith("rows"), "the workload read other content")
    with c.step("the log has the rejection, but not the token"), open(c.server.log) as log, open(token) as secret:
        text = log.read()
        true("not meant for this server" in text and secret.read().strip() not in text, text[-1000:])
