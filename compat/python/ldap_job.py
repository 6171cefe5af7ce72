"""Sends the same requests with each of several credentials, using minio-py. ldap/from_minio.py compares the results.

The standard input is a JSON object with the endpoint, the root credentials, the prefixes to try, and the callers. A caller has
either keys or a login. The output lists the requests that each caller may make, or null if the login was rejected.
"""

import io
import json
import sys
from collections.abc import Callable

from minio import Minio, S3Error
from minio.credentials import LdapIdentityProvider

BUCKET = "data"
DENIALS = ("AccessDenied", "InvalidAccessKeyId", "ExpiredToken")


def connect(endpoint: str, access_key: str, secret_key: str, token: str | None = None) -> Minio:
    return Minio(endpoint.removeprefix("http://"), access_key, secret_key, token, secure=False, region="us-east-1")


def log_in(endpoint: str, name: str, password: str) -> Minio | None:
    try:
        session = LdapIdentityProvider(endpoint, name, password).retrieve()
    except ValueError as e:
        if "status code 4" not in str(e):
            raise
        return None
    return connect(endpoint, session.access_key, session.secret_key, session.session_token)


def is_allowed(request: Callable[[], object]) -> bool:
    try:
        request()
    except S3Error as e:
        if e.code not in DENIALS:
            raise
        return False
    return True


def try_requests(client: Minio, prefixes: list[str]) -> list[str]:
    requests: dict[str, Callable[[str], object]] = {
        "get": lambda prefix: client.get_object(BUCKET, f"{prefix}/old").read(),
        "list": lambda prefix: list(client.list_objects(BUCKET, f"{prefix}/")),
        "put": lambda prefix: client.put_object(BUCKET, f"{prefix}/new", io.BytesIO(b"new"), 3),
        "delete": lambda prefix: client.remove_object(BUCKET, f"{prefix}/new"),
    }
    return [f"{name} {prefix}" for prefix in prefixes for name, request in requests.items() if is_allowed(lambda: request(prefix))]


def main() -> None:
    task = json.load(sys.stdin)
    endpoint, prefixes = task["endpoint"], task["prefixes"]
    root = connect(endpoint, *task["root"])
    if not root.bucket_exists(BUCKET):
        root.make_bucket(BUCKET)
        for prefix in prefixes:
            root.put_object(BUCKET, f"{prefix}/old", io.BytesIO(b"old"), 3)
    results = {}
    for label, caller in task["callers"].items():
        client = log_in(endpoint, *caller["login"]) if "login" in caller else connect(endpoint, *caller["keys"])
        results[label] = client and try_requests(client, prefixes)
    json.dump(results, sys.stdout)


if __name__ == "__main__":
    main()
