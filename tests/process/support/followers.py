"""Runs `troupe follow`, and compares what it has stored with its source."""

import contextlib
import itertools
import signal

from troupe import DatabaseClient

from .cli import Cli, peers
from .deadline import wait_until
from .launcher import Process

_numbers = itertools.count(1)


class Followed:
    """A new database, and the followers that copy from it into a cluster. All of that ends with the context."""

    def __init__(self, postgres, cluster):
        self.postgres, self.cluster = postgres, cluster
        self.database = f"shop{next(_numbers)}"
        self.cli = Cli(peers(cluster))
        self.db = DatabaseClient(nodes=cluster.addresses, timeout=30, token=cluster.token)
        self.followers = []

    def __enter__(self):
        self.postgres.sql(f"CREATE DATABASE {self.database}")
        return self

    def __exit__(self, *_):
        with contextlib.closing(self.db):
            for follower in self.followers:
                follower.popen.send_signal(signal.SIGTERM)
                with contextlib.suppress(AssertionError):
                    follower.wait(5)
                follower.kill()

    def sql(self, statements, parameters=None):
        return self.postgres.sql(statements, parameters, self.database)

    def start(self, table, *options, user="postgres", environment=None):
        command = self.cli.command("follow", self.postgres.address(self.database, user), "--table", table, *options)
        log = self.cluster.folder / f"{self.database}-follower{len(self.followers)}.log"
        self.followers.append(Process(command, log, {**self.cli.environment, **(environment or {})}))
        return self.followers[-1]

    def refusal(self, table, *options, **more):
        """Returns what a follower says before it fails."""
        follower = self.start(table, *options, **more)
        assert follower.wait(60) != 0, follower.log()
        return follower.log()

    def logs(self):
        return "\n".join(f"{follower.log_path.name}:\n{follower.log()}" for follower in self.followers[-4:])

    def wait_said(self, follower, words):
        wait_until(lambda: words in follower.log(), 60, lambda: f"a follower says {words!r}\n{self.logs()}")

    def wait_position(self, collection, timeout=60):
        """Waits, as an application would, until the records have all that was committed so far."""
        ((now,),) = self.sql("SELECT pg_current_wal_lsn() - '0/0'")
        wait_until(lambda: (self.db.get(f"follow/{collection}", {}).get("position") or 0) >= now, timeout,
                   lambda: f"the position of {collection} is {now}\n{self.logs()}")

    def records(self, collection):
        prefix = f"{collection}/"
        return {key.removeprefix(prefix): value for key, value in self.db.scan(prefix)}

    def rows(self, table, key="id"):
        return dict(self.sql(f"SELECT ({key})::text, to_jsonb(t) FROM {table} t"))

    def assert_equal(self, table, key="id"):
        """Asserts that the collection with the name of a table is equal to it once its position is that of now."""
        self.wait_position(table)
        records, rows = self.records(table), self.rows(table, key)
        differences = {key: (records.get(key), rows.get(key)) for key in {*records, *rows}
                       if records.get(key) != rows.get(key)}
        assert not differences, f"(record, row): {dict(itertools.islice(differences.items(), 5))}\n{self.logs()}"

    def wait_equal(self, table, key="id"):
        """Is for changes that are not in the stream, such as a new column."""
        wait_until(lambda: self.records(table) == self.rows(table, key), 60, lambda: f"{table} is equal\n{self.logs()}")

    def own_objects(self):
        """Returns the names of the slots and the publications."""
        return [name for (name,) in self.sql("""
            SELECT slot_name FROM pg_replication_slots WHERE database = current_database()
            UNION ALL SELECT pubname FROM pg_publication""")]
