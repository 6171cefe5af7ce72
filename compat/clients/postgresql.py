"""A PostgreSQL of conda-forge, backed up encrypted by Barman's cloud commands with its log, and restored beside it."""

import contextlib
import os
import subprocess
import time

import install as packages
from steps import Failure, Skip, equal

NAME = "postgresql"
ROWS = 50_000
CREATE_TABLE = f"CREATE TABLE orders AS SELECT id, md5(id::text) || ' ü' AS note FROM generate_series(1, {ROWS}) AS id"
# What is in the table, in one value.
CONTENT = "SELECT count(*), md5(string_agg(id || ':' || note, ',' ORDER BY id)) FROM orders"


def install():
    return install_server("postgresql"), os.path.dirname(packages.python("barman", "barman"))


def install_server(environment: str) -> str:
    """Returns the directory with the PostgreSQL programs of an environment in versions.CONDA."""
    if subprocess.run([*as_user(), "true"], stderr=subprocess.DEVNULL).returncode != 0:
        raise Skip("PostgreSQL refuses to run as root, and there are no user namespaces here")
    return os.path.join(packages.conda(environment), "bin")


def as_user():
    """PostgreSQL runs as anybody but root: in a namespace where root has another number, its files stay readable to us."""
    return ["unshare", "--user", "--map-user=1000", "--map-group=1000"] if os.geteuid() == 0 else []


class Database:
    """One that listens only on a socket, which is not in its directory: that would be backed up with its lock."""

    def __init__(self, c, programs, name):
        self.c, self.programs, self.directory, self.socket = c, programs, c.path(name), c.path(name + "-socket")
        os.makedirs(self.socket)

    def run(self, program, *arguments):
        return self.c.run(*as_user(), os.path.join(self.programs, program), *arguments)

    def initialize(self) -> None:
        self.run("initdb", "-D", self.directory, "-A", "trust", "-U", "postgres", "-E", "UTF8", "--no-locale")

    def configure(self, **settings):
        with open(os.path.join(self.directory, "postgresql.auto.conf"), "a") as f:
            for name, value in {"listen_addresses": "", "unix_socket_directories": self.socket, **settings}.items():
                f.write(f"{name} = '{value}'\n")

    @contextlib.contextmanager
    def running(self):
        try:
            self.run("pg_ctl", "start", "-w", "-t", "120", "-D", self.directory, "-l", self.directory + ".log")
        except Failure as e:
            raise Failure(f"{e}; log: {self.last_words()}") from e
        try:
            yield
        finally:
            self.run("pg_ctl", "stop", "-w", "-m", "fast", "-D", self.directory)

    def ask(self, text):
        return self.run("psql", "-h", self.socket, "-U", "postgres", "-AtXc", text).decode().strip()

    def change_rows_and_archive(self) -> None:
        self.ask("UPDATE orders SET note = 'changed after the backup' WHERE id % 10 = 0")
        last = self.ask("SELECT pg_walfile_name(pg_current_wal_lsn())")
        self.ask("SELECT pg_switch_wal()")
        self.wait_for(f"SELECT coalesce(last_archived_wal, '') >= '{last}' FROM pg_stat_archiver")

    def last_words(self):
        with open(self.directory + ".log", errors="replace") as f:
            return f.read()[-1000:]

    def wait_for(self, question, seconds=120):
        deadline = time.monotonic() + seconds
        while self.ask(question) != "t":
            if time.monotonic() > deadline:
                raise Failure(f"not after {seconds} s: {question}; log: {self.last_words()}")
            time.sleep(0.2)


def job(c):
    programs, barman = c.installed
    target = ["--endpoint-url", c.endpoint, f"s3://{c.bucket}/backups", "main"]
    encrypted = ["--encryption", "AES256"]
    shell = " ".join(target)

    def cloud(command, *arguments):
        return c.run(os.path.join(barman, f"barman-cloud-{command}"), *arguments).decode()

    c.make_bucket()
    first = Database(c, programs, "first")
    first.initialize()
    first.configure(archive_mode="on", archive_command=f'"{barman}/barman-cloud-wal-archive" {" ".join(encrypted)} {shell} %p')
    with first.running():
        with c.step("back up a database of some rows", needed=True):
            first.ask(CREATE_TABLE)
            cloud("backup", "--immediate-checkpoint", "-h", first.socket, "-U", "postgres", *encrypted, *target)
            equal(len(cloud("backup-list", *target).splitlines()), 2, "lines, the first a heading")
        with c.step("archive the log of what changes afterwards", needed=True):
            first.change_rows_and_archive()
            c.every_object_has("x-amz-server-side-encryption: AES256")
        wanted = first.ask(CONTENT)
    with c.step("restore both, compare the rows"):
        second = Database(c, programs, "second")
        cloud("restore", *target, "latest", second.directory)
        second.configure(archive_mode="off", restore_command=f'"{barman}/barman-cloud-wal-restore" {shell} %f %p')
        with open(os.path.join(second.directory, "recovery.signal"), "w"):
            pass
        with second.running():
            second.wait_for("SELECT NOT pg_is_in_recovery()")
            equal(second.ask(CONTENT), wanted, "number and digest of the rows")
    with c.step("delete the backup and its log"):
        cloud("backup-delete", "--retention-policy", "REDUNDANCY 1", *target)
        name = cloud("backup-list", *target).splitlines()[1].split()[0]
        cloud("backup-delete", "-b", name, *target)
        equal(len(cloud("backup-list", *target).splitlines()[1:]), 0, "backups left")
