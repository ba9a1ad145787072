"""python_holder.py TIMEOUT_S HOST:PORT...: holds a lock of the Python client. locks.py describes the steps."""

import contextlib
import os
import sys

from troupe import DatabaseClient, NotAcquired, OutcomeUnknown, Put, TroupeError, Unavailable


class Holder:
    def __init__(self, db):
        self._db = db
        self._context = contextlib.ExitStack()
        self._lock = self._token = self._guard = None

    def take(self, name, ttl_ms, wait_ms):
        lock = self._db.lock(name, ttl=int(ttl_ms) / 1000, timeout=int(wait_ms) / 1000)
        self._lock = self._context.enter_context(lock)
        self._token, self._guard = lock.token, lock.held
        return f"taken {self._token}"

    def check(self):
        return "lost" if self._lock.lost else "holds"

    def write(self, key):
        done = self._db.txn([self._guard], [Put(key, self._token)])
        return f"written {done.revision}" if done.succeeded else "refused"

    def release(self):
        self._context.close()
        return "released"


def main(timeout, *nodes):
    with DatabaseClient(nodes=nodes, timeout=float(timeout), token=os.environ.get("NEMESIS_TOKEN") or None) as db:
        holder = Holder(db)
        for line in sys.stdin:
            _, step, *arguments = line.split()
            try:
                answer = getattr(holder, step)(*arguments)
            except (NotAcquired, OutcomeUnknown, Unavailable):
                answer = "failed"
            except TroupeError as error:
                answer = f"error {error!r}"
            print(answer, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
