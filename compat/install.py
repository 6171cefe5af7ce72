"""Gets the clients, by the ordinary package clients, into a cache directory: in the versions that versions.py pins, or the newest."""

import contextlib
import datetime
import glob
import json
import os
import re
import shutil
import subprocess
import sys
import threading

import versions
from steps import Skip

HERE = os.path.dirname(os.path.abspath(__file__))
CACHE = os.environ.get("FLARE_COMPAT_CACHE") or os.path.join(
    os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "flare-compat"
)
LIMIT_SECONDS = 900
MIN_PYTHON = (3, 15)
MIN_NODE = 26
SERVICE_POLICY = "/usr/sbin/policy-rc.d"

# One lock a kind of package: two installations at once would meet in the same directories.
locks = {kind: threading.Lock() for kind in ("apt", "services", "python", "conda", "maven", "npm", "go")}
updated = False
newest = False


def take_newest():
    """From here on the newest versions, in a cache of their own that is good for a day. Debian's packages are what they are."""
    global CACHE, newest
    newest = True
    CACHE = os.path.join(CACHE, "newest")
    today = datetime.date.today().isoformat()
    if not is_stamped(CACHE, today):
        shutil.rmtree(CACHE, ignore_errors=True)
        os.makedirs(CACHE)
        stamp(CACHE, today)


def wanted(packages):
    return [re.sub("==.*", "", package) for package in packages] if newest else packages


def name_versions(found):
    """found: (name, version) pairs; pinned ones stand in versions.py."""
    if newest:
        print(f"newest: {', '.join(f'{name} {version}' for name, version in sorted(found))}", flush=True)


def run(command, **options):
    """A step of an installation; that it fails is a reason to skip, which the summary counts and tells."""
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=LIMIT_SECONDS, **options
        )
    except (OSError, subprocess.TimeoutExpired) as e:
        raise Skip(f"can't be installed: {e}") from e
    if done.returncode != 0:
        words = done.stdout.decode(errors="replace").strip().splitlines()[-3:]
        raise Skip(f"can't be installed: {' '.join(command)} ended with {done.returncode}: {' / '.join(words)}")
    return done.stdout.decode(errors="replace")


def apt(*programs):
    """Debian's packages, where a package and its program have one name."""
    install_missing([p for p in programs if shutil.which(p) is None])


def apt_libraries(*packages):
    """Debian's packages that bring no program."""
    install_missing([p for p in packages if not is_installed(p)])


def apt_server(package: str, *services: str) -> None:
    """Installs a Debian package, but does not let its system services start, either now or at the next boot."""
    if is_installed(package):
        return
    with locks["services"], contextlib.ExitStack() as cleanup:
        # An existing policy is the administrator's choice. Without root, the installation reports the problem.
        with contextlib.suppress(FileExistsError, PermissionError), open(SERVICE_POLICY, "x") as policy:
            cleanup.callback(os.remove, SERVICE_POLICY)
            policy.write("#!/bin/sh\nexit 101\n")
            os.chmod(SERVICE_POLICY, 0o755)
        install_missing([package])
    for service in services:
        run(["update-rc.d", service, "disable"])


def is_installed(package: str) -> bool:
    return subprocess.run(["dpkg-query", "-W", "-f", "${db:Status-Status}", package], capture_output=True).stdout == b"installed"


def install_missing(missing):
    with locks["apt"]:
        if not missing:
            return
        if shutil.which("apt-get") is None or os.geteuid() != 0:
            raise Skip(f"{', '.join(missing)} not installed, and only root with apt-get can install it")
        update()
        environment = dict(os.environ, DEBIAN_FRONTEND="noninteractive")
        run(["apt-get", "install", "-y", "-qq", "--no-install-recommends", *missing], env=environment)


def unpacked(package):
    """The directory with what a Debian package holds, not installed: a service of the machine would start with it."""
    with locks["apt"]:
        target = os.path.join(CACHE, "debian", package)
        if not is_stamped(target, package):
            if shutil.which("apt-get") is None:
                raise Skip("no apt-get to get it")
            shutil.rmtree(target, ignore_errors=True)
            os.makedirs(target)
            update()
            run(["apt-get", "download", "-qq", package], cwd=target)
            run(["dpkg-deb", "-x", *glob.glob(os.path.join(target, "*.deb")), target])
            stamp(target, package)
        return target


def update():
    """Debian's lists of packages, once a run."""
    global updated
    if not updated and os.geteuid() == 0:
        run(["apt-get", "update", "-qq"])
        updated = True


def python(program, environment="clients"):
    """A program of one of the virtual environments that versions.PYTHON names."""
    if sys.version_info < MIN_PYTHON:
        raise Skip(f"needs Python {MIN_PYTHON[0]}.{MIN_PYTHON[1]} or newer, and this is {sys.version.split()[0]}")
    with locks["python"]:
        target = os.path.join(CACHE, "python", environment)
        packages = wanted(versions.PYTHON[environment])
        contents = "\n".join([sys.implementation.cache_tag, *packages])
        if not is_stamped(target, contents):
            shutil.rmtree(target, ignore_errors=True)
            if subprocess.run([sys.executable, "-c", "import ensurepip"], stderr=subprocess.DEVNULL).returncode != 0:
                # Debian's Python has no ensurepip without this package.
                run(["apt-get", "update", "-qq"])
                run(["apt-get", "install", "-y", "-qq", "--no-install-recommends", "python3-venv"])
            run([sys.executable, "-m", "venv", target])
            pip = [os.path.join(target, "bin", "pip"), "--disable-pip-version-check"]
            run([*pip, "install", "-q", "--no-compile", *packages])
            names = {re.split(r"[\[=]", package)[0] for package in packages}
            name_versions((p["name"], p["version"]) for p in json.loads(run([*pip, "list", "--format=json"])) if p["name"] in names)
            stamp(target, contents)
        return os.path.join(target, "bin", program)


def conda(environment):
    """The directory of an environment that versions.CONDA names, with conda-forge's programs in its bin/."""
    if shutil.which("micromamba") is None:
        raise Skip("no micromamba on the PATH to get it from conda-forge")
    with locks["conda"]:
        target = os.path.join(CACHE, "conda", environment)
        packages = wanted(versions.CONDA[environment])
        if not is_stamped(target, "\n".join(packages)):
            shutil.rmtree(target, ignore_errors=True)
            run(["micromamba", "create", "-y", "-q", "-p", target, "-c", "conda-forge", "--override-channels", *packages])
            names = {package.split("=")[0] for package in packages}
            # NAME-VERSION-BUILD.json, a file a package.
            found = [os.path.basename(path).rsplit("-", 2) for path in glob.glob(os.path.join(target, "conda-meta", "*.json"))]
            name_versions((name, version) for name, version, _ in found if name in names)
            stamp(target, "\n".join(packages))
        return target


def java():
    """The class path of the Java jobs, compiled."""
    with locks["maven"]:
        project = os.path.join(HERE, "java")
        target = os.path.join(CACHE, "java")
        os.makedirs(target, exist_ok=True)
        if shutil.which("mvn") is None:
            raise Skip("no mvn on the PATH")
        # Maven's word for the newest release.
        options = [f"-D{name}.version=RELEASE" for name in ("aws", "minio", "okhttp")] if newest else []
        run(["mvn", "-q", "-B", "-f", os.path.join(project, "pom.xml"), f"-Dcompat.target={target}", *options, "package"])
        jars = [os.path.basename(path).removesuffix(".jar").rsplit("-", 1) for path in glob.glob(os.path.join(target, "lib", "*.jar"))]
        name_versions((name, version) for name, version in jars if name in ("s3", "minio"))
        return ":".join(os.path.join(target, d) for d in ("classes", "lib/*"))


def keycloak() -> str:
    """Returns the directory of Keycloak's server distribution."""
    with locks["maven"]:
        target = os.path.join(CACHE, "keycloak-server")
        if not is_stamped(target, versions.KEYCLOAK):
            shutil.rmtree(target, ignore_errors=True)
            os.makedirs(target)
            artifact = f"org.keycloak:keycloak-quarkus-dist:{versions.KEYCLOAK}:tar.gz"
            run(["mvn", "-q", "-B", "dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={target}"], cwd=target)
            (archive,) = glob.glob(os.path.join(target, "*.tar.gz"))
            run(["tar", "-xzf", archive, "--strip-components=1"], cwd=target)
            os.remove(archive)
            stamp(target, versions.KEYCLOAK)
        return target


def kafka() -> str:
    """Returns the directory with the jars of the Kafka broker."""
    with locks["maven"]:
        target = os.path.join(CACHE, "kafka")
        if not is_stamped(target, versions.KAFKA):
            shutil.rmtree(target, ignore_errors=True)
            options = [f"-Dkafka.version={versions.KAFKA}", f"-DoutputDirectory={target}"]
            run(["mvn", "-q", "-B", "dependency:copy-dependencies", *options], cwd=os.path.join(HERE, "kafka"))
            stamp(target, versions.KAFKA)
        return target


def node():
    """Node.js and npm, new enough."""
    if shutil.which("node") is None or shutil.which("npm") is None:
        raise Skip(f"it needs Node.js {MIN_NODE} or newer, with npm, on the PATH")
    release = subprocess.run(["node", "--version"], capture_output=True, text=True).stdout.strip()
    if int(release.lstrip("v").split(".")[0] or 0) < MIN_NODE:
        raise Skip(f"it needs Node.js {MIN_NODE} or newer, and this is {release}")


def npm(project):
    """The directory with the modules that PROJECT/package.json names."""
    with locks["npm"]:
        node()
        target = os.path.join(CACHE, project)
        with open(os.path.join(HERE, project, "package.json")) as f:
            package = json.load(f)
        if newest:
            # Unlike the tag "latest", a range lets npm choose the newest version that supports this Node.
            package["dependencies"] = {name: f">={pinned}" for name, pinned in package["dependencies"].items()}
        text = json.dumps(package)
        if not is_stamped(target, text):
            shutil.rmtree(target, ignore_errors=True)
            os.makedirs(target)
            with open(os.path.join(target, "package.json"), "w") as f:
                f.write(text)
            run(["npm", "install", "--engine-strict", "--no-audit", "--no-fund", "--loglevel=error"], cwd=target)
            name_versions((name, module_version(target, name)) for name in package["dependencies"])
            stamp(target, text)
        return target


def module_version(target, name):
    with open(os.path.join(target, "node_modules", name, "package.json")) as f:
        return json.load(f)["version"]


def javascript():
    """The directory with the JavaScript job and its modules."""
    target = npm("js")
    shutil.copy(os.path.join(HERE, "js", "job.mjs"), target)
    return target


def newest_go_version(package: str, pinned: str) -> str:
    """Never returns a version before the pinned one, although a module proxy may list only older ones."""
    listed = run(["go", "list", "-m", "-f", "{{.Version}}", package.split("/cmd/")[0] + "@latest"]).split()[-1]
    return max(listed, pinned, key=lambda version: [int(number) for number in re.findall(r"\d+", version)])


def go(name):
    """A Go program built from the module that versions.GO names: minutes the first time."""
    with locks["go"]:
        module, version = versions.GO[name].split("@")
        if newest:
            version = newest_go_version(module, version)
        program = module.rsplit("/", 1)[1]
        target = os.path.join(CACHE, "go", version)
        path = os.path.join(target, program)
        if not os.path.exists(path):
            if shutil.which("go") is None:
                raise Skip("no Go to build it with")
            # Behind everything else: it takes every processor for minutes, while other clients are at work.
            run(["nice", "-n", "19", "go", "install", f"{module}@{version}"], env=dict(os.environ, GOBIN=target, CGO_ENABLED="0"))
            name_versions(re.findall(r"^\s+mod\s+(\S+)\s+(\S+)", run(["go", "version", "-m", path]), re.MULTILINE))
        return path


def stamp(directory, text):
    with open(os.path.join(directory, "installed"), "w") as f:
        f.write(text)


def is_stamped(directory, text):
    try:
        with open(os.path.join(directory, "installed")) as f:
            return f.read() == text
    except OSError:
        return False
