"""The report of bench/compare, a section of docs/benchmarks.md."""

from statistics import median

import sections

CONNECTIONS = (1, 64, 256)


def _rate(samples):
    return median(sample.rate for sample in samples)


def rate_table(results):
    """`results`: (system, operation, connections) -> list of Measurement; operation "empty" is the ceiling."""
    lines = ["| Operation | Connections | etcd /s | troupe /s | Ratio | etcd p50, p99 ms | troupe p50, p99 ms |", "|---|--:|--:|--:|--:|--:|--:|"]
    for operation, title in (("put", "durable put"), ("get", "linearizable get")):
        for connections in CONNECTIONS:
            theirs = results["etcd", operation, connections]
            ours = results["troupe", operation, connections]
            lines.append(
                f"| {title} | {connections} | {_rate(theirs):,.0f} | {_rate(ours):,.0f} | {_rate(ours) / _rate(theirs):.1f} "
                f"| {_latencies(theirs)} | {_latencies(ours)} |"
            )
    return "\n".join(lines)


def _latencies(samples):
    return f"{median(s.p50_ms for s in samples):.2f}, {median(s.p99_ms for s in samples):.2f}"


def document(results, memory, options, checkout):
    """The section of bench/compare in docs/benchmarks.md. `memory`: system -> bytes of each node."""
    ceilings = "; ".join(f"{_rate(results['troupe', 'empty', connections]):,.0f}" for connections in CONNECTIONS)
    lines = [
        "## Beside etcd",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before, sections.first_line("etcd", "--version")),
        "",
        f"Three nodes; wrk asks the leader for random ones of {options.keys:,} keys. Medians of {options.rounds} rounds of {options.seconds} s. Both systems sync every",
        "write on a majority. troupe's indexes are off. **etcd is driven through its JSON gateway**, which is slower than its gRPC",
        "interface: the ratios hold for HTTP clients only.",
        "",
        rate_table(results),
        "",
        f"troupe's ceiling, `GET /healthz` at these numbers of connections: {ceilings} /s.",
    ]
    if memory:
        largest = ", ".join(f"{system} {max(nodes) / 1e6:,.0f} MB" for system, nodes in memory.items())
        lines.append(f"Resident memory of the largest node with {options.memory_keys:,} keys, after compaction: {largest}.")
    return "\n".join(lines)
