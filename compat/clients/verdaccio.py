"""Verdaccio, a registry for npm, with its packages in a bucket."""

import json
import os

import install as packages
from server import free_ports
from steps import equal

NAME = "verdaccio"
# It takes no packages above 10 MB, as they are in base 64, if not told otherwise.
DATA = 6 << 20
CONFIGURATION = """
store:
  aws-s3-storage:
    endpoint: {endpoint}
    region: {region}
    bucket: {bucket}
    s3ForcePathStyle: true
    accessKeyId: {access_key}
    secretAccessKey: {secret_key}
auth:
  htpasswd: {{ file: ./htpasswd }}
packages:
  "**": {{ access: $all, publish: $authenticated, unpublish: $authenticated }}
log: {{ type: stdout, level: warn }}
"""


def install():
    # The S3 plugin stays at version 10, because version 12 needs Verdaccio 7.
    return packages.npm("verdaccio")


def job(c):
    c.make_bucket()
    with open(c.path("config.yaml"), "w") as f:
        f.write(CONFIGURATION.format(**vars(c)))
    port = free_ports(1)
    url = f"http://127.0.0.1:{port}/"
    program = os.path.join(c.installed, "node_modules", "verdaccio", "bin", "verdaccio")
    with c.running("node", program, "--config", c.path("config.yaml"), "--listen", f"127.0.0.1:{port}", url=url + "-/ping"):
        user = json.dumps({"name": "compat", "password": "compat-password"}).encode()
        json_type = {"Content-Type": "application/json"}
        token = json.loads(c.fetch(url + "-/user/org.couchdb.user:compat", "PUT", user, json_type, wanted=201))["token"]
        with open(c.path(".npmrc"), "w") as f:
            f.write(f"registry={url}\n//127.0.0.1:{port}/:_authToken={token}\n")
        publish_and_install(c)


def publish_and_install(c):
    def npm(directory, *arguments, **options):
        return c.run("npm", "--prefix", c.path(directory), "--userconfig", c.path(".npmrc"), "--no-audit", *arguments, **options).decode()

    def publish(version):
        with open(c.path("package", "package.json"), "w") as f:
            json.dump({"name": "compat-package", "version": version}, f)
        npm("package", "publish", c.path("package"))

    os.makedirs(c.path("package"))
    with open(c.path("package", "data"), "wb") as f:
        f.write(c.bytes_of_big(0, DATA))
    with c.step("publish two versions of a package", needed=True):
        publish("1.0.0")
        publish("1.1.0")
        equal(json.loads(npm("package", "view", "compat-package", "versions", "--json")), ["1.0.0", "1.1.0"], "versions")
    with c.step("install both and compare"):
        for version in ("1.0.0", "1.1.0"):
            os.makedirs(c.path(version))
            npm(version, "install", f"compat-package@{version}")
            c.same_file(c.path(version, "node_modules", "compat-package", "data"), c.path("package", "data"))
    with c.step("unpublish one, then all"):
        npm("package", "unpublish", "compat-package@1.0.0")
        found = json.loads(npm("package", "view", "compat-package", "versions", "--json"))
        # A single one is no list with every npm.
        equal([found] if isinstance(found, str) else found, ["1.1.0"], "versions")
        npm("package", "unpublish", "--force", "compat-package")
        npm("package", "view", "compat-package", fails=True)
