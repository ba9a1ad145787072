"""A previous value that does not arrive is an error, and never taken for an absent key."""

import json

import pytest

from troupe import Delete, DeleteRange, Get, Put, Range, ResultLost, ServerError, Txn

WRITES = {
    "set": (lambda db: db.get_and_set("k", 1), Put("k", 1, previous=True), "put", {"created": False}),
    "delete": (lambda db: db.get_and_delete("k"), Delete("k", previous=True), "delete", {"deleted": True}),
    "range": (lambda db: db.get_and_delete_range("k"), DeleteRange("k", previous=True), "delete_range", {"deleted": 2}),
}


def answer(**body):
    return ("answer", 200, {"Content-Type": "application/json"}, json.dumps({"revision": 7, **body}).encode())


@pytest.mark.parametrize("write", WRITES)
def test_an_answer_without_the_requested_previous_value_raises_server_error(client, server, write):
    call, operation, name, result = WRITES[write]
    server.script += [answer(**result), answer(succeeded=True, results=[{name: result}])]
    with pytest.raises(ServerError, match="previous value"):
        call(client)
    with pytest.raises(ServerError, match="previous value"):
        client.txn(success=[operation])


@pytest.mark.parametrize("write", WRITES)
def test_a_retry_whose_result_was_not_remembered_raises_result_lost(client, server, write):
    server.script += [("drop",), answer(deleted=None, truncated=True)]
    with pytest.raises(ResultLost) as caught:
        WRITES[write][0](client)
    assert caught.value.revision == 7


@pytest.mark.parametrize("operation, writes", [(Get("k"), False), (Range("k"), False), (Delete("k"), True)])
def test_only_a_transaction_that_may_write_has_an_idempotency_key(client, server, operation, writes):
    server.script.append(answer(succeeded=True, results=[]))
    client.txn(failure=[Txn(failure=[operation])])
    assert ("Idempotency-Key" in server.requests[-1][2]) == writes
