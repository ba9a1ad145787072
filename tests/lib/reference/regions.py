"""Finds the generated regions of the manual's pages, and fills them."""

import collections
import re

from support.programs import CHECKOUT

REGION = re.compile(r"(?ms)^(?P<marker><!-- generated: (?P<name>[^;\n]+?)(?:; by hand: (?P<kept>[^\n]+?))? -->)$"
                    r"(?P<body>.*?)^<!-- end -->$")

# A row is known by its first cell.
Table = collections.namedtuple("Table", "columns rows")


def cells_of(line):
    return [cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]


def rows_of(text):
    """The rows of a Markdown table, each as {column: cell}."""
    lines = [cells_of(line) for line in text.splitlines() if line.startswith("|")]
    return [dict(zip(lines[0], cells)) for cells in lines[2:]]


def markdown(table):
    """Leaves out columns that are empty."""
    used = [place for place in range(len(table.columns)) if any(row[place] for row in table.rows)]

    def line(row):
        return "|" + "".join(f" {row[place]} |" if row[place] else " |" for place in used)

    return "\n".join([line(table.columns), "|" + "---|" * len(used), *map(line, table.rows)])


def escaped(text):
    """Text that may have `code`, for Markdown."""
    pieces = re.split(r"(`[^`]*`)", text)
    pieces[::2] = [re.sub(r"[*\[\]]", r"\\\g<0>", piece).replace("<", "&lt;") for piece in pieces[::2]]
    return "".join(pieces).replace("|", r"\|")


def _with_kept_columns(table, region):
    kept = region["kept"].split(", ") if region["kept"] else []
    before = {next(iter(row.values())): row for row in rows_of(region["body"])}
    for first in before.keys() - {row[0] for row in table.rows}:
        if any(before[first].get(column) for column in kept):
            raise ValueError(f"the code has no {first}: rename or delete this row, which has text written by hand")
    return Table([*table.columns, *kept],
                 [[*row, *(before.get(row[0], {}).get(column, "") for column in kept)] for row in table.rows])


def read_pages():
    return {path: path.read_text(encoding="utf-8") for path in sorted(CHECKOUT.glob("docs/**/*.md"))}


def changed_pages(pages, contents):
    """{path: new text}. `contents` has a Table or a text for each region, which has to be on exactly one page."""
    found = collections.Counter(region["name"] for text in pages.values() for region in REGION.finditer(text))
    if wrong := sorted(name for name in {*found, *contents} if name not in contents or found[name] != 1):
        raise ValueError(f"these regions are missing from the pages, repeated or unknown: {', '.join(wrong)}")

    def filled(region):
        content = contents[region["name"]]
        text = markdown(_with_kept_columns(content, region)) if isinstance(content, Table) else content
        return f"{region['marker']}\n\n{text}\n\n<!-- end -->"

    return {path: new for path, text in pages.items() if (new := REGION.sub(filled, text)) != text}
