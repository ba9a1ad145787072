"""The metrics that a leader shows, with their help texts and labels."""

import collections
import re

from support.deadline import wait_until
from support.programs import CHECKOUT

from .regions import Table, escaped

# A metric belongs to the first group whose pattern matches a part of its name.
GROUPS = {
    "etcd": "^etcd_|^grpc_server_",
    "expiry": "_expiry_",
    "process": "^process_|_build_info|_lines_",
    "http": "_http_",
    "grpc": "_grpc_",
    "search": "_search_|_embedding_",
    "backup": "_backup_|_replica_",
    "cluster": "_raft_|_members_|_feature_level",
    "memory and disk": "_memory_|_history_|_disk_|_log_|_damaged_|^troupe_values_",
    "data": "",
}
# Their values depend on the cluster or its requests, or are too many to list.
OPEN_LABELS = {"actor", "member", "version", "setting", "subject", "serial", "route", "method", "grpc_code",
               "grpc_method", "grpc_service", "grpc_type"}

Family = collections.namedtuple("Family", "kind help labels")


def parse(text):
    """{name: Family}, where `labels` is {name: values}."""
    families = {}
    for name, help_text, kind, samples in re.findall(r"# HELP (\S+) (.*)\n# TYPE \S+ (\w+)\n((?:[^#].*\n)*)", text):
        labels = collections.defaultdict(set)
        for label, value in re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', samples):
            labels[label].add(value)
        labels.pop("le", None)
        families[name] = Family(kind, help_text, labels)
    return families


def missing_from(families):
    """The names, and the ends of names, that the source has and these metrics lack."""
    paths = [*CHECKOUT.glob("actors/**/*.?pp"), *CHECKOUT.glob("net/**/*.?pp"), *CHECKOUT.glob("node/*.?pp")]
    source = "".join(path.read_text(encoding="utf-8") for path in paths)
    names = re.findall(r'"((?:troupe|process)_[a-z0-9]+(?:_\w+)?)"', source)
    prefixes = {name for name in names if name in ("troupe_http", "troupe_grpc")}
    ends = re.findall(r'prefix \+ "(_\w+)"', source)
    return sorted({*names, *(prefix + end for prefix in prefixes for end in ends)} - prefixes - set(families))


def all_of(cluster):
    """Some appear only after the leader has heard from a follower."""
    families = {}

    def complete():
        families.update(parse(cluster.leader().request("GET", "/metrics").body.decode()))
        return not missing_from(families)

    wait_until(complete, 30, lambda: f"cluster_with_everything() shows {missing_from(families)}")
    return families


def _label(name, values):
    return f"`{name}`" + ("" if name in OPEN_LABELS else f" ({', '.join(sorted(values))})")


def tables(families):
    rows, aliases = collections.defaultdict(list), []
    for name, family in sorted(families.items()):
        group = next(group for group, pattern in GROUPS.items() if re.search(pattern, name))
        labels = ", ".join(_label(*label) for label in sorted(family.labels.items()))
        if alias := re.fullmatch(r"The same as (\w+)", family.help):
            aliases.append([f"`{name}`", f"`{alias[1]}`"])
        else:
            meaning = escaped(family.help) + (f". Labels: {labels}" if labels else "")
            rows[group].append([f"`{name}`", family.kind, meaning])
    return {"metrics aliases": Table(["Metric", "The same as"], aliases),
            **{f"metrics {group}": Table(["Metric", "Type", "Meaning"], its) for group, its in rows.items()}}
