"""The report of bench/compare about watches and leases, a section of docs/benchmarks.md."""

import sections

from .leases import BATCH, LEASE_SECONDS, LEASES, RENEWAL_SECONDS
from .side_loads import ENDING_KEYS, ENDING_SECONDS, IDLE_WATCHERS
from .watches import WATCHERS, WRITERS

# (title, measurement)
_ROWS = (
    ("events of all watchers /s", "events"),
    ("puts /s meanwhile", "puts"),
    ("renewing the leases, % of a core, all nodes", "leases"),
)
_SIDE_ROWS = (
    (f"{IDLE_WATCHERS:,} idle watchers: memory of the leader, MB", "idle memory"),
    (f"{IDLE_WATCHERS:,} idle watchers: puts of other keys /s", "idle puts"),
    (f"{ENDING_KEYS:,} keys expire within a second: p99 of puts for {ENDING_SECONDS} s, ms", "ending p99"),
)


def table(results, rows, heading, first, second):
    """`results`: (measurement, system) -> one value per round."""
    lines = [f"| {heading} | {first} | {second} |", "|---|--:|--:|"]
    for title, measurement in rows:
        lines.append(f"| {title} | {sections.with_range(results[measurement, first])} | {sections.with_range(results[measurement, second])} |")
    return "\n".join(lines)


def document(results, options, checkout):
    lines = [
        "## Watches and leases beside etcd",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before, sections.first_line(options.etcd, "--version")),
        "",
        f"{WATCHERS:,} watchers of one prefix count events for {options.seconds} s while {WRITERS} connections put: on one gRPC stream from etcd, on a connection",
        f"each from troupe. {LEASES:,} leases of {LEASE_SECONDS} s are renewed every {RENEWAL_SECONDS} s, {BATCH:,} at a time (etcd: by gRPC). Median and range of {options.rounds} rounds.",
        "",
        table(results, _ROWS, "Three nodes", "etcd", "troupe"),
        "",
        table(results, _SIDE_ROWS, "Load on troupe", "without", "with"),
    ]
    return "\n".join(lines)
