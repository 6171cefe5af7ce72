"""Fixed sequences: the steps of setup scripts, and the requests that applications for MinIO depend on."""

import http.server
import threading
import time
from datetime import datetime
from pathlib import Path

import boto3
from botocore.config import Config

from clients.import_users import statement
from differential.comparison import Comparison, policy
from differential.store import ANONYMOUS, Request, Result

CORS = ("access-control-allow-origin", "access-control-allow-credentials")


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.send_response(200)
        self.end_headers()


def probe(both: Comparison, caller: str) -> None:
    for name, method, target in (("PutObject", "PUT", "/app/a"), ("GetObject", "GET", "/app/a"), ("ListObjects", "GET", "/app")):
        both.send(Request(name, method, target, caller=caller))
    both.send(Request("ListBuckets", "GET", "/", caller=caller, compared=("Name",)))


def set_up_buckets(both: Comparison) -> None:
    both.send(Request("ListBuckets", "GET", "/", compared=("Name",)))
    Path("file").write_text("content")
    for command in (
        "mb --region=eu-west-1 s/app",
        "mb s/app",
        "mb --ignore-existing s/app",
        "cp file s/app/a",
        "cp file s/from-mkdir/a",
        "mb --with-lock s/locked",
        "retention set --default governance 1d s/locked",
        "mb s/spark",
        "version enable s/spark",
        "version suspend s/spark",
        "ilm rule add --expire-days 7 s/spark",
        "tag set s/spark team=data",
        "quota set s/spark --size 1GiB",
        "mb v2/legacy",
        "cp file 'v2/legacy/dir/a b+ü'",
        "cat 'v2/legacy/dir/a b+ü'",
        "ls -r v2/legacy",
        "rm -r --force v2/legacy",
        "cp file s/legacy/b",
        "rb s/legacy",
        "rb --force s/legacy",
        "rb --force s/legacy",
    ):
        both.mc(command)
    both.mc("version enable s/spark")
    both.mc("version enable s/spark --excluded-prefixes */_temporary")
    for access in ("download", "upload", "public", "none"):
        both.mc(f"anonymous set {access} s/app")
        both.mc("anonymous get s/app", r"is `\w+`")
        probe(both, ANONYMOUS)
    for bucket in ("app", "from-mkdir", "spark"):
        both.compare_state(bucket)


def set_up_users(both: Comparison) -> None:
    both.mc("admin policy list s", r"\S+")
    both.mc("admin user add s app app-secret")
    both.mc("admin policy attach s admin --user app")
    both.create_policy("admin", statement("Allow", "GetObject", "app/*"))
    for name in ("readonly", "writeonly", "readwrite", "diagnostics", "consoleAdmin", "admin"):
        both.mc(f"admin policy attach s {name} --user app")
        both.mc("admin user info s app", "PolicyName.*")
        probe(both, "app")
        both.mc(f"admin policy detach s {name} --user app")
    both.mc("admin policy attach s readonly --user app")
    both.create_policy("readonly", statement("Allow", "ListBucket", "app"))
    both.mc("admin policy info s readonly", r"s3:\w+")
    for command in ("group add s team app", "policy attach s readwrite --group team", "group disable s team", "group enable s team"):
        both.mc(f"admin {command}")
        both.mc("admin group info s team", "(?:Status|Policy).*")
        probe(both, "app")
    both.mc("admin policy list s", r"\S+")
    for seconds in (3600, 86400, 604800):
        ends = [datetime.fromisoformat(store.assume_role("app", "session", f"DurationSeconds={seconds}")) for store in both.stores]
        minio, flare = (Result(200, detail=str(round((end.timestamp() - time.time()) / 600))) for end in ends)
        both.compare("AssumeRole", minio, flare, f"{seconds} s")
    probe(both, "session")


def set_up_notifications(both: Comparison) -> None:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as receiver:
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        both.mc(f"admin config set s notify_webhook:hook endpoint=http://127.0.0.1:{receiver.server_port}/ auth_token='Bearer a'")
        both.mc("admin config set s scanner speed=slow")
        both.mc("admin config set s api requests_max=1000")
        both.mc("admin config set s site name=test")
        both.mc("admin service restart s --wait --json")
        both.mc("ready s")
        both.mc("admin service unfreeze s")
        both.mc("admin info --json s", 'arn:minio:sqs[^"]*')
        both.mc("event add s/spark arn:minio:sqs::hook:webhook --event put")
        both.mc("event list s/spark", r"arn:\S+")
        receiver.shutdown()


def form(key: str) -> Request:
    client = boto3.client("s3", config=Config(signature_version="s3v4"))
    fields = client.generate_presigned_post("app", key)["fields"]
    parts = [*((f'name="{name}"', value) for name, value in fields.items()), ('name="file"; filename="upload"', "content")]
    body = "".join(f"--b\r\nContent-Disposition: form-data; {name}\r\n\r\n{value}\r\n" for name, value in parts) + "--b--\r\n"
    return Request("PostObject", "POST", "/app", body.encode(), {"Content-Type": "multipart/form-data; boundary=b"}, ANONYMOUS)


def send_application_requests(both: Comparison) -> None:
    for origin in ("http://localhost:3000", "https://app.example.com", "https://example.org"):
        for target in ("/", "/app/a", "/missing/a"):
            headers = {"Origin": origin, "Access-Control-Request-Method": "PUT", "Access-Control-Request-Headers": "content-type"}
            both.send(Request("Preflight", "OPTIONS", target, headers=headers, caller=ANONYMOUS, compared=CORS))
            both.send(Request("CorsGet", "GET", target, headers={"Origin": origin}, compared=CORS))
    both.send(Request("GetObject", "GET", "/app/a", signature="v4-without-hash", compared=("body",)))
    both.send(Request("PutWithoutHash", "PUT", "/app/a", b"unverified", signature="v4-without-hash"))
    both.send(Request("PutObject", "PUT", "/app/a?response-content-type=text%2Fplain", b"x", signature="v4-url"))
    both.send(Request("CreateBucket", "PUT", "/with-acl", headers={"x-amz-acl": "public-read"}))
    both.send(Request("ListObjects", "GET", "/with-acl", caller=ANONYMOUS))
    both.send(Request("Metrics", "GET", "/minio/v2/metrics/cluster", caller=ANONYMOUS))
    both.send(Request("PutBucketPolicy", "PUT", "/app?policy", policy(statement("Allow", "GetObject", "app/*", Principal="*")).encode()))
    for target in ("/app/missing", "/app/a?response-content-disposition=attachment"):
        both.send(Request("GetObject", "GET", target, caller=ANONYMOUS, compared=("content-disposition",)))
    both.send(Request("PutBucketPolicy", "PUT", "/app?policy", policy().encode()))
    both.send(Request("GetEmptyPolicy", "GET", "/app?policy"))
    probe(both, ANONYMOUS)
    for key in ("/f.png", "f.unknown"):
        both.send(form(key))
        both.send(Request("HeadObject", "HEAD", f"/app/{key}", compared=("content-type",)))
    for key in ("//x//y", "/folder/"):
        both.send(Request("PutObject", "PUT", f"/app/{key}"))
    both.compare_state("app")
    both.send(Request("DeleteObject", "DELETE", "/locked/missing"))
    both.send(Request("ListAfterNeedlessDelete", "GET", "/locked?versions", compared=("Key",)))
    both.send(Request("PutObject", "PUT", "/spark/folder/a", b"x"))
    both.send(Request("DeleteObject", "DELETE", "/spark/folder/a"))
    both.send(Request("ListDeletedFolder", "GET", "/spark?list-type=2&delimiter=%2F", compared=("CommonPrefixes",)))
    for key in ("x//y", "x/../y"):
        both.send(Request("PutUnusualKey", "PUT", f"/with-acl/{key}"))
