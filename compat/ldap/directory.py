"""What the directory servers have in common: a process, a private CA, and changes through OpenLDAP's command line tools."""

import abc
import base64
import contextlib
import os
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Literal, NamedTuple, Self

from steps import Failure, Skip

LIMIT_SECONDS = 180
ADMIN_PASSWORD = "Admin-secret-1"
LOOKUP_PASSWORD = "Lookup-secret-1"

type Value = str | bytes
type Attributes = Mapping[str, Value | Sequence[Value]]
type Transport = Literal["ldaps", "starttls", "plain"]


class User(NamedTuple):
    name: str
    dn: str
    password: str


class Directory(abc.ABC):
    """Entering the context installs, starts and fills the server. Leaving it stops the server."""

    NAME: str
    # The users that the default content has, by login name.
    USERS: Mapping[str, User]

    suffix: str
    admin_dn: str
    port: int
    tls_port: int

    def __init__(self, work: str, ldif: str | None, certified_name: str) -> None:
        """ldif replaces the default content. Clients connect to localhost, so any other certified name must make them fail."""
        self.directory = Path(tempfile.mkdtemp(prefix=f"{self.NAME}-", dir=work))
        self.log = self.directory / "output.log"
        self.ca_file = self.directory / "ca.crt"
        self.certificate = self.directory / "server.crt"
        self.key = self.directory / "server.key"
        self._ldif = ldif
        self._certified_name = certified_name
        self._process: subprocess.Popen[bytes] | None = None
        self._cleanup = contextlib.ExitStack()

    @staticmethod
    @abc.abstractmethod
    def install() -> None: ...

    @abc.abstractmethod
    def _prepare(self, cleanup: contextlib.ExitStack) -> None:
        """Creates an empty database."""

    @abc.abstractmethod
    def _command(self) -> list[str]:
        """Returns the command that runs the server in the foreground."""

    @abc.abstractmethod
    def _populate(self) -> None:
        """Adds the default content."""

    @abc.abstractmethod
    def _search_settings(self) -> dict[str, str]:
        """Returns MinIO's variables for the default content, without their prefix."""

    def __enter__(self) -> Self:
        self.install()
        with contextlib.ExitStack() as cleanup:
            self._create_certificates()
            self._prepare(cleanup)
            cleanup.callback(self.stop)
            self.start()
            if self._ldif is None:
                self._populate()
            else:
                self.apply(self._ldif)
            self._cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def start(self) -> None:
        """Returns when the server accepts a login."""
        with self.log.open("a") as log:
            self._process = subprocess.Popen(self._command(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)
        deadline = time.monotonic() + LIMIT_SECONDS
        while True:
            try:
                self._client("ldapsearch", "-b", "", "-s", "base")
                return
            except Failure as e:
                if self._process.poll() is not None or time.monotonic() > deadline:
                    raise Failure(f"{self.NAME} did not start: {e}\n{self.log.read_text(errors='replace')[-1400:]}") from e
                time.sleep(0.1)

    def stop(self) -> None:
        """The server keeps its data and ports for the next start."""
        if self._process is not None:
            self._process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(30)
            # Ends child processes too, which may still have the ports open.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()
            self._process = None

    def variables(self, transport: Transport = "ldaps") -> dict[str, str]:
        """Returns MinIO's variables for the default content. None of them names the CA, which is in ca_file."""
        connection = {
            "ldaps": {"SERVER_ADDR": f"localhost:{self.tls_port}"},
            "starttls": {"SERVER_ADDR": f"localhost:{self.port}", "SERVER_STARTTLS": "on"},
            "plain": {"SERVER_ADDR": f"localhost:{self.port}", "SERVER_INSECURE": "on"},
        }[transport]
        return {f"MINIO_IDENTITY_LDAP_{name}": value for name, value in (connection | self._search_settings()).items()}

    def apply(self, ldif: str) -> None:
        """A record without a change type adds an entry."""
        self._client("ldapmodify", "-a", stdin=ldif)

    def add(self, dn: str, attributes: Attributes) -> None:
        self.apply(_lines({"dn": dn}) + _lines(attributes))

    def delete(self, dn: str) -> None:
        self._client("ldapdelete", dn)

    def move(self, dn: str, rdn: str, parent: str) -> None:
        """Moves or renames an entry. It keeps its unique id, and the groups that list its DN."""
        self._client("ldapmodrdn", "-r", "-s", parent, dn, rdn)

    def modify(self, dn: str, operation: Literal["add", "delete", "replace"], attribute: str, *values: Value) -> None:
        self.apply(_lines({"dn": dn, "changetype": "modify", operation: attribute}) + _lines({attribute: values}))

    def add_member(self, group_dn: str, member_dn: str) -> None:
        self.modify(group_dn, "add", "member", member_dn)

    def remove_member(self, group_dn: str, member_dn: str) -> None:
        self.modify(group_dn, "delete", "member", member_dn)

    def search(self, search_filter: str, *attributes: str) -> str:
        """Returns the matching entries as LDIF."""
        return self._client("ldapsearch", "-LLL", "-o", "ldif-wrap=no", "-b", self.suffix, search_filter, *attributes)

    def _client(self, program: str, *arguments: str, stdin: str = "") -> str:
        login = ["-x", "-H", f"ldaps://127.0.0.1:{self.tls_port}", "-D", self.admin_dn, "-w", ADMIN_PASSWORD]
        return run("env", f"LDAPTLS_CACERT={self.ca_file}", program, *login, *arguments, stdin=stdin)

    def _create_certificates(self) -> None:
        request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "30"]
        ca_key = self.directory / "ca.key"
        run(*request, "-subj", "/CN=Directory test CA", "-addext", "keyUsage=keyCertSign", "-keyout", ca_key, "-out", self.ca_file)
        run(
            *request,
            *("-subj", f"/CN={self._certified_name}", "-CA", self.ca_file, "-CAkey", ca_key),
            *("-addext", f"subjectAltName=DNS:{self._certified_name},IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE"),
            *("-keyout", self.key, "-out", self.certificate),
        )


def run(*command: str | Path, stdin: str = "") -> str:
    done = subprocess.run(command, input=stdin, capture_output=True, encoding="utf-8", errors="replace", timeout=LIMIT_SECONDS)
    if done.returncode != 0:
        raise Failure(f"{shlex.join(map(str, command))} ended with {done.returncode}: {(done.stdout + done.stderr)[-1400:]}")
    return done.stdout


def _lines(attributes: Attributes) -> str:
    return "".join(
        _line(name, value) for name, values in attributes.items() for value in ([values] if isinstance(values, str | bytes) else values)
    )


def _line(name: str, value: Value) -> str:
    """Returns a line of LDIF. Base64 preserves binary values, non-ASCII letters, and spaces at either end."""
    if isinstance(value, str) and value.isascii() and value.isalnum():
        return f"{name}: {value}\n"
    return f"{name}:: {base64.b64encode(value.encode() if isinstance(value, str) else value).decode()}\n"


def serve(create: Callable[[str], Directory], *notes: str) -> None:
    """Runs a server until SIGINT or SIGTERM, and prints how to use it in the syntax of a shell."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.default_int_handler)
    try:
        with tempfile.TemporaryDirectory() as work, create(work) as server:
            for name, value in server.variables().items():
                print(f"export {name}={shlex.quote(value)}")
            print(f"# CA certificate: {server.ca_file}")
            print(f"# Port for StartTLS: {server.port}")
            for user in (User("Administrator", server.admin_dn, ADMIN_PASSWORD), *server.USERS.values()):
                print(f"# {shlex.quote(user.name):16} {shlex.quote(user.password):24} {user.dn}")
            print(*(f"# {note}" for note in (*notes, f"Ready. Stop it with Ctrl-C or 'kill {os.getpid()}'.")), sep="\n", flush=True)
            signal.pause()
    except KeyboardInterrupt:
        pass
    except (Failure, Skip) as e:
        sys.exit(str(e))
