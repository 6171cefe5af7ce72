"""OpenLDAP on loopback, with plain LDAP, StartTLS and LDAPS:

    with OpenLdap(work) as directory:
        flare = Server(work, variables=directory.variables("starttls"))

To use it by hand: PYTHONPATH=compat python3 -m ldap.openldap
"""

import contextlib
import zlib
from typing import override

import install
from ldap.directory import ADMIN_PASSWORD, LOOKUP_PASSWORD, Directory, User, serve
from server import free_ports

SUFFIX = "dc=example,dc=org"
PEOPLE = f"ou=people,{SUFFIX}"
CONTRACTORS = f"ou=External Staff,{PEOPLE}"
# Outside the base of the user search.
FORMER = f"ou=former,{SUFFIX}"
GROUPS = f"ou=groups,{SUFFIX}"
LOOKUP_DN = f"cn=lookup,{SUFFIX}"

USERS = {
    user.name: user
    for user in (
        User("alice", f"uid=alice,{PEOPLE}", "alice-secret"),
        User("bob", f"uid=bob,{PEOPLE}", "bob-secret"),
        User("carol", f"uid=carol,{PEOPLE}", " spaces at both ends "),
        User("dave", f"uid=dave,{CONTRACTORS}", "a&b=c+d%20e"),
        User("erin", f"uid=erin,{PEOPLE}", "erin-secret"),
        User("jsmith", rf"cn=Smith\, John,{PEOPLE}", "jsmith-secret"),
        User("MixedCase", f"uid=MixedCase,{PEOPLE}", "mixed-secret"),
        User("jürgen", f"cn=Jürgen Müller,{PEOPLE}", "pässwört-€"),
        User("pat", f"cn=Pat Lee (Sales),{CONTRACTORS}", "pat-secret"),
        User("nogroup", f"uid=nogroup,{PEOPLE}", "nogroup-secret"),
    )
}
# These list their members by DN. OpenLDAP refuses to remove the last member of such a group.
GROUPS_OF_NAMES = {
    f"cn=admins,{GROUPS}": ("alice", "MixedCase"),
    f"cn=writers,{GROUPS}": ("bob", "carol", "jsmith"),
    f"cn=readers,{GROUPS}": ("bob", "dave", "pat"),
    rf"cn=Sales\, Europe,{GROUPS}": ("jsmith", "pat"),
    f"cn=Büro Zürich,{GROUPS}": ("jürgen", "carol"),
}
# These list their members by login name.
POSIX_GROUPS = {f"cn=developers,{GROUPS}": ("bob", "erin", "MixedCase")}


class OpenLdap(Directory):
    """Like Microsoft's Active Directory, this server treats a login with an empty password as a successful anonymous one."""

    NAME = "openldap"
    USERS = USERS

    def __init__(self, work: str, *, suffix: str = SUFFIX, ldif: str | None = None, certified_name: str = "localhost") -> None:
        """Another suffix needs an ldif, which must begin with the entry of the suffix."""
        super().__init__(work, ldif, certified_name)
        self.suffix = suffix
        self.admin_dn = f"cn=test-administrator,{suffix}"
        self.port = free_ports(2)
        self.tls_port = self.port + 1
        # Larger search results are truncated, except for the administrator. A change takes effect at the next start.
        self.size_limit = 500

    @staticmethod
    @override
    def install() -> None:
        install.apt_libraries("ldap-utils", "openssl")
        install.apt_server("slapd", "slapd")

    def add_user(self, user: User) -> None:
        """The user is in no group of names. The server adds the attribute in the DN, if it is missing here."""
        number = str(10_000 + zlib.crc32(user.name.encode()) % 50_000)
        account = {"uid": user.name, "uidNumber": number, "gidNumber": number, "homeDirectory": f"/home/{number}"}
        person = {"cn": user.name, "sn": user.name, "mail": f"{number}@example.org", "userPassword": user.password}
        self.add(user.dn, {"objectClass": ("inetOrgPerson", "posixAccount"), **account, **person})

    @override
    def _prepare(self, cleanup: contextlib.ExitStack) -> None:
        (self.directory / "data").mkdir()

    @override
    def _command(self) -> list[str]:
        settings = self.directory / "slapd.conf"
        lines = [
            *(f"include /etc/ldap/schema/{name}.schema" for name in ("core", "cosine", "inetorgperson", "nis")),
            "modulepath /usr/lib/ldap",
            *(f"moduleload {name}" for name in ("back_mdb", "memberof", "refint")),
            f'TLSCertificateFile "{self.certificate}"',
            f'TLSCertificateKeyFile "{self.key}"',
            "allow bind_anon_dn",
            f"sizelimit {self.size_limit}",
            "database mdb",
            f'directory "{self.directory / "data"}"',
            f'suffix "{self.suffix}"',
            f'rootdn "{self.admin_dn}"',
            f"rootpw {ADMIN_PASSWORD}",
            "access to attrs=userPassword by anonymous auth",
            "access to * by users read",
            "overlay memberof",
            "overlay refint",
            "refint_attributes member",
        ]
        settings.write_text("".join(f"{line}\n" for line in lines))
        listeners = f"ldap://127.0.0.1:{self.port} ldaps://127.0.0.1:{self.tls_port}"
        # The debug level keeps the server in the foreground, and logs each operation.
        return ["/usr/sbin/slapd", "-f", str(settings), "-h", listeners, "-d", "stats"]

    @override
    def _populate(self) -> None:
        self.add(SUFFIX, {"objectClass": ("dcObject", "organization"), "o": "Example"})
        for unit in (PEOPLE, CONTRACTORS, FORMER, GROUPS):
            self.add(unit, {"objectClass": "organizationalUnit"})
        self.add(LOOKUP_DN, {"objectClass": ("organizationalRole", "simpleSecurityObject"), "userPassword": LOOKUP_PASSWORD})
        for user in USERS.values():
            self.add_user(user)
        for dn, names in GROUPS_OF_NAMES.items():
            self.add(dn, {"objectClass": "groupOfNames", "member": [USERS[name].dn for name in names]})
        for number, (dn, names) in enumerate(POSIX_GROUPS.items(), 5000):
            self.add(dn, {"objectClass": "posixGroup", "gidNumber": str(number), "memberUid": names})

    @override
    def _search_settings(self) -> dict[str, str]:
        return {
            "LOOKUP_BIND_DN": LOOKUP_DN,
            "LOOKUP_BIND_PASSWORD": LOOKUP_PASSWORD,
            "USER_DN_SEARCH_BASE_DN": PEOPLE,
            "USER_DN_SEARCH_FILTER": "(&(objectClass=inetOrgPerson)(uid=%s))",
            "GROUP_SEARCH_BASE_DN": GROUPS,
            "GROUP_SEARCH_FILTER": "(|(&(objectClass=groupOfNames)(member=%d))(&(objectClass=posixGroup)(memberUid=%s)))",
        }


if __name__ == "__main__":
    serve(OpenLdap)
