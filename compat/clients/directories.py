"""People from OpenLDAP and from Samba's Active Directory get and lose access on three machines that have MinIO's variables."""

import contextlib
import json
import os
import re
import time
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from clients.history import admin, start_cluster
from context import Context
from ldap import active_directory, openldap
from ldap.active_directory import ActiveDirectory
from ldap.directory import LOOKUP_PASSWORD, Directory, User
from ldap.openldap import OpenLdap
from server import ACCESS_KEY, HOME, REGION, SECRET_KEY, Server
from steps import equal, true

NAME = "directories"
LIMIT_SECONDS = 30
OBJECT = "/shared/object"


class Credentials(NamedTuple):
    access_key: str
    secret_key: str
    token: str = ""


def install() -> None:
    OpenLdap.install()
    ActiveDirectory.install()


class Site:
    """A cluster whose groups writers and readers are linked to the directory."""

    def __init__(self, c: Context, stack: contextlib.ExitStack, directory: Directory, variables: dict[str, str]) -> None:
        self.c, self.directory = c, directory
        minio = {
            "MINIO_ROOT_USER": ACCESS_KEY,
            "MINIO_ROOT_PASSWORD": SECRET_KEY,
            "FLARE_ROOT_ACCESS_KEY": None,
            "FLARE_ROOT_SECRET_KEY": None,
        }
        own = {"FLARE_LDAP_CA_FILE": str(directory.ca_file), "FLARE_LDAP_SYNC_INTERVAL": "1s"}
        self.machines = start_cluster(c, stack, minio | variables | own, directory.NAME)
        for path in ("/shared", OBJECT):
            equal(self.status(self.machines[0], Credentials(ACCESS_KEY, SECRET_KEY), "PUT", path), 200)

    def flare(self, *arguments: str, fails: bool | str = False) -> str:
        return str(self.c.run(os.path.join(HOME, "flare"), *arguments, "--admin", self.machines[1].admin, fails=fails).decode())

    def link(self, writers: str, readers: str) -> None:
        self.flare("group", "add", "writers", "--ldap-dn", writers, "--policy", "readwrite")
        self.flare("group", "add", "readers", "--ldap-dn", readers, "--policy", "readonly")

    def assume_role(self, name: str, password: str) -> dict[str, str]:
        form = urllib.parse.urlencode({"Action": "AssumeRoleWithLDAPIdentity", "LDAPUsername": name, "LDAPPassword": password})
        return dict(re.findall(r"<(\w+)>([^<]+)<", self.c.run("curl", "-sS", "-d", form, self.machines[2].endpoint).decode()))

    def log_in(self, user: User) -> Credentials:
        fields = self.assume_role(user.name, user.password)
        true("SessionToken" in fields, f"{user.name} cannot log in: {fields}")
        return Credentials(fields["AccessKeyId"], fields["SecretAccessKey"], fields["SessionToken"])

    def credentials(self, user: User) -> tuple[Credentials, Credentials]:
        """Returns a session and an access key."""
        session = self.log_in(user)
        key = json.loads(self.flare("user", "key", "add", user.name, "--json"))
        return session, Credentials(key["accessKey"], key["secretKey"])

    def status(self, machine: Server, credentials: Credentials, method: str, path: str = OBJECT) -> int:
        signing = ["--aws-sigv4", f"aws:amz:{REGION}:s3", "--user", f"{credentials.access_key}:{credentials.secret_key}"]
        token = ["-H", f"x-amz-security-token: {credentials.token}"] if credentials.token else []
        output = ["-o", os.devnull, "-w", "%{http_code}"]
        return int(self.c.run("curl", "-sS", "-X", method, "-H", "Content-Length: 0", *signing, *token, *output, machine.endpoint + path))

    def access(self, machine: Server, credentials: Credentials) -> str:
        statuses = tuple(self.status(machine, credentials, method) for method in ("GET", "PUT"))
        # S3 rejects an ended session with 400.
        return {(200, 200): "write", (200, 403): "read", (403, 403): "none", (400, 400): "none"}.get(statuses, str(statuses))

    def expect(self, wanted: str, *credentials: Credentials) -> None:
        """Waits until the first machine gives this access. The other machines must then agree at once."""
        wait(lambda: self.access(self.machines[0], credentials[0]) == wanted)
        equal({self.access(machine, each) for machine in self.machines for each in credentials}, {wanted}, "access")

    def check_logins(self, people: dict[str, str]) -> None:
        for name, access in people.items():
            self.expect(access, self.log_in(self.directory.USERS[name]))
        known = self.directory.USERS["bob"]
        wrong = self.assume_role("bob", "wrong")
        equal(wrong["Code"], "AccessDenied")
        for name in ("*", "b*", "bob)(cn=*", "nobody"):
            equal(self.assume_role(name, known.password)["Message"], wrong["Message"], name)
        equal(self.assume_role("bob", "")["Code"], "ValidationError")
        true("no permissions" in self.assume_role("nogroup", self.directory.USERS["nogroup"].password)["Message"], "nogroup logged in")

    def check_outage(self, user: User) -> None:
        both = self.credentials(user)
        self.directory.stop()
        equal(self.assume_role(user.name, user.password)["Code"], "IDPCommunicationError")
        self.flare("ldap", "test", user.name, fails="MINIO_IDENTITY_LDAP_SERVER_ADDR")
        wait(lambda: "Cannot check the users from LDAP" in self.alarms())
        self.expect("write", *both)
        self.directory.start()
        self.expect("write", self.log_in(user))
        wait(lambda: "LDAP" not in self.alarms())

    def alarms(self) -> str:
        """Only the leader reports them."""
        return " ".join(worker["alarm"] or "" for machine in self.machines for worker in admin(self.c, machine, "status")["workers"])

    def check_logs(self) -> None:
        logs = "".join(Path(machine.log).read_text() for machine in self.machines)
        passwords = [LOOKUP_PASSWORD, *(user.password for user in self.directory.USERS.values())]
        equal([password for password in passwords if password in logs], [], "passwords in the logs")


def wait(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while not condition():
        true(time.monotonic() < deadline, f"the state did not change within {LIMIT_SECONDS} s")
        time.sleep(0.2)


def with_openldap(c: Context, stack: contextlib.ExitStack) -> None:
    writers, readers, users = f"cn=writers,{openldap.GROUPS}", f"cn=readers,{openldap.GROUPS}", openldap.USERS
    with c.step("OpenLDAP with StartTLS: start, link groups", needed=True):
        directory = stack.enter_context(OpenLdap(c.work))
        site = Site(c, stack, directory, directory.variables("starttls"))
        site.link(writers, readers)
        for name, group in {"developers": "cn=developers", "zurich": "CN=büro zürich", "sales": r"cn=Sales\2C Europe"}.items():
            site.flare("group", "add", name, "--ldap-dn", f"{group}, {openldap.GROUPS}", "--policy", "readonly")
        true("group writers: readwrite" in site.flare("ldap", "test", "bob"), "the test shows no policy")
    with c.step("OpenLDAP: right and wrong logins"):
        site.check_logins(
            dict.fromkeys(("bob", "carol", "jsmith"), "write") | dict.fromkeys(("dave", "MixedCase", "jürgen", "pat"), "read")
        )
    with c.step("OpenLDAP: moved between groups"):
        both = site.credentials(users["dave"])
        directory.add_member(writers, users["dave"].dn)
        site.expect("write", *both)
        directory.remove_member(writers, users["dave"].dn)
        site.expect("read", *both)
    with c.step("OpenLDAP: moved within the base, then out of it"):
        directory.move(users["dave"].dn, "uid=dave", openldap.PEOPLE)
        wait(lambda: f"uid=dave,{openldap.PEOPLE}" in site.flare("user", "show", "dave"))
        site.expect("read", *both)
        directory.move(f"uid=dave,{openldap.PEOPLE}", "uid=dave", openldap.FORMER)
        site.expect("none", *both)
    with c.step("OpenLDAP: removed, and recreated under the same name"):
        both = site.credentials(users["erin"])
        directory.delete(users["erin"].dn)
        site.expect("none", *both)
        directory.add_user(users["erin"])
        site.expect("read", site.log_in(users["erin"]))
        site.expect("none", *both)
    with c.step("OpenLDAP: a truncated result changes nothing"):
        both = site.credentials(users["bob"])
        directory.stop()
        directory.size_limit = 1
        directory.start()
        wait(lambda: "incomplete" in site.alarms())
        site.expect("write", *both)
        equal(site.assume_role("bob", users["bob"].password)["Code"], "IDPCommunicationError")
        directory.size_limit = 500
    with c.step("OpenLDAP: an outage stops only logins"):
        directory.stop()
        directory.start()
        site.check_outage(users["carol"])
        site.check_logs()


def with_active_directory(c: Context, stack: contextlib.ExitStack) -> None:
    writers, readers = (f"CN=Storage {name},{active_directory.GROUPS}" for name in ("Writers", "Readers"))
    users = active_directory.USERS
    with c.step("Active Directory with the default filters: start", needed=True):
        directory = stack.enter_context(ActiveDirectory(c.work))
        site = Site(c, stack, directory, {name: value for name, value in directory.variables().items() if not name.endswith("FILTER")})
        site.link(writers, readers)
    with c.step("Active Directory: logins with nested groups"):
        site.check_logins({"bob": "write", "carol": "write", "JSmith": "read", "jürgen": "read"})
    with c.step("Active Directory: disabled and enabled"):
        session, key = site.credentials(users["bob"])
        directory.disable(users["bob"])
        site.expect("none", session, key)
        equal(site.assume_role("bob", users["bob"].password)["Code"], "AccessDenied")
        directory.enable(users["bob"])
        site.expect("write", key)
        site.expect("none", session)
    with c.step("Active Directory: a nested group moves"):
        both, team = site.credentials(users["carol"]), f"CN=Platform Team,{active_directory.GROUPS}"
        directory.add_member(readers, team)
        directory.remove_member(f"CN=Engineering,{active_directory.GROUPS}", team)
        site.expect("read", *both)
    with c.step("Active Directory: the login name changes"):
        directory.modify(users["carol"].dn, "replace", "sAMAccountName", "caroline")
        directory.add_member(writers, team)
        site.expect("write", *both)
    with c.step("Active Directory: recreated under the same name"):
        both = site.credentials(users["JSmith"])
        directory.recreate(users["JSmith"])
        directory.add_member(writers, users["JSmith"].dn)
        site.expect("write", site.log_in(users["JSmith"]))
        site.expect("none", *both)
    with c.step("Active Directory: an outage stops only logins"):
        site.check_outage(users["bob"])
        site.check_logs()


def job(c: Context) -> None:
    c.environment["FLARE_ADMIN_TOKEN"] = os.urandom(16).hex()
    for scenario in (with_openldap, with_active_directory):
        with contextlib.ExitStack() as stack:
            scenario(c, stack)
