"""Compares root's rate of small GETs with that of a user who has many policies, with temporary credentials, and with a person from LDAP."""

from __future__ import annotations

import hashlib
import json
import os
import re
import statistics
import sys
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "compat"))

import bench_s3
from ldap import openldap
from ldap.directory import LOOKUP_PASSWORD

USER = ("catalog", "catalog-secret-key")
PERSON_KEY = ("person", "person-secret-key")
GROUPS = 10
POLICIES = 30
PATH = "/object/warehouse/orders/data"
TABLE = "arn:aws:s3:::object/warehouse/orders/*"
# The shape of the session policy that Polaris sends for one table.
STATEMENTS = [
    {"Action": ["s3:PutObject", "s3:DeleteObject"], "Resource": TABLE},
    {"Action": "s3:ListBucket", "Resource": "arn:aws:s3:::object", "Condition": {"StringLike": {"s3:prefix": "warehouse/orders/*"}}},
    {"Action": "s3:GetBucketLocation", "Resource": "arn:aws:s3:::object"},
    {"Action": ["s3:GetObject", "s3:GetObjectVersion"], "Resource": TABLE},
]
ADMIN_TOKEN = os.urandom(16).hex()


def put(server: Any, path: str, document: dict[str, Any] | None = None, method: str = "PUT") -> None:
    body = json.dumps(document).encode() if document else b""
    headers = {"Content-Type": "application/json", "Authorization": f"Bearer {ADMIN_TOKEN}"}
    request = urllib.request.Request(f"{server.admin}/admin/{path}", body, headers, method=method)
    urllib.request.urlopen(request, timeout=30).close()


def create_user(server: Any) -> None:
    """Creates a user with 30 policies in 10 groups. Each policy covers one prefix, and only the last allows the request."""
    put(server, f"users/{USER[0]}", {"accessKey": USER[0], "secretKey": USER[1]})
    for number in range(POLICIES):
        group, policy = f"team-{number * GROUPS // POLICIES}", f"policy-{number:02}"
        prefix = "warehouse" if number == POLICIES - 1 else f"project-{number}"
        statements = [
            {"Action": ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"], "Resource": f"arn:aws:s3:::object/{prefix}/*"},
            {"Action": "s3:ListBucket", "Resource": "arn:aws:s3:::object", "Condition": {"StringLike": {"s3:prefix": f"{prefix}/*"}}},
        ]
        put(server, f"policies/{policy}", allow(statements))
        if number % (POLICIES // GROUPS) == 0:
            put(server, f"groups/{group}")
            put(server, f"groups/{group}/members/{USER[0]}")
        put(server, f"groups/{group}/policies/{policy}")


def allow(statements: list[Any]) -> dict[str, Any]:
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement} for statement in statements]}


def assume_role(server: Any) -> dict[str, str]:
    form = urllib.parse.urlencode({"Action": "AssumeRole", "Policy": json.dumps(allow(STATEMENTS))}).encode()
    content_type = {"content-type": "application/x-www-form-urlencoded"}
    headers = bench_s3.signed("POST", server, "/", content_type, hashlib.sha256(form).hexdigest(), pair=USER, service="sts")
    return dict(re.findall(r"<(\w+)>([^<]+)<", bench_s3.ask(server, "POST", "/", form, headers)))


def log_in_person(server: Any, directory: openldap.OpenLdap) -> dict[str, str]:
    """Returns a session of a person who has 100 groups in the directory, of which 10 are linked to the user's groups."""
    person = openldap.USERS["nogroup"]
    for number in range(10 * GROUPS):
        dn = f"cn=team-{number},{openldap.GROUPS}"
        directory.add(dn, {"objectClass": "groupOfNames", "member": person.dn})
        if number < GROUPS:
            put(server, f"groups/team-{number}/ldap?dn={urllib.parse.quote(dn)}")
    fields = {"Action": "AssumeRoleWithLDAPIdentity", "LDAPUsername": person.name, "LDAPPassword": person.password}
    form = urllib.parse.urlencode(fields | {"Policy": json.dumps(allow(STATEMENTS))}).encode()
    response = bench_s3.ask(server, "POST", "/", form, {"content-type": "application/x-www-form-urlencoded"})
    put(server, f"users/{person.name}/keys", {"accessKey": PERSON_KEY[0], "secretKey": PERSON_KEY[1]}, "POST")
    return dict(re.findall(r"<(\w+)>([^<]+)<", response))


def signing_of(session: dict[str, str]) -> tuple[tuple[str, str], dict[str, str]]:
    return (session["AccessKeyId"], session["SecretAccessKey"]), {"x-amz-security-token": session["SessionToken"]}


def small_gets(work: str, table: Any, rounds: int, bench: Any, server: Any, directory: openldap.OpenLdap) -> None:
    """Alternates between the callers every second, and reports the median ratio of the rounds."""
    bench_s3.ask(server, "PUT", PATH, os.urandom(4096), bench_s3.signed("PUT", server, PATH, {}, "UNSIGNED-PAYLOAD"))
    create_user(server)

    def rate(pair: tuple[str, str], more: dict[str, str]) -> float:
        headers = bench_s3.signed("GET", server, PATH, more, "UNSIGNED-PAYLOAD", pair=pair)
        fields = ", ".join(f'["{name}"] = "{value}"' for name, value in headers.items())
        return float(bench.wrk(server, work, f'wrk.path = "{PATH}"\nwrk.headers = {{{fields}}}\n', 1))

    callers = {
        "a user's access key": (USER, {}),
        "temporary credentials": signing_of(assume_role(server)),
        "a session from LDAP": signing_of(log_in_person(server, directory)),
        "the access key of a person from LDAP": (PERSON_KEY, {}),
    }
    ratios: dict[str, list[float]] = {name: [] for name in callers}
    for _ in range(8 * rounds):
        root = rate((bench_s3.KEY, bench_s3.SECRET), {})
        for name, (pair, headers) in callers.items():
            ratios[name].append(rate(pair, headers) / root)
    for name, values in ratios.items():
        # The first half warms up the JIT compiler.
        table.fact(f"GET of 4 KiB with {name}, compared with root", f"{statistics.median(values[len(values) // 2 :]):.2f}", "≥ 0.9")


def bench(work: str, table: Any, rounds: int, bench: Any) -> None:
    credentials = {"FLARE_ROOT_ACCESS_KEY": bench_s3.KEY, "FLARE_ROOT_SECRET_KEY": bench_s3.SECRET, "FLARE_ADMIN_TOKEN": ADMIN_TOKEN}
    with openldap.OpenLdap(work) as directory:
        ldap = {
            "FLARE_LDAP_URL": f"ldaps://localhost:{directory.tls_port}",
            "FLARE_LDAP_CA_FILE": str(directory.ca_file),
            "FLARE_LDAP_BIND_DN": openldap.LOOKUP_DN,
            "FLARE_LDAP_BIND_PASSWORD": LOOKUP_PASSWORD,
            "FLARE_LDAP_USER_BASE": openldap.PEOPLE,
            "FLARE_LDAP_GROUP_BASE": openldap.GROUPS,
        }
        server = bench.start_flare(work, "sts", env=credentials | ldap)
        try:
            small_gets(work, table, rounds, bench, server, directory)
        finally:
            server.stop()
