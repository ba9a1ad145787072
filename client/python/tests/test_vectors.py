"""How vectors are sent, also to nodes that read only lists."""

import array
import base64
import json
import struct

import pytest

from troupe import InvalidRequest, OutcomeUnknown, Patch, Put, Txn

VECTOR = [number / 4 for number in range(16)]
PACKED = {"base64": base64.b64encode(struct.pack("<16f", *VECTOR)).decode()}


def refusal(status, detail):
    return ("answer", status, {}, json.dumps({"detail": detail}).encode())


ONLY_LISTS = refusal(400, 'items[0]: "vector" must be an array of numbers, or "keep"')
KEY_IS_TAKEN = refusal(422, "the key was used for another request")


def test_arrays_of_any_layout_are_packed(client, server):
    backwards = memoryview(array.array("d", VECTOR[::-1]))[::-1]
    matrix = memoryview(array.array("f", VECTOR * 2)).cast("B").cast("f", (2, 16))
    client.bulk_set(dict.fromkeys("abc"), vectors={"a": iter(VECTOR), "b": backwards, "c": matrix})
    assert server.vectors == dict.fromkeys("abc", PACKED)
    assert [item.get("further_vectors") for item in server.bulks[0]["items"]] == [None, None, [PACKED]]
    with pytest.raises(InvalidRequest, match="one vector"):
        client.search(vector=matrix)


def test_an_older_node_gets_vectors_as_lists_and_values_unchanged(client, server):
    server.script.append(ONLY_LISTS)
    client.search(vector=VECTOR)
    value = {"vector": PACKED}
    client.bulk_set({"a": value}, vectors={"a": VECTOR})
    assert (server.searches[0]["vector"], server.vectors, len(server.requests)) == (VECTOR, {"a": VECTOR}, 3)
    client.set("b", value)
    assert client.get("a") == client.get("b") == value


def test_a_retry_with_vectors_as_lists_keeps_its_idempotency_key(client, server):
    server.script.extend([("drop",), ONLY_LISTS])
    client.bulk_set({"a": 1}, vectors={"a": VECTOR})
    assert server.vectors == {"a": VECTOR}
    assert len({headers["Idempotency-Key"] for _, _, headers in server.requests}) == 1


def test_a_retry_returns_to_base64_if_its_idempotency_key_is_taken(connect, server, second):
    server.script.append(("drop",))
    second.script.extend([ONLY_LISTS, KEY_IS_TAKEN])
    with connect(nodes=[server.address, second.address]) as db:
        db.bulk_set({"a": 1}, vectors={"a": VECTOR})
    assert server.vectors == {"a": PACKED}


def test_a_lost_write_stays_unknown_if_an_older_node_refuses_the_retry(client, server):
    server.script.extend([("drop",), refusal(400, 'unknown member "further_vectors"')])
    with pytest.raises(OutcomeUnknown):
        client.txn(success=[Put("a", 1), Txn(success=[Patch("b", {}, [[1], [2]])])])


def test_text_fallback_is_sent_and_reported_in_the_result(client, server):
    server.found["text_fallback"] = True
    assert client.search("a", mode="hybrid", text_fallback=True).text_fallback and server.searches[0]["text_fallback"]
