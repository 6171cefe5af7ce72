"""Objects under keys that only the client has (SSE-C): the AWS command line, version 2, and a server with a certificate."""

import json
import os

from clients import aws2
from server import Server
from steps import equal, true

NAME = "aws-sse-c"
install = aws2.install


def job(c):
    certificate, private = c.path("tls.crt"), c.path("tls.key")
    made = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=compat"]
    c.run(*made, "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", private, "-out", certificate)
    os.makedirs(c.path("server"))
    server = Server(c.path("server"), certificate, private)
    try:
        server.wait()
        transfers(c, server.endpoint, certificate)
    finally:
        server.stop()


def transfers(c, endpoint, certificate):
    url, small = f"s3://{c.bucket}", os.path.join(c.tree, "plain.txt")
    for name in ("one", "two"):
        with open(c.path(name), "wb") as f:
            f.write(name.encode().ljust(32, b"\xff"))

    def aws(*arguments, at=endpoint, **options):
        return c.run(c.installed, "--endpoint-url", at, "--ca-bundle", certificate, *arguments, **options).decode()

    def cp(source, target, *keys, **options):
        aws("s3", "cp", source, target, "--only-show-errors", *keys, **options)

    def key(name, of="--sse-c"):
        return [of, "AES256", f"{of}-key", f"fileb://{c.path(name)}"]

    def api(operation, *arguments, **options):
        address = ["--bucket", c.bucket, "--key", "big", "--output", "json"]
        return json.loads(aws("s3api", operation, *address, *arguments, **options) or "{}")

    with_key = ["--sse-customer-algorithm", "AES256", "--sse-customer-key", f"fileb://{c.path('one')}"]
    with c.step("upload, also in parts", needed=True):
        aws("s3", "mb", url)
        cp(small, f"{url}/small", *key("one"))
        cp(c.big, f"{url}/big", *key("one"))
        equal(api("head-object", *with_key)["SSECustomerAlgorithm"], "AES256", "encryption")
    with c.step("download and compare"):
        for name, wanted in (("small", small), ("big", c.big)):
            cp(f"{url}/{name}", c.path("back"), *key("one"))
            c.same_file(c.path("back"), wanted)
    with c.step("a range across parts"):
        api("get-object", *with_key, "--range", "bytes=8388000-8389000", c.path("range"))
        with open(c.path("range"), "rb") as f:
            equal(f.read(), c.bytes_of_big(8388000, 8389001), "range")
    with c.step("copy on the server, to another key, and compare"):
        for name, wanted in (("small", small), ("big", c.big)):
            cp(f"{url}/{name}", f"{url}/copies/{name}", *key("one", "--sse-c-copy-source"), *key("two"))
            cp(f"{url}/copies/{name}", c.path("back"), *key("two"))
            c.same_file(c.path("back"), wanted)
            cp(f"{url}/copies/{name}", c.path("back"), *key("one"), fails="403")
    with c.step("no object without its key"):
        api("get-object", c.path("none"), fails="(InvalidRequest)")
        cp(f"{url}/big", c.path("none"), fails="400")
        true(not os.path.exists(c.path("none")), "something was written")
    with c.step("over plain HTTP a key is refused"):
        c.make_bucket()
        cp(small, f"{url}/small", *key("one"), at=c.endpoint, fails="over HTTPS only")
