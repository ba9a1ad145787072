"""A change by filter follows its cursor, and is never sent twice."""

import json

import pytest

from troupe import OutcomeUnknown, WhereResult


def part(**more):
    return "answer", 200, {}, json.dumps(dict(matched=6, changed=3, conflicts=2, skipped=1, **more)).encode()


def test_patch_where_follows_the_cursor_and_sums_the_counts(server, client):
    server.script += [part(revision=1, cursor="c"), part(revision=2)]
    assert client.patch_where("a=1", {"a": None}, prefix="p/") == WhereResult(12, 6, 4, 2, 2)


def test_delete_where_stops_with_outcome_unknown_after_a_lost_answer(server, client):
    server.script += [part(revision=1, cursor="c"), ("drop",)]
    with pytest.raises(OutcomeUnknown) as lost:
        client.delete_where("a=1", prefix="p/")
    assert (lost.value.done, len(server.requests)) == (3, 2)
