"""Checks of the chart that need no pods."""

import json

from commands import expect, expect_failure
from control_plane import ControlPlane
from release import CHART, CLUSTER_SECRET

AUTH = {"rootAccessKey": "admin", "rootSecretKey": "12345678", "adminToken": "token", "clusterSecret": CLUSTER_SECRET}
MINIMAL = {"image": {"repository": "registry.invalid/flare"}, "auth": AUTH}
BUILT_IN_KINDS = MINIMAL | {
    "replicas": 5,
    "imagePullSecrets": [{"name": "registry"}],
    "persistence": {"disks": 4, "storageClass": "-"},
    "buckets": {"uploads": {}, "assets": {"public": True}},
    "users": {
        "a": {"keys": [{"access-key": "aaa", "secretKeyRef": {"name": "keys", "key": "a"}}]},
        "b": {"keys": [{"access-key": "bbb", "secretKeyRef": {"name": "keys", "key": "b"}}]},
        "c": {"enabled": False},
    },
    "hosts": {"s3": "s3.example.com", "console": "console.example.com", "bucketSubdomains": True},
    "ingress": {"enabled": True, "className": "nginx", "tlsSecret": "certificate"},
    "trustedProxies": ["10.0.0.0/8"],
    "networkPolicy": {"adminFrom": [{"namespaceSelector": {"matchLabels": {"team": "ops"}}}]},
    "service": {"type": "LoadBalancer", "annotations": {"a": "b"}},
    "podAntiAffinity": "preferred",
    "podLabels": {"team": "storage"},
    "podAnnotations": {"a": "b"},
    "nodeSelector": {"disks": "fast"},
    "tolerations": [{"key": "storage", "operator": "Exists"}],
    "priorityClassName": "high",
}
CUSTOM_KINDS = {
    "httpRoute": {"enabled": True, "parentRefs": [{"name": "public"}]},
    "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
    "prometheusRule": {"enabled": True},
}
MISTAKES: list[tuple[str, dict[str, object]]] = [
    ("image.repository is not set", {"image": {}}),
    ("Credentials are missing", {"auth": {}}),
    ("would be ignored", {"auth": AUTH | {"existingSecret": "flare"}}),
    ("at least 32 characters", {"replicas": 3, "auth": AUTH | {"clusterSecret": "short"}}),
    ("replicas=2 is not allowed", {"replicas": 2}),
    ("replicaCount", {"replicaCount": 3}),
    ("versoning", {"buckets": {"uploads": {"versoning": True}}}),
    ("unknown policy readwirte", {"users": {"anna": {"policies": ["readwirte"]}}}),
    ("secretKeyRef", {"users": {"anna": {"keys": [{"access-key": "anna", "secret-key": "12345678"}]}}}),
    ("hosts.s3 is not set", {"ingress": {"enabled": True}}),
    ("the chart sets it", {"settings": {"http.port": 80}}),
]


def check_rendering(api: ControlPlane) -> None:
    """The output is deterministic and valid, and mistakes in the values are explained."""

    def render(values: object) -> str:
        return api.helm("template", "example", CHART, "--values=-", stdin=json.dumps(values))

    everything = BUILT_IN_KINDS | CUSTOM_KINDS
    api.helm("lint", "--strict", CHART, "--values=-", stdin=json.dumps(everything))
    output = render(everything)
    expect(output == render(everything), "rendering twice gave different results")
    for text in ("kind: HTTPRoute", "kind: ServiceMonitor", "alert: FlareNoLeader"):
        expect(text in output, f"the output lacks '{text}'")
    api.kubectl("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "--filename=-", stdin=render(BUILT_IN_KINDS))
    for message, mistake in MISTAKES:
        expect_failure(message, lambda: render(MINIMAL | mistake))
    check_lower_replicas(api)


def check_lower_replicas(api: ControlPlane) -> None:
    """Uses a namespace whose pods the kubelet stand-in does not run."""

    def helm(replicas: int, *command: str) -> str:
        return api.helm(*command, "flare", CHART, "--namespace=idle", "--values=-", stdin=json.dumps(MINIMAL | {"replicas": replicas}))

    helm(4, "install", "--create-namespace")
    expect_failure("would stop pods that may hold data", lambda: helm(3, "upgrade"))
    expect_failure("is a cluster", lambda: helm(1, "upgrade"))
    # Without a lookup, as in Argo CD, the API server must reject the switch to a single server.
    apply = ["apply", "--namespace=idle", "--server-side", "--force-conflicts", "--dry-run=server", "--filename=-"]
    expect_failure("updates to statefulset spec", lambda: api.kubectl(*apply, stdin=helm(1, "template")))
