"""The routes of net/rest with their summaries in /openapi.json, and the types of errors."""

import collections
import re

from support.programs import CHECKOUT

from .regions import Table, escaped

# The tags of /openapi.json whose routes stand in the table of another.
MERGED_TAGS = {"first steps": "keys", "keys in the query": "keys", "transactions": "keys"}


def in_source():
    """["GET /v1/kv", ...], also those that /openapi.json does not describe."""
    sources = "".join(path.read_text(encoding="utf-8") for path in sorted(CHECKOUT.glob("net/rest/*.cpp")))
    return [f"{'DELETE' if method == 'del' else method.upper()} {path}"
            for method, path in re.findall(r'\{http_method::(\w+),\s*"(/[^"]*)"', sources)]


def tables(described):
    rows, others = collections.defaultdict(list), in_source()
    for path, operations in described["paths"].items():
        for method, operation in operations.items():
            route, tag = f"{method.upper()} {path}", operation["tags"][0]
            others.remove(route)
            rows[MERGED_TAGS.get(tag, tag)].append([f"`{route}`", escaped(operation["summary"])])
    rows["pages"] = [[f"`{route}`", ""] for route in sorted(others)]
    return {f"routes {tag}": Table(["Route", "Purpose"], its) for tag, its in rows.items()}


def errors():
    sources = "".join((CHECKOUT / name).read_text(encoding="utf-8")
                      for name in ("net/http/problem.hpp", "net/http/problems.hpp"))
    kinds = re.findall(r'problem_kind \w+\{\s*(\d+),\s*"([a-z0-9-]+)",\s*"([^"]*)"\}', sources)
    assert len(kinds) == sources.count("constexpr problem_kind"), "a problem_kind is written in another way"
    return Table(["Status and type", "Title"],
                 [[f"{status} `{name}`", escaped(title)] for status, name, title in sorted(kinds)])
