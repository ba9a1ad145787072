"""Tests of `troupe follow` that only tests/long/postgres/run runs, because they take minutes."""

import pathlib
import re


def test_a_transaction_of_a_million_rows_is_followed_in_little_memory(followed):
    followed.sql("CREATE TABLE events (id int PRIMARY KEY, what text)")
    follower = followed.start("events")
    followed.wait_position("events")
    followed.sql("INSERT INTO events SELECT n, 'event ' || n FROM generate_series(1, 1000000) n")
    followed.wait_position("events", timeout=600)
    assert (followed.db.count("events/"), followed.db.get("events/1000000")["what"]) == (1_000_000, "event 1000000")
    peak = re.search(r"VmHWM:\s*(\d+) kB", pathlib.Path(f"/proc/{follower.pid}/status").read_text())
    assert int(peak[1]) < 200_000
