"""The report of bench/search, a section of docs/benchmarks.md."""

from statistics import median

import sections

_DATA = {"wordnet": "WordNet glosses", "manpages": "manual pages"}


def _rows(lines, **wanted):
    return [line for line in lines if all(line.get(name) == value for name, value in wanted.items())]


def text_table(lines):
    """A column for each system with each kind of texts."""
    columns = [(data, system) for data in _DATA for system in ("troupe", "fts5")]

    def row(title, cell, **wanted):
        cells = [cell(_rows(lines, data=data, system=system, **wanted)[0]) for data, system in columns]
        return f"| {title} | {' | '.join(cells)} |"

    def latency(line):
        return f"{line['p50_us'] / 1000:.3f}, {line['p99_us'] / 1000:.3f}"

    table = ["| | " + " | ".join(f"{title}: troupe | FTS5" for title in _DATA.values()) + " |", "|---|" + "--:|" * len(columns)]
    table.append(row("indexing, changes/s", lambda line: f"{line['changes_per_second']:,.0f}", what="index"))
    for kind in dict.fromkeys(line["kind"] for line in _rows(lines, what="query")):
        table.append(row(kind, latency, what="query", kind=kind))
    return "\n".join(table)


def vector_table(v):
    table = ["| | recall@10 | queries/s | build, s |", "|---|--:|--:|--:|"]
    for name in ("troupe", "hnswlib"):
        table.append(f"| {name} | {v[name]['recall_at_10']:.4f} | {v[name]['queries_per_s']:,.0f} | {v[name]['build_s']:.1f} |")
    return "\n".join(table)


def put_table(puts):
    """`puts`: {name: [(Measurement, seconds until the index caught up, or None)]}, "no index" first."""
    table = ["| Three nodes | Puts/s | p50, p99 ms | Index caught up after, s |", "|---|--:|--:|--:|"]
    for name, runs in puts.items():
        behind = [seconds for _, seconds in runs if seconds is not None]
        shown = f"{median(behind):.1f}" if behind else ""
        latency = f"{median(s.p50_ms for s, _ in runs):.2f}, {median(s.p99_ms for s, _ in runs):.2f}"
        table.append(f"| {name} | {median(s.rate for s, _ in runs):,.0f} | {latency} | {shown} |")
    return "\n".join(table)


def document(found, options, checkout):
    """The section of bench/search in docs/benchmarks.md."""
    v = found["vectors"]
    sqlite = sections.first_line("sqlite3", "--version").split(" ")[0] if options.has_sqlite_shell else "(Debian package)"
    node = sections.first_line("node", "--version")
    memory = " and ".join(f"{_rows(found['text'], data=data, what='memory')[0]['ratio']:.2f}" for data in _DATA)
    kernels = ", ".join(f"{times['mean_ms']:.2f} ms ({kernel})" for kernel, times in found["embedding"]["kernels"].items())
    lines = [
        "## Search",
        "",
        *sections.about_the_run(options.command, checkout, options.load_before, f"SQLite {sqlite}", f"Node.js {node}"),
        "",
        "**Full text**, short and long texts, beside SQLite's FTS5 (WAL mode, porter stemmer, the same batches). Queries return the",
        f"ten best by BM25; their cells are p50, p99 in ms. troupe's index takes {memory} times the size of the texts.",
        "",
        text_table(found["text"]),
        "",
        f"**Vectors**, by CPU time: {v['vectors']:,} glosses, {v['dimension']} dimensions, M {v['m']}, efConstruction {v['ef_construction']}, ef {v['ef']}, {v['instructions']}.",
        f"Exact search answers {v['exact_queries_per_s']:,.0f} queries/s.",
        "",
        vector_table(v),
        "",
        f"**Embedding** ten words on one core takes {kernels}; the same model under Node.js {found['node']['mean_ms']:.2f} ms.",
        "",
    ]
    if found["puts"]:
        lines += [
            f"**Durable puts** of glosses at 64 connections; medians of {options.rounds} rounds of {options.seconds} s. The leader embeds in the background.",
            "",
            put_table(found["puts"]),
            "",
        ]
    return "\n".join(lines)
