"""Threads that write to every PostgreSQL server, and look for two primaries, all the time."""

import itertools
import threading
import time
from typing import Any, Sequence

import psycopg2

from .members import Member


class Session:
    """A connection that is opened again after an error."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self.connection: Any = None
        self.next_attempt = 0.0

    def ask(self, statement: str) -> tuple | None:
        """The first row; None if the server is away, or the outcome is unknown."""
        if not self.connection and time.monotonic() < self.next_attempt:
            return None
        try:
            self.connection = self.connection or self.member.connect()
            with self.connection.cursor() as cursor:
                cursor.execute(statement)
                return cursor.fetchone()
        except psycopg2.Error:
            if self.connection:
                self.connection.close()
            self.connection, self.next_attempt = None, time.monotonic() + 0.2
            return None

    def is_primary(self) -> bool:
        return self.ask("SELECT pg_is_in_recovery()") == (False,)


class Clients:
    def __init__(self, members: Sequence[Member]) -> None:
        self.members = members
        self.acknowledged: list[int] = []
        self.two_primaries: set[tuple[str, str]] = set()
        self.looks = 0
        self.numbers = itertools.count()
        self.stopping = threading.Event()
        self.threads = [threading.Thread(target=self._write, args=(member,), daemon=True) for member in members]
        self.threads.append(threading.Thread(target=self._look, daemon=True))
        for thread in self.threads:
            thread.start()

    def _write(self, member: Member) -> None:
        session = Session(member)
        while not self.stopping.wait(0.01):
            if not session.is_primary():
                self.stopping.wait(0.05)
            elif row := session.ask(f"INSERT INTO written VALUES ({next(self.numbers)}) RETURNING number"):
                self.acknowledged.append(row[0])

    def _look(self) -> None:
        sessions = [Session(member) for member in self.members]
        while not self.stopping.wait(0.05):
            found = [session for session in sessions if session.is_primary()]
            # The first was a primary before and after the second was seen as one.
            if len(found) > 1 and found[0].is_primary():
                self.two_primaries.add((found[0].member.name, found[1].member.name))
            self.looks += 1

    def lost(self, primary: Member) -> set[int]:
        expected = set(self.acknowledged)
        return expected - {number for (number,) in primary.query("SELECT number FROM written")}

    def alive(self) -> bool:
        return all(thread.is_alive() for thread in self.threads)
