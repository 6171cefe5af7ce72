"""Samba as an Active Directory domain controller, with StartTLS and LDAPS. It refuses passwords without TLS. Needs root.

Its ports are fixed, so the calling thread moves into a new network namespace until it leaves the context. The processes and threads
that it starts there reach each other on loopback, and nothing else. Build Flare and install all clients first.

    with ActiveDirectory(work) as directory:
        flare = Server(work, variables=directory.variables())

To use it by hand: PYTHONPATH=compat python3 -m ldap.active_directory
"""

import contextlib
import os
from collections.abc import Iterator
from typing import override

import install
from ldap.directory import ADMIN_PASSWORD, LOOKUP_PASSWORD, Directory, User, run, serve
from steps import Skip

REALM = "corp.example.org"
SUFFIX = "DC=corp,DC=example,DC=org"
STAFF = f"OU=Staff,{SUFFIX}"
GROUPS = f"OU=Groups,{SUFFIX}"
LOOKUP = User("lookup", f"CN=lookup,CN=Users,{SUFFIX}", LOOKUP_PASSWORD)

USERS = {
    user.name: user
    for user in (
        User("alice", f"CN=Alice Adams,{STAFF}", "First-secret-1"),
        User("bob", f"CN=Bob Brown,{STAFF}", "Second-secret-2"),
        User("carol", f"CN=Carol Clark,{STAFF}", "Third-secret-3"),
        User("JSmith", rf"CN=Smith\, John,{STAFF}", "Fourth-secret-4"),
        User("jürgen", f"CN=Jürgen Müller,{STAFF}", "Pässwört-€-5"),
        User("nogroup", f"CN=No Group,{STAFF}", "Sixth-secret-6"),
    )
}
# Each group follows the groups that it contains. Carol is a writer only through two levels of nesting.
MEMBERS = {
    "Storage Admins": (USERS["alice"].dn,),
    "Platform Team": (USERS["carol"].dn,),
    "Engineering": (USERS["bob"].dn, f"CN=Platform Team,{GROUPS}"),
    "Storage Writers": (f"CN=Engineering,{GROUPS}",),
    "Storage Readers": (USERS["JSmith"].dn, USERS["jürgen"].dn),
}

# Flags of the attribute userAccountControl.
DISABLED = 0x2
NORMAL_ACCOUNT = 0x200
# The matching rule that follows nested groups.
IN_CHAIN = "1.2.840.113556.1.4.1941"


class ActiveDirectory(Directory):
    NAME = "samba"
    USERS = USERS

    def __init__(self, work: str, *, realm: str = REALM, ldif: str | None = None, certified_name: str = "localhost") -> None:
        """Another realm needs an ldif, which is added to the standard entries of a domain."""
        super().__init__(work, ldif, certified_name)
        self.realm = realm
        self.suffix = ",".join(f"DC={label}" for label in realm.split("."))
        self.admin_dn = f"CN=Administrator,CN=Users,{self.suffix}"
        self.port = 389
        self.tls_port = 636
        self._settings = self.directory / "smb.conf"

    @staticmethod
    @override
    def install() -> None:
        if os.geteuid() != 0:
            raise Skip("Samba needs root")
        install.apt_server("samba", "smbd", "nmbd", "samba-ad-dc")
        install.apt_server("winbind", "winbind")
        install.apt_libraries("samba-ad-dc", "samba-ad-provision", "ldap-utils", "openssl", "iproute2")

    def add_user(self, user: User) -> None:
        names = {"sAMAccountName": user.name, "userPrincipalName": f"{user.name}@{self.realm}"}
        password = f'"{user.password}"'.encode("utf-16-le")
        self.add(user.dn, {"objectClass": "user", **names, "unicodePwd": password, "userAccountControl": str(NORMAL_ACCOUNT)})

    def disable(self, user: User) -> None:
        self.modify(user.dn, "replace", "userAccountControl", str(NORMAL_ACCOUNT | DISABLED))

    def enable(self, user: User) -> None:
        self.modify(user.dn, "replace", "userAccountControl", str(NORMAL_ACCOUNT))

    def recreate(self, user: User) -> None:
        """The new entry has the same name, DN and password, but another objectGUID and no groups."""
        self.delete(user.dn)
        self.add_user(user)

    @override
    def _prepare(self, cleanup: contextlib.ExitStack) -> None:
        cleanup.enter_context(_private_network())
        domain = self.realm.split(".")[0].upper()
        directories = ("private dir", "state directory", "cache directory", "lock directory", "pid directory", "ncalrpc dir", "binddns dir")
        settings = {
            "server role": "active directory domain controller",
            "realm": self.realm.upper(),
            "workgroup": domain,
            "netbios name": "DC1",
            "server services": "ldap",
            "interfaces": "127.0.0.1",
            "bind interfaces only": "yes",
            "tls cafile": self.ca_file,
            "tls certfile": self.certificate,
            "tls keyfile": self.key,
            "log file": self.directory / "samba.log",
            # Keeps the ACLs of the shares in a database, because the file system may not support them.
            "vfs objects": "dfs_samba4 acl_xattr xattr_tdb",
            **{name: self.directory / name.split()[0] for name in directories},
        }
        # Without this file, the provisioning would begin with the settings of the system.
        self._settings.touch()
        run(
            *("samba-tool", "domain", "provision", f"--configfile={self._settings}", "--dns-backend=NONE", "--host-name=dc1"),
            *(f"--realm={self.realm}", f"--domain={domain}", f"--adminpass={ADMIN_PASSWORD}"),
            *(f"--option={name}={value}" for name, value in settings.items()),
        )

    @override
    def _command(self) -> list[str]:
        return ["/usr/sbin/samba", f"--configfile={self._settings}", "--foreground", "--debug-stdout", "--no-process-group", "-M", "single"]

    @override
    def _populate(self) -> None:
        for unit in (STAFF, GROUPS):
            self.add(unit, {"objectClass": "organizationalUnit"})
        for user in (LOOKUP, *USERS.values()):
            self.add_user(user)
        for name, members in MEMBERS.items():
            self.add(f"CN={name},{GROUPS}", {"objectClass": "group", "sAMAccountName": name, "member": members})

    @override
    def _search_settings(self) -> dict[str, str]:
        # A search from the root of the domain also returns a referral.
        return {
            "LOOKUP_BIND_DN": LOOKUP.dn,
            "LOOKUP_BIND_PASSWORD": LOOKUP.password,
            "USER_DN_SEARCH_BASE_DN": SUFFIX,
            "USER_DN_SEARCH_FILTER": "(&(objectCategory=person)(sAMAccountName=%s))",
            "GROUP_SEARCH_BASE_DN": GROUPS,
            "GROUP_SEARCH_FILTER": f"(&(objectClass=group)(member:{IN_CHAIN}:=%d))",
        }


@contextlib.contextmanager
def _private_network() -> Iterator[None]:
    with open("/proc/thread-self/ns/net", "rb") as original:
        os.unshare(os.CLONE_NEWNET)
        try:
            run("ip", "link", "set", "lo", "up")
            yield
        finally:
            os.setns(original, os.CLONE_NEWNET)


if __name__ == "__main__":
    serve(ActiveDirectory, f"Run Flare and its clients in the server's network: nsenter --net=/proc/{os.getpid()}/ns/net COMMAND")
