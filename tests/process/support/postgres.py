"""A PostgreSQL server of its own: Debian's, or that in the directory TEST_POSTGRES_PROGRAMS."""

import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

import psycopg2
import psycopg2.extensions

from .deadline import wait_until


def programs():
    if given := os.environ.get("TEST_POSTGRES_PROGRAMS"):
        return Path(given)
    servers = Path("/usr/lib/postgresql").glob("*/bin/postgres")
    return max(servers, key=lambda server: int(server.parts[-3])).parent


class Postgres:
    """It listens only on a socket in its own directory. The role "postgres" needs no password, and others do."""

    def __init__(self, **settings):
        # A short path, as a socket needs, and one that another user can reach: PostgreSQL refuses to run as root.
        self.folder = Path(tempfile.mkdtemp(prefix="troupe-postgres-"))
        self.user = "nobody" if os.geteuid() == 0 else None
        if self.user:
            shutil.chown(self.folder, self.user)
        # Without fsync, it still survives every crash but that of the machine.
        self.settings = {"wal_level": "logical", "fsync": "off", "max_replication_slots": 40, **settings}
        self.process = None

    def __enter__(self):
        self.run("initdb", "--username=postgres", "--encoding=UTF8", "--locale=C", "--auth=trust", "--no-sync", "data")
        (self.folder / "data/pg_hba.conf").write_text("local all postgres trust\nlocal all all scram-sha-256\n")
        return self.start()

    def __exit__(self, *_):
        self.stop(signal.SIGQUIT)
        shutil.rmtree(self.folder)

    def run(self, program, *arguments):
        subprocess.run([programs() / program, *arguments], cwd=self.folder, user=self.user, check=True,
                       stdout=subprocess.DEVNULL)

    def start(self):
        settings = {"listen_addresses": "", "port": 5432, "unix_socket_directories": self.folder, **self.settings}
        command = [programs() / "postgres", "-D", "data", *(f"--{name}={value}" for name, value in settings.items())]
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, user=self.user, stdout=log, stderr=log)
        wait_until(self._answers, 60, lambda: f"PostgreSQL answers; its log:\n{(self.folder / 'log').read_text()}")
        return self

    def _answers(self):
        with contextlib.suppress(psycopg2.OperationalError):
            return self.sql("SELECT 1")
        return False

    def stop(self, by=signal.SIGINT):
        """SIGINT is a clean shutdown. After SIGQUIT, all its processes end at once, and it recovers as from a crash."""
        self.process.send_signal(by)
        self.process.wait(60)

    def address(self, database="postgres", user="postgres"):
        return psycopg2.extensions.make_dsn(host=str(self.folder), port=5432, dbname=database, user=user)

    def connect(self, database="postgres"):
        connection = psycopg2.connect(self.address(database), options="-c TimeZone=UTC")
        connection.autocommit = True
        return connection

    def sql(self, statements, parameters=None, database="postgres"):
        """Runs them in one transaction, and returns the rows of the last."""
        with contextlib.closing(self.connect(database)) as connection, connection.cursor() as cursor:
            cursor.execute(statements, parameters)
            return cursor.fetchall() if cursor.description else []
