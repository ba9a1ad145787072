"""An agent remembers across a killed leader, a restart of its own process, and an upgrade."""

import contextlib
import select
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from lib.compat.agent_data import DIRECTORY, HALVES
from lib.compat.recording import OPENINGS, RELEASES, started
from support.cluster import Cluster
from support.programs import MODEL_DIR

from troupe import DatabaseClient
from troupe.langchain import TroupeVectorStore


@contextlib.contextmanager
def agent(cluster: Cluster, kind: str) -> Iterator[Callable[[str], str]]:
    """Its process is killed at the end. It begins with the leader, so that it has to find another node."""
    nodes = ",".join(dict.fromkeys([cluster.leader().address, *cluster.addresses]))
    command = [sys.executable, Path(__file__).with_name("agent.py"), nodes, kind]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        def say(line: str) -> str:
            print(line, file=process.stdin, flush=True)
            assert select.select([process.stdout], [], [], 120)[0], f"no answer to {line!r}"
            answer = process.stdout.readline()
            assert answer, "the agent has ended"
            return answer.strip()

        try:
            yield say
        finally:
            process.kill()


@pytest.mark.parametrize("kind", ["blocking", "async"])
def test_an_agent_keeps_its_memory_through_a_failover_and_its_own_restart(tmp_path: Path, kind: str) -> None:
    settings = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}
    with Cluster(tmp_path, 3, settings) as cluster, DatabaseClient(nodes=cluster.addresses, timeout=60) as db:
        cluster.start()
        TroupeVectorStore(db, "manual").add_texts(["Descale the kettle with vinegar.", "Parcels take three days."])
        with agent(cluster, kind) as say:
            assert say("one: remember I am allergic to peanuts") == "noted"
            cluster.leader().kill()
            assert say("one: remember My dog is called Rex") == "noted"
            assert say("one: order a kettle") == "sure?"

        with agent(cluster, kind) as say:
            assert say("one: yes") == "a kettle: yes"
            assert say("one: history") == (
                "remember I am allergic to peanuts | remember My dog is called Rex | order a kettle"
            )
            assert say("two: history") == ""
            assert say("two: recall Which food must I avoid?") == "I am allergic to peanuts"
            assert say("two: recall my pet") == "My dog is called Rex"
            assert say("two: consult limescale") == "Descale the kettle with vinegar."

            # The control: the memory is in the cluster, and nowhere else.
            db.delete_range(all=True)
            assert [say(f"one: {text}") for text in ("history", "recall my pet", "consult limescale")] == [""] * 3


@pytest.mark.parametrize("opening", OPENINGS)
@pytest.mark.parametrize("recording", sorted(RELEASES.glob(f"*/{DIRECTORY}")), ids=lambda path: path.parent.name)
def test_an_agent_resumes_the_threads_that_a_release_saved(tmp_path: Path, recording: Path, opening: str) -> None:
    with started(recording, opening, tmp_path) as (node, _), agent(node.cluster, "blocking") as say:
        for thread in HALVES:
            assert say(f"{thread}: yes") == "a kettle: yes"
            assert say(f"{thread}: history") == "order a kettle"
