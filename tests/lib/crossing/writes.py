"""The actions that write keys over HTTP. Each changes both the cluster and the model of a run."""

from support.deadline import wait_until

from .model import RESTRICTED_PREFIX, Entry
from .nodes import DEADLINE, expect
from .values import MEDIA_TYPES, encode, to_json, value_of


def _token(run, key):
    return run.nodes.restricted if key.startswith(RESTRICTED_PREFIX) else None


def _expiry(run, key, kind):
    """Returns the members of the request, and the expiry that the key then has."""
    if kind == "lease":
        run.lease = run.lease or run.ask("POST /v1/leases", {"ttl": "1h"})["lease"]
        return {"lease": run.lease}, run.lease
    if kind == "keep":
        return {"ttl": "keep"}, run.model.entries.get(key, Entry(None)).expiry
    return {"ttl": "1h"} if kind else {}, kind


def _item(run, key, content, vector=None, expiry=None):
    """Returns the members of a put, and the entry that it leaves, or None if it is refused.

    The vector is cut to what the key takes.
    """
    value, dimension = value_of(key, *content), run.model.dimension(key)
    members, expiry = _expiry(run, key, expiry)
    if vector == "drop":
        members["vector"], vector = "drop", None
    elif not vector or not dimension:
        vector = None
    elif vector == "keep":
        members["vector"], vector = "keep", run.model.entries.get(key, Entry(None)).vector
    else:
        members["vector"] = vector = vector[:dimension]
    entry = run.model.overwritten(key, Entry(value, vector, expiry), drop="vector" in members)
    if members.get("ttl") == "keep" and key not in run.model.entries:
        entry = None
    return {"key": key, "value": to_json(value), **members}, entry


def put(run, key, content, vector=None, expiry=None, embed=False):
    members, entry = _item(run, key, content, vector, expiry)
    if embed and entry and not run.model.dimension(key):
        members["embed"] = "sync"
    query = "&".join(f"{name}={value}" for name, value in members.items() if name != "value")
    value = value_of(key, *content)
    answer = run.ask(f"PUT /v1/kv?{query}", value, media_type=MEDIA_TYPES[type(value)], refusal=None if entry else 409)
    if entry:
        expect("put", answer["created"], key not in run.model.entries)
        run.model.store(key, entry)


def etcd_put(run, key, content):
    value = value_of(key, *content)
    run.ask("POST /v3/kv/put", {"key": encode(key), "value": encode(value)}, _token(run, key))
    run.model.change(key, value=value, expiry=None)


def patch(run, key, **members):
    old = run.model.entries.get(key, Entry({})).value
    run.ask(f"PATCH /v1/kv/{key}", members, _token(run, key), refusal=None if isinstance(old, dict) else 409,
            media_type="application/merge-patch+json")
    if isinstance(old, dict):
        run.model.change(key, value={**old, **members})


def incr(run, key, by):
    total = run.model.entries.get(key, Entry(0)).value + by
    expect("incr", run.ask("POST /v1/incr", {"key": key, "by": by}, _token(run, key))["value"], total)
    run.model.change(key, value=total)


def txn(run, absent, key, item):
    """Writes `key` if `absent` is absent, and otherwise deletes `absent`."""
    members, entry = _item(run, key, **item)
    body = {"compare": [{"key": absent, "target": "exists", "op": "==", "value": False}],
            "success": [{"put": members}], "failure": [{"delete": {"key": absent}}]}
    if not entry and absent not in run.model.entries:
        return run.ask("POST /v1/txn", body, refusal=409)
    answer = run.ask("POST /v1/txn", body)
    expect("txn", answer["succeeded"], absent not in run.model.entries)
    run.model.delete([absent])
    if answer["succeeded"]:
        run.model.store(key, entry)


def bulk(run, items):
    made = {key: _item(run, key, **item) for key, item in items.items()}
    refused = not all(entry for _, entry in made.values())
    run.ask("POST /v1/bulk", {"items": [members for members, _ in made.values()]}, refusal=409 if refused else None)
    for key, (_, entry) in {} if refused else made.items():
        run.model.store(key, entry)


def delete(run, key):
    answer = run.nodes.send(run.node, f"DELETE /v1/kv/{key}", token=_token(run, key))
    expect("delete", answer.json().get("deleted", False), key in run.model.entries, answer)
    run.model.delete([key])


def delete_range(run, prefix):
    answer = run.ask(f"DELETE /v1/kv?prefix={prefix}", token=_token(run, prefix))
    expect("delete of a range", answer["deleted"], len(run.model.under(prefix)))
    run.model.delete(run.model.under(prefix))


def by_filter(run, prefix, condition, dry_run=False, **members):
    """Patches the matching values with `members`, or deletes them if there are none."""
    body = {"prefix": prefix, "filter": condition, "dry_run": dry_run, **({"patch": members} if members else {})}
    if ":" in condition:
        body["strict"] = False  # Otherwise a change refuses to match words.
    answer = run.nodes.send(run.node, f"POST /v1/search/{'patch' if members else 'delete'}", body, _token(run, prefix))
    field = "title" if condition.startswith("title") else "n"
    known = any(isinstance(entry.value, dict) and field in entry.value for entry in run.model.under(prefix).values())
    if known or answer.status not in (200, 400):  # A filter with an unknown field may be refused or match nothing.
        expect("status of a change by filter", answer.status, 200 if run.model.settings(prefix).index else 400, answer)
    found = run.model.found(prefix, condition)
    expect("change by filter", answer.json().get("matched", 0), len(found), answer)
    for key in [] if dry_run else found:
        if members:
            run.model.change(key, value={**found[key], **members})
        else:
            run.model.delete([key])


def expire(run, key):
    if key in run.model.entries:
        run.ask("POST /v1/touch", {"key": key, "ttl": "1ms"})
        wait_until(lambda: run.nodes.send(run.node, f"GET /v1/kv/{key}").status == 404, DEADLINE, f"{key} expires")
        run.model.delete([key])


def revoke(run):
    if run.lease:
        run.ask(f"DELETE /v1/leases/{run.lease}")
        run.model.delete(key for key, entry in run.model.entries.items() if entry.expiry == run.lease)
        run.lease = None


WRITES = {action.__name__: action
          for action in (put, etcd_put, patch, incr, txn, bulk, delete, delete_range, by_filter, expire, revoke)}
