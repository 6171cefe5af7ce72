"""An installed release of the chart, seen through Helm, the Kubernetes API and Flare's admin API."""

import json
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path

from commands import CheckFailed, Json, expect, wait_for
from control_plane import CORE, NAMESPACE
from kubelet import Kubelet, PodWorker
from network import ServiceProxy

CHART = Path(__file__).resolve().parents[2] / "dist/helm/flare"
ROOT_ACCESS_KEY = "admin"
ROOT_SECRET_KEY = "root secret of the test"
ADMIN_TOKEN = "admin-token-of-the-test"
CLUSTER_SECRET = "the-cluster-secret-of-the-test-0123456789"
COMMON_VALUES = {
    "image": {"repository": "registry.invalid/flare"},
    "persistence": {"size": "2Gi"},
    # Several servers share the machine, and each runs only briefly.
    "extraEnv": [{"name": "FLARE_JAVA_OPTS", "value": "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"}],
}


class Release:
    """The name must contain 'flare', so that it is also the name of the StatefulSet."""

    def __init__(self, kubelet: Kubelet, name: str, values: Json) -> None:
        self.kubelet, self.api, self.name = kubelet, kubelet.api, name
        self.values = COMMON_VALUES | values
        self.chart = CHART
        self.port = ServiceProxy(self.endpoints).port

    def apply(self, *options: str) -> None:
        self.api.helm("upgrade", "--install", self.name, self.chart, "--values=-", *options, stdin=json.dumps(self.values))

    def uninstall(self) -> None:
        self.api.helm("uninstall", self.name)
        self.wait_for("the pods to stop", lambda: not self.api.items(f"{CORE}/pods?labelSelector=app.kubernetes.io/instance={self.name}"))

    def endpoints(self) -> list[tuple[str, int]]:
        return self.kubelet.endpoints.of_service(self.name)

    def pod_name(self, ordinal: int) -> str:
        return f"{self.name}-{ordinal}"

    def pod(self, ordinal: int) -> PodWorker:
        return self.kubelet.workers[self.pod_name(ordinal)]

    def wait_for(self, description: str, condition: Callable[[], object], seconds: float = 150) -> None:
        """Waits for the condition, but fails as soon as a pod has a problem."""

        def check() -> object:
            expect(not self.kubelet.problems, "\n".join(self.kubelet.problems))
            return condition()

        wait_for(description, check, seconds)

    def wait_for_rollout(self, seconds: float = 150) -> None:
        def is_complete() -> bool:
            current = self.api.request("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/{self.name}")
            status, replicas = current["status"], current["spec"]["replicas"]
            counts = {status.get("updatedReplicas"), status.get("readyReplicas"), len(self.endpoints())}
            return status.get("observedGeneration") == current["metadata"]["generation"] and counts == {replicas}

        self.wait_for("all pods to be updated and ready", is_complete, seconds)

    def replace_pods(self, *ordinals: int, delete: Callable[[str], object] | None = None) -> None:
        """Deletes the pods, and waits until the controller has created their successors."""
        before = {ordinal: self.pod(ordinal) for ordinal in ordinals}
        for pod in before.values():
            (delete or self._delete_pod)(pod.name)
        self.wait_for("new pods", lambda: all(self.pod(ordinal) is not pod for ordinal, pod in before.items()))

    def _delete_pod(self, name: str) -> None:
        self.api.request("DELETE", f"{CORE}/pods/{name}")

    def wipe(self, *ordinals: int) -> None:
        for ordinal in ordinals:
            self.api.request("DELETE", f"{CORE}/persistentvolumeclaims/disk1-{self.pod_name(ordinal)}")
        self.replace_pods(*ordinals)

    def flare(self, ordinal: int, *arguments: str) -> str:
        """Runs a flare command in the pod, like 'kubectl exec'."""
        container = self.pod(ordinal).container
        if container is None:
            raise CheckFailed(f"{self.pod_name(ordinal)} is not running")
        return container.execute("flare", *arguments)

    def admin(self, ordinal: int, path: str) -> bytes:
        request = urllib.request.Request(
            f"http://{self.pod(ordinal).address}:8001{path}", headers={"Authorization": f"Bearer {ADMIN_TOKEN}"}
        )
        with urllib.request.urlopen(request, timeout=20) as response:
            return bytes(response.read())

    def passes(self, ordinal: int, health_path: str) -> bool:
        try:
            return bool(self.admin(ordinal, health_path))
        except urllib.error.HTTPError:
            return False

    def status(self, ordinal: int) -> Json:
        return dict(json.loads(self.admin(ordinal, "/admin/status")))

    def live_voters(self, ordinal: int) -> set[str]:
        return {peer["id"] for peer in self.raft_peers(ordinal) if peer["voter"] and peer["role"] != "unreachable"}

    def raft_peers(self, ordinal: int) -> list[Json]:
        return list(json.loads(self.admin(ordinal, "/admin/raft")))
