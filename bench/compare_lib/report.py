"""The report of bench/compare, a section of docs/benchmarks.md."""

from statistics import median

import sections

from .grpcload import LOADS


def _rate(samples):
    return median(sample.rate for sample in samples)


def rate_table(results):
    """`results`: (system, load) -> list of Measurement."""
    lines = ["| Operation | Callers | Connections | etcd /s | troupe /s | Ratio | etcd p50, p99 ms | troupe p50, p99 ms |", "|---|--:|--:|--:|--:|--:|--:|--:|"]
    for load in LOADS:
        theirs, ours = results["etcd", load], results["troupe", load]
        lines.append(
            f"| {load.title} | {load.callers} | {load.connections} | {_rate(theirs):,.0f} | {_rate(ours):,.0f} "
            f"| {_rate(ours) / _rate(theirs):.1f} | {_latencies(theirs)} | {_latencies(ours)} |"
        )
    return "\n".join(lines)


def _latencies(samples):
    return f"{median(s.p50_ms for s in samples):.2f}, {median(s.p99_ms for s in samples):.2f}"


def document(results, memory, options, checkout):
    """The section of bench/compare in docs/benchmarks.md. `memory`: system -> bytes of each node."""
    lines = [
        "## Beside etcd",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before, sections.first_line(options.etcd, "--version")),
        "",
        "Three nodes with default settings; both sync every write on a majority. `bench/grpcload` asks the leader over gRPC for",
        f"random ones of {options.keys:,} keys. Medians of {options.rounds} rounds of {options.seconds} s. troupe's text index is on, but only the last row has",
        "values that it indexes: the others are random bytes. The load writes HTTP/2 itself, since a gRPC library would take more CPU",
        "time than troupe does.",
        "",
        rate_table(results),
    ]
    if memory:
        largest = ", ".join(f"{system} {max(nodes) / 1e6:,.0f} MB" for system, nodes in memory.items())
        lines += ["", f"Resident memory of the largest node with {options.memory_keys:,} keys, after compaction: {largest}."]
    return "\n".join(lines)
