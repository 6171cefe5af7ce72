"""A stand-in for the scheduler and the kubelet. It runs the pods that the real controllers create, and reports their status."""

import datetime
import threading
import time
import traceback
import urllib.request
from pathlib import Path

from commands import Json, expect
from container import Container, Image, bind_mount
from control_plane import CORE, NAMESPACE, NODE, ControlPlane
from network import DOMAIN, Endpoints, PodNetwork
from volumes import Projection, claim_directory, secret_data, share_with_group

POLL_SECONDS = 0.5
PROJECTION_SECONDS = 5
HOSTS_FILE_BYTES = 4096


class Kubelet:
    """Starts a PodWorker for each new pod."""

    def __init__(self, api: ControlPlane, network: PodNetwork, image: Image, work: Path) -> None:
        self.api, self.network, self.image, self.work = api, network, image, work
        self.endpoints = Endpoints()
        # The names of pods that are not scheduled for now.
        self.held: set[str] = set()
        # The latest worker for each pod name.
        self.workers: dict[str, PodWorker] = {}
        # Unexpected exits, failed liveness probes, and errors of this stand-in. Each one fails the test.
        self.problems: list[str] = []
        threading.excepthook = lambda failure: self.problems.append("".join(traceback.format_exception(failure.exc_value)))
        threading.Thread(target=self._poll, daemon=True).start()

    def _poll(self) -> None:
        while True:
            self.endpoints.update(self.api.items(f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices"))
            pods = {pod["metadata"]["uid"]: pod for pod in self.api.items(f"{CORE}/pods")}
            for worker in self.workers.values():
                pod = pods.pop(worker.uid, None)
                if pod is None or "deletionTimestamp" in pod["metadata"]:
                    worker.deleted.set()
            self.workers = self.workers | {pod["metadata"]["name"]: PodWorker(self, pod) for pod in pods.values()}
            time.sleep(POLL_SECONDS)


class Probe:
    """An HTTP probe with the period, timeout and failure threshold of its specification."""

    def __init__(self, container: Json, kind: str, address: str) -> None:
        self._spec = container[kind]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == self._spec["httpGet"]["port"])
        self._url = f"http://{address}:{port}{self._spec['httpGet']['path']}"
        self._due = 0.0
        self._failures = 0
        self._has_succeeded = False

    def has_failed(self) -> bool:
        return bool(self._failures >= self._spec["failureThreshold"])

    def poll(self) -> bool:
        """Runs the probe if it is due. Returns true if it has succeeded once and is below the failure threshold."""
        if time.monotonic() >= self._due:
            self._due = time.monotonic() + self._spec["periodSeconds"]
            try:
                urllib.request.urlopen(self._url, timeout=self._spec["timeoutSeconds"]).close()
                self._failures, self._has_succeeded = 0, True
            except OSError:
                self._failures += 1
        return self._has_succeeded and not self.has_failed()


class PodWorker:
    """Runs one pod from its scheduling to its deletion. A container that exits is reported instead of being restarted."""

    def __init__(self, kubelet: Kubelet, pod: Json) -> None:
        self._kubelet, self._api, self._pod = kubelet, kubelet.api, pod
        self._spec: Json = pod["spec"]["containers"][0]
        self.name: str = pod["metadata"]["name"]
        self.uid: str = pod["metadata"]["uid"]
        self._path = f"{CORE}/pods/{self.name}"
        self._directory: Path = kubelet.work / "pods" / self.uid
        self._projections: list[Projection] = []
        self.volumes: dict[str, Path] = {}
        self.container: Container | None = None
        self.address = ""
        self.ready = False
        self.deleted = threading.Event()
        threading.Thread(target=self._run, daemon=True).start()

    def _run(self) -> None:
        while self.name in self._kubelet.held or not self._claims_exist():
            if self.deleted.wait(POLL_SECONDS):
                return
        self._api.request("POST", f"{self._path}/binding", {"metadata": {"name": self.name}, "target": {"kind": "Node", "name": NODE}})
        self.address = self._kubelet.network.attach(self.uid)
        self.container = self._start()
        self._report(ready=False)
        self._supervise(self.container)
        self.ready = False
        pre_stop_seconds = self._spec["lifecycle"]["preStop"]["sleep"]["seconds"]
        time.sleep(pre_stop_seconds)
        status = self.container.stop(self._pod["spec"]["terminationGracePeriodSeconds"] - pre_stop_seconds)
        self._kubelet.network.detach(self.uid)
        self._api.request("DELETE", self._path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})
        expect(status == 0, f"{self.name} exited with status {status} after SIGTERM")

    def _claims_exist(self) -> bool:
        claims = [self._claim(volume) for volume in self._pod["spec"]["volumes"] if "persistentVolumeClaim" in volume]
        return all(claim and "deletionTimestamp" not in claim["metadata"] for claim in claims)

    def _claim(self, volume: Json) -> Json:
        return self._api.find(f"{CORE}/persistentvolumeclaims/{volume['persistentVolumeClaim']['claimName']}") or {}

    def _start(self) -> Container:
        self._directory.mkdir(parents=True)
        self.volumes = {volume["name"]: self._create_volume(volume) for volume in self._pod["spec"]["volumes"]}
        mounts = [bind_mount(self.volumes[m["name"]], m["mountPath"], m.get("readOnly", False)) for m in self._spec["volumeMounts"]]
        (self._directory / "hosts").touch()
        self._write_hosts()
        mounts.append(bind_mount(self._directory / "hosts", "/etc/hosts", read_only=True))
        variables = {variable["name"]: self._value(variable) for variable in self._spec["env"]}
        log = self._kubelet.work / "logs" / f"{self.name}.log"
        return Container(self.uid, self._kubelet.image, self._pod, variables, mounts, self._directory / "bundle", log)

    def _create_volume(self, volume: Json) -> Path:
        group = self._pod["spec"]["securityContext"]["fsGroup"]
        if "persistentVolumeClaim" in volume:
            return claim_directory(self._kubelet.work, self._claim(volume), group)
        directory = self._directory / f"volume-{volume['name']}"
        directory.mkdir()
        share_with_group(directory, group)
        if "emptyDir" not in volume:
            self._projections.append(Projection(self._api, volume, directory, group))
        return directory

    def _value(self, variable: Json) -> str:
        if "valueFrom" not in variable:
            return str(variable["value"])
        reference = variable["valueFrom"]["secretKeyRef"]
        return secret_data(self._api, reference["name"])[reference["key"]].decode()

    def _write_hosts(self) -> None:
        own = f"{self.address} {self.name}.{self._pod['spec']['subdomain']}.{NAMESPACE}.{DOMAIN} {self.name}"
        others = [line for line in self._kubelet.endpoints.host_lines() if f" {self.name}." not in line]
        # The file is bind-mounted, so it is overwritten in place. The padding avoids truncating it.
        with (self._directory / "hosts").open("r+") as hosts:
            hosts.write("\n".join(["127.0.0.1 localhost", own, *others]).ljust(HOSTS_FILE_BYTES, "\n"))

    def _supervise(self, container: Container) -> None:
        startup, liveness, readiness = (Probe(self._spec, f"{kind}Probe", self.address) for kind in ("startup", "liveness", "readiness"))
        started = False
        refreshed = time.monotonic()
        while not self.deleted.wait(POLL_SECONDS):
            expect(container.exit_status() is None, f"{self.name} exited with status {container.exit_status()}")
            expect(not startup.has_failed() and not liveness.has_failed(), f"Kubernetes would restart {self.name}, because a probe failed")
            self._write_hosts()
            started = started or startup.poll()
            if started:
                liveness.poll()
                if readiness.poll() != self.ready:
                    self._report(ready=not self.ready)
            if time.monotonic() - refreshed > PROJECTION_SECONDS:
                refreshed = time.monotonic()
                for projection in self._projections:
                    projection.refresh()

    def _report(self, ready: bool) -> None:
        now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": now}
        status = {"phase": "Running", "podIP": self.address, "podIPs": [{"ip": self.address}], "conditions": [condition]}
        self._api.request("PATCH", f"{self._path}/status", {"status": status})
        self.ready = ready
