"""A stand-in for a storage driver, and the volumes that a kubelet creates from Secrets and ConfigMaps."""

import base64
import os
import tempfile
import urllib.error
from pathlib import Path

from commands import Json, run
from control_plane import CORE, ControlPlane

UNITS = {"Mi": 1 << 20, "Gi": 1 << 30}


def parse_bytes(quantity: str) -> int:
    return int(quantity[:-2]) * UNITS[quantity[-2:]]


def secret_data(api: ControlPlane, name: str) -> dict[str, bytes]:
    return {key: base64.b64decode(value) for key, value in api.request("GET", f"{CORE}/secrets/{name}")["data"].items()}


def claim_directory(work: Path, claim: Json, group: int) -> Path:
    """Mounts the claim's own ext4 file system. A claim that is recreated under the same name gets an empty one."""
    directory = work / "volumes" / str(claim["metadata"]["uid"])
    if not directory.exists():
        directory.mkdir(parents=True)
        image = directory.with_suffix(".img")
        run("truncate", "--size", str(parse_bytes(claim["spec"]["resources"]["requests"]["storage"])), image)
        run("mkfs.ext4", "-q", "-m", "0", image)
        run("mount", "-o", "loop", image, directory)
        share_with_group(directory, group)
    return directory


def share_with_group(directory: Path, group: int) -> None:
    """Applies fsGroup to an empty volume, which stays owned by root."""
    os.chown(directory, 0, group)
    directory.chmod(0o2775)


class Projection:
    """A Secret, ConfigMap or projected volume. Like the kubelet, it updates all files at once by replacing the link ..data."""

    def __init__(self, api: ControlPlane, volume: Json, directory: Path, group: int) -> None:
        self._api = api
        self._directory = directory
        self._group = group
        self._sources: list[Json] = volume["projected"]["sources"] if "projected" in volume else [volume]
        self._mode: int = (volume.get("projected") or volume.get("secret") or volume["configMap"])["defaultMode"]
        self._files: dict[str, bytes] = {}
        self._write(self._read_all())

    def refresh(self) -> None:
        """Updates the files. They stay unchanged if a source was deleted, for example by 'helm uninstall'."""
        try:
            files = self._read_all()
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return
            raise
        if files != self._files:
            self._write(files)

    def _read_all(self) -> dict[str, bytes]:
        return {path: content for source in self._sources for path, content in self._read(source).items()}

    def _write(self, files: dict[str, bytes]) -> None:
        version = Path(tempfile.mkdtemp(prefix="..", dir=self._directory))
        version.chmod(0o755)
        for path, content in files.items():
            file = version / path
            file.parent.mkdir(exist_ok=True)
            file.write_bytes(content)
            os.chown(file, 0, self._group)
            file.chmod(self._mode)
        (self._directory / "..new").symlink_to(version.name)
        (self._directory / "..new").replace(self._directory / "..data")
        for entry in version.iterdir():
            if not (self._directory / entry.name).is_symlink():
                (self._directory / entry.name).symlink_to(f"..data/{entry.name}")
        self._files = files

    def _read(self, source: Json) -> dict[str, bytes]:
        if "secret" in source:
            reference = source["secret"]
            data = secret_data(self._api, reference.get("secretName") or reference["name"])
        else:
            reference = source["configMap"]
            texts = self._api.request("GET", f"{CORE}/configmaps/{reference['name']}")["data"]
            data = {key: text.encode() for key, text in texts.items()}
        return {item["path"]: data[item["key"]] for item in reference["items"]} if "items" in reference else data
