"""Sends recorded requests, and says how an answer differs from the recorded one. Both are kept as JSON.

A request has `line` ("GET /v1/kv/a") and may have:
  user     whose token it carries
  headers  further headers
  body     text, or {"base64": ...}
  form     how the body of the answer is read: "value" (byte for byte), "metrics" (their names and types),
           "events" (a stream, up to its first message), "lines" (etcd's watch, up to its first event);
           by default as JSON
  varies   members and headers of the answer of which only the type is compared; "*" for all
  ranked   true: the order and the scores of the hits are not compared
"""

import base64
import contextlib
import json

from support.cluster import http_connection

UNRECORDED_HEADERS = {"connection", "content-length", "date", "transfer-encoding"}
# Message texts, times, opaque strings, and the version of etcd, which has to rise with what kubeadm requires.
ALWAYS_VARIES = {"detail", "title", "took_ms", "cursor", "etcdserver"}
TIMES_LEFT = {"ttl_ms", "troupe-ttl-ms", "remaining_ms"}
SLACK_MS = 600_000  # for the time that a node has run; the recorded TTLs are days
TAGS = "etags"  # by name; they vary together
USERS_DATA = "value"  # not one member may be added to it


def as_json(data):
    """Bytes as text, or as {"base64": ...} if they are not UTF-8."""
    try:
        return data.decode()
    except UnicodeDecodeError:
        return {"base64": base64.b64encode(data).decode()}


def _first_message(stream):
    """The fields of the first event that an EventSource gives to `onmessage`."""
    fields = {}
    for line in stream:
        name, _, value = line.decode().rstrip("\r\n").partition(":")
        if name:
            fields[name] = value.removeprefix(" ")
        elif not value:
            if "data" in fields and fields.get("event", "message") == "message":
                return {"id": fields.get("id"), "data": json.loads(fields["data"])}
            fields = {}
    return None


def _first_event(stream):
    """How nodes group later events into messages is their choice."""
    results = (json.loads(line)["result"] for line in stream)
    return {"created": next(results), "event": next(one["events"][0] for one in results if "events" in one)}


def _body(response, form):
    if form == "events" and response.status == 200:
        return _first_message(response)
    if form == "lines" and response.status == 200:
        return _first_event(response)
    data = response.read()
    if form == "metrics" and response.status == 200:
        return dict(line.split()[2:] for line in data.decode().splitlines() if line.startswith("# TYPE "))
    if data and "json" in response.headers.get("Content-Type", "") and (form != "value" or response.status != 200):
        return json.loads(data)
    return as_json(data)


def send(port, request, tokens):
    """The answer, as {"status", "headers", "body"}. `tokens`: user -> token."""
    method, target = request["line"].split(" ")
    headers = dict(request.get("headers", {}))
    if "user" in request:
        headers["Authorization"] = f"Bearer {tokens[request['user']]}"
    body = request.get("body")
    if body is not None:
        body = body.encode() if isinstance(body, str) else base64.b64decode(body["base64"])
    with contextlib.closing(http_connection(port, timeout=90)) as connection:
        connection.request(method, target, body, headers)
        with connection.getresponse() as response:
            kept = {name.lower(): value for name, value in response.getheaders()}
            return {"status": response.status,
                    "headers": {name: value for name, value in kept.items() if name not in UNRECORDED_HEADERS},
                    "body": _body(response, request.get("form"))}


def _kind(value):
    return float if type(value) is int else type(value)


def _differences(recorded, got, path, name, varies):
    """`name`: of the member that has these values, or the lists that they are in."""
    if _kind(recorded) is not _kind(got):
        same = False
    elif name == USERS_DATA and name not in varies:
        same = json.dumps(recorded) == json.dumps(got)
    elif isinstance(recorded, dict):
        for member, value in recorded.items():
            if member in got:
                inner = name if name == TAGS else member
                yield from _differences(value, got[member], f"{path}.{member}", inner, varies)
            else:
                yield f"{path}.{member} is missing; recorded {json.dumps(value)}"
        return
    elif isinstance(recorded, list) and len(recorded) == len(got):
        for place, pair in enumerate(zip(recorded, got)):
            yield from _differences(*pair, f"{path}[{place}]", name, varies)
        return
    elif not isinstance(recorded, list) and (name in varies or "*" in varies):
        same = True
    elif name in TIMES_LEFT and recorded is not None:
        same = abs(int(recorded) - int(got)) <= min(SLACK_MS, int(recorded) // 100)
    else:
        same = recorded == got
    if not same:
        yield f"{path} is {json.dumps(got)[:300]}; recorded {json.dumps(recorded)[:300]}"


def _unranked(answer):
    if "hits" not in answer["body"]:
        return answer
    hits = sorted(answer["body"]["hits"], key=lambda hit: json.dumps(hit["key"]))
    return {**answer, "body": {**answer["body"], "hits": hits}}


def differences(request, recorded, got):
    """A line for each difference that a program written for the recorded answer could notice. New members are none."""
    if (recorded["status"], got["status"]) == (501, 200):
        return []  # a method that was not implemented has been added
    if recorded["status"] != got["status"]:
        return [f"status is {got['status']} with {json.dumps(got['body'])[:300]}; recorded {recorded['status']}"]
    varies = ALWAYS_VARIES | set(request.get("varies", ()))
    if request.get("ranked"):
        recorded, got, varies = _unranked(recorded), _unranked(got), varies | {"score"}
    return [line for part in ("headers", "body") for line in _differences(recorded[part], got[part], part, "", varies)]
