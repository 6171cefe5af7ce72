"""Checks that people from one OpenLDAP have the same permissions in MinIO and, after an import, in Flare.

PYTHONPATH=compat python3 -m ldap.from_minio
"""

import contextlib
import difflib
import json
import os
import pty
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import install
import versions
from ldap.directory import LIMIT_SECONDS, User, run
from ldap.openldap import GROUPS, PEOPLE, USERS, OpenLdap
from server import ACCESS_KEY, HOME, SECRET_KEY, Server, free_ports
from steps import Ended, Failure, Skip, Steps, equal, line, true

type Json = dict[str, Any]
type Permissions = dict[str, list[str] | None]

OFFLINE = {"MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "AWS_EC2_METADATA_DISABLED": "true"}


def statement(effect: str, actions: str, prefix: str, **condition: Json) -> Json:
    fields = {"Effect": effect, "Action": [f"s3:{name}" for name in actions.split()], "Resource": [f"arn:aws:s3:::data{prefix}"]}
    return fields | ({"Condition": condition} if condition else {})


CHANGE = "GetObject PutObject DeleteObject"
POLICIES = {
    "home": [
        statement("Allow", CHANGE, "/home/${ldap:username}/*"),
        statement("Allow", "ListBucket", "", StringLike={"s3:prefix": ["home/${ldap:username}/*"]}),
    ],
    "own": [statement("Allow", CHANGE, "/own/${aws:username}/*")],
    "shared": [statement("Allow", CHANGE, "/shared/*")],
    "no-delete": [statement("Deny", "DeleteObject", "/*")],
    # MinIO escapes the non-ASCII letters of a DN.
    "by-user": [
        statement("Allow", CHANGE, "/by-user/*", StringEquals={"ldap:user": [USERS["jsmith"].dn, USERS["bob"].dn]}),
        statement("Allow", "GetObject", "/by-user/*", StringEquals={"ldap:user": [rf"cn=J\c3\bcrgen M\c3\bcller,{PEOPLE}"]}),
    ],
    "by-group": [
        statement("Allow", CHANGE, "/by-group/*", **{"ForAnyValue:StringEquals": {"ldap:groups": [f"cn=writers,{GROUPS}"]}}),
        statement("Allow", "GetObject", "/by-group/*", StringEquals={"ldap:groups": [rf"cn=Sales\, Europe,{GROUPS}"]}),
        statement("Deny", "PutObject", "/by-group/*", StringEquals={"ldap:groups": [rf"cn=B\c3\bcro Z\c3\bcrich,{GROUPS}"]}),
        statement("Deny", "DeleteObject", "/by-group/*", StringNotEquals={"ldap:groups": [f"cn=developers,{GROUPS}"]}),
    ],
}
GROUP_POLICIES = {
    f"cn=admins,{GROUPS}": "readwrite",
    f"cn=writers,{GROUPS}": "home shared by-user by-group",
    f"cn=readers,{GROUPS}": "readonly",
    rf"cn=Sales\, Europe,{GROUPS}": "no-delete by-group",
    f"cn=Büro Zürich,{GROUPS}": "home own by-user",
    f"cn=developers,{GROUPS}": "own",
}
USER_POLICIES = {"MixedCase": "no-delete", "dave": "writeonly", "pat": "home", "jürgen": "shared", "erin": "home"}
PREFIXES = ["shared", "by-user", "by-group", *(f"{kind}/{name}" for kind in ("home", "own") for name in USERS)]
KEYS = {f"key-{number}": name for number, name in enumerate(USERS)}
NEWCOMER = User("newcomer", f"uid=newcomer,{PEOPLE}", "newcomer-secret")


class Store:
    """MinIO or Flare, with an alias for mc."""

    def __init__(self, work: Path, endpoint: str) -> None:
        self.work = work
        self.endpoint = endpoint
        self.command = [f"{install.conda('minio')}/bin/mc", "--config-dir", tempfile.mkdtemp(dir=work)]
        self.require("alias", "set", "store", endpoint, ACCESS_KEY, SECRET_KEY)

    def mc(self, *arguments: str) -> tuple[bool, list[Json]]:
        """Returns whether the command succeeded, and its output."""
        done = subprocess.run([*self.command, "--json", *arguments], cwd=self.work, capture_output=True, text=True, timeout=LIMIT_SECONDS)
        return done.returncode == 0, [json.loads(text) for text in done.stdout.splitlines() if text.startswith("{")]

    def require(self, *arguments: str) -> list[Json]:
        succeeded, output = self.mc(*arguments)
        true(succeeded, f"mc {' '.join(arguments)} failed: {output}")
        return output

    def permissions(self, callers: dict[str, Json]) -> Permissions:
        task = {"endpoint": self.endpoint, "root": [ACCESS_KEY, SECRET_KEY], "prefixes": PREFIXES, "callers": callers}
        return json.loads(run(install.python("python", "minio"), f"{HOME}/compat/python/ldap_job.py", stdin=json.dumps(task)))

    def permissions_of_keys(self, *keys: str) -> Permissions:
        return self.permissions({key: {"keys": [key, f"secret-of-{key}"]} for key in keys})

    def permissions_of_go_sessions(self, program: Path) -> Permissions:
        sessions = {}
        for user in USERS.values():
            with contextlib.suppress(Failure):
                sessions[user.name] = {"keys": json.loads(run(program, self.endpoint, user.name, user.password))}
        return dict.fromkeys(USERS) | self.permissions(sessions)


def create_key(person: str, key: str, *options: str) -> list[str]:
    return ["idp", "ldap", "accesskey", "create", "store", person, "--access-key", key, "--secret-key", f"secret-of-{key}", *options]


def policy(operation: str, *arguments: str) -> list[str]:
    return ["idp", "ldap", "policy", operation, "store", *arguments]


def accesskey(operation: str, *arguments: str) -> list[str]:
    return ["idp", "ldap", "accesskey", operation, "store", *arguments]


def set_up(minio: Store) -> None:
    for name, statements in POLICIES.items():
        (minio.work / f"{name}.json").write_text(json.dumps({"Version": "2012-10-17", "Statement": statements}))
        minio.require("admin", "policy", "create", "store", name, f"{name}.json")
    for dn, names in GROUP_POLICIES.items():
        minio.require(*policy("attach", *names.split(), "--group", dn))
    for name, names in (USER_POLICIES | {"nogroup": "readwrite"}).items():
        minio.require(*policy("attach", *names.split(), "--user", USERS[name].dn))
    for key, name in KEYS.items():
        minio.require(*create_key(name, key))
    minio.require(*policy("detach", "readwrite", "--user", USERS["nogroup"].dn))
    minio.require(*create_key("alice", "limited", "--policy", "home.json", "--expiry-duration", "240h"))
    minio.require(*create_key("alice", "switched-off"))
    minio.require(*accesskey("disable", "switched-off"))


def compare(stores: list[Store], read: Callable[[Store], Permissions], without_access: set[str]) -> None:
    expected, found = map(read, stores)
    equal({label for label, allowed in expected.items() if not allowed}, without_access, "callers without access in MinIO")
    for label, allowed in expected.items():
        equal(found[label] is None, allowed is None, f"rejection of {label}")
        differing = set(allowed or ()) ^ set(found[label] or ())
        true(not differing, f"{label}: only MinIO allows {sorted(differing & set(allowed or ()))}, of {sorted(differing)} that differ")
    allowed_count = sum(len(allowed or ()) for allowed in expected.values())
    print(f"{len(expected)} callers, {len(PREFIXES) * 4} requests each, {allowed_count} allowed by both", flush=True)


def essentials(value: Any) -> Any:
    """Omits times, empty values and temporary credentials, which Flare does not list. Ignores two known differences: the import
    renames built-in policies, and MinIO prints a comma in a DN without its escape."""
    if isinstance(value, dict):
        ignored = ("timestamp", "updatedAt", "expiration", "stsKeys")
        kept = {name: essentials(item) for name, item in value.items() if item and name not in ignored}
        return {name: item for name, item in kept.items() if not (name == "policy" and isinstance(item, dict))}
    if isinstance(value, list):
        return sorted(map(essentials, value), key=lambda item: json.dumps(item, sort_keys=True))
    return value.removeprefix("minio-").replace("\\,", ",") if isinstance(value, str) else value


def listed_keys(output: list[Json]) -> object:
    """MinIO reports no status in this list."""
    return sorted((entry["user"], key["accessKey"]) for entry in output for key in entry["svcaccs"] or ())


def compare_commands(step: Steps, stores: list[Store], directory: OpenLdap) -> None:
    def both(arguments: list[str], succeeds: bool = True, view: Callable[[list[Json]], object] = essentials) -> None:
        with step("mc " + " ".join(arguments)):
            (minio_succeeded, expected), (flare_succeeded, found) = (store.mc(*arguments) for store in stores)
            equal((minio_succeeded, flare_succeeded), (succeeds, succeeds), f"success in MinIO ({expected}) and Flare ({found})")
            if succeeds:
                texts = [json.dumps(view(output), indent=0, sort_keys=True).splitlines() for output in (expected, found)]
                true(texts[0] == texts[1], " ".join(difflib.unified_diff(*texts, "MinIO", "Flare")))

    def same_access(*keys: str, without_access: tuple[str, ...] = ()) -> None:
        with step("same permissions for " + ", ".join(keys)):
            compare(stores, lambda store: store.permissions_of_keys(*keys), set(without_access))

    team = f"cn=team,{GROUPS}"
    directory.add_user(NEWCOMER)
    directory.add(team, {"objectClass": "groupOfNames", "member": [NEWCOMER.dn]})
    both(policy("entities"))
    both(policy("entities", "--user", "bob", "--user", USERS["pat"].dn, "--user", "jürgen"))
    both(policy("entities", "--group", f"CN=Writers,{GROUPS}", "--policy", "home"))
    both(policy("attach", "shared", "--user", "nobody"), succeeds=False)
    both(policy("attach", "shared", "--group", f"cn=nobody,{GROUPS}"), succeeds=False)
    both(policy("attach", "shared", "--group", NEWCOMER.dn), succeeds=False)
    both(policy("attach", "misspelled", "--group", team), succeeds=False)
    both(create_key("newcomer", "new-key"), succeeds=False)
    both(policy("attach", "shared", "by-user", "--group", team))
    both(policy("attach", "readonly", "--user", "newcomer"))
    both(create_key("newcomer", "new-key", "--name", "ci"))
    both(["admin", "user", "svcacct", "add", "store", "newcomer", "--access-key", "old-way", "--secret-key", "secret-of-old-way"])
    same_access("new-key", "old-way")
    both(accesskey("list", "newcomer", USERS["bob"].dn), view=listed_keys)
    both(["admin", "user", "svcacct", "list", "store", NEWCOMER.dn], view=lambda output: sorted(key["accessKey"] for key in output))
    # This version of MinIO lacks the call of "idp ldap accesskey info", so the last step checks it only for Flare.
    both(["admin", "user", "svcacct", "info", "store", "new-key"])
    both(accesskey("edit", "new-key", "--policy", "shared.json"))
    both(accesskey("disable", "old-way"))
    same_access("new-key", "old-way", without_access=("old-way",))
    both(accesskey("enable", "old-way"))
    both(accesskey("rm", "new-key"))
    both(policy("detach", "readonly", "--user", NEWCOMER.dn))
    both(policy("detach", "readonly", "--group", f"cn=readers,{GROUPS}"))
    same_access("new-key", "old-way", "key-1", "key-3", without_access=("new-key",))
    directory.delete(team)
    both(policy("detach", "shared", "by-user", "--group", team))
    same_access("old-way", without_access=("old-way",))
    both(policy("entities", "--policy", "shared"))
    with step("commands that Flare rejects name the alternative"):
        flare = stores[1]
        _, output = flare.mc("idp", "ldap", "add", "store", "server_addr=localhost:636")
        true("MINIO_IDENTITY_LDAP_SERVER_ADDR" in str(output), f"mc idp ldap add: {output}")
        text = create_with_login(flare, USERS["bob"])
        true("console" in text, f"create-with-login: {text}")
    with step("mc idp ldap accesskey info"):
        equal(flare.require(*accesskey("info", "old-way"))[0]["parentUser"], NEWCOMER.dn, "the parent")


def create_with_login(store: Store, user: User) -> str:
    """Returns the output of the command, which reads the login only from a terminal."""
    keyboard, terminal = pty.openpty()
    with open(keyboard, "wb", buffering=0) as typed, open(terminal, "rb") as stdin:
        typed.write(f"{user.name}\n{user.password}\n".encode())
        command = [*store.command, "idp", "ldap", "accesskey", "create-with-login", store.endpoint]
        done = subprocess.run(command, stdin=stdin, capture_output=True, text=True, timeout=LIMIT_SECONDS)
    return done.stdout + done.stderr


@contextlib.contextmanager
def running(command: list[str], log: Path, environment: dict[str, str]) -> Iterator[None]:
    with (
        log.open("w") as output,
        subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process,
    ):
        try:
            yield
        finally:
            process.terminate()


def wait_until(description: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.5)
    raise Failure(f"{description} did not happen within {LIMIT_SECONDS} s")


def check_that_no_password_is_logged(server: Server, flare: Store) -> None:
    user = USERS["dave"]
    logs = [Path(server.log), *(flare.work / name for name in ("audit.log", "flare-trace.log", "mc-trace.log"))]

    def is_recorded_everywhere() -> bool:
        flare.permissions({"wrong": {"login": [user.name, "wrong-secret"]}, "right": {"login": [user.name, user.password]}})
        return all("AssumeRoleWithLDAPIdentity" in log.read_text() for log in logs)

    with (
        running([f"{HOME}/flare", "trace"], logs[2], server.environment),
        running([*flare.command, "admin", "trace", "-v", "store"], logs[3], dict(os.environ)),
    ):
        wait_until("A login in every log and trace", is_recorded_everywhere)
    true("LDAPPassword=" in logs[0].read_text(), "The access log has no login with the password in the query")
    for log in logs:
        text = log.read_text()
        for password in ("wrong-secret", *(person.password.strip() for person in USERS.values())):
            true(
                all(password not in form for form in (text, urllib.parse.unquote(text), urllib.parse.unquote_plus(text))),
                f"{log.name} contains the password {password}",
            )


def build_go_client(work: Path) -> Path:
    shutil.copy(f"{HOME}/compat/ldap/session.go", work)
    for arguments in (["mod", "init", "session"], ["get", versions.MINIO_GO], ["build", "-mod=mod", "session.go"]):
        install.run(["go", *arguments], cwd=work)
    return work / "session"


def check(step: Steps, work: Path, stack: contextlib.ExitStack) -> None:
    go_client = build_go_client(work)
    directory = stack.enter_context(OpenLdap(str(work)))
    (work / "certs/CAs").mkdir(parents=True)
    shutil.copy(directory.ca_file, work / "certs/CAs")
    variables = directory.variables() | OFFLINE | {"MINIO_ROOT_USER": ACCESS_KEY, "MINIO_ROOT_PASSWORD": SECRET_KEY}
    certificates = ["--certs-dir", str(work / "certs")]
    with step("start MinIO and Flare with the same variables", needed=True):
        address = f"127.0.0.1:{free_ports(1)}"
        command = [f"{install.conda('minio')}/bin/minio", "server", *certificates, "--address", address, str(work / "minio")]
        stack.enter_context(running(command, work / "minio.log", os.environ | variables))
        own = {"FLARE_BIND": "127.0.0.1", "FLARE_ADMIN_BIND": "127.0.0.1", "FLARE_AUDIT_FILE": str(work / "audit.log")}
        without_root = dict.fromkeys(("FLARE_ROOT_ACCESS_KEY", "FLARE_ROOT_SECRET_KEY"))
        server = Server(str(work), options=[*certificates, "-Dflare.http.access-log=true"], variables=variables | own | without_root)
        stack.callback(server.stop)
        server.wait()
        wait_until("MinIO's start", lambda: urllib.request.urlopen(f"http://{address}/minio/health/cluster", timeout=5).read() == b"")
        minio, flare = stores = [Store(work, f"http://{address}"), Store(work, server.endpoint)]
    with step("set up MinIO, export and import", needed=True):
        set_up(minio)
        minio.require("admin", "cluster", "iam", "export", "store")
        command = [f"{HOME}/flare", "user", "import", str(work / "store-iam-info.zip")]
        print(install.run(command, env=server.environment))
    with step("a second import changes nothing"):
        again = json.loads(install.run([*command, "--json"], env=server.environment))
        equal([entry for entry in again["entries"] if entry["kind"].lower() != "difference"], [], "entries")
    with step("mc admin cluster iam import applies a later change"):
        minio.require(*create_key("erin", "later"))
        (work / "store-iam-info.zip").unlink()
        minio.require("admin", "cluster", "iam", "export", "store")
        flare.require("admin", "cluster", "iam", "import", "store", "store-iam-info.zip")
    with step("same permissions for each key"):
        compare(stores, lambda store: store.permissions_of_keys(*KEYS, "later", "limited", "switched-off"), {"key-9", "switched-off"})
    with step("same permissions for sessions of minio-py"):
        logins = {user.name: {"login": [user.name, user.password]} for user in USERS.values()}
        compare(stores, lambda store: store.permissions(logins), {"nogroup"})
    with step("same permissions for sessions of minio-go"):
        compare(stores, lambda store: store.permissions_of_go_sessions(go_client), {"nogroup"})
    compare_commands(step, stores, directory)
    with step("no log or trace contains a password"):
        check_that_no_password_is_logged(server, flare)


def main() -> None:
    failures = []

    def report(name: str, seconds: float, fault: str | None) -> None:
        line(name, seconds, fault)
        if fault is not None:
            failures.append(name)

    try:
        with tempfile.TemporaryDirectory() as work, contextlib.ExitStack() as stack, contextlib.suppress(Ended):
            check(Steps(report), Path(work), stack)
    except (Failure, Skip) as e:
        sys.exit(str(e))
    sys.exit(f"{len(failures)} steps failed" if failures else None)


if __name__ == "__main__":
    main()
