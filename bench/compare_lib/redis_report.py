"""The report of bench/compare beside Redis, a section of docs/benchmarks.md."""

from statistics import median

import sections

from .beside_redis import CONNECTIONS, REDIS, TROUPE, WITH_INDEX
from .light_load import REQUESTS_A_SECOND, TEXTS

# (title, measurement, of whom)
_ROWS = (
    ("durable puts /s", "puts", TROUPE),
    ("durable puts /s, with the text index", "puts", WITH_INDEX),
    ("memory, MB", "memory", TROUPE),
    ("memory, MB, with the text index", "memory", WITH_INDEX),
    ("restart from the log, s", "restart from the log", TROUPE),
    ("restart from a snapshot, s", "restart from a snapshot", TROUPE),
)


def ratio_table(results):
    """`results`: (measurement, of whom) -> one value per round."""
    lines = ["| One node | Redis | troupe | Ratio |", "|---|--:|--:|--:|"]
    for title, measurement, who in _ROWS:
        if (measurement, who) not in results:
            continue
        theirs, ours = median(results[measurement, REDIS]), median(results[measurement, who])
        lines.append(f"| {title} | {sections.figure(theirs)} | {sections.figure(ours)} | {ours / theirs:.2f} |")
    return "\n".join(lines)


def document(results, options, checkout):
    """The section of bench/compare about Redis in docs/benchmarks.md."""

    def shown(measurement, who):
        return sections.figure(median(results[measurement, who]))

    version = sections.first_line("redis-server", "--version").split(" sha=")[0]
    lines = [
        "## Beside Redis",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before, version),
        "",
        f"Both sync every write (`appendfsync always`). {CONNECTIONS} connections, {options.keys:,} keys; medians of {options.rounds} rounds of {options.seconds} s. **The protocols",
        "differ**: RESP from redis-benchmark with one thread, HTTP/1.1 from wrk with two. `GET /healthz`, the ceiling for HTTP,",
        f"reaches {shown('empty answers', TROUPE)} /s.",
    ]
    if options.memory_keys:
        lines += [
            f"Memory (after compaction) and restarts (until the first read, without the text index) are for {options.memory_keys:,} keys, each",
            "with a different word as its value.",
        ]
    lines += [
        "",
        ratio_table(results),
        "",
        f"CPU time in a cluster of three with {TEXTS:,} indexed texts, in % of a core: idle leader {shown('idle', 'leader')}, idle follower {shown('idle', 'follower')},",
        f"leader at {REQUESTS_A_SECOND} requests a second (puts, ranges and searches) {shown('light load', 'leader')}.",
    ]
    return "\n".join(lines)
