"""The encryption key in a real Vault: outages, revocations, moves, kills and backups, on six disks and on three machines."""

import base64
import concurrent.futures
import contextlib
import os
import random
import re
import time
from pathlib import Path

import install as packages
from context import Context
from local_store import FLARE, HOSTS, LocalStore, wait_until
from server import Server
from steps import equal, true
from vault_server import Vault

NAME = "vault"
# The small object is stored in the metadata, and the large one in chunks.
SIZES = {"small": 100, "large": 3_000_000}
MODES = {"plain": "", "s3": "AES256", "kms": "aws:kms"}


def install() -> None:
    packages.apt("curl")
    packages.conda("vault")


class Store(LocalStore):
    """One server with six disks, or three machines with two disks each."""

    def __init__(self, c: Context, name: str, hosts: list[str]) -> None:
        disks = [f"disk{n}" for n in range(6 // len(hosts))]
        super().__init__(c, name, hosts, disks, ["-Dflare.encryption.vault.check-interval=2s"])

    def put(self, machine: Server, key: str, mode: str, size: str) -> int:
        header = ["-H", f"x-amz-server-side-encryption: {MODES[mode]}"] if MODES[mode] else []
        return self.s3(machine, f"/{key}", "-T", self.c.path(size), *header)[0]

    def fill(self) -> None:
        equal(self.s3(self.machines[0], "", "-X", "PUT")[0], 200, "CreateBucket")
        for mode in MODES:
            for size in SIZES:
                equal(self.put(self.machines[0], f"{mode}-{size}", mode, size), 200, f"PUT {mode}-{size}")

    def check(self, encrypted: int = 200) -> None:
        """Reads and writes on each machine. Plain objects must work, and encrypted ones must get the given status."""
        for machine in self.machines:
            for mode in MODES:
                wanted = encrypted if MODES[mode] else 200
                for size in SIZES:
                    status, body = self.s3(machine, f"/{mode}-{size}")
                    equal(status, wanted, f"GET {mode}-{size} at {machine.endpoint}")
                    true(status != 200 or body == Path(self.c.path(size)).read_bytes(), f"{mode}-{size} has other content")
                equal(self.put(machine, f"{mode}-new", mode, "small"), wanted, f"PUT {mode}-new at {machine.endpoint}")
            # A copy under the same key needs no decryption, and is locked like its source.
            copy = ["-X", "PUT", "-H", "x-amz-copy-source: data/s3-large", "-H", "x-amz-server-side-encryption: aws:kms"]
            equal(self.s3(machine, "/copy", *copy)[0], encrypted, "a copy under another key")

    def wait_for(self, encrypted: int) -> None:
        wait_until(lambda: all(self.s3(machine, "/s3-small")[0] == encrypted for machine in self.machines), f"GET returns {encrypted}")
        self.check(encrypted)

    def key_files(self) -> list[Path]:
        return sorted(self.home.rglob("encryption-key*"))

    def secrets(self) -> set[bytes]:
        """Returns the keys and shares that are in the key files."""
        texts = [content.decode() for content in self.contents("encryption-key*").values()]
        return {bytes.fromhex(found) for text in texts for found in re.findall("[0-9a-f]{64}", text)}

    def contents(self, pattern: str = "*") -> dict[Path, bytes]:
        contents = {}
        for file in self.home.rglob(pattern):
            # The server may delete a file at any time.
            with contextlib.suppress(FileNotFoundError):
                if file.is_file():
                    contents[file] = file.read_bytes()
        return contents

    def require_no_secret(self, vault: Vault, earlier: set[bytes]) -> None:
        """Scans all files and logs for the tokens, the earlier keys and shares, and the keys that Vault has wrapped."""
        wait_until(lambda: not self.key_files(), "all key files are deleted")
        contents = self.contents()
        ciphertexts = {found for content in contents.values() for found in re.findall(rb"vault:v\d+:[A-Za-z0-9+/]{80}", content)}
        current = set()
        for ciphertext in ciphertexts:
            # Compression may have changed a ciphertext in a table file.
            with contextlib.suppress(OSError):
                current.add(base64.b64decode(vault.call("transit/decrypt/flare", ciphertext=ciphertext.decode())["data"]["plaintext"]))
        true(current, "found no key that Vault has wrapped")
        forms = [form for key in earlier | current for form in (key, key.hex().encode(), base64.b64encode(key))]
        forms += [token.encode() for token in vault.tokens]
        equal([str(file) for file, content in contents.items() if any(form in content for form in forms)], [], "files with a secret")


def check_outages(c: Context, store: Store, vault: Vault, name: str) -> None:
    with c.step(f"{name}: Vault is stopped later"):
        vault.stop()
        wait_until(lambda: store.reports("a restart would lock them"), "the status reports the outage")
        store.check()
    with c.step(f"{name}: Vault is absent at startup"):
        store.start(vault.variables())
        store.check(503)
        true(store.reports("the connection failed"), "the status lacks the cause")
    with c.step(f"{name}: Vault is sealed at startup"):
        vault.start()
        store.start(vault.variables())
        store.check(503)
        true("Vault is sealed" in store.flare("status"), "flare status lacks the cause")
        store.flare("doctor", fails="Vault is sealed")
        store.flare("encryption", "status", fails="Vault is sealed")
        store.flare("encryption", "rotate-key", "--new-file-key", fails="Vault is sealed")
        store.flare("encryption", "move-key", "file", fails="Vault")
        equal(store.key_files(), [], "key files")
    with c.step(f"{name}: recovery without a restart", needed=True):
        vault.unseal()
        store.wait_for(200)
    with c.step(f"{name}: a revoked token locks, a new one unlocks", needed=True):
        vault.revoke_token()
        store.wait_for(503)
        true(store.reports("permission denied"), "the status lacks the cause")
        true(not store.reports(vault.tokens[-1]), "the status shows the token")
        vault.issue_token()
        store.wait_for(200)


def check_kills(store: Store, vault: Vault) -> None:
    """Kills the machine that moves the key: as soon as it has changed a key file, or after a random part of a move's usual time."""

    def names() -> list[str]:
        return [name for disk in store.disks[store.hosts[0]] for name in os.listdir(disk) if name.startswith("encryption-key")]

    rounds = [(place, at_change) for at_change in (True, False) for place in ("vault", "file")]
    for place, at_change in rounds:
        begin = time.monotonic()
        store.admin("encryption/move?to=" + ("vault" if place == "file" else "file"), "POST")
        seconds, secrets, before = time.monotonic() - begin, store.secrets(), names()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            move = pool.submit(store.admin, f"encryption/move?to={place}", "POST")
            if at_change:
                while names() == before and not move.done():
                    time.sleep(0.0005)
            else:
                time.sleep(seconds * random.random())
            store.machines[0].kill_and_restart()
        store.wait_for(200)
        is_in_vault = store.admin("encryption")["vault"]["inUse"]
        print(f"    move to {place}: {'killed' if move.exception() else 'finished'}, key in {'Vault' if is_in_vault else 'files'}")
        if is_in_vault and place == "vault":
            store.require_no_secret(vault, secrets)


def check_store(c: Context, store: Store, vault: Vault, name: str) -> None:
    """Leaves a backup from before the move and one from after it."""
    backups, key = c.path(name + "-backups"), c.path("backup.key")
    os.mkdir(backups)
    with c.step(f"{name}: a store with key files", needed=True):
        store.start({})
        store.fill()
        store.check()
        true("Vault" not in store.flare("backup", "run", backups, "--key", key + ".pub"), "the first backup lacks the key")
        store.flare("encryption", "move-key", "vault", fails="FLARE_VAULT_ADDRESS")
        exported = c.run(FLARE, "encryption", "export-key", "-", *store.disks[store.hosts[0]]).decode()
        secrets = store.secrets() | {bytes.fromhex(exported.split()[-1])}
        true(len(secrets) > 1, "found no shares")
    with c.step(f"{name}: the move to Vault", needed=True):
        store.start(vault.variables())
        if len(store.hosts) > 1:
            store.machines[2].stop()
            store.machines[2] = store.launch(store.hosts[2], {})
            store.machines[2].wait()
            store.flare("encryption", "move-key", "vault", fails=f"{store.machines[2].admin} cannot use Vault")
            store.machines[2].stop()
        true("Vault wraps the file key" in store.flare("encryption", "move-key", "vault"), "the command does not name Vault")
        if len(store.hosts) > 1:
            store.machines[2] = store.launch(store.hosts[2], vault.variables())
            store.machines[2].wait()
        store.check()
    with c.step(f"{name}: no file holds a key, a share or the token"):
        store.flare("encryption", "restore-key")
        c.run(FLARE, "encryption", "export-key", "-", *store.disks[store.hosts[0]], fails="Vault cannot be exported")
        store.require_no_secret(vault, secrets)
    with c.step(f"{name}: run and verify name the key in Vault"):
        true("Vault" in store.flare("backup", "run", backups), "run does not name Vault")
        true("Vault" in store.flare("backup", "verify", backups, "--key", key), "verify does not name Vault")
    check_outages(c, store, vault, name)
    with c.step(f"{name}: a rotation of the transit key"):
        vault.call("transit/keys/flare/rotate")
        store.flare("encryption", "rotate-key", "--new-file-key")
        newest = vault.call("transit/keys/flare", "GET")["data"]["latest_version"]
        vault.call("transit/keys/flare/config", min_decryption_version=newest)
        store.start(vault.variables())
        store.check()
        vault.call("transit/keys/flare/config", min_decryption_version=1)
        store.require_no_secret(vault, secrets)
    with c.step(f"{name}: kills during a move"):
        check_kills(store, vault)
    with c.step(f"{name}: the move back"):
        store.flare("encryption", "move-key", "vault")
        store.flare("encryption", "move-key", "file")
        store.start({})
        store.check()
    store.stop()


def check_restore(c: Context, store: Store, source: str, number: int, variables: dict[str, str]) -> None:
    """Restores without Vault, and then starts the server with the given variables."""
    store.restore(c.path(source + "-backups"), number, {})
    store.start(variables)
    store.check()
    store.stop()


def check_new_store(c: Context, store: Store, vault: Vault) -> None:
    with c.step("a new store: TLS verifies the issuer and the host"):
        for wrong in ({"FLARE_VAULT_CA_FILE": ""}, {"FLARE_VAULT_ADDRESS": f"https://127.0.0.2:{vault.port}"}):
            store.start(vault.variables() | wrong)
            wait_until(lambda: store.reports("the TLS handshake failed"), "the status names TLS")
    with c.step("a new store: even a root token creates no transit key"):
        Path(c.path("root-token")).write_text(vault.root_token)
        store.start(vault.variables() | {"FLARE_VAULT_KEY": "misspelled", "FLARE_VAULT_TOKEN_FILE": c.path("root-token")})
        wait_until(lambda: store.reports("key not found"), "the status names the missing transit key")
        equal(vault.call("transit/keys?list=true", "GET")["data"]["keys"], ["flare"], "transit keys")
    with c.step("a new store: no key file"):
        store.start(vault.variables())
        store.fill()
        store.check()
        store.require_no_secret(vault, set())
    store.stop()


def job(c: Context) -> None:
    for size, length in SIZES.items():
        Path(c.path(size)).write_bytes(random.Random(length).randbytes(length))
    c.run(FLARE, "backup", "key", c.path("backup.key"))
    with contextlib.ExitStack() as stack:
        vault = stack.enter_context(Vault(c.work))

        def new_store(name: str, hosts: list[str]) -> Store:
            store = Store(c, name, hosts)
            stack.callback(store.stop)
            return store

        check_new_store(c, new_store("new", ["127.0.0.1"]), vault)
        for name, hosts in (("server", ["127.0.0.1"]), ("cluster", HOSTS)):
            check_store(c, new_store(name, hosts), vault, name)
            with c.step(f"{name}: the earlier backup restores without Vault"):
                check_restore(c, new_store(name + "-before", ["127.0.0.1"]), name, 1, {})
            with c.step(f"{name}: the later backup restores with Vault"):
                restored = new_store(name + "-after", ["127.0.0.1"])
                check_restore(c, restored, name, 2, vault.variables())
                equal(restored.key_files(), [], "key files")
