"""Checks of the chart that need no pods."""

import json
from collections.abc import Callable

from commands import expect, expect_failure, wait_for
from control_plane import ControlPlane
from release import CHART, CLUSTER_SECRET

AUTH = {"rootAccessKey": "admin", "rootSecretKey": "12345678", "adminToken": "token", "clusterSecret": CLUSTER_SECRET}
MINIMAL = {"image": {"repository": "registry.invalid/flare"}, "auth": AUTH}
# Each form of each setting. The scenario 'single' shows that Flare accepts them too.
BUCKETS = {
    "plain": {},
    "assets": {
        "public": True,
        "website": "index=index.html,error=404.html",
        "cors": {"CORSRules": [{"AllowedOrigins": ["*"], "AllowedMethods": ["GET"]}]},
        "tags": "team=red,cost=7",
        "quota": 5_000_000_000,
    },
    "locked": {"object-lock": "compliance:100y", "ownership": "ObjectWriter", "public-access-block": "on", "encryption": "none"},
    "logs.example.com": {
        "lifecycle": "30d",
        "versioning": False,
        "policy": "none",
        "tags": {"team": "red", "cost": 7},
        "quota": {"max-bytes": "50Gi", "max-objects": 10_000_000},
    },
}
BUILT_IN_KINDS = MINIMAL | {
    "replicas": 5,
    "imagePullSecrets": [{"name": "registry"}],
    "persistence": {"disks": 4, "storageClass": "-"},
    "settings": {"flare": {"http": {"access-log": True}}, "s3.region": "eu"},
    "tls": {"existingSecret": "certificate"},
    "buckets": BUCKETS | {"photos": {"notifications": [{"target": "hook"}], "changes": "24h"}},
    "targets": {"hook": {"webhook": "http://hook.invalid", "secretRefs": {"auth-token": {"name": "keys", "key": "hook"}}}},
    "users": {
        "a": {"keys": [{"access-key": "aaa", "secretKeyRef": {"name": "keys", "key": "a"}}]},
        "b": {"keys": [{"access-key": "bbb", "secretKeyRef": {"name": "keys", "key": "b"}}]},
        "c": {"enabled": False},
    },
    "hosts": {"s3": "s3.example.com", "console": "console.example.com", "bucketSubdomains": True, "websites": "web.example.com"},
    "ingress": {"enabled": True, "className": "nginx", "tlsSecret": "certificate"},
    "oidc": {
        "providers": {
            "corp": {
                "issuer": "https://sso.example.com",
                "client-id": "flare",
                "groups": ["/ops=admins"],
                "clientSecretRef": {"name": "sso", "key": "secret"},
                "caSecretRef": {"name": "sso", "key": "ca"},
            }
        },
        "kubernetes": {"enabled": True},
    },
    "trustedProxies": ["10.0.0.0/8"],
    "networkPolicy": {"adminFrom": [{"namespaceSelector": {"matchLabels": {"team": "ops"}}}]},
    "service": {"type": "LoadBalancer", "annotations": {"a": "b"}, "nodePort": 30900, "externalTrafficPolicy": "Local"},
    "serviceAccount": {"create": True, "annotations": {"a": "b"}},
    "envFrom": [{"secretRef": {"name": "audit-variables"}}],
    "extraVolumes": [{"name": "corp", "configMap": {"name": "corp-authorities"}}],
    "extraVolumeMounts": [{"name": "corp", "mountPath": "/etc/corp"}],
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
KEY = {"access-key": "anna", "secretKeyRef": {"name": "keys", "key": "anna"}}
PROVIDER = {"issuer": "https://sso.example.com", "client-id": "flare"}
CONSOLE: dict[str, object] = {"hosts": {"s3": "s3.example.com", "console": "console.example.com"}, "ingress": {"enabled": True}}
MISTAKES: list[tuple[str, dict[str, object]]] = [
    ("image.repository is not set", {"image": {}}),
    ("Credentials are missing", {"auth": {}}),
    ("would be ignored", {"auth": AUTH | {"existingSecret": "flare"}}),
    ("at least 32 characters", {"replicas": 3, "auth": AUTH | {"clusterSecret": "short"}}),
    ("replicas=2 is not allowed", {"replicas": 2}),
    ("must not contain a tag", {"image": {"repository": "registry.example.com:5000/flare:0.1.0"}}),
    ("replicaCount", {"replicaCount": 3}),
    ("versoning", {"buckets": {"uploads": {"versoning": True}}}),
    ("unknown policy readwirte", {"users": {"anna": {"policies": ["readwirte"]}}}),
    ("secretKeyRef", {"users": {"anna": {"keys": [{"access-key": "anna", "secret-key": "12345678"}]}}}),
    ("client-secret", {"oidc": {"providers": {"corp": {"issuer": "https://sso.example.com", "client-secret": "text"}}}}),
    ("hosts.s3 is not set", {"ingress": {"enabled": True}}),
    ("trustedProxies is empty", CONSOLE),
    ("trustedProxies is empty", {"hosts": {"s3": "s3.example.com"}, "httpRoute": CUSTOM_KINDS["httpRoute"]}),
    ("the chart sets it", {"settings": {"http.port": 80}}),
    ("the chart sets it", {"settings": {"http": {"port": 80}}}),
    ("stored in a ConfigMap", {"settings": {"admin": {"token": "secret"}}}),
    ("needs versioning", {"buckets": {"uploads": {"object-lock": True, "versioning": False}}}),
    ("also has public-access-block", {"buckets": {"uploads": {"public": True, "public-access-block": "on"}}}),
    ("must come from a Secret", {"targets": {"hook": {"webhook": "http://hook.invalid", "auth-token": "secret"}}}),
    ("must come from a Secret", {"targets": {"queue": {"amqp": "amqp://user:secret@rabbit.invalid"}}}),
    ("a..b", {"buckets": {"a..b": {}}}),
    ("backups", {"policies": {"backups": "backups.json"}}),
    ("anna smith", {"users": {"anna smith": {}}}),
    ("stored in a ConfigMap", {"settings": {"audit.webhook.authorization": "Bearer secret"}}),
    ("stored in a ConfigMap", {"settings": {"audit.webhook.url": "https://user:secret@logs.invalid"}}),
    ("stored in a ConfigMap", {"settings": {"audit.webhook.url": "https://logs.invalid/in?a=b&api_key=secret"}}),
    ("Use clientSecretRef", {"settings": {"flare": {"oidc": {"corp": {"client-secret": "secret"}}}}}),
    ("unknown limit reprots", {"users": {"anna": {"keys": [KEY | {"limit": "reprots"}]}}}),
    ("nobody could log in", {"oidc": {"providers": {"corp": PROVIDER}}}),
    ("or audience", {"oidc": {"providers": {"corp": {"issuer": "https://sso.example.com"}}}}),
    ("overlaps with hosts.s3", {"hosts": {"s3": "s3.example.com", "websites": "example.com"}}),
    ("NodePort or LoadBalancer", {"service": {"nodePort": 30900}}),
    ("NodePort needs service.externalTrafficPolicy", {"service": {"type": "NodePort"}}),
]
# Values that can work, and the warning in the release notes.
WARNINGS: list[tuple[str, dict[str, object]]] = [
    ("unknown group opps", {"groups": {"ops": {}}, "users": {"anna": {"groups": ["opps"]}}}),
]
# A text that the output must contain, and the values that produce it.
ACCEPTED: list[tuple[str, dict[str, object]]] = [
    ('"uploads"', {"buckets": {"uploads": None}}),
    ('"ops"', {"groups": {"ops": None}, "users": {"anna": {"groups": ["ops"]}}}),
    ('"limit": "reports"', {"policies": {"reports": {"Statement": []}}, "users": {"anna": {"keys": [KEY | {"limit": "reports"}]}}}),
    ("client-secret-file", {"settings": {"oidc.corp.client-secret-file": "/sso/secret", "audit.webhook.authorization": ""}}),
    ("ops=admins", {"oidc": {"providers": {"corp": PROVIDER}}, "settings": {"oidc.corp.groups": ["ops=admins"]}}),
    ("/console/", CONSOLE | {"extraEnv": [{"name": "FLARE_TRUSTED_PROXIES", "value": "10.0.0.0/8"}]}),
    ("-XX:MaxRAMPercentage=50 -XX:-UsePerfData -Xss1m", {"extraEnv": [{"name": "FLARE_JAVA_OPTS", "value": "-Xss1m"}]}),
    ('serviceAccountName: "storage"', {"serviceAccount": {"name": "storage"}}),
    ("kind: ServiceAccount", BUILT_IN_KINDS),
    ("externalTrafficPolicy: Local", {"service": {"type": "LoadBalancer"}}),
    ("externalTrafficPolicy: Cluster", {"service": {"type": "NodePort", "externalTrafficPolicy": "Cluster"}}),
    ("nodePort: 30900", BUILT_IN_KINDS),
    ('host: "*.web.example.com"', BUILT_IN_KINDS),
    ("FLARE_WEBSITE_DOMAIN", BUILT_IN_KINDS),
    ("name: audit-variables", BUILT_IN_KINDS),
    ("name: corp-authorities", BUILT_IN_KINDS),
    ("mountPath: /etc/corp", BUILT_IN_KINDS),
]
INVALID_BUCKET_SETTINGS: list[tuple[str, object]] = [
    ("public", "download"),
    ("versioning", "maybe"),
    ("object-lock", "governance:30"),
    ("object-lock", False),
    ("encryption", "aws:kms"),
    ("lifecycle", 30),
    ("lifecycle", "2w"),
    ("policy", "policy.json"),
    ("cors", {"file": "cors.json"}),
    ("tags", ["red"]),
    ("ownership", "enforced"),
    ("website", "index.html"),
    ("quota", "1.5GiB"),
    ("quota", {"max-objects": 0}),
]


def check_rendering(api: ControlPlane) -> None:
    """The output is deterministic and valid, and mistakes in the values are explained."""

    def render(values: object) -> str:
        return api.helm("template", "example", CHART, "--values=-", stdin=json.dumps(values))

    everything = BUILT_IN_KINDS | CUSTOM_KINDS
    api.helm("lint", "--strict", CHART, "--values=-", stdin=json.dumps(everything))
    output = render(everything)
    expect(output == render(everything), "rendering twice gave different results")
    for text in ("kind: HTTPRoute", "kind: ServiceMonitor", "alert: FlareNoLeader", " http.access-log = true", "backend-protocol: HTTPS"):
        expect(text in output, f"the output lacks '{text}'")
    expect("/etc/flare/keys/keys/hook" in output and 'path: "keys/hook"' in output, "the Secret of a target is not mounted")
    api.kubectl("create", "--dry-run=server", "--validate=strict", "--warnings-as-errors", "--filename=-", stdin=render(BUILT_IN_KINDS))
    check_values(render)
    for text, values in WARNINGS:
        notes = api.helm("install", "example", CHART, "--dry-run=client", "--values=-", stdin=json.dumps(MINIMAL | values))
        expect(text in notes, f"the notes lack '{text}'")
    print(f"    {output.count('---')} resources rendered twice, {len(MISTAKES) + len(INVALID_BUCKET_SETTINGS)} mistakes rejected")
    check_lower_replicas(api)


def check_values(render: Callable[[object], str]) -> None:
    """Needs only Helm."""
    for text, values in ACCEPTED:
        expect(text in render(MINIMAL | values), f"the output lacks '{text}'")
    for message, mistake in MISTAKES:
        expect_failure(message, lambda: render(MINIMAL | mistake))
    for key, value in INVALID_BUCKET_SETTINGS:
        expect_failure(key, lambda: render(MINIMAL | {"buckets": {"uploads": {key: value}}}))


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
    wait_for("the claims", lambda: api.find("/api/v1/namespaces/idle/persistentvolumeclaims/disk1-flare-3"))
    api.helm("uninstall", "flare", "--namespace=idle")
    expect_failure("with the topology 'cluster'", lambda: helm(1, "install"))
    expect_failure("disk1-flare-3 of an earlier installation", lambda: helm(3, "install"))
