"""The report of bench/compare about watches and leases, a section of docs/benchmarks.md."""

from statistics import median

import sections

from .leases import BATCH, LEASE_SECONDS, LEASES, RENEWAL_SECONDS
from .side_loads import ENDING_KEYS, ENDING_SECONDS, IDLE_WATCHERS
from .watches import WATCHERS, WRITERS

# (title, measurement, the goal for a ratio)
_ROWS = (
    ("events of all watchers, /s", "events", lambda ratio: sections.goal(ratio >= 3, "at least 3")),
    ("puts meanwhile, /s", "puts", lambda ratio: ""),
    ("keeping the leases alive, % of one processor", "leases", lambda ratio: sections.goal(ratio <= 0.5, "at most 0.5")),
)
_SIDE_ROWS = (
    (f"{IDLE_WATCHERS:,} idle watchers: memory of the leader, MB", "idle memory", lambda ratio: ""),
    (f"{IDLE_WATCHERS:,} idle watchers: puts of other keys, /s", "idle puts", lambda ratio: ""),
    (f"{ENDING_KEYS:,} keys end within a second: p99 of puts, ms", "ending p99", lambda ratio: sections.goal(ratio <= 2, "at most 2")),
)


def _cells(values):
    return f"{sections.figure(median(values))} | {sections.figure(min(values))} to {sections.figure(max(values))}"


def table(results, rows, first, second):
    """`results`: (measurement, system) -> one value per round."""
    lines = [f"| Three nodes | {first} | Lowest to highest | {second} | Lowest to highest | Ratio | Goal |", "|---|--:|--:|--:|--:|--:|---|"]
    for title, measurement, goal in rows:
        theirs, ours = results[measurement, first], results[measurement, second]
        ratio = median(ours) / median(theirs)
        lines.append(f"| {title} | {_cells(theirs)} | {_cells(ours)} | {ratio:.2f} | {goal(ratio)} |")
    return "\n".join(lines)


def document(results, options, checkout):
    lines = [
        "## Watches and leases beside etcd",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before),
        f"* {sections.first_line('etcd', '--version')}",
        "",
        f"**Watches.** {WATCHERS:,} watchers of one prefix, at the leader, while {WRITERS} connections put keys below it by HTTP for {options.seconds} s. etcd sends the",
        "events on one gRPC stream, troupe as server-sent events on a connection for each watcher. The clients count them without decoding them. Events that come later do not count.",
        "",
        f"**Leases.** {LEASES:,} leases of {LEASE_SECONDS} s are each renewed every {RENEWAL_SECONDS} s at the leader, {BATCH:,} at a time: as messages of one gRPC stream to etcd, as",
        "one HTTP request to troupe. The processor time is that of all three nodes.",
        "",
        table(results, _ROWS, "etcd", "troupe"),
        "",
        f"**What others notice.** One cluster of troupe, first without and then with the load. Puts come over {WRITERS} connections; while keys end, for {ENDING_SECONDS} s from the first end on.",
        "",
        table(results, _SIDE_ROWS, "without", "with"),
    ]
    return "\n".join(lines)
