"""Seeded transactions beside kills of the followers, of troupe's leader and of PostgreSQL."""

import collections
import concurrent.futures
import contextlib
import itertools
import random
import signal
import threading

import psycopg2
from support.deadline import wait_until
from support.followers import Followed

# Each change of a row raises its version, and no key is used twice.
SCHEMA = """
    CREATE SEQUENCE numbers;
    CREATE TABLE agents (id int PRIMARY KEY, name text);
    CREATE TABLE tickets (id bigint PRIMARY KEY DEFAULT nextval('numbers'), agent int, version int DEFAULT 0,
                          body text);
    CREATE TABLE comments (id bigint PRIMARY KEY DEFAULT nextval('numbers'), ticket bigint, body text);
    CREATE INDEX ON comments (ticket);
    ALTER TABLE comments REPLICA IDENTITY FULL;
    ALTER TABLE tickets ALTER body SET STORAGE EXTERNAL;
    CREATE VIEW threads AS
      SELECT t.id, t.version, t.agent, a.name,
             ARRAY(SELECT c.body FROM comments c WHERE c.ticket = t.id ORDER BY c.id) AS comments
      FROM tickets t JOIN agents a ON a.id = t.agent;
    INSERT INTO agents SELECT n, 'agent ' || n FROM generate_series(0, 49) n;
    INSERT INTO tickets (agent, body) SELECT n %% 50, 'ticket ' || n FROM generate_series(1, %s) n;
"""
SOURCES = {
    "tickets": (),
    "threads": ("--key", "{id}", "--join", "tickets:id=id", "--join", "comments:ticket=id",
                "--join", "agents:id=agent"),
}
# Each change of an agent writes a fiftieth of the view, which is too much to watch all of it.
WATCHED = ("tickets/", "threads/7")
SOME_TICKET = "(SELECT min(id) FROM tickets WHERE id >= %(ticket)s)"
STATEMENTS = (
    "INSERT INTO tickets (agent, body) VALUES (%(agent)s, %(text)s)",
    "INSERT INTO tickets (agent, body) VALUES (%(agent)s, repeat(%(text)s, 500))",
    f"UPDATE tickets SET version = version + 1, agent = %(agent)s WHERE id = {SOME_TICKET}",
    f"UPDATE tickets SET version = version + 1, id = nextval('numbers') WHERE id = {SOME_TICKET}",
    "UPDATE tickets SET version = version + 1 WHERE id BETWEEN %(ticket)s AND %(ticket)s + 20",
    f"DELETE FROM tickets WHERE id = {SOME_TICKET}",
    f"INSERT INTO comments (ticket, body) VALUES ({SOME_TICKET}, %(text)s)",
    f"INSERT INTO comments (ticket, body) VALUES ({SOME_TICKET}, %(text)s)",
    f"UPDATE comments SET ticket = {SOME_TICKET} WHERE id = (SELECT max(id) FROM comments)",
    "DELETE FROM comments WHERE id = (SELECT min(id) FROM comments WHERE ticket >= %(ticket)s)",
    "INSERT INTO agents VALUES (%(agent)s, %(text)s) ON CONFLICT (id) DO UPDATE SET name = excluded.name",
    "DELETE FROM agents WHERE id = %(agent)s AND id %% 5 = 0",
)


class Scenario:
    def __init__(self, followed: Followed, seed: int, rows: int):
        self.followed, self.seed, self.rows = followed, seed, rows
        self.followers = {}
        self.commits = collections.Counter()  # by writer
        self.ending = threading.Event()

    def run(self, faults: int) -> str:
        """Returns a summary. The kinds of faults take turns, and the first comes during the first copy."""
        self.followed.sql(SCHEMA, [self.rows])
        first_revision = self.followed.db.revision()
        draw = random.Random(self.seed)
        kinds = [self.kill_the_followers, self.crash_postgres, self.kill_the_leader, self.restart_postgres]
        with concurrent.futures.ThreadPoolExecutor(max_workers=5) as pool:
            watchers = [pool.submit(self.check_history, prefix, first_revision) for prefix in WATCHED]
            writers = [pool.submit(self.write, number) for number in range(3)]
            try:
                self.start_followers()
                self.wait_for(lambda: self.followed.db.count("tickets/"), "the first copy has begun")
                for fault in itertools.islice(itertools.cycle(kinds), faults):
                    fault()
                    # The next fault finds the followers recovering, or at work.
                    if draw.random() < 0.5:
                        self.wait_for_followers()
                    goal = self.commits.total() + draw.randrange(100)
                    self.wait_for(lambda: self.commits.total() >= goal, "the writers go on")
                self.ending.set()
                for writer in writers:
                    writer.result()
                for source in SOURCES:
                    self.followed.assert_equal(source)
            finally:
                self.ending.set()
                self.followed.db.bulk_set({prefix + "end": 0 for prefix in WATCHED})
            writes = sum(watcher.result() for watcher in watchers)
        return (f"{self.commits.total():,} transactions beside {faults} faults: the table and the view are equal, "
                f"and none of {writes:,} watched writes went back in time")

    def write(self, number: int) -> None:
        draw = random.Random(f"{self.seed} {number}")
        while not self.ending.wait(0.02):
            try:
                with contextlib.closing(self.followed.postgres.connect(self.followed.database)) as connection:
                    while not self.ending.wait(draw.random() / 50):
                        self.transact(connection.cursor(), draw)
                        self.commits[number] += 1
            except psycopg2.Error as error:
                # These mean that the server is away, or that a deadlock has ended the transaction.
                if error.pgcode and not error.pgcode.startswith(("40", "57")):
                    raise

    def transact(self, cursor, draw: random.Random) -> None:
        cursor.execute("BEGIN")
        for statement in draw.choices(STATEMENTS, k=draw.randint(1, 4)):
            cursor.execute(statement, {"ticket": draw.randrange(self.rows + self.commits.total()),
                                       "agent": draw.randrange(50), "text": f"text {draw.random()}"})
        cursor.execute("ROLLBACK" if draw.random() < 0.1 else "COMMIT")

    def wait_for(self, condition, what: str) -> None:
        def holds():
            assert all(one.running() for one in self.followers.values()), f"one has ended:\n{self.followed.logs()}"
            return condition()

        wait_until(holds, 120, lambda: f"{what}\n{self.followed.logs()}")

    def wait_for_followers(self) -> None:
        for source in SOURCES:
            self.followed.wait_position(source, timeout=120)

    def start_followers(self) -> None:
        self.followers = {source: self.followed.start(source, *options) for source, options in SOURCES.items()}
        # Only at its start does a follower fail if a side cannot be reached.
        self.wait_for(lambda: all("note:" in one.log() for one in self.followers.values()), "the followers have begun")

    def kill_the_followers(self) -> None:
        for follower in self.followers.values():
            follower.kill()
        self.start_followers()

    def kill_the_leader(self) -> None:
        leader = self.followed.cluster.leader()
        leader.kill()
        self.followed.cluster.leader(60)
        leader.start().wait_ready(60)

    def crash_postgres(self) -> None:
        self.followed.postgres.stop(signal.SIGQUIT)
        self.followed.postgres.start()

    def restart_postgres(self) -> None:
        self.followed.postgres.stop()
        self.followed.postgres.start()

    def check_history(self, prefix: str, after: int) -> int:
        """Checks that no record gets an older version than it had. Returns the number of writes."""
        versions, writes = {}, 0
        with contextlib.closing(self.followed.db.watch(prefix=prefix, from_revision=after + 1)) as events:
            for event in itertools.takewhile(lambda one: one.key != prefix + "end", events):
                if event.kind == "put":
                    assert event.value["version"] >= versions.get(event.key, 0), f"{event} went back in time"
                    versions[event.key] = event.value["version"]
                    writes += 1
        return writes
