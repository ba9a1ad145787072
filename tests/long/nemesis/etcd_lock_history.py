"""What the clients of etcd's Lock service were told, and whether that is mutual exclusion.

A holder claims the lock for as long as its lease can be renewed, until it begins to release it. So the rules of
lock_history.py find two holders with valid leases, and a key that vanishes while its lease lives on.

The fencing token is the revision in the header of Lock's answer. At that revision the key was the first of its queue.
"""

import collections
import math
from dataclasses import dataclass

from .lock_history import LockHistory, Tenure

# A Lock call. `repeated`: the one before it had the same lease, and went to another node.
Call = collections.namedtuple("Call", "outcome repeated")
TAKEN, CANCELLED, TIMED_OUT, FAILED = "taken", "cancelled", "timed out", "failed"
# Its lease lived on. Only counted: the call had not been told that it holds the lock.
DEQUEUED = "lost their key while waiting"
PROBLEMS_MAX = 20


@dataclass
class EtcdTenure(Tenure):
    asked: float = -math.inf  # the call that took the lock was sent after this time
    unlocked: float = math.inf  # the revision in the answer to Unlock


class EtcdLockHistory(LockHistory):
    def __init__(self):
        super().__init__()
        self.calls = []

    def summary(self):
        outcomes = collections.Counter(call.outcome for call in self.calls)
        return (f"{super().summary()}; {len(self.calls)} calls: "
                + "".join(f"{outcomes[outcome]} {outcome}, " for outcome in (CANCELLED, TIMED_OUT, DEQUEUED, FAILED))
                + f"{sum(call.repeated for call in self.calls)} repeated at another node, "
                f"of which {self.calls.count(Call(TAKEN, True))} took the lock")

    def untested(self):
        """What the clients should have done and have not, as sentences."""
        outcomes = {call.outcome for call in self.calls}
        done = {"no Lock call was cancelled": CANCELLED in outcomes,
                "no Lock call reached its deadline": TIMED_OUT in outcomes,
                "no repeated Lock call took the lock": Call(TAKEN, True) in self.calls,
                "nothing was written after a Lock call": self.writes(),
                "no Unlock call was answered": any(tenure.unlocked < math.inf for tenure in self.tenures)}
        return [f"{what}, so that was not tested" for what, happened in done.items() if not happened]

    def judge(self):
        problems = super().judge()
        ordered = sorted(self.tenures, key=lambda one: one.token)
        first = None  # of the tenures with larger tokens, the one that began first
        for tenure in reversed(ordered):
            if first and first.began < tenure.asked:
                problems.append(f"fencing tokens fall: {tenure} asked for the lock after {first} had taken it")
            if not first or tenure.began < first.began:
                first = tenure
        for tenure, following in zip(ordered, [*ordered[1:], None]):
            last = max(tenure.revisions, default=0)
            if last > tenure.unlocked:
                problems.append(f"{tenure} still had its key at revision {last}, after Unlock")
            if following and last >= following.token:
                problems.append(f"{tenure} still had its key at revision {last}, beside {following}")
        return problems[:PROBLEMS_MAX]
