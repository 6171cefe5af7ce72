"""Uses temporary credentials with boto3. Runs as a separate process, and prints its steps for the driver."""

import filecmp
import os
from collections.abc import Callable
from typing import Any

import boto3
import urllib3
from botocore.config import Config
from botocore.exceptions import ClientError

from session_policies import CATALOGS
from steps import Failure, Steps, equal, line, true

BUCKET, ENDPOINT = os.environ["COMPAT_BUCKET"], os.environ["FLARE_ENDPOINT"]
BIG, WORK = os.environ["COMPAT_BIG"], os.environ["COMPAT_WORK"]
ROLE = {"RoleArn": "arn:aws:iam::000000000000:role/catalog", "RoleSessionName": "compat"}
# The catalogs send these parameters if they are configured.
CATALOG_OPTIONS = {"ExternalId": "warehouse", "Tags": [{"Key": "table", "Value": "orders"}], "TransitiveTagKeys": ["table"]}
HTTP = urllib3.PoolManager()


def connect(service: str, response: dict[str, Any], **config: str) -> Any:
    """Returns a client with the credentials from an STS response."""
    credentials = response["Credentials"]
    return boto3.client(
        service,
        endpoint_url=ENDPOINT,
        aws_access_key_id=credentials["AccessKeyId"],
        aws_secret_access_key=credentials["SecretAccessKey"],
        aws_session_token=credentials["SessionToken"],
        config=Config(**config),
    )


def expect_error(code: str, call: Callable[..., object], **arguments: object) -> None:
    try:
        call(**arguments)
    except ClientError as e:
        equal(e.response["Error"]["Code"], code, "error code")
    else:
        raise Failure(f"the call succeeded instead of failing with {code}")


def use_table(s3: Any, table: str) -> None:
    s3.upload_file(BIG, BUCKET, f"{table}/big")
    s3.download_file(BUCKET, f"{table}/big", f"{WORK}/back")
    true(filecmp.cmp(BIG, f"{WORK}/back", shallow=False), "the downloaded file differs")
    equal([entry["Key"] for entry in s3.list_objects_v2(Bucket=BUCKET, Prefix=f"{table}/")["Contents"]], [f"{table}/big"], "keys")
    s3.get_bucket_location(Bucket=BUCKET)
    equal(s3.delete_objects(Bucket=BUCKET, Delete={"Objects": [{"Key": f"{table}/big"}]}).get("Errors"), None, "errors")
    expect_error("AccessDenied", s3.get_object, Bucket=BUCKET, Key="private")
    expect_error("AccessDenied", s3.put_object, Bucket=BUCKET, Key=f"{table.replace('*', 'x')}x/a", Body=b"")
    expect_error("AccessDenied", s3.copy_object, Bucket=BUCKET, Key=f"{table}/copy", CopySource=f"{BUCKET}/private")
    expect_error("AccessDenied", s3.list_objects_v2, Bucket=BUCKET)


def use_presigned(s3: Any) -> None:
    form = s3.generate_presigned_post(BUCKET, "posted")
    posted = HTTP.request("POST", form["url"], fields={**form["fields"], "file": ("a.txt", b"from a form")})
    equal((posted.status, posted.data), (204, b""), "POST")
    url = s3.generate_presigned_url("get_object", {"Bucket": BUCKET, "Key": "posted"})
    equal(HTTP.request("GET", url).data, b"from a form", "GET")


def main() -> None:
    step = Steps(line)
    sts = boto3.client("sts", endpoint_url=ENDPOINT)
    with step("GetCallerIdentity and GetSessionToken", needed=True):
        equal(sts.get_caller_identity()["Arn"], f"arn:aws:iam::000000000000:user/{os.environ['COMPAT_USER']}", "ARN")
        session = sts.get_session_token()
        connect("s3", session).put_object(Bucket=BUCKET, Key="private", Body=b"text")
    for catalog, policy in CATALOGS.items():
        with step(f"AssumeRole with the session policy of {catalog}"):
            table = "warehouse/or*ders"
            s3 = connect("s3", sts.assume_role(**ROLE, **CATALOG_OPTIONS, Policy=policy(BUCKET, table), DurationSeconds=900))
            use_table(s3, table)
            expect_error("AccessDenied", s3.put_object, Bucket=BUCKET, Key="warehouse/orxders/a", Body=b"")
    for version in ("s3v4", "s3"):
        with step(f"presigned URL and form with the signature {version}"):
            use_presigned(connect("s3", session, signature_version=version))
    with step("error codes"):
        expect_error("AccessDenied", connect("sts", session).get_session_token)
        expect_error("MalformedPolicyDocument", sts.assume_role, **ROLE, Policy="{")
        expect_error("ValidationError", sts.assume_role, **ROLE, PolicyArns=[{"arn": "arn:aws:iam::aws:policy/ReadOnly"}])
        session["Credentials"]["SessionToken"] += "A"
        expect_error("InvalidToken", connect("s3", session).list_buckets)
    print("done", flush=True)


main()
