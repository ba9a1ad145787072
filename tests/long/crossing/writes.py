"""The actions that write keys over HTTP. Each changes both the cluster and the model of a run."""

from support.deadline import wait_until

from .conditions import COMPARISONS
from .json_patch import patched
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


def json_patch(run, key, operations):
    new = patched(run.model.entries.get(key, Entry(None)).value, operations)
    run.ask(f"PATCH /v1/kv/{key}", operations, _token(run, key), media_type="application/json-patch+json",
            refusal=None if new else 409 if key in run.model.entries else 404)
    if new:
        run.model.change(key, value=new)


def json_patch_txn(run, counter, patches):
    """Counts up, and then patches each key. If one patch fails, nothing may change."""
    new = {key: patched(run.model.entries.get(key, Entry(None)).value, each) for key, each in patches.items()}
    success = [{"incr": {"key": counter, "by": 1}},
               *({"json_patch": {"key": key, "value": each}} for key, each in patches.items())]
    answer = run.ask("POST /v1/txn", {"success": success}, refusal=None if all(new.values()) else 409)
    if all(new.values()):
        expect("results of JSON Patches", answer["results"][1:], [{"json_patch": {}}] * len(patches))
        for key, value in {counter: run.model.entries.get(counter, Entry(0)).value + 1, **new}.items():
            run.model.change(key, value=value)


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


def _change_by_filter(run, route, prefix, condition, **members):
    """Returns the answer and the values that it has matched, which are none after a refusal that the manual allows."""
    body = {"prefix": prefix, "filter": condition, **members}
    if condition not in COMPARISONS:
        body["strict"] = False  # Otherwise a change refuses to match words.
    answer = run.nodes.send(run.node, f"POST /v1/search/{route}", body, _token(run, prefix))
    field = COMPARISONS[condition].field if condition in COMPARISONS else "title"
    known = any(isinstance(entry.value, dict) and entry.value.get(field, []) != []
                for entry in run.model.under(prefix).values())
    if known or answer.status not in (200, 400):  # A filter with an unknown field may be refused.
        expect("status of a change by filter", answer.status, 200 if run.model.settings(prefix).index else 400, answer)
    found = run.model.found(prefix, condition) if answer.status == 200 else {}
    expect("change by filter", answer.json().get("matched", 0), len(found), answer)
    return answer.json(), found


def by_filter(run, prefix, condition, dry_run=False, **members):
    """Patches the matching values with `members`, or deletes them if there are none."""
    _, found = _change_by_filter(run, "patch" if members else "delete", prefix, condition, dry_run=dry_run,
                                 **({"patch": members} if members else {}))
    for key in [] if dry_run else found:
        if members:
            run.model.change(key, value={**found[key], **members})
        else:
            run.model.delete([key])


def json_patch_by_filter(run, prefix, condition, operations):
    answer, found = _change_by_filter(run, "patch", prefix, condition, patch=operations)
    changed = {key: new for key, old in found.items() if (new := patched(old, operations))}
    expect("changed values and conflicts of a JSON Patch", (answer.get("changed", 0), answer.get("conflicts", 0)),
           (len(changed), len(found) - len(changed)), answer)
    for key, value in changed.items():
        run.model.change(key, value=value)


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
          for action in (put, etcd_put, patch, json_patch, json_patch_txn, incr, txn, bulk, delete, delete_range,
                         by_filter, json_patch_by_filter, expire, revoke)}
