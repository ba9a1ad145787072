"""The table of all figures, and the few rows for the benchmark page. The arguments are by number of values."""

# mypy: allow-untyped-calls

from figures import Row, rounded
from sections import figure

from . import shapes, values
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
        found += [Row(title, value, column=f"{count:,} JSON records") for title, value in (
            ("size of keys and values, MB", one["keys and values, MB"][0]),
            ("memory, MB", one[MEMORY][0]),
            ("restart until reads are served, CPU s", one[READS][1]),
            ("restart until searches are served, CPU s", one[SEARCHES][1]),
        )]
    if not keys:
        return found
    for title, name in (
        ("memory, MB", MEMORY),
        ("keys loaded and indexed/s", "loaded and indexed, values a second"),
        ("longest put during a snapshot, ms", "the longest put meanwhile, ms"),
        ("restart until searches are served, s", SEARCHES),
        ("catching up by snapshot until reads are served, s",
         "a follower that needs a snapshot: until reads, s (CPU s)"),
    ):
        found.append(Row(title, keys[max(keys)][name][0], f"{min(keys):,} keys", keys[min(keys)][name][0],
                         column=f"{max(keys):,} keys"))
    return found


def shape_rows(by_title: dict[str, Figures]) -> list[Row]:
    found = [Row(title, one[shapes.RATIO][0], "Logical size, MB", one[shapes.LOGICAL][0], column="Memory, MB")
             for title, one in by_title.items()]
    left = max(one[shapes.LEFT][0] for one in by_title.values())
    return [*found, Row("the most that is left after deleting any of these", left, column="Memory, MB")]


def value_rows(by_name: dict[str, Figures], share: float) -> list[Row]:
    return [Row(f"{int(values.SHAPES[name].count * share):,} {values.SHAPES[name].title}", one[values.MEMORY][0],
                "Logical size, MB", one[values.LOGICAL][0], column="Memory, MB",
                further=[("Files of the values, MB", rounded(one[values.FILES][0]))])
            for name, one in by_name.items()]
