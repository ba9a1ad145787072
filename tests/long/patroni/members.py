"""PostgreSQL servers, each under its own Patroni, on loopback."""

import contextlib
import http.client
import json
import os
import pwd
import signal
import subprocess
from pathlib import Path
from typing import Any, Sequence

import psutil
import psycopg2
from support import postgres
from support.cluster import http_request
from support.ports import free_port

# The shortest that Patroni's rule allows (loop_wait + 2 * retry_timeout <= ttl), with a second for each of three nodes.
LOOP_WAIT, RETRY_TIMEOUT, TTL = 1, 3, 7
SCOPE = "test"


def owner() -> dict[str, Any]:
    """Arguments for Popen. PostgreSQL refuses to run as root."""
    if os.getuid() != 0:
        return {}
    account = pwd.getpwnam("postgres")
    return {"user": account.pw_uid, "group": account.pw_gid, "extra_groups": []}


def shared_settings(synchronous: bool) -> dict[str, Any]:
    return {"loop_wait": LOOP_WAIT, "retry_timeout": RETRY_TIMEOUT, "ttl": TTL,
            "synchronous_mode": synchronous, "synchronous_mode_strict": synchronous,
            "postgresql": {"use_pg_rewind": True, "parameters": {
                "shared_buffers": "16MB", "wal_keep_size": "256MB", "wal_retrieve_retry_interval": "200ms"}}}


class Member:
    def __init__(self, name: str, folder: Path, store: Sequence[str], synchronous: bool, password: str) -> None:
        self.name, self.folder, self.password = name, folder / name, password
        self.port, self.api_port = free_port(), free_port()
        self.patroni: subprocess.Popen | None = None
        self.folder.mkdir(mode=0o700)
        if account := owner():
            os.chown(self.folder, account["user"], account["group"])
        address, api = f"127.0.0.1:{self.port}", f"127.0.0.1:{self.api_port}"
        # JSON is YAML.
        (self.folder / "patroni.yml").write_text(json.dumps({
            "scope": SCOPE, "name": name, "etcd3": {"hosts": list(store)}, "watchdog": {"mode": "off"},
            "restapi": {"listen": api, "connect_address": api},
            "bootstrap": {"dcs": shared_settings(synchronous), "initdb": ["no-sync", {"wal-segsize": "1"}]},
            "postgresql": {
                "listen": address, "connect_address": address, "bin_dir": str(postgres.programs()),
                "data_dir": str(self.folder / "data"), "pgpass": str(self.folder / "pgpass"),
                "basebackup": ["no-sync", {"checkpoint": "fast"}],
                "pg_hba": [f"host {database} all 127.0.0.1/32 scram-sha-256" for database in ("all", "replication")],
                "parameters": {"unix_socket_directories": ""},
                "authentication": {"superuser": {"username": "postgres", "password": password},
                                   "replication": {"username": "replicator", "password": password}}}}))

    def start(self) -> None:
        with open(self.folder.with_suffix(".log"), "ab") as log:
            self.patroni = subprocess.Popen(
                ["/usr/bin/patroni", "patroni.yml"], cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={"HOME": str(self.folder), "PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}, **owner())

    def log(self) -> str:
        return self.folder.with_suffix(".log").read_text(errors="replace")

    def _postgres(self) -> list[psutil.Process]:
        """The postmaster, which is no child of Patroni, and then its children."""
        try:
            postmaster = psutil.Process(int((self.folder / "data/postmaster.pid").read_text().split()[0]))
            # The file outlives a kill, and its process id may be another's by now.
            return [postmaster, *postmaster.children()] if Path(postmaster.cwd()) == self.folder / "data" else []
        except (FileNotFoundError, IndexError, ValueError, psutil.Error):
            return []

    def pause_replication(self) -> None:
        for (pid,) in self.query("SELECT pid FROM pg_stat_replication"):
            os.kill(pid, signal.SIGSTOP)

    def kill(self, postgres_by: signal.Signals = signal.SIGKILL) -> None:
        """As a power cut, except that the page cache survives."""
        if self.patroni and self.patroni.poll() is None:
            self.patroni.send_signal(signal.SIGSTOP)  # so that it starts nothing more
            for child in psutil.Process(self.patroni.pid).children(recursive=True):
                with contextlib.suppress(psutil.NoSuchProcess):
                    child.kill()
            self.patroni.kill()
            self.patroni.wait()
        processes = self._postgres()
        for process in processes:
            with contextlib.suppress(psutil.NoSuchProcess):
                process.send_signal(postgres_by)
                process.resume()
        psutil.wait_procs(processes[:1] if postgres_by != signal.SIGKILL else [], timeout=10)

    def connect(self) -> Any:
        connection = psycopg2.connect(host="127.0.0.1", port=self.port, user="postgres", password=self.password,
                                      dbname="postgres", connect_timeout=2, sslmode="disable", gssencmode="disable")
        connection.autocommit = True
        return connection

    def query(self, statement: str) -> list[tuple]:
        with contextlib.closing(self.connect()) as connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall() if cursor.description else []

    def api(self, method: str, path: str, body: object = None) -> Any:
        """The answer of Patroni's REST API; None while there is none."""
        try:
            return http_request(self.api_port, method, path, body and json.dumps(body), timeout=30)
        except (OSError, http.client.HTTPException):
            return None

    def is_(self, role: str) -> bool:
        """`role`: a health check of Patroni, such as "primary", "replica" or "synchronous"."""
        answer = self.api("GET", f"/{role}")
        return answer is not None and answer.status == 200
