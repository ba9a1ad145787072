"""The table of all figures, and the few rows for docs/reference/benchmarks.md. The arguments are by number of values."""

# mypy: allow-untyped-calls

from figures import Row
from sections import figure

from . import shapes
from .nodes import Figures

MEMORY = "resident memory, MB (times that)"
READS, SEARCHES = "restart: until reads, s (CPU s)", "restart: until searches"


def _cell(numbers: tuple[float, ...]) -> str:
    return " ".join([*map(figure, numbers[:1]), *(f"({figure(one)})" for one in numbers[1:])])


def table(records: dict[int, Figures], keys: dict[int, Figures]) -> str:
    columns = {f"{count:,} records, one node": figures for count, figures in records.items()}
    columns |= {f"{count:,} keys, three nodes": figures for count, figures in keys.items()}
    return columns_table(columns)


def columns_table(columns: dict[str, Figures]) -> str:
    lines = [f"| | {' | '.join(columns)} |", "|---|" + "--:|" * len(columns)]
    for title in dict.fromkeys(title for column in columns.values() for title in column):
        lines.append(f"| {title} | {' | '.join(_cell(column.get(title, ())) for column in columns.values())} |")
    return "\n".join(lines)


def rows(records: dict[int, Figures], keys: dict[int, Figures]) -> list[Row]:
    found = []
    for count, one in records.items():
        found += [
            Row(f"{count:,} JSON records: memory, MB", one[MEMORY][0], "their size", one["keys and values, MB"][0]),
            Row("their restart until searches, CPU s", one[SEARCHES][1], "until reads", one[READS][1]),
        ]
    if not keys:
        return found
    for title, name in (
        (f"{max(keys):,} small keys: memory, MB", MEMORY),
        ("loaded and indexed a second", "loaded and indexed, values a second"),
        ("longest put during a snapshot, ms", "the longest put meanwhile, ms"),
        ("restart until searches, s", SEARCHES),
        ("catching up by snapshot, until reads, s", "a follower that needs a snapshot: until reads, s (CPU s)"),
    ):
        found.append(Row(title, keys[max(keys)][name][0], f"{min(keys):,} keys", keys[min(keys)][name][0]))
    return found


def shape_rows(by_title: dict[str, Figures]) -> list[Row]:
    found = [Row(f"{title}: memory, MB", one[shapes.RATIO][0], "logical", one[shapes.LOGICAL][0])
             for title, one in by_title.items()]
    return [*found, Row("most that is left after deleting, MB", max(one[shapes.LEFT][0] for one in by_title.values()))]
