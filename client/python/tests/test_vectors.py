"""How vectors are sent."""

import array
import base64
import struct

import pytest

from troupe import InvalidRequest

VECTOR = [number / 4 for number in range(16)]
PACKED = {"base64": base64.b64encode(struct.pack("<16f", *VECTOR)).decode()}


def test_arrays_of_any_layout_are_packed(client, server):
    backwards = memoryview(array.array("d", VECTOR[::-1]))[::-1]
    matrix = memoryview(array.array("f", VECTOR * 2)).cast("B").cast("f", (2, 16))
    client.bulk_set(dict.fromkeys("abc"), vectors={"a": iter(VECTOR), "b": backwards, "c": matrix})
    assert server.vectors == dict.fromkeys("abc", PACKED)
    assert [item.get("further_vectors") for item in server.bulks[0]["items"]] == [None, None, [PACKED]]
    with pytest.raises(InvalidRequest, match="one vector"):
        client.search(vector=matrix)


def test_text_fallback_is_sent_and_reported_in_the_result(client, server):
    server.found["text_fallback"] = True
    assert client.search("a", mode="hybrid", text_fallback=True).text_fallback and server.searches[0]["text_fallback"]
