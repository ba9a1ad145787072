"""Previous values, range reads, nesting, patches and transactions that only read, over HTTP.

caf_transactions.cpp sends the same through the C++ client library.
"""

import json
from typing import Any
from urllib.parse import quote, urlencode

from .records import ABSENT, ANYTHING, Operation

LEVEL = 10  # of features
KINDS = ("exchange", "take", "take_range", "range", "nested", "read_txn", "patch")

Json = dict[str, Any]
Request = tuple[str, str, bytes | None, dict[str, str]]


def compare_of(key: str, value: object) -> Json:
    if value is ABSENT or value is ANYTHING:
        return {"key": key, "target": "exists", "op": "==", "value": value is ANYTHING}
    return {"key": key, "target": "value", "op": "==", "value": value}


def write_of(key: str, value: object) -> Json:
    return {"delete": {"key": key}} if value is ABSENT else {"put": {"key": key, "value": value}}


def request_of(operation: Operation) -> Request:
    if operation.kind == "take_range":
        return "DELETE", "/v1/kv?" + urlencode({"prefix": operation.word, "previous": "true"}), None, {}
    if operation.kind == "patch" and not operation.in_txn:
        headers = {"Content-Type": "application/merge-patch+json"}
        if operation.expected:
            headers.update({"If-Match": f'"{operation.revision}"'} if operation.revision else {"If-None-Match": "*"})
        return "PATCH", "/v1/kv/" + quote(operation.key, safe=""), operation.word.encode(), headers
    if operation.kind in ("exchange", "take"):
        key, value = operation.writes[0]
        target = f"/v1/kv/{quote(key, safe='')}?previous=true"
        if value is ABSENT:
            return "DELETE", target, None, {}
        return "PUT", target, value.encode(), {"Content-Type": "text/plain"}
    return "POST", "/v1/txn", json.dumps(_body_of(operation)).encode(), {"Content-Type": "application/json"}


def _body_of(operation: Operation) -> Json:
    if operation.kind == "patch":
        unchanged = {"key": operation.key, "target": "mod_revision", "op": "==", "value": operation.revision}
        patch = {"key": operation.key, "value": json.loads(operation.word)}
        return {"compare": [unchanged] if operation.expected else [], "success": [{"patch": patch}]}
    compares = [compare_of(*cell) for cell in operation.expected]
    writes = [write_of(*cell) for cell in operation.writes]
    gets = [{"get": {"key": key}} for key, _, _ in operation.reads]
    if operation.kind == "range":
        limit = {"limit": operation.limit} if operation.limit else {}
        shape = {"prefix": operation.word, "reverse": operation.reverse, "keys_only": operation.keys_only, **limit}
        return {"success": [*writes, {"range": shape}]}
    if operation.kind == "read_txn":
        return {"compare": compares, "success": gets, "failure": gets}
    # The innermost compare holds only because it sees the state before the outermost transaction.
    innermost = {"compare": compares[:1], "success": writes[1:]}
    inner = {"compare": compares[1:], "success": [writes[0], {"txn": innermost}], "failure": gets}
    return {"compare": compares[:1], "success": [{"txn": inner}], "failure": gets}


def take_answer(operation: Operation, answer: Json) -> None:
    if operation.kind == "range":
        found = answer["results"][-1]["range"]
        operation.reads, operation.more = [_read_of(item) for item in found["items"]], found["more"]
    elif operation.kind in ("nested", "read_txn"):
        _take_gets(operation, answer)
    elif operation.kind == "patch":
        operation.matched = answer["succeeded"] if operation.in_txn else True
    else:
        _take_previous(operation, answer)


def _take_gets(operation: Operation, answer: Json) -> None:
    operation.matched, results = answer["succeeded"], answer["results"]
    while results and "txn" in results[-1]:
        nested = results[-1]["txn"]
        operation.matched, results = operation.matched and nested["succeeded"], nested["results"]
    if operation.kind == "nested" and (operation.matched or not results):
        operation.reads = []
        return
    gets = zip(operation.reads, results, strict=True)
    operation.reads = [_read_of(one["get"]) if one["get"] else (key, ABSENT, 0) for (key, _, _), one in gets]


def _take_previous(operation: Operation, answer: Json) -> None:
    previous = answer.get("previous", [])
    operation.reads = [_read_of(item) for item in (previous if isinstance(previous, list) else [previous])]
    shown = {key for key, _, _ in operation.reads}
    operation.reads += [(key, ABSENT, 0) for key, _ in operation.writes if key not in shown]
    operation.matched = operation.kind == "exchange" or bool(answer["deleted"])


def _read_of(item: Json) -> tuple[str, object, int]:
    return item["key"], item.get("value", ANYTHING), item["mod_revision"]
