"""A static website in Chromium, published as docs/websites.md describes: index pages, an error page and redirects."""

import json
import os
import re
from urllib.parse import quote, urlsplit

import install as packages
from context import Context
from server import HOME, Server
from steps import equal, true

NAME = "chromium"
DOMAIN = "web.localhost"
# The script and the style sheet are separate objects, so the report also shows that they loaded with the right types.
PAGE = """<!DOCTYPE html>
<meta charset="utf-8"><link rel="stylesheet" href="/site.css"><h1>{}</h1><script type="module" src="/report.js"></script>
"""
REPORT = """
const heading = document.querySelector('h1');
const status = performance.getEntriesByType('navigation')[0].responseStatus;
document.body.textContent = 'REPORT' + JSON.stringify([status, location.href, heading.textContent, getComputedStyle(heading).color]);
"""
PAGES = {
    "index.html": "Home",
    "404.html": "Not here",
    "docs/index.html": "Docs",
    "docs/größe 1.html": "Größe",
    "drafts/index.html": "Confidential",
}
WEBSITE = {
    "IndexDocument": {"Suffix": "index.html"},
    "ErrorDocument": {"Key": "404.html"},
    "RoutingRules": [
        {"Condition": {"KeyPrefixEquals": "manual/"}, "Redirect": {"ReplaceKeyPrefixWith": "docs/"}},
        {"Condition": {"KeyPrefixEquals": "app/", "HttpErrorCodeReturnedEquals": "404"}, "Redirect": {"ReplaceKeyPrefixWith": "#!/"}},
    ],
}
# The name of a step, the path that is opened, and the status, path and heading that the browser ends with.
VISITS = [
    ("the index page, with its script and style sheet", "/", 200, "/", "Home"),
    ("a directory without its slash", "/docs?tab=2", 200, "/docs/?tab=2", "Docs"),
    ("the error page", "/missing/page.html", 404, "/missing/page.html", "Not here"),
    ("a page that the policy denies", "/drafts/", 403, "/drafts/", "Not here"),
    ("an object's redirect", "/about.html", 200, "/docs/", "Docs"),
    ("a routing rule for a prefix", "/manual/größe 1.html", 200, quote("/docs/größe 1.html"), "Größe"),
    ("a routing rule for an error", "/app/users/7", 200, "/#!/users/7", "Home"),
]


def install() -> None:
    packages.apt("chromium", "curl")


def job(c: Context) -> None:
    os.makedirs(c.path("server"))
    server = Server(c.path("server"), options=[f"-Dflare.s3.website-domain={DOMAIN}"])
    try:
        server.wait()
        c.server, c.endpoint = server, server.endpoint
        browse(c)
        with c.step("the server with websites returned no 5xx"):
            equal([response for response in server.answers() if response[1] >= 500], [], "operations and statuses")
    finally:
        server.stop()


def browse(c: Context) -> None:
    host = f"{c.bucket}.{DOMAIN}:{urlsplit(c.endpoint).port}"
    site = f"http://{host}"
    with c.step("upload the site and enable the website", needed=True):
        upload(c)
        set_bucket(c, c.bucket, "website", WEBSITE)
    with c.step("without a policy, the browser gets no page"):
        page = open_page(c, site)
        true("<h1>403 Forbidden</h1>" in page, f"not the built-in error page: {page[:300]}")
    with c.step("allow anonymous reads, except of drafts", needed=True):
        statements = [
            {"Effect": effect, "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{c.bucket}/{keys}"}
            for effect, keys in (("Allow", "*"), ("Deny", "drafts/*"))
        ]
        set_bucket(c, c.bucket, "policy", {"Version": "2012-10-17", "Statement": statements})
    for name, path, status, final_path, heading in VISITS:
        with c.step(name):
            expect_page(c, site + path, status, site + final_path, heading)
    with c.step("a bucket that redirects all requests"):
        c.make_bucket("former-name")
        set_bucket(c, "former-name", "website", {"RedirectAllRequestsTo": {"HostName": host}})
        expect_page(c, f"{site.replace(c.bucket, 'former-name')}/docs/", 200, f"{site}/docs/", "Docs")


def upload(c: Context) -> None:
    def put(key: str, content: str, header: str) -> None:
        c.signed("-X", "PUT", "-H", header, "--data-binary", content, f"{c.endpoint}/{c.bucket}/{quote(key)}")

    c.make_bucket()
    for key, heading in PAGES.items():
        put(key, PAGE.format(heading), "content-type: text/html")
    put("report.js", REPORT, "content-type: text/javascript")
    put("site.css", "h1 { color: rgb(1, 2, 3) }", "content-type: text/css")
    put("about.html", "", "x-amz-website-redirect-location: /docs/")


def set_bucket(c: Context, bucket: str, setting: str, document: object) -> None:
    with open(c.path("setting.json"), "w") as f:
        json.dump(document, f)
    c.run(os.path.join(HOME, "flare"), "bucket", "set", bucket, setting, c.path("setting.json"), env=c.server.environment)


def open_page(c: Context, url: str) -> str:
    """Returns the page's DOM after its scripts have run. The browser can reach only the websites' host names."""
    return c.run(
        "chromium",
        "--headless",
        # Chromium refuses to start as root with its sandbox.
        *(["--no-sandbox"] if os.geteuid() == 0 else []),
        "--disable-gpu",
        "--disable-quic",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--no-first-run",
        "--no-proxy-server",
        f"--host-resolver-rules=MAP *.{DOMAIN} 127.0.0.1, MAP * ~NOTFOUND",
        f"--user-data-dir={c.path('profile')}",
        "--dump-dom",
        url,
    ).decode()


def expect_page(c: Context, url: str, status: int, final_url: str, heading: str) -> None:
    page = open_page(c, url)
    reports = re.findall(r"REPORT(\[.*\])", page)
    true(reports, f"the page's script did not run: {page[:300]}")
    equal(json.loads(reports[0]), [status, final_url, heading, "rgb(1, 2, 3)"], "status, URL, heading and color")
