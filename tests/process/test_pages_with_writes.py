"""Paging with the defaults while values are written: it ends, repeats no key and misses none, or it gets 410."""

import itertools
import os
import random

import pytest
from support.access import ask, manage, start_with_access_control
from support.cluster import Cluster

SNAPSHOT = 10_000
ROWS = SNAPSHOT + 300
SEED = int(os.environ.get("TROUPE_SEED", random.randrange(2**32)))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("pages"), size=2) as made:
        yield start_with_access_control(made)


class Job:
    """Pages through the open rows by price. The methods in STILL and MOVING are what may happen between pages."""

    def __init__(self, cluster, prefix, dice):
        self.cluster, self.prefix, self.dice = cluster, prefix, dice
        self.rows, self.seen, self.page, self.left = {}, [], [], set()
        self.write({f"{prefix}{n}": {"price": dice.randrange(ROWS), "open": True} for n in range(ROWS)})
        self.at_first = set(self.rows)

    def write(self, rows):
        self.rows |= rows
        self.left |= {key for key, row in rows.items() if not (row and row["open"])}
        if rows:
            manage(self.cluster, "POST /v1/bulk", {
                "items": [{"key": key, "value": row} for key, row in rows.items() if row],
                "delete": [key for key, row in rows.items() if not row]})

    def change(self, keys, **members):
        self.write({key: self.rows[key] | members for key in keys if self.rows[key]})

    def any_keys(self):
        return self.dice.sample(sorted(self.rows), 2)

    def mark_hits(self):
        self.change(self.page, done=self.dice.random())

    def mark_others(self):
        self.change(self.any_keys(), done=self.dice.random())

    def close_or_open(self):
        self.change(self.any_keys() + self.page[:1] + self.seen[:1], open=self.dice.random() < 0.5)

    def delete(self):
        self.write(dict.fromkeys(self.any_keys() + self.page[-1:]))

    def insert(self):
        self.write({f"{self.prefix}new{len(self.rows)}": {"price": self.dice.randrange(ROWS), "open": True}})

    def reprice_closed(self):
        self.write({f"{self.prefix}closed": {"price": self.dice.randrange(2 * ROWS), "open": False}})

    def raise_hits(self):
        self.write({key: self.rows[key] | {"price": self.rows[key]["price"] + ROWS} for key in self.page
                    if self.rows[key]})

    def lower_the_last(self):
        self.change([max(self.rows, key=lambda key: self.rows[key]["price"] if self.rows[key] else 0)], price=0)

    def reprice_others(self):
        self.change(self.any_keys(), price=self.dice.randrange(ROWS))

    def take_out_and_bring_back(self):
        away = [key for key in self.seen[:1] if key in self.left]
        if len(self.seen) > SNAPSHOT and away:
            self.write({away[0]: {"price": 2 * ROWS, "open": True}})
        else:
            self.write({self.seen[0]: self.dice.choice([None, {"price": 2 * ROWS, "open": False}])})

    def copy_hits(self):
        self.write({f"{self.prefix}copy{len(self.rows) + n}": {"price": ROWS + len(self.rows), "open": True}
                    for n in range(len(self.page))})

    def run(self, writes, **options):
        """Returns the status of the last page."""
        body = {"prefix": self.prefix, "filter": "open=true", "paged": True, "values": False, **options}
        while len(self.seen) < 3 * ROWS:
            # Only the first node has the snapshot.
            node = self.dice.choice(self.cluster.nodes) if len(self.seen) >= SNAPSHOT else self.cluster.nodes[0]
            limit = 100 if SNAPSHOT <= len(self.seen) < ROWS else 1_000
            answer = ask(node, self.cluster.token, "POST /v1/search", body | {"limit": limit})
            if answer.status != 200:
                return answer.status
            self.page = [hit["key"] for hit in answer.json()["hits"]]
            self.seen += self.page
            if answer.json()["cursor"] is None:
                return 200
            for write in writes:
                write(self)
            body = {"cursor": answer.json()["cursor"]}
        return "no end"


STILL = [Job.mark_hits, Job.mark_others, Job.close_or_open, Job.delete, Job.insert, Job.reprice_closed]
MOVING = [Job.raise_hits, Job.lower_the_last, Job.reprice_others, Job.take_out_and_bring_back, Job.copy_hits]
PREFIXES = (f"job{n}/" for n in itertools.count())


def new_job(cluster):
    print(f"TROUPE_SEED={SEED}")
    prefix = next(PREFIXES)
    return Job(cluster, prefix, random.Random(f"{SEED}{prefix}"))


def assert_complete(job):
    assert len(job.seen) == len(set(job.seen))
    assert job.at_first - job.left - set(job.seen) == set()


@pytest.mark.parametrize("moving", MOVING)
def test_pages_are_complete_or_get_410_while_hits_move(cluster, moving):
    job = new_job(cluster)
    status = job.run([*job.dice.sample(STILL, 2), moving], sort="price")
    assert status in (200, 410)
    assert len(job.seen) == len(set(job.seen))
    if status == 200:
        assert_complete(job)


def test_writes_that_move_no_hit_get_no_410(cluster):
    job = new_job(cluster)
    assert job.run(STILL, sort="price") == 200
    assert_complete(job)


def test_the_order_of_keys_gets_no_410(cluster):
    job = new_job(cluster)
    assert job.run([Job.raise_hits, Job.reprice_others]) == 200
    assert_complete(job)


def test_pages_without_a_snapshot_get_no_410(cluster):
    assert new_job(cluster).run([Job.reprice_others, Job.lower_the_last], sort="price", snapshot=False) == 200
