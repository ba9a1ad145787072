"""What `cmake --install` installs: programs that work in any folder, manual pages, and completion that knows every command."""

import gzip
import json
import os
import re
import subprocess

import pytest
from support.cluster import CHECKOUT, Cluster, http_request, program
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port

pytestmark = pytest.mark.extended


def run(*command, **options):
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120, check=False, **options)
    assert done.returncode == 0, f"{command}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """The folder into which everything was installed, after it was moved."""
    staged = tmp_path_factory.mktemp("staged")
    build = os.path.dirname(os.path.dirname(program("trouped")))
    for component in ("server", "model-minilm"):
        run("cmake", "--install", build, "--prefix", "/opt/troupe", "--component", component, env={**os.environ, "DESTDIR": str(staged)})
    return (staged / "opt" / "troupe").rename(tmp_path_factory.mktemp("moved") / "troupe")


def test_the_programs_find_their_files_where_they_were_moved(installed, tmp_path):
    with Cluster(tmp_path / "cluster", size=1, build=installed, settings={"embedding": {"provider": "builtin"}}) as cluster:
        (node,) = cluster.start().nodes
        troupe = [installed / "bin" / "troupe", "--endpoints", f"127.0.0.1:{node.peer_port}"]
        run(*troupe, "put", "--embed", "help", "How do I reset my password?")
        assert "help" in run(*troupe, "search", "--mode", "semantic", "I forgot my login credentials")
        wait_until(lambda: "all-MiniLM-L6-v2" in run(*troupe, "status"), 30, "a configuration that names no model gets the installed one")
    assert "--new-dir" in run(installed / "bin" / "troupe", "recover", "--help"), "troupe-recover is found"


@pytest.mark.parametrize("name", ["trouped", "troupe", "troupe-recover"])
def test_the_programs_use_the_runtime_of_gcc_that_was_installed_with_them(installed, name):
    found = re.findall(r"(?m)^\s*lib(?:stdc\+\+|gcc_s)\S* => (\S+)", run("ldd", installed / "bin" / name))
    assert [os.path.dirname(os.path.normpath(path)) for path in found] == [str(installed / "lib/troupe")] * 2


def test_a_node_that_is_started_as_the_image_starts_it_finds_by_meaning_with_minilm(installed, tmp_path):
    (command,) = re.findall(r"(?m)^CMD (.*)", (CHECKOUT / "deploy/Dockerfile").read_text())
    arguments = json.loads(command.replace("0.0.0.0", "127.0.0.1").replace("/var/lib/troupe", str(tmp_path)))
    port = free_port()
    node = Process([installed / "bin" / "trouped", *arguments, f"--port={port}", f"--peer-port={free_port()}"], tmp_path / "node.log")
    try:
        wait_until(lambda: ready(port), 30, lambda: f"the node is ready:\n{node.log()}")
        assert http_request(port, "GET", "/v1/cluster").json()["search"]["model"].startswith("all-MiniLM-L6-v2")
        put = http_request(port, "PUT", "/v1/kv/help?embed=sync", "How do I reset my password?", {"Content-Type": "text/plain"})
        assert put.status == 201, put
        found = http_request(port, "GET", "/v1/search?mode=semantic&q=I+forgot+my+login+credentials").json()
        assert [hit["key"] for hit in found["hits"]] == ["help"]
    finally:
        node.terminate()


def ready(port):
    try:
        return http_request(port, "GET", "/readyz").status == 200
    except OSError:
        return False


def commands():
    """Every command of docs/reference/cli.md, such as "member add"."""
    return set(re.findall(r"(?m)^### `troupe ([a-z][a-z-]*(?: [a-z][a-z-]*)?)`$", (CHECKOUT / "docs/reference/cli.md").read_text()))


def test_every_command_has_a_manual_page(installed):
    pages = {path.name: gzip.decompress(path.read_bytes()).decode() for path in (installed / "share/man/man1").iterdir()}
    groups = {name.split()[0] for name in commands()}
    assert set(pages) == {"troupe.1.gz"} | {f"troupe-{name.replace(' ', '-')}.1.gz" for name in commands() | groups}
    for name, page in pages.items():
        title = name.removesuffix(".1.gz")
        assert f".TH {title.upper()} " in page and f".SH NAME\n{title} \\- " in page and ".SH OPTIONS" in page, page
        assert re.search(r"\.SH EXAMPLES\n[A-Z].*\n\.IP\n\\f\(CW\$ .*troupe ", page), page
    assert "\\-\\-wait\\-vectors" in pages["troupe-search.1.gz"]
    assert "\\-\\-check\\-config" in gzip.decompress((installed / "share/man/man8/trouped.8.gz").read_bytes()).decode()


BASH = """
source "$0"
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
_troupe
printf '%s\\n' "${COMPREPLY[@]}"
"""
# The functions with which zsh shows what it is offered.
ZSH = """
_describe() { local -a shown; shown=("${(@P)@[-1]}"); print -l -- "${(@)shown%%:*}" }
compadd() { shift; print -l -- "$@" }
_files() { }
complete_words() { words=("$@") CURRENT=$#; source $completion }
completion=$0; complete_words "$@"
"""


@pytest.mark.parametrize("shell", ["bash", "zsh"])
def test_completion(installed, shell):
    if shell == "bash":
        before = ["bash", "-c", BASH, installed / "share/bash-completion/completions/troupe"]
    else:
        before = ["zsh", "-f", "-c", ZSH, installed / "share/zsh/vendor-completions/_troupe"]

    def offered(*words):
        found = run(*before, *words, env={"PATH": f"{installed / 'bin'}:{os.environ['PATH']}"}).split()
        return {word for word in found if word.startswith(words[-1])}

    assert offered("troupe", "") == {name.split()[0] for name in commands()}
    assert offered("troupe", "--timeout", "1s", "member", "") == {name.split()[1] for name in commands() if name.startswith("member ")}
    assert offered("troupe", "search", "--m") == {"--many", "--mode", "--min-revision", "--min-similarity"}
    assert offered("troupe", "search", "--mode", "") == {"text", "semantic", "hybrid"}
    assert {"--format", "--key-field", "--type", "--encoding", "--dry-run"} <= offered("troupe", "import", "--")
    assert {"csv", "tsv", "json", "jsonl"} <= offered("troupe", "import", "--format", "")
    assert offered("troupe", "bulk", "--enc") == offered("troupe", "txn", "--enc") == {"--encoding"}
    assert offered("troupe", "get", "--end") == {"--endpoints"}
    assert offered("troupe", "recover", "--end") == set(), "it takes no options of other commands"
    assert offered("trouped", "--che") == {"--check-config"}
