"""troupe lock."""

import json
import os
import pathlib
import signal
import subprocess

import pytest
from support.cli import INVALID, NO, UNKNOWN
from support.deadline import wait_until

from troupe import DatabaseClient, NotAcquired

# Prints the id of a grandchild that outlives a SIGTERM.
STUBBORN = "(trap '' TERM; exec sleep 600) & echo $!; wait"


@pytest.fixture
def hold(cli):
    """Returns `troupe lock`, and the process id that its script prints."""
    started = []

    def start(name, script, *options):
        command = cli.command("lock", name, *options, "--", "sh", "-c", script)
        started.append(subprocess.Popen(command, env=cli.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        return started[-1], int(started[-1].stdout.readline())

    yield start
    for process in started:
        process.kill()
        process.communicate(timeout=30)


def runs(pid):
    try:
        return ") Z " not in pathlib.Path(f"/proc/{pid}/stat").read_text()
    except (FileNotFoundError, ProcessLookupError):
        return False


def test_lock_passes_on_the_arguments_input_and_exit_code_of_its_command(cli):
    script = 'cat; echo "$1" "$2" $((TROUPE_LOCK_TOKEN > 0)); exit 7'
    done = cli("lock", "job", "--", "sh", "-c", script, "-", "--wait", "[a,b]", stdin=b"in ")
    assert done == (7, b"in --wait [a,b] 1\n", "")
    assert "No such file" in cli.refused("lock", "job", "--wait", "5s", "--", "/absent", code=127)
    for wrong in ((), ("echo", "--wait", "5s"), ("--ttl", "1ms", "--", "true")):
        cli.refused("lock", "job", *wrong, code=INVALID)
    cli.ok("put", "lock", "--", "-1")


def test_the_lock_is_held_until_a_signal_has_ended_the_command(cli, node, hold):
    holder, _ = hold("shared", "echo $$; sleep 600")
    cli.refused("lock", "shared", "--wait", "100ms", "--", "true", code=NO)
    with DatabaseClient(nodes=node.addresses) as db, pytest.raises(NotAcquired), db.lock("shared", timeout=0.1):
        pass
    holder.terminate()
    assert holder.wait(30) == 128 + signal.SIGTERM
    assert cli.ok("count", "lock/") == b"0\n"


def test_signals_reach_the_command_and_end_a_wait(cli, hold):
    holder, _ = hold("signals", "trap 'echo reload' USR1; echo $$; while sleep 0.05; do :; done", "--ttl", "10m")
    holder.send_signal(signal.SIGUSR1)
    assert holder.stdout.readline() == b"reload\n"
    with subprocess.Popen(cli.command("lock", "signals", "--ttl", "10m", "--", "true"), env=cli.environment,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as waiter:
        wait_until(lambda: cli.ok("count", "lock/signals/") == b"2\n", 30, "it is in the queue")
        waiter.send_signal(signal.SIGINT)
        assert waiter.wait(30) == -signal.SIGINT
    assert cli.ok("count", "lock/signals/") == b"1\n"
    holder.terminate()
    holder.wait(30)


def test_a_lost_lock_kills_the_command_and_its_children(cli, hold):
    holder, grandchild = hold("revoked", STUBBORN, "--ttl", "3s")
    cli.ok("lease", "revoke", str(json.loads(cli.ok("scan", "--json", "lock/revoked"))["lease"]))
    assert holder.wait(30) == UNKNOWN and not runs(grandchild)


def test_the_command_is_killed_when_the_cluster_stops_answering(node, hold):
    holder, grandchild = hold("cut-off", STUBBORN, "--ttl", "3s")
    process = node.nodes[0].process
    process.halt()
    try:
        assert holder.wait(30) == UNKNOWN and not runs(grandchild)
    finally:
        os.kill(process.pid, signal.SIGCONT)


def test_the_command_and_its_children_die_with_the_holder(hold):
    holder, grandchild = hold("killed", STUBBORN, "--ttl", "10m")
    holder.kill()
    wait_until(lambda: not runs(grandchild), 30, "the command's child has ended")


def test_the_command_is_killed_when_the_lease_of_a_paused_holder_ends(hold):
    holder, grandchild = hold("paused", STUBBORN, "--ttl", "3s")
    holder.send_signal(signal.SIGSTOP)
    wait_until(lambda: not runs(grandchild), 30, "the command's child has ended")
    holder.send_signal(signal.SIGCONT)
    assert holder.wait(30) == UNKNOWN


def test_the_command_and_its_children_die_with_their_guard(hold):
    holder, grandchild = hold("unguarded", STUBBORN, "--ttl", "10m")
    os.kill(int(pathlib.Path(f"/proc/{holder.pid}/task/{holder.pid}/children").read_text()), signal.SIGKILL)
    assert holder.wait(30) == 128 + signal.SIGKILL and not runs(grandchild)
