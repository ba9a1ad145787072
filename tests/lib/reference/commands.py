"""The commands and options of troupe and trouped, as --help prints them."""

import collections
import re
import subprocess
import textwrap

from support.programs import program

from .regions import Table, escaped, markdown

DESCRIPTION_COLUMN = 30  # of CLI11
LEFT_WORD = re.compile(r"Needs:|Excludes:|\(Env:\w+\)|--[a-z-]+|[A-Z.]+")
# Options, variables, JSON, TOML tables, and the dash that stands for standard input.
CODE = re.compile(r"(?<![\w`-])--[a-z][a-z-]*|\bTROUPE_\w+|\{\S*\}|\[\S*\]|(?<=is )-(?=,)|(?<=; )-(?= )")
COLUMNS = 120
# With this option, restore hands over to troupe-recover, which has a help of its own.
OTHER_FORMS = {"restore": ["restore --new-dir"]}
# A command that shares this many options with an earlier one refers to it, and does not describe them again.
REPEATED_MIN = 4
# An argument that is described like this, such as ID, is clear from the usage.
OBVIOUS = re.compile(r"Id of the \w+\.")

Help = collections.namedtuple("Help", "description usage sections")


def help_of(command):
    """`sections`: {heading: lines}"""
    name, *words = command.split()
    text = subprocess.run([program(name), *words, "--help"], stdout=subprocess.PIPE, encoding="utf-8",
                          check=True).stdout
    description, usage, rest = re.fullmatch(r"(?s)(.*?)\nUsage: ([^\n]*)\n(.*)", text).groups()
    sections = {heading: body.splitlines() for heading, body in re.findall(r"(?m)^(\w[\w ]*):\n((?: .*\n)+)", rest)}
    return Help(description, usage.replace(program(name), name), sections)


def _entries(lines):
    """[(left column, description)]. A left column that is too wide has its description on the next line."""
    entries = []
    for line in lines:
        left, right = line[:DESCRIPTION_COLUMN], line[DESCRIPTION_COLUMN:]
        if not left.strip():
            entries[-1][1] += " " + right
        elif left.endswith(" ") and not all(map(LEFT_WORD.fullmatch, right.split())):
            entries.append([left, right])
        else:
            entries.append([line, ""])
    return [(left.strip(), right.strip()) for left, right in entries]


def _sentence(text):
    if not text:
        return ""
    # A word before a comma or colon may be a value of the option, such as "plain".
    begun = text if re.match(r"\S*[,:_/=]|troupe", text) else text[0].upper() + text[1:]
    words = CODE.sub(r"`\g<0>`", begun)
    return escaped(words if words.endswith(".") else words + ".")


def _option(left, description):
    found = re.fullmatch(r"(?P<names>\S+) ?(?P<value>.*?)(?:=(?P<default>[^A-Z ]+))?(?: \.\.\.)?"
                         r"(?P<required> ?REQUIRED)?(?: ?\(Env:(?P<variable>\w+)\))?"
                         r"(?: ?Needs: (?P<needs>.*?))?(?: ?Excludes: .*)?", left)
    is_option = left.startswith("-")
    value = re.sub(r"^\w+:(?=\{)|:(POSITIVE|NONNEGATIVE)$", "", found["value"]) if is_option else ""
    shown = f"{found['names'].replace(',', ', ')} {value.replace('UINT', 'NUMBER')}".strip()
    # The usage shows the arguments that are needed, and some descriptions begin with the option.
    needs = sorted(name for name in (found["needs"] or "").split()
                   if name.startswith("-") and not description.lower().startswith(f"with {name}:"))
    notes = [_sentence(description),
             "Required." if found["required"] and is_option else "",
             f"Default: `{found['default']}`." if found["default"] else "",
             f"Variable: `{found['variable']}`." if found["variable"] else "",
             _sentence("needs " + " and ".join(needs)) if needs else ""]
    return [escaped(f"`{shown}`"), " ".join(filter(None, notes))]


def _options(shown):
    lines = [line for heading, its in shown.sections.items() if re.search("Positionals|[Oo]ptions", heading)
             for line in its]
    rows = [_option(*entry) for entry in _entries(lines) if not entry[0].startswith(("-h,", "--version"))]
    return Table(["Option", "Meaning"], [row for row in rows if row[1] and not OBVIOUS.fullmatch(row[1])])


def _core(row):
    return row[0], row[1].partition(" Needs ")[0]


def _without_repeated(options, command, earlier):
    """Returns the rows to show, and a sentence that names those which an earlier command shows.

    `earlier` is {command: its rows}, and gains this command.
    """
    def same_as(other):
        return [row for row in options.rows if row[0].startswith("`-") and _core(row) in map(_core, earlier[other])]

    other = max(earlier, key=lambda name: len(same_as(name)), default=None)
    repeated = same_as(other) if other else []
    if len(repeated) < REPEATED_MIN:
        repeated = []
    earlier[command] = [row for row in options.rows if row not in repeated]
    if not repeated:
        return options, ""
    *names, last = (f"`{row[0].strip('`').split()[0].rstrip(',')}`" for row in repeated)
    return (Table(options.columns, earlier[command]),
            f"{', '.join(names)} and {last} are as for [`{other}`](#{other.replace(' ', '-')}).")


def _first_example(shown, command):
    """Returns nothing if that example is the bare command, which the usage shows already."""
    examples = textwrap.dedent("\n".join(shown.sections.get("Examples", [])))
    first = re.split(r"\n(?=# )", examples)[0]
    return "" if examples == first and first.endswith(f"$ {command}") else first


def _section(command, earlier):
    """The commands that have others below them get no section of their own."""
    shown = help_of(command)
    if nested := shown.sections.get("Subcommands"):
        return "\n\n".join(_section(f"{command} {name}", earlier) for name, _ in _entries(nested))
    summary, _, more = shown.description.partition("\n")
    description = " ".join(map(_sentence, [summary, more.replace("\n", " ")]))
    options, repeated = _without_repeated(_options(shown), command, earlier)
    parts = [f"### `{command}`",
             textwrap.fill(description, COLUMNS, break_on_hyphens=False),
             "```text\n" + f"Usage: {shown.usage}\n\n{_first_example(shown, command)}".strip() + "\n```",
             markdown(options) if options.rows else "",
             textwrap.fill(repeated, COLUMNS, break_on_hyphens=False),
             *(_section(f"troupe {form}", earlier) for form in OTHER_FORMS.get(command.removeprefix("troupe "), []))]
    return "\n\n".join(filter(None, parts))


def contents():
    top, earlier = help_of("troupe"), {}
    groups = {heading.lower(): "\n\n".join(_section(f"troupe {name}", earlier) for name, _ in _entries(lines))
              for heading, lines in top.sections.items() if heading.endswith(" commands")}
    return {"options of troupe": _options(top), "options of trouped": _options(help_of("trouped")), **groups}
