"""Backs up and restores PostgreSQL over HTTPS with Debian's pgBackRest, by the example in docs/applications.md."""

import shutil
from pathlib import Path

import install as packages
import recipe
from clients import postgresql
from context import Context
from steps import equal

NAME = "pgbackrest"


def install() -> str:
    packages.apt("pgbackrest", "openssl", "curl")
    return postgresql.install_server("pgbackrest")


def job(c: Context) -> None:
    certificate, key = c.path("tls.crt"), c.path("tls.key")
    request = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", "/CN=compat"]
    c.run(*request, "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1", "-keyout", key, "-out", certificate)
    with recipe.own_server(c, certificate, key):
        back_up_and_restore(c, certificate)


def back_up_and_restore(c: Context, certificate: str) -> None:
    database = postgresql.Database(c, c.installed, "database")
    replacements = {
        "localhost:8443": c.endpoint.replace("https://127.0.0.1", "localhost"),
        "my-bucket": c.bucket,
        "ACCESS_KEY": c.access_key,
        "SECRET_KEY": c.secret_key,
        "/etc/flare/tls.crt": certificate,
        "/var/lib/postgresql/15/main": database.directory,
    }
    configuration, archiving, backup, restore = recipe.code_blocks("PostgreSQL with pgBackRest", replacements)
    Path(c.path("pgbackrest.conf")).write_text(configuration)
    # The example relies on the default paths and user of an installed PostgreSQL.
    c.environment |= {
        "PGBACKREST_CONFIG": c.path("pgbackrest.conf"),
        "PGBACKREST_LOG_PATH": c.work,
        "PGBACKREST_LOCK_PATH": c.path("locks"),
        "PGBACKREST_SPOOL_PATH": c.path("spool"),
        "PGBACKREST_PG1_SOCKET_PATH": database.socket,
        "PGBACKREST_PG1_USER": "postgres",
    }
    database.initialize()
    database.configure()
    with Path(database.directory, "postgresql.conf").open("a") as f:
        f.write(archiving)
    with database.running():
        with c.step("create the stanza, check it, and back up", needed=True):
            database.ask(postgresql.CREATE_TABLE)
            c.run(*postgresql.as_user(), "sh", "-ec", backup)
        with c.step("archive the log of later changes", needed=True):
            database.change_rows_and_archive()
        expected = database.ask(postgresql.CONTENT)
    with c.step("delete the database, restore it, compare the rows"):
        shutil.rmtree(database.directory)
        Path(database.directory).mkdir(mode=0o700)
        c.run(*postgresql.as_user(), "sh", "-ec", restore)
        with database.running():
            database.wait_for("SELECT NOT pg_is_in_recovery()")
            equal(database.ask(postgresql.CONTENT), expected, "number and digest of the rows")
