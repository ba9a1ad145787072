"""Runs three nodes with an encrypted continuous backup to SeaweedFS, MinIO and rclone, on the loopback interface.

While clients write, leaders are killed, and the server is paused and killed. Afterwards random revisions and times are
restored as new clusters. Values, revisions and versions of all keys must equal the history that the clients have
recorded, and the archive must have no gap.

Exit codes: 0 fine, 1 a check failed, 2 cannot run here. TROUPE_BUILD_DIR selects another build.
"""

import argparse
import datetime
import json
import os
import random
import re
import secrets
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

from support import conda
from support.cli import Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import build_missing

from . import servers
from .history import History, write_until

WRITERS = 4
# The times of writes that a killed leader has not archived are estimates.
TIME_TOLERANCE = 0.25
SMALL_NODES = {"storage": {"segment_bytes": "1MiB", "reserve_bytes": "1MiB"}, "search": {"text": False}}


def parse(arguments):
    parser = argparse.ArgumentParser(prog="tests/long/backup/run", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=3, metavar="N", help="of all faults (default 3)")
    parser.add_argument("--restores", type=int, default=20, metavar="N", help="random revisions (default 20)")
    parser.add_argument("--seed", type=int, default=int(os.environ.get("TROUPE_SEED", random.randrange(10**6))))
    parser.add_argument("--only", choices=servers.KINDS, action="append", help="only this server")
    parser.add_argument("--programs", type=Path, metavar="DIRECTORY",
                        help="has the servers (default: install them into build/ with micromamba)")
    parser.add_argument("--keep", action="store_true", help="keep logs and data also if nothing was wrong")
    return parser.parse_args(arguments)


class Trial:
    def __init__(self, folder, server, seed):
        self.folder, self.server, self.draw = folder, server, random.Random(seed)
        key = folder / "backup.key"
        key.write_text(secrets.token_hex(32))
        self.archive = [f"s3://{server.bucket}/a prefix+ü", "--key-file", str(key)]
        backup = {"target": self.archive[0], "key_file": str(key), "every": "15s", "log_every": "500ms"}
        self.cluster = Cluster(folder / "cluster", settings={**SMALL_NODES, "backup": backup},
                               environment=server.environment)
        self.history = History(self.cluster)
        self.cli = Cli(peers(self.cluster))
        self.cli.environment |= server.environment

    def wait_archived(self, what="restorable"):
        since = time.time()
        wait_until(lambda: self.cluster.leader().metrics()[f"troupe_backup_{what}_timestamp_seconds"] > since, 180,
                   lambda: self.cluster.leader().status()["backup"])

    def wait_writes(self):
        count = len(self.history.writes) + self.draw.randint(100, 600)
        wait_until(lambda: len(self.history.writes) > count, 120, "writes")

    def kill_leader(self):
        leader = self.cluster.leader()
        leader.kill()
        self.wait_writes()
        leader.start().wait_ready(60)

    def one_round_of_faults(self):
        self.wait_writes()
        self.kill_leader()
        self.server.pause()
        self.wait_writes()
        self.kill_leader()
        self.server.resume()
        self.wait_archived()
        self.server.kill()
        wait_until(lambda: self.cluster.leader().status()["backup"]["problem"], 60, "the status shows the outage")
        self.kill_leader()
        self.server.start()
        self.wait_archived()

    def write_under_faults(self, rounds):
        self.wait_archived()
        # Enough for full backups of several parts.
        for number in range(30):
            self.history.put({f"large/{number}": self.draw.randbytes(700_000).hex()})
        self.wait_archived("full")
        ended = threading.Event()
        with ThreadPoolExecutor(WRITERS) as pool:
            writers = [pool.submit(write_until, ended, self.history, self.draw.random()) for _ in range(WRITERS)]
            try:
                for number in range(rounds):
                    self.one_round_of_faults()
                    print(f"round {number + 1}: {len(self.history.writes):,} writes", flush=True)
            finally:
                ended.set()
            for writer in writers:
                writer.result()
        self.wait_archived()

    def check_abandoned_upload(self):
        key = quote(f"{self.archive[0].removeprefix('s3:/')}/{self.cluster.leader().status()['cluster_id']}/full/x")
        upload = re.search("<UploadId>(.*)</UploadId>", self.server.request("POST", f"{key}?uploads=")[1].decode())[1]
        part = f"{key}?partNumber=1&uploadId={quote(upload, safe='')}"
        wait_until(lambda: self.server.request("PUT", part, b"x")[0] == 404, 120, "an abandoned upload is aborted")

    def restored(self, *moment):
        """The revision that was reached. Checks the keys of a new cluster that starts from it."""
        with tempfile.TemporaryDirectory(dir=self.folder) as folder, Cluster(folder, 1, SMALL_NODES) as new:
            (node,) = new.nodes
            said = self.cli.ok("restore", "--from", *self.archive, *moment, "--new-dir", str(node.data_dir), "--node",
                               node.id, "--peer", peers(new)[0], "--http", node.address)
            revision = int(said.split()[2])
            items = map(json.loads, Cli(peers(new.start())).ok("scan", "--json").splitlines())
            found = {item["key"]: (item["value"], item["create_revision"], item["mod_revision"], item["version"])
                     for item in items}
        assert found == self.history.state_at(revision), f"{moment} differs from the history at revision {revision}"
        return revision

    def check_time(self, moment):
        text = datetime.datetime.fromtimestamp(moment, datetime.timezone.utc).isoformat()
        revision = self.restored("--to-time", text)
        for at, write in self.history.writes.items():
            if at <= revision:
                assert write.began <= moment + TIME_TOLERANCE, f"{text} has revision {at}, which began later"
            else:
                assert write.answered >= moment - TIME_TOLERANCE, f"{text} lacks revision {at}, answered earlier"

    def check_archive(self, restores):
        writes, newest = self.history.writes, max(self.history.writes)
        (checked,) = json.loads(self.cli.ok("--output", "json", "backups", "verify", *self.archive))["clusters"]
        assert [(span["from_revision"], span["to_revision"]) for span in checked["spans"]] == [(0, newest)], checked
        assert self.restored() == newest
        for revision in self.draw.sample(sorted(writes), restores):
            assert self.restored("--to-revision", str(revision)) == revision
        times = restores // 4
        for _ in range(times):
            self.check_time(self.draw.uniform(writes[1].answered, writes[newest].answered))
        logs = "".join(node.log_path.read_text() for node in self.cluster.nodes)
        assert not any(value in logs for name, value in self.server.environment.items() if "KEY" in name)
        return (f"{restores} revisions and {times} times equal the history of {newest:,} writes; "
                f"{checked['spans'][0]['full_backups']} full backups, no gap")


def run(options, server, folder):
    try:
        server.start()
        trial = Trial(folder, server, options.seed)
        with trial.cluster:
            trial.cluster.start()
            trial.write_under_faults(options.rounds)
            trial.check_abandoned_upload()
        return trial.check_archive(options.restores)
    finally:
        server.stop()


def main(arguments):
    options = parse(arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        programs = {name: conda.find(options.programs, [name], servers.KINDS[name].package) / name
                    for name in options.only or servers.KINDS}
        build_missing("bin/trouped", "bin/troupe", "bin/troupe-recover")
    except (conda.NoPrograms, subprocess.CalledProcessError) as error:
        print(f"tests/long/backup/run cannot run here: {error}", file=sys.stderr)
        return 2
    folder = Path(tempfile.mkdtemp(prefix="troupe-backup-")).resolve()
    print(f"seed {options.seed}; logs in {folder}", flush=True)
    try:
        for name, program in programs.items():
            server = servers.KINDS[name](program, folder / name / "s3")
            print(f"{name}: {run(options, server, folder / name)}", flush=True)
    except AssertionError as error:
        print(f"FAILED: {error}")
        return 1
    if not options.keep:
        shutil.rmtree(folder)
    return 0
