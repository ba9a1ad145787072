"""What the holders of one lock claimed and wrote, and whether that is mutual exclusion.

A holder claims the lock from the return of the call that took it until its `lost` is true or it begins to release it.
A paused holder claims nothing by itself: what counts is what `lost` says when it runs again. If that is false, it has
claimed the lock for the whole pause. Two holders overlap if one still claims the lock after another with a larger
fencing token has taken it. A holder whose `lost` is true overlaps with nobody, but may still send a guarded write,
which must not be applied after one of a later holder.

Times are those of one monotonic clock in the nemesis. They are read after a holder has said that it took the lock,
and before it is asked for `lost`, so a delay can hide an overlap but never invent one.
"""

import collections
import math
from dataclasses import dataclass, field


@dataclass
class Tenure:
    """The time for which one client held the lock."""

    language: str
    token: int
    began: float
    confirmed: float = -math.inf  # `lost` was false after this time
    refused: float = math.inf  # a guarded write had found the holder's key gone before this time
    revisions: list = field(default_factory=list)  # of the guarded writes that were applied
    end: str = "released"

    def __str__(self):
        return f"the {self.language} holder with token {self.token}"


class LockHistory:
    """Each thread appends its tenures, and changes only those."""

    def __init__(self):
        self.tenures = []

    def writes(self):
        return sum(len(tenure.revisions) for tenure in self.tenures)

    def summary(self):
        def counted(names):
            return ", ".join(f"{name} {count}" for name, count in sorted(collections.Counter(names).items()))

        return (f"{len(self.tenures)} taken ({counted(tenure.language for tenure in self.tenures)}; "
                f"{counted(tenure.end for tenure in self.tenures)}), {self.writes()} guarded writes")

    def judge(self):
        """The violations, as sentences."""
        problems = []
        if len({tenure.token for tenure in self.tenures}) != len(self.tenures):
            problems.append("two holders had the same fencing token")
        latest = None  # of the tenures with smaller tokens, the one that claimed the lock last
        for tenure in sorted(self.tenures, key=lambda one: one.token):
            if latest and latest.confirmed > tenure.began:
                problems.append(f"two holders overlap: {latest} claimed the lock "
                                f"{latest.confirmed - tenure.began:.3f} s after {tenure} had taken it")
            if tenure.confirmed > tenure.refused:
                problems.append(f"{tenure} claimed the lock after its key was gone")
            if not latest or tenure.confirmed > latest.confirmed:
                latest = tenure
        newest = 0
        for revision, token in sorted((revision, one.token) for one in self.tenures for revision in one.revisions):
            if token < newest:
                problems.append(f"the holder with token {token} wrote at revision {revision}, after that with {newest}")
            newest = max(newest, token)
        return problems
