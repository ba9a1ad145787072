"""Every command's --help has an example, and the examples work."""

import functools
import os
import re
import shutil
import subprocess

import pytest
from support.cli import peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import CHECKOUT, MODEL_DIR, program

# These run until they are interrupted, or need other machines, an archive, an empty cluster or a drawn id.
ONLY_PARSED = re.compile(r"troupe (watch|lease keep-alive|transfer|member (add|replace|promote|remove)|token revoke|"
                         r"--endpoints|mcp|import --etcd|follow|restore monday.snap|.*(/mnt/backups|s3://))")
# What a command's examples take for granted, besides the effects of the examples that --help lists before them.
BEFORE = {
    "del": "troupe put cache/1 old",
    "search": "troupe put --embed --json shop/1 '{\"name\":\"frying pan\",\"price\":33,\"in_stock\":true}'",
    "collection show": "troupe collection put products",
    "user": "echo 'correct horse battery' > password.txt",
}


@functools.cache
def help_of(*command):
    return subprocess.check_output([program(command[0]), *command[1:], "--help"], text=True)


def listed(text):
    """{heading: names of commands}"""
    sections = re.findall(r"(?m)^([A-Z][a-z ]*commands):\n((?: .*\n)+)", text)
    return {heading: [line.split()[0] for line in lines.splitlines()] for heading, lines in sections}


def examples(text):
    return re.findall(r"(?m)^  # .+\n  \$ (.+(?:\n   .+)*)", text.partition("\nExamples:\n")[2])


def helps(*words):
    """Yields (command, its help), in the order of the lists."""
    text = help_of("troupe", *words)
    yield " ".join(words), text
    for names in listed(text).values():
        for name in names:
            yield from helps(*words, name)


@pytest.fixture
def shell(tmp_path):
    """Runs a line in a directory like that of the archive."""
    (tmp_path / "examples").mkdir()
    for file in ("examples/products.csv", "examples/help-centre.json", "deploy/cluster.toml"):
        shutil.copy(CHECKOUT / file, tmp_path / "examples")
    (tmp_path / "troupe-data").mkdir()
    (tmp_path / "troupe-data" / MODEL_DIR.name).symlink_to(MODEL_DIR)  # where the sample configuration expects it
    environment = {**os.environ, "PATH": os.path.dirname(program("troupe")) + os.pathsep + os.environ["PATH"]}

    def run(line, **variables):
        return subprocess.run(["bash", "-o", "pipefail", "-c", line], cwd=tmp_path, env={**environment, **variables},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)

    return run


def test_the_commands_are_listed_in_small_groups():
    groups = listed(help_of("troupe"))
    assert "Subcommands" not in groups, "these commands have no group in client/cli/help.cpp"
    assert len(groups) > 3 and all(len(names) <= 12 for names in groups.values()), groups


@pytest.mark.extended
def test_every_command_has_an_example_of_itself():
    found = dict(helps())
    assert {"put", "member add", "recover", "help"} <= set(found)
    for command, text in found.items():
        assert examples(text), command
        assert all(re.search(rf"\btroupe .*\b{command}", one) for one in examples(text)), text


@pytest.mark.extended
def test_the_examples_run_against_a_node(shell, tmp_path):
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)},
                "backup": {"target": str(tmp_path / "archive")}}
    with Cluster(tmp_path / "cluster", size=1, settings=settings) as cluster:
        (node,) = cluster.start().nodes
        wait_until(lambda: node.status()["search"]["model"], 30, "the model is the cluster's")
        for command, text in helps():
            lines = [] if command == "recover" else [BEFORE.get(command, "true"), *examples(text)]
            for line in lines:
                if not ONLY_PARSED.match(line):
                    done = shell(line, TROUPE_ENDPOINTS=peers(cluster)[0])
                    assert done.returncode == 0, (line, done.stdout, done.stderr)


def test_the_examples_that_are_not_run_have_valid_arguments(shell):
    def is_parsed(line):
        """The token is read after the arguments, and before any connection is made."""
        return "TROUPE_TOKEN is set, but empty" in shell(line, TROUPE_TOKEN="").stderr

    assert not is_parsed("troupe member add n4 --no-such-option")
    for _, text in helps():
        for line in filter(ONLY_PARSED.match, examples(text)):
            assert is_parsed(line), line


@pytest.mark.parametrize("command, missing", [("troupe-recover", "data/n1"),
                                              ("troupe restore --new-dir", "monday.snap|/mnt/backups")])
def test_the_offline_examples_fail_only_for_their_missing_input(shell, command, missing):
    lines = examples(help_of(*command.split()))
    assert lines
    for line in lines:
        error = shell(line).stderr
        assert re.search(missing, error) and "--help" not in error, (line, error)


def test_the_examples_of_the_server_have_a_valid_configuration(shell):
    lines = examples(help_of("trouped"))
    assert lines
    for line in lines:
        done = shell(line.removesuffix(" --check-config") + " --check-config")
        assert done.returncode == 0, (line, done.stderr)
