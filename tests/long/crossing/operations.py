"""The actions of an operator: collections, imports, dumps, backups and restarts."""

import dataclasses
import json

from .model import Collection, Entry, as_bytes
from .nodes import expect
from .values import collections_of, entries_of, value_of


def _loses_vectors(before, after):
    """Returns True or False, or None if only keys without a vector leave their model, which may be refused too."""
    if after.entries != before.entries:
        return True
    return None if any(before.dimension(key) not in (None, after.dimension(key)) for key in before.entries) else False


def collection(run, name, prefix=None, language=None, index=None, embed=None, model=None, drop=False, expose=False):
    """A setting that is None is not named. `index` and `embed` are turned on by resetting them."""
    old = run.model.collections.get(name, Collection(name + "/"))
    named = {"prefix": prefix, "language": language, "index": index, "embed": embed, "model": model}
    new = dataclasses.replace(old, **{setting: None if value == "default" else value
                                      for setting, value in named.items() if value is not None})
    after = run.model.with_collections({**run.model.collections, name: new})
    options = [f"--{option}" for option, given in {
        f"prefix={prefix}": prefix, f"language={language}": language, "no-index": index is False,
        "no-embed": embed is False, "reset=index": index, "reset=embed": embed, "default-model": model == "default",
        "model=far": model == "far", "drop-vectors": drop, "expose-keys": expose,
        f"client-vectors={model}": isinstance(model, int)}.items() if given]
    overlaps = len({each.prefix for each in after.collections.values()}) < len(after.collections)
    refused = (overlaps or (not expose and run.model.releases(name, new.prefix))
               or (not drop and _loses_vectors(run.model, after)))
    if run.nodes.troupe("collection", "put", name, *options, refused=refused).returncode == 0:
        run.model = after


def remove_collection(run, name, drop=False, expose=False):
    after = run.model.with_collections({other: each for other, each in run.model.collections.items() if other != name})
    refused = (name not in run.model.collections or (not expose and run.model.releases(name))
               or (not drop and _loses_vectors(run.model, after)))
    confirmations = ["--drop-vectors"] * drop + ["--expose-keys"] * expose
    if run.nodes.troupe("collection", "remove", name, *confirmations, refused=refused).returncode == 0:
        run.model = after


def _import(run, entries, *arguments, stdin, drop):
    """The entries fit one transaction. Returns whether it was applied."""
    written = {key: run.model.overwritten(key, entry, drop) for key, entry in entries.items()}
    refused = None in written.values()
    run.nodes.troupe("import", *arguments, *["--drop-vector"] * drop, stdin=stdin, refused=refused)
    for key, entry in {} if refused else written.items():
        run.model.store(key, entry)
    return not refused


def sync(run, prefix, rows, unchanged="", drop=False):
    """The file has `rows`, and the present record with the id `unchanged`, if there is one."""
    old = run.model.under(prefix)
    new = {prefix + name: Entry(value_of(name, *content)) for name, content in rows.items()}
    kept = old.get(prefix + unchanged)
    if kept and isinstance(kept.value, dict) and "id" in kept.value:
        new[prefix + unchanged] = Entry(kept.value) if kept.expiry else kept
    # Without --key-field, a stored record whose n happens to be its key would make that the key column.
    options = ["--sync", "--prefix", prefix, "--format=jsonl", "--key-field=id", "--max-deletes=100"]
    if any(old[key].expiry for key in old.keys() & new.keys()):
        options.append("--replace")
    if _import(run, new, *options, drop=drop,
               stdin=b"".join(as_bytes(entry.value) + b"\n" for entry in new.values())):
        run.model.delete(old.keys() - new.keys())


def dump(run, prefix="", vectors=False):
    lines = run.nodes.troupe("scan", "--json", *[prefix] * bool(prefix), *["--vectors"] * vectors).stdout.splitlines()
    wanted = run.model.under(prefix)
    expect("dump", entries_of(map(json.loads, lines)), wanted)
    run.dump = list(zip(lines, wanted, wanted.values()))


def load(run, drop=False):
    """Imports the last dump, without the lines whose lease has ended or whose client vector no longer fits."""
    usable = []
    for line, key, entry in run.dump:
        if run.model.dimension(key):  # Such a key also takes a vector that a model has made.
            entry = dataclasses.replace(entry, vector=json.loads(line).get("vector"))
        fits = not entry.vector or len(entry.vector) == run.model.dimension(key)
        if fits and entry.expiry in (None, "ttl", run.lease):
            usable.append((line, key, entry))
    if usable:
        _import(run, {key: entry for _, key, entry in usable}, "--format=dump", "--replace", drop=drop,
                stdin=b"".join(line + b"\n" for line, _, _ in usable))


def backup(run):
    run.nodes.troupe("backup", "--force", run.nodes.folder / "backup.snap")
    run.backup = run.model.copy()


def _may_conflict(model, saved):
    """Says whether a collection of the backup overlaps another one, or would take keys from a protection or vectors."""
    for name, each in saved.collections.items():
        after = model.with_collections({**model.collections, name: each})
        same = model.collections.get(name, each)
        if same.prefix != each.prefix and (same.protects or each.protects):
            return True
        if _loses_vectors(model, after) is not False or any(
                other != name and present.prefix == each.prefix for other, present in model.collections.items()):
            return True
    return False


def restore(run, prefix="", mode=None):
    """The model takes the resulting collections from the cluster, and demands only that no key loses by them."""
    if not run.backup:
        return
    before = run.model
    occupied = not mode and bool(before.under(prefix))
    differs = not mode and any(before.collections.get(name, one) != one for name, one in run.backup.collections.items())
    done = run.nodes.troupe("restore", run.nodes.folder / "backup.snap", *[f"--prefix={prefix}"] * bool(prefix),
                            *[mode] * bool(mode), "--drop-vector",
                            refused=occupied or (None if differs or _may_conflict(before, run.backup) else False))
    if occupied:
        return
    run.model = before.with_collections(collections_of(run.ask("GET /v1/collections")))
    # The collections come first, so their models may get the values that are about to be replaced.
    run.sendable |= run.model.sendable()
    written = {key: entry for key, entry in run.backup.under(prefix).items()
               if done.returncode == 0 and (mode == "--replace" or key not in before.entries)}
    for key, entry in written.items():
        run.model.store(key, entry if entry.expiry in (None, run.lease) else dataclasses.replace(entry, expiry="ttl"))
    expect("keys that a restore exposes", before.exposed_in(run.model), [], done.stderr)
    wanted = {**before.entries, **{key: run.model.entries[key] for key in written}}
    expect("keys after a restore", entries_of(run.ask("GET /v1/kv?vectors=true")["items"]), wanted, done.stderr)


def restart(run, kill=False, switch_values=False, snapshot=False):
    if snapshot or switch_values:
        run.ask("POST /v1/snapshot")
    run.nodes.restart(run.node, kill, switch_values)


def switch_model(run, rescued=None):
    """The cluster gives up client vectors as its model, after those of one prefix have moved into a collection."""
    if run.model.default_model == "near":
        return
    if rescued:
        collection(run, rescued[0], rescued, model=run.model.default_model)
    run.nodes.switch_to_endpoint()
    run.model = dataclasses.replace(run.model, default_model="near").with_collections(run.model.collections)


OPERATIONS = {action.__name__: action
              for action in (collection, remove_collection, sync, dump, load, backup, restore, restart, switch_model)}
