"""What a client's job is given, and what jobs do alike."""

import contextlib
import os
import re
import subprocess
import time
import urllib.error
import urllib.request

import tree
from server import ACCESS_KEY, REGION, SECRET_KEY
from steps import Failure, equal, true

LIMIT_SECONDS = 900
# A developer's own settings must not change what a client does here.
FOREIGN = ("AWS_", "RCLONE_", "RESTIC_", "S3_", "TF_", "PG", "REGISTRY_", "PYTHON")


def answers(url):
    try:
        with urllib.request.urlopen(url, timeout=5):
            return True
    except urllib.error.HTTPError:
        return True
    except OSError:
        return False


def check_answers(steps, before, after):
    """A server that failed inside, or had to ask for patience, shows here even where the client tried again."""
    new = {k: n - before.get(k, 0) for k, n in after.items() if n > before.get(k, 0)}
    missing = sorted(f"{operation} {n:.0f} times" for (operation, status), n in new.items() if status == 501)
    with steps("the server answered nothing with 5xx but 501" + (f" ({', '.join(missing)})" if missing else "")):
        bad = [f"{operation} {status}: {n:.0f}" for (operation, status), n in new.items() if status >= 500 and status != 501]
        if bad:
            raise AssertionError(", ".join(sorted(bad)))


class Context:
    def __init__(self, server, steps, work, installed, sizes, name):
        self.server, self.step, self.work, self.installed = server, steps, work, installed
        self.tree, self.big, self.short = sizes["tree"], sizes["big"], sizes["short"]
        self.endpoint = server.endpoint
        self.bucket = f"compat-{name}"
        inherited = {k: v for k, v in os.environ.items() if not k.startswith(FOREIGN)}
        self.environment = dict(
            inherited,
            LC_ALL="C.UTF-8",
            HOME=work,
            NO_PROXY="127.0.0.1",
            no_proxy="127.0.0.1",
            AWS_ACCESS_KEY_ID=ACCESS_KEY,
            AWS_SECRET_ACCESS_KEY=SECRET_KEY,
            AWS_DEFAULT_REGION=REGION,
            AWS_REGION=REGION,
            AWS_EC2_METADATA_DISABLED="true",
            FLARE_ENDPOINT=server.endpoint,
            COMPAT_BUCKET=self.bucket,
            COMPAT_TREE=self.tree,
            COMPAT_BIG=self.big,
            COMPAT_WORK=work,
        )
        # A job in a process of its own asks for these in its own way.
        self.access_key, self.secret_key, self.region = ACCESS_KEY, SECRET_KEY, REGION

    def path(self, *names):
        return os.path.join(self.work, *names)

    def run(self, *command, stdin=None, fails=False, env=None):
        """Standard output of a command, which must end well; or with fails must not, and say the words that fails may be."""
        done = subprocess.run(
            list(command),
            env=dict(self.environment, **(env or {})),
            cwd=self.work,
            stdin=stdin or subprocess.DEVNULL,
            capture_output=True,
            timeout=LIMIT_SECONDS,
        )
        said = (done.stderr + done.stdout).decode(errors="replace")
        if (done.returncode != 0) != bool(fails) or (isinstance(fails, str) and fails not in said):
            words = " / ".join(said.strip().splitlines()[-6:])
            raise Failure(f"{' '.join(command[:6])} … ended with {done.returncode}: {words}")
        return done.stdout

    @contextlib.contextmanager
    def running(self, *command, url, seconds=120):
        """A program that serves something while the block runs; url answers when it is ready."""
        with open(self.path("service.log"), "w+") as log:
            process = subprocess.Popen(command, env=self.environment, cwd=self.work, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            try:
                deadline = time.monotonic() + seconds
                while not answers(url):
                    if process.poll() is not None or time.monotonic() > deadline:
                        log.seek(0)
                        raise Failure(f"{command[0]} did not get ready: {log.read()[-1000:]}")
                    time.sleep(0.1)
                yield
            finally:
                process.terminate()
                try:
                    process.wait(30)
                except subprocess.TimeoutExpired:
                    process.kill()
                    process.wait()

    def relay(self, command):
        """Runs a job that is a process of its own, and takes over the steps that it prints (see steps.line)."""
        finished = False
        with open(self.path("job.err"), "w+") as errors:
            process = subprocess.Popen(
                command,
                env=self.environment,
                cwd=self.work,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=errors,
                text=True,
            )
            for text in process.stdout:
                words = text.rstrip("\n").split("\t")
                if words[0] == "step" and len(words) >= 4:
                    self.step.report(words[1], float(words[3]), None if words[2] == "ok" else words[4])
                elif words[0] == "done":
                    finished = True
                else:
                    print("    " + text.rstrip())
            code = process.wait()
            errors.seek(0)
            if code != 0 or not finished:
                raise Failure(f"the job ended with {code} before its last step: {errors.read()[-1500:]}")

    def relay_python(self, interpreter, job):
        """Relays a job of python/, which may import what lies beside this file."""
        here = os.path.dirname(os.path.abspath(__file__))
        self.environment.update(PYTHONPATH=here, PYTHONDONTWRITEBYTECODE="1")
        self.relay([interpreter, os.path.join(here, "python", job)])

    def fetch(self, url, method="GET", body=None, headers=None, wanted=200):
        """What a plain HTTP client that knows nothing of S3 gets for a URL."""
        request = urllib.request.Request(url, data=body, method=method, headers=headers or {})
        try:
            with urllib.request.urlopen(request, timeout=120) as answer:
                status, content = answer.status, answer.read()
        except urllib.error.HTTPError as e:
            status, content = e.code, e.read()
        if status != wanted:
            raise Failure(f"{method} answered {status} instead of {wanted}: {content[:300]}")
        return content

    def signed(self, *arguments):
        """What curl gets for requests that it signs: for questions beside the client at work."""
        signature = ["--aws-sigv4", f"aws:amz:{self.region}:s3", "--user", f"{self.access_key}:{self.secret_key}"]
        headers = ["-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
        return self.run("curl", "-sS", "--fail-with-body", "--path-as-is", *headers, *signature, *arguments)

    def make_bucket(self, name=None):
        """For clients that make none by themselves."""
        self.signed("-X", "PUT", "-d", "", f"{self.endpoint}/{name or self.bucket}")

    def every_object_has(self, *headers, bucket=None):
        """That HEAD answers these headers for all objects of a bucket, or for the first thousand, and that there are some."""
        url = f"{self.endpoint}/{bucket or self.bucket}"
        keys = re.findall("<Key>(.+?)</Key>", self.signed(f"{url}?encoding-type=url&list-type=2").decode())
        true(keys, "no objects")
        heads = self.signed("-I", *(f"{url}/{key}" for key in keys)).decode().lower()
        for header in headers:
            equal(heads.count(f"\n{header.lower()}\r\n"), len(keys), f"objects with {header}")

    def bytes_of_big(self, begin, end):
        with open(self.big, "rb") as f:
            f.seek(begin)
            return f.read(end - begin)

    def same_tree(self, got, wanted=None):
        found = tree.differences(wanted or self.tree, got)
        if found:
            raise Failure(f"{len(found)} differences: {'; '.join(found[:5])}")

    def same_file(self, got, wanted=None):
        equal((os.path.getsize(got), tree.digest(got)), (os.path.getsize(wanted or self.big), tree.digest(wanted or self.big)), got)

    def count(self):
        return sum(len(names) for _, _, names in os.walk(self.tree))
