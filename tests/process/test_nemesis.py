"""A short run of tests/long/nemesis/run: about a minute of faults. tests/long/nemesis/run --minutes N runs longer."""

import os
import re
import subprocess
import sys

import pytest
from support.cluster import CHECKOUT

sys.path.append(str(CHECKOUT / "tests"))
from long.nemesis import watches  # noqa: E402
from long.nemesis.etcd_lock_history import CANCELLED, TAKEN, TIMED_OUT, Call, EtcdLockHistory, EtcdTenure  # noqa: E402
from long.nemesis.lock_history import LockHistory, Tenure  # noqa: E402
from long.nemesis.records import Operation  # noqa: E402

pytestmark = pytest.mark.extended


def nemesis(folder, *arguments, timeout):
    """Runs tests/long/nemesis/run; the logs of a failed run stay in the test's folder."""
    done = subprocess.run([CHECKOUT / "tests/long/nemesis/run", *arguments], capture_output=True, text=True, timeout=timeout,
                          env={**os.environ, "TMPDIR": str(folder)})
    print(done.stdout)
    if done.returncode == 2 and "tests/long/nemesis/run:" in done.stdout:
        pytest.skip(done.stdout.strip())
    return done


def test_real_faults_leave_no_anomaly(tmp_path, own_network):
    done = nemesis(tmp_path, "--minutes", "1", timeout=420)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-2000:]
    assert "anomalies: 0, lost: 0" in done.stdout


def test_tokens_begin_and_end_at_once_under_faults(tmp_path, own_network):
    done = nemesis(tmp_path, "--minutes", "0.3", "--access", "--faults", "kill-leader,partition,slow-disk,members,power-off", timeout=300)
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr[-2000:]
    assert "made, used and revoked" in done.stdout


def test_stale_reads_are_found(tmp_path, own_network):
    """Negative control: stale reads while nodes are cut off have to be found."""
    done = nemesis(tmp_path, "--minutes", "0.2", "--faults", "partition", "--stale-reads", timeout=240)
    assert done.returncode == 1, done.stdout[-8000:] + done.stderr[-2000:]
    assert "verdict: violation" in done.stdout


def test_a_holder_that_ignores_lost_is_found(tmp_path, own_network):
    """Negative control: a holder that goes on after a pause, or without its key, overlaps with the next one."""
    done = nemesis(tmp_path, "--minutes", "0.15", "--faults", "", "--clients", "1", "--ignore-lost", timeout=240)
    assert done.returncode == 1, done.stdout[-8000:] + done.stderr[-2000:]
    assert re.search(r"two holders overlap: the (Python|C\+\+) holder", done.stdout)
    assert "two holders overlap: the gRPC holder" in done.stdout
    assert re.search(r"the gRPC holder .* after its key was gone", done.stdout)


def test_what_the_lock_history_counts_as_a_violation():
    def problems(first, second=None):
        history = LockHistory()
        history.tenures += [Tenure("C++", **first), Tenure("Python", **{"token": 9, "began": 10.0, **(second or {})})]
        return " ".join(history.judge())

    first = {"token": 5, "began": 1.0, "confirmed": 9.0}
    assert problems({**first, "revisions": [6], "refused": 9.5}, {"confirmed": 11.0, "revisions": [12]}) == ""
    assert "overlap" in problems({**first, "confirmed": 10.5})
    assert "overlap" in problems({"token": 12, "began": 1.0}, {"confirmed": 11.0}), "the larger token came first"
    assert "same fencing token" in problems({**first, "token": 9})
    assert "wrote at revision 13" in problems({**first, "revisions": [13]}, {"revisions": [12]})
    assert "key was gone" in problems({**first, "refused": 8.0})


def etcd_lock_history(first=(), second=()):
    """Two holders in turn, with these changes. The first call of the second is sent while the first holds the lock."""
    history = EtcdLockHistory()
    history.calls += [Call(TAKEN, False), Call(CANCELLED, False), Call(TIMED_OUT, True), Call(TAKEN, True)]
    fine = ({"token": 5, "asked": 0.0, "began": 1.0, "confirmed": 8.0, "revisions": [6], "unlocked": 8, "refused": 9.0},
            {"token": 10, "asked": 7.0, "began": 10.0, "confirmed": 11.0, "revisions": [12]})
    history.tenures += [EtcdTenure("gRPC", **dict(fields, **dict(changes))) for fields, changes in zip(fine, (first, second))]
    return history


@pytest.mark.parametrize("first, second", [
    ({}, {}),
    ({}, {"refused": 12.0, "end": "lost"}),  # the key went with its lease
    ({"began": 10.5, "confirmed": -1.0, "revisions": [], "end": "lost"}, {}),  # the answer came after the lease had ended
])
def test_what_etcds_lock_service_may_do(first, second):
    history = etcd_lock_history(first, second)
    assert history.judge() + history.untested() == []


@pytest.mark.parametrize("first, second, problem", [
    ({"confirmed": 10.5, "refused": 11.0}, {}, "two holders overlap"),
    ({}, {"refused": 10.5}, "after its key was gone"),  # a stale call deleted it, and the lease was renewed afterwards
    ({"revisions": [11], "unlocked": 13}, {}, "at revision 11, beside"),
    ({"revisions": [9]}, {}, "at revision 9, after Unlock"),
    ({"revisions": []}, {"token": 5}, "same fencing token"),
    ({}, {"token": 4, "confirmed": -1.0, "revisions": []}, "fencing tokens fall"),
])
def test_what_etcds_lock_service_may_not_do(first, second, problem):
    found, = etcd_lock_history(first, second).judge()
    assert problem in found


def test_clients_of_etcds_lock_service_must_do_something():
    assert len(EtcdLockHistory().untested()) == 5
    for missing, problem in ((Call(CANCELLED, False), "cancelled"), (Call(TIMED_OUT, True), "deadline"), (Call(TAKEN, True), "repeated")):
        history = etcd_lock_history()
        history.calls.remove(missing)
        found, = history.untested()
        assert problem in found


def test_what_counts_as_a_wrong_watch():
    claims = watches.Claims()
    claims.add(Operation("put", writes=[("reg/0", "a")], revision=1))
    claims.add(Operation("put", writes=[("reg/0", "b")], outcome="unknown"))
    claims.add(Operation("put", writes=[("reg/0", "refused")], outcome="failed"))
    a, b, c = (watches.Event(*one) for one in ((1, "reg/0", "a", None), (2, "reg/0", "b", ("a", 1)), (3, "reg/0", "c", ("b", 2))))

    def problems(*seen):
        return " ".join(watches.judge(seen, claims, {"reg/0": 3}))

    assert problems([a, b, c], [a, b, c]) == ""
    assert "two watchers differ" in problems([a, b, c], [a, c])
    assert "missed or repeated" in problems([a, c])
    assert "missed or repeated" in problems([a, b, b, c])
    assert "final state" in problems([a, b])
    assert "no watch saw 'a'" in problems([b._replace(previous=None), c])
    assert "was refused" in problems([a, b, c._replace(value="refused")])


def test_wrong_use_is_refused(tmp_path):
    done = nemesis(tmp_path, "--faults", "kill,flood", timeout=60)
    assert done.returncode == 2
    assert "flood" in done.stderr
