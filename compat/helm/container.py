"""Runs the container of a pod with runc, in Flare's real image."""

import json
import signal
import subprocess
from pathlib import Path

from commands import Json, expect, run
from volumes import parse_bytes


class Image:
    """An unpacked image from './flare package --image'."""

    def __init__(self, archive: Path, directory: Path) -> None:
        self.root = directory / "root"
        self.root.mkdir(parents=True)
        run("tar", "-xf", archive, "-C", directory)
        manifest = json.loads((directory / "manifest.json").read_text())[0]
        for layer in manifest["Layers"]:
            run("tar", "-xf", directory / layer, "-C", self.root)
        self.config: Json = json.loads((directory / manifest["Config"]).read_text())["config"]
        # Names are resolved only through /etc/hosts, which the kubelet stand-in maintains.
        (self.root / "etc/nsswitch.conf").write_text("hosts: files\n")


class Container:
    """A started container with the user, capabilities, memory limit and mounts of its pod."""

    def __init__(self, name: str, image: Image, pod: Json, variables: dict[str, str], mounts: list[Json], bundle: Path, log: Path) -> None:
        self._name = name
        spec = pod["spec"]["containers"][0]
        user, security = pod["spec"]["securityContext"], spec["securityContext"]
        expect(security["capabilities"] == {"drop": ["ALL"]}, "the test runs only containers without capabilities")
        bundle.mkdir()
        run("runc", "spec", "--bundle", bundle)
        config = json.loads((bundle / "config.json").read_text())
        environment = dict(entry.split("=", 1) for entry in image.config["Env"]) | variables
        config["process"] = {
            "args": image.config["Entrypoint"] + spec["args"],
            "env": [f"{key}={value}" for key, value in environment.items()],
            "cwd": image.config["WorkingDir"],
            "user": {"uid": user["runAsUser"], "gid": user["runAsGroup"], "additionalGids": [user["fsGroup"]]},
            "capabilities": {},
            "noNewPrivileges": not security["allowPrivilegeEscalation"],
        }
        config["root"] = {"path": str(image.root), "readonly": security["readOnlyRootFilesystem"]}
        config["hostname"] = pod["spec"]["hostname"]
        config["mounts"] += mounts
        config["linux"]["resources"]["memory"] = {"limit": parse_bytes(spec["resources"]["limits"]["memory"])}
        for namespace in config["linux"]["namespaces"]:
            if namespace["type"] == "network":
                namespace["path"] = f"/run/netns/{name}"
        (bundle / "config.json").write_text(json.dumps(config))
        with log.open("a") as output:
            self._process = subprocess.Popen(
                ["runc", "run", "--bundle", bundle, name], stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )

    def exit_status(self) -> int | None:
        return self._process.poll()

    def execute(self, *command: str) -> str:
        return run("runc", "exec", self._name, *command)

    def stop(self, grace_seconds: float) -> int:
        """Sends SIGTERM, which runc forwards, and SIGKILL after the grace period. Returns the exit status."""
        self._process.send_signal(signal.SIGTERM)
        try:
            return self._process.wait(grace_seconds)
        except subprocess.TimeoutExpired:
            run("runc", "kill", self._name, "KILL")
            return self._process.wait()


def bind_mount(source: Path, destination: str, read_only: bool) -> Json:
    return {"type": "bind", "source": str(source), "destination": destination, "options": ["rbind", "ro" if read_only else "rw"]}


def delete_all_containers() -> None:
    """Removes the containers and their control groups, which would outlive the test's namespaces."""
    for name in run("runc", "list", "--quiet").split():
        subprocess.run(["runc", "delete", "--force", name], capture_output=True, check=False)
