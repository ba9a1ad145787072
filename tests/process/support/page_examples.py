"""Runs the examples of a Markdown page, as they stand, and compares the answers that the page shows.

Each page runs from top to bottom in one bash, in a directory like that of the unpacked archive. It has network and
process namespaces of its own, so it can use the usual ports, and nothing that it starts outlives it. A page has three
minutes. The test is skipped for a user who may not make namespaces.

* In a `console` block, each line that begins with `$` is run, and its output is compared with the lines after it. A
  command continues after a backslash, within quotes, or in a here-document.
* A `python` block is run as a program, which must succeed.
* Blocks of `text`, `toml`, `json`, `yaml`, `csv` and `html` are data, and are not run.
* `<!-- file: NAME -->` before a block writes the block to that file. A JavaScript file can import `jose`.
* `<!-- setup: COMMAND -->` runs a command that the reader does not see.
* `<!-- not run: REASON -->` before a block skips it. Any other block without this comment fails the test.

White space does not count in the comparison, so a page may indent JSON. `…` stands for any text, such as a time or an
id. A command that is shown without output must print nothing, and a command may fail only where the page shows what it
then prints.

Use `setup` only to start nodes and to wait, because all data that a reader needs must come from commands that the
reader sees. `start_node [FLAGS]` and `start_cluster` start nodes and wait until they are ready. `ready PORT` waits for
one node, and `eventually COMMAND` repeats a command until it succeeds. `start_postgres NAME` starts PostgreSQL with a
database of that name.
"""

import dataclasses
import os
import re
import subprocess

from .programs import CHECKOUT

PAGE_SECONDS = 180
DATA_LANGUAGES = {"text", "toml", "json", "yaml", "csv", "html"}
ANYTHING = "…"
MARK = "\x1e"
# The page has the ports to itself, and nothing that it starts outlives it.
ISOLATED = ["unshare", "--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
PRELUDE = r"""
PATH=$PATH:/usr/sbin ip link set lo up || exit
eventually() { for _ in {1..600}; do "$@" >/dev/null 2>&1 && return; sleep 0.05; done; "$@"; }
ready() { for port; do eventually curl --silent --show-error --fail "localhost:$port/readyz" || return; done; }
start_node() { trouped "$@" >>node.log 2>&1 & ready 8000; }
start_cluster() {
  for node in n1 n2 n3; do trouped --config examples/cluster.toml --node $node >>$node.log 2>&1 & done
  ready 8000 8001 8002
}
# PostgreSQL refuses to run as root.
start_postgres() {
  local programs=(/usr/lib/postgresql/*/bin) as_user=(unshare --map-user=65534 --map-group=65534)
  export PGHOST=127.0.0.1 PGPORT=5432 PGUSER=app
  "${as_user[@]}" "${programs[-1]}/initdb" --username=app --auth=trust --encoding=UTF8 --locale=C --no-sync pg || return
  "${as_user[@]}" "${programs[-1]}/postgres" -D pg -k '' -h 127.0.0.1 --wal_level=logical --fsync=off >pg.log 2>&1 &
  eventually createdb "$1"
}
python3() { /usr/bin/python3 "$@"; }
# As on a terminal, where curl shows no progress.
curl() { command curl --no-progress-meter "$@"; }
"""
_PART = re.compile(r"(?ms)^ *<!-- *(?P<kind>setup|file|not run): *(?P<text>.*?) *-->$"
                   r"|^(?P<indent> *)```(?P<language>\w*)\n(?P<body>.*?)^(?P=indent)```$")


@dataclasses.dataclass
class Step:
    line: int
    command: str
    shown: str = ANYTHING


def _is_complete(command):
    """Whether the shell would run this, and not wait for another line."""
    if command.endswith("\\"):
        return False
    parsed = subprocess.run(["bash", "-n"], input=command + "\n", capture_output=True, text=True, check=False)
    return parsed.returncode == 0 and "here-document" not in parsed.stderr


def _transcript(first_line, body):
    steps, complete = [], True
    for number, line in enumerate(body.splitlines(), first_line):
        if not complete:
            steps[-1].command += "\n" + line
        elif line.startswith("$ "):
            steps.append(Step(number, line[2:], ""))
        elif steps:
            steps[-1].shown += line + "\n"
            continue
        else:
            raise ValueError(f"line {number}: a console block begins with '$ '")
        complete = _is_complete(steps[-1].command)
    if not complete:
        raise ValueError(f"line {steps[-1].line}: the command does not end")
    return steps


def steps_of(page):
    """The commands of a page's text. A block that is neither run, data nor excused is an error."""
    steps, before = [], None
    for part in _PART.finditer(page):
        line = page.count("\n", 0, part.start()) + 1
        if part["kind"] == "setup":
            steps.append(Step(line, part["text"]))
        elif part["kind"]:
            before = part
        else:
            body = re.sub(rf"(?m)^{part['indent']}", "", part["body"])
            if before and page[before.end():part.start()].strip():
                raise ValueError(f"line {line}: '{before['kind']}' must stand right before its block")
            if before and before["kind"] == "file":
                steps.append(Step(line, f"cat >{before['text']} <<'END_OF_BLOCK'\n{body}END_OF_BLOCK"))
            elif before or part["language"] in DATA_LANGUAGES:
                pass
            elif part["language"] == "console":
                steps += _transcript(line + 1, body)
            elif part["language"] == "python":
                steps.append(Step(line, f"python3 - <<'END_OF_BLOCK'\n{body}END_OF_BLOCK"))
            else:
                raise ValueError(f"line {line}: make this a console block, or say why it is not run")
            before = None
    return steps


def matches(shown, printed):
    """Spaces and line breaks do not count, so that a page may indent JSON."""
    pattern = ".*?".join(re.escape("".join(piece.split())) for piece in shown.split(ANYTHING))
    return re.fullmatch(pattern, "".join(printed.split())) is not None


def can_isolate():
    return subprocess.run([*ISOLATED, "true"], capture_output=True, check=False).returncode == 0


def differences(steps, directory):
    """Runs the steps in one shell, in a copy of the unpacked archive. Returns a text for each that went wrong."""
    script = PRELUDE + "".join(f"{step.command}\nprintf '{MARK}%s{MARK}' $?\n" for step in steps)
    environment = {"PATH": f"{directory}/bin:{os.environ['PATH']}", "HOME": str(directory), "LANG": "C.UTF-8",
                   "PYTHONPATH": str(CHECKOUT / "client/python"), "PYTHONDONTWRITEBYTECODE": "1"}
    try:
        output = subprocess.run([*ISOLATED, "bash", "-c", script], cwd=directory, env=environment, check=False,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                timeout=PAGE_SECONDS).stdout
    except subprocess.TimeoutExpired as late:
        output = late.stdout or b""
    pieces = output.decode(errors="replace").split(MARK)
    found = []
    for step, printed, status in zip(steps, pieces[::2], pieces[1::2]):
        # A command may fail only where the page shows what it then says.
        fails_unseen = status != "0" and not step.shown.replace(ANYTHING, "").strip()
        if fails_unseen or not matches(step.shown, printed):
            found.append(f"line {step.line}: $ {step.command}\nshown:\n{step.shown}\n"
                         f"printed, exit code {status}:\n{printed}")
    if len(pieces) // 2 < len(steps):
        step = steps[len(pieces) // 2]
        found.append(f"line {step.line}: $ {step.command}\ndid not end, or ended the shell:\n{pieces[-1]}")
    return found
