"""Counting a range with a real node: over HTTP, with `troupe count`, and with the Python client."""

import json

import pytest
from support.deadline import wait_until

from troupe import DatabaseClient

KEYS = 3000


@pytest.fixture(scope="module")
def db(node):
    node.wait_feature_level(6)
    with DatabaseClient(nodes=node.addresses, timeout=20) as made:
        made.bulk_set({f"n/{number:04}": number for number in range(KEYS)})
        made.bulk_set({"n": 1, "n0": 1})
        yield made


def get(node, query, status=200):
    answer = node.nodes[0].request("GET", "/v1/kv?" + query)
    assert answer.status == status, answer
    return answer.json()


def test_http_the_command_line_and_python_count_the_keys_of_a_range(node, db, cli):
    assert get(node, "prefix=n/&count=true") == {"count": KEYS, "revision": db.revision()}
    assert json.loads(cli.ok("count", "n/", "--json")) == get(node, "prefix=n/&count=true")
    assert cli.ok("count", "n/1", "--stale") == b"1000\n"
    assert cli.ok("count", "absent/") == b"0\n"
    assert int(cli.ok("count")) == db.count() == len(list(db.scan(keys_only=True)))
    assert db.count("n/", start="n/0990", end="n/2001") == 1011
    assert "count" not in get(node, "prefix=n/&count=false")
    assert "count must be true or false" in get(node, "prefix=n/&count=1", 400)["detail"]


@pytest.mark.parametrize("order", ["false", "true"])
def test_each_page_counts_the_remaining_keys_at_the_revision_of_the_first_page(node, db, order):
    page = get(node, f"prefix=n/&count=true&limit=1000&reverse={order}")
    db.set("n/1500x", 1)
    counts = [page["count"]]
    while page["cursor"]:
        page = get(node, f"count=true&cursor={page['cursor']}")
        counts.append(page["count"])
    db.delete("n/1500x")
    assert counts == [3000, 2000, 1000]


def test_a_count_at_a_past_revision_includes_keys_deleted_or_expired_since(db, cli):
    db.bulk_set({"e/deleted": 1, "e/kept": 1})
    first = db.revision()
    db.set("e/expired", 1, ttl=0.1)
    wait_until(lambda: db.count("e/") == 2, 20, "the key has expired")
    db.delete("e/deleted")
    assert [db.count("e/", revision=first + step) for step in range(-1, 4)] == [0, 2, 3, 2, 1]
    assert cli.ok("count", "e/", "--revision", str(first + 1)) == b"3\n"
    assert db.count(revision=0) == 0
