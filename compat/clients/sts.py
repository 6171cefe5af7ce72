"""Temporary credentials with boto3, the AWS CLI, minio-java and pyiceberg. Each job requests them as a user, not as root."""

import json
import os
import types
import urllib.parse
from xml.etree import ElementTree

import install as packages
from clients import aws2
from context import Context
from server import HOME
from session_policies import CATALOGS
from steps import equal

ROLE = "arn:aws:iam::000000000000:role/any"


def flare(c: Context, *arguments: str) -> None:
    c.run(os.path.join(HOME, "flare"), *arguments, env=c.server.environment)


def create_user(c: Context) -> str:
    """Creates the job's bucket and a user with full access, and puts the user's credentials into the environment."""
    c.make_bucket()
    name, secret = c.bucket, "compat/user+secret=key"
    with open(c.path("secret"), "w") as f:
        f.write(secret)
    flare(c, "user", "add", name, "--policy", "readwrite", "--access-key", name, "--secret-key-file", c.path("secret"))
    c.environment.update(AWS_ACCESS_KEY_ID=name, AWS_SECRET_ACCESS_KEY=secret, COMPAT_USER=name)
    return name


def boto3_job(c: Context) -> None:
    create_user(c)
    c.relay_python(c.installed, "sts_boto3_job.py")


def use_aws_session(c: Context, catalog: str, policy: str) -> dict[str, str]:
    """Requests a session with the AWS CLI, uses it, and returns its environment variables."""
    with c.step(f"sts assume-role with the policy of {catalog}", needed=True):
        with open(c.path("policy.json"), "w") as f:
            f.write(policy)
        options = ["--role-arn", ROLE, "--role-session-name", "cli", "--policy", "file://policy.json"]
        credentials = json.loads(c.run(c.installed, "sts", "assume-role", *options))["Credentials"]
        session = {
            "AWS_ACCESS_KEY_ID": credentials["AccessKeyId"],
            "AWS_SECRET_ACCESS_KEY": credentials["SecretAccessKey"],
            "AWS_SESSION_TOKEN": credentials["SessionToken"],
        }
    with c.step(f"cp and presign within the policy of {catalog}"):
        target = f"s3://{c.bucket}/table/big"
        c.run(c.installed, "s3", "cp", c.big, target, env=session)
        link = c.run(c.installed, "s3", "presign", target, env=session).decode().strip()
        equal(c.fetch(link, headers={"Range": "bytes=100-199"}, wanted=206), c.bytes_of_big(100, 200), "range")
        c.run(c.installed, "s3", "ls", f"s3://{c.bucket}", env=session, fails="AccessDenied")
    return session


def aws_job(c: Context) -> None:
    user = create_user(c)
    c.environment["AWS_ENDPOINT_URL"] = c.endpoint
    table = f"s3://{c.bucket}/table"
    sessions = [use_aws_session(c, catalog, policy(c.bucket, "table")) for catalog, policy in CATALOGS.items()]
    with c.step("a profile with role_arn"):
        with open(c.path("config"), "w") as f:
            f.write(f"[profile temporary]\nrole_arn = arn:aws:iam::000000000000:role/{user}\ncredential_source = Environment\n")
        c.run(c.installed, "--profile", "temporary", "s3", "cp", f"{table}/big", c.path("back"), env={"AWS_CONFIG_FILE": c.path("config")})
        c.same_file(c.path("back"))
    with c.step("flare user end-sessions"):
        flare(c, "user", "end-sessions", user)
        for session in sessions:
            c.run(c.installed, "s3", "ls", f"{table}/", env=session, fails="InvalidToken")


def minio_job(c: Context) -> None:
    create_user(c)
    for catalog, policy in CATALOGS.items():
        c.environment.update(COMPAT_CATALOG=catalog, COMPAT_POLICY=policy(c.bucket, "table"))
        c.relay(["java", "-Xmx512m", "-cp", c.installed, "compat.MinioStsJob"])


def assume_role(c: Context, policy: str) -> dict[str, str | None]:
    """Calls AssumeRole with curl, in place of a catalog server."""
    user = f"{c.environment['AWS_ACCESS_KEY_ID']}:{c.environment['AWS_SECRET_ACCESS_KEY']}"
    form = urllib.parse.urlencode({"Action": "AssumeRole", "Version": "2011-06-15", "Policy": policy})
    response = c.run(
        "curl", "-sS", "--fail-with-body", "--aws-sigv4", f"aws:amz:{c.region}:sts", "--user", user, "-d", form, f"{c.endpoint}/"
    )
    return {field.tag.partition("}")[2]: field.text for field in ElementTree.fromstring(response).findall(".//{*}Credentials/*")}


def iceberg_job(c: Context) -> None:
    create_user(c)
    sessions = {name: assume_role(c, policy(c.bucket, f"{name}/orders")) for name, policy in CATALOGS.items()}
    # Without other credentials, pyiceberg can succeed only with those of the session.
    del c.environment["AWS_ACCESS_KEY_ID"], c.environment["AWS_SECRET_ACCESS_KEY"]
    c.environment["COMPAT_SESSIONS"] = json.dumps(sessions)
    c.relay_python(c.installed, "sts_iceberg_job.py")


JOBS = [
    types.SimpleNamespace(NAME="sts-boto3", install=lambda: packages.python("python"), job=boto3_job),
    types.SimpleNamespace(NAME="sts-aws", install=aws2.install, job=aws_job),
    types.SimpleNamespace(NAME="sts-minio-java", install=packages.java, job=minio_job),
    types.SimpleNamespace(NAME="sts-pyiceberg", install=lambda: packages.python("python", "pyiceberg"), job=iceberg_job),
]
