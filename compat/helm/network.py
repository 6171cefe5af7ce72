"""Stand-ins for the pod network, the cluster's DNS and kube-proxy."""

import contextlib
import itertools
import socket
import threading
import time
from collections.abc import Callable

from commands import Json, run

GATEWAY = "10.244.0.1"
BRIDGE = "pods"
DOMAIN = "svc.cluster.local"
DNS_DELAY_SECONDS = 4


class PodNetwork:
    """A bridge with one network namespace per pod. No address is used twice."""

    def __init__(self) -> None:
        self._numbers = itertools.count(2)
        # Keeps the state of 'ip netns' and runc private to the test.
        run("mount", "-t", "tmpfs", "tmpfs", "/run")
        commands = f"link set lo up\nlink add {BRIDGE} type bridge\naddr add {GATEWAY}/24 dev {BRIDGE}\nlink set {BRIDGE} up\n"
        run("ip", "-batch", "-", stdin=commands)
        # A bridge otherwise takes the lowest MAC address of its ports, which changes whenever a pod is replaced.
        run("ip", "link", "set", BRIDGE, "address", "02:00:00:00:00:01")

    def attach(self, name: str) -> str:
        """Creates the network namespace /run/netns/NAME and returns its address."""
        number = next(self._numbers)
        address = f"10.244.0.{number}"
        run("ip", "netns", "add", name)
        run("ip", "link", "add", f"pod{number}", "up", "master", BRIDGE, "type", "veth", "peer", "name", "eth0", "netns", name)
        run("ip", "-netns", name, "-batch", "-", stdin=f"link set lo up\naddr add {address}/24 dev eth0\nlink set eth0 up\n")
        return address

    def detach(self, name: str) -> None:
        run("ip", "netns", "delete", name)


class Endpoints:
    """The ready endpoints of all Services, as the real EndpointSlice controller publishes them."""

    def __init__(self) -> None:
        self._history: list[tuple[float, list[Json]]] = [(0, [])]

    def update(self, slices: list[Json]) -> None:
        if slices != self._history[-1][1]:
            self._history.append((time.monotonic(), slices))

    def of_service(self, service: str) -> list[tuple[str, int]]:
        return [
            (endpoint["addresses"][0], part["ports"][0]["port"])
            for part in self._history[-1][1]
            if _service(part) == service
            for endpoint in _ready(part)
        ]

    def host_lines(self) -> list[str]:
        """Returns the DNS records of pods in the format of /etc/hosts. Changes appear late, as with a caching DNS server."""
        cutoff = time.monotonic() - DNS_DELAY_SECONDS
        slices = next(slices for changed, slices in reversed(self._history) if changed <= cutoff)
        return [
            f"{endpoint['addresses'][0]} {endpoint['hostname']}.{_service(part)}.{part['metadata']['namespace']}.{DOMAIN}"
            for part in slices
            for endpoint in _ready(part)
            if "hostname" in endpoint
        ]


def _service(part: Json) -> str:
    return str(part["metadata"]["labels"]["kubernetes.io/service-name"])


def _ready(part: Json) -> list[Json]:
    return [endpoint for endpoint in part.get("endpoints") or [] if endpoint["conditions"]["ready"]]


class ServiceProxy:
    """Forwards each new connection to the next ready endpoint. Like kube-proxy, it never retries or moves a connection."""

    def __init__(self, targets: Callable[[], list[tuple[str, int]]]) -> None:
        self._targets = targets
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        for turn in itertools.count():
            client, _ = self._listener.accept()
            threading.Thread(target=self._forward, args=(client, turn), daemon=True).start()

    def _forward(self, client: socket.socket, turn: int) -> None:
        targets = self._targets()
        # The client sees any failure as a closed connection.
        with client, contextlib.suppress(OSError):
            if targets:
                with socket.create_connection(targets[turn % len(targets)]) as server:
                    threading.Thread(target=_copy, args=(client, server), daemon=True).start()
                    _copy(server, client)


def _copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(1 << 18):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)
