"""A change by filter follows its cursor, and is never sent twice."""

import json

import pytest

from troupe import OutcomeUnknown, WhereResult


def part(**more):
    return "answer", 200, {}, json.dumps(dict(matched=6, changed=3, conflicts=2, skipped=1, **more)).encode()


def test_the_parts_add_up(server, client):
    server.script += [part(revision=1, cursor="c"), part(revision=2)]
    assert client.patch_where("a=1", {"a": None}, prefix="p/") == WhereResult(12, 6, 4, 2, 2)


def test_a_lost_answer_ends_it(server, client):
    server.script += [part(revision=1, cursor="c"), ("drop",)]
    with pytest.raises(OutcomeUnknown) as lost:
        client.delete_where("a=1", prefix="p/")
    assert (lost.value.done, len(server.requests)) == (3, 2)
