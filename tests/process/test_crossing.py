"""A few seeds of tests/long/crossing/run, and controls which show that its checks can fail."""

import pytest
from long.crossing.main import STEPS
from long.crossing.nodes import Difference, Nodes
from long.crossing.reads import READERS
from long.crossing.run import Run, play
from long.crossing.sequences import draw, shrink
from support.deadline import wait_until

pytestmark = pytest.mark.extended


@pytest.fixture
def run(tmp_path):
    with Nodes() as nodes:
        nodes.start(tmp_path, "http", 1)
        yield Run(nodes, "http", "n>4")


@pytest.mark.parametrize("seed", [3, 11, 19])
def test_the_cluster_agrees_with_the_model(seed, tmp_path):
    failure = play(draw(seed, STEPS), tmp_path)
    assert not failure, f"{failure.message}\n`tests/long/crossing/run --seed {seed}` shrinks this failure."


def test_control_every_kind_of_read_detects_a_difference_from_the_model(run):
    run.step("put", key="a/1", content=["json", "run m1", 7])
    run.read_everything()
    run.ask("DELETE /v1/kv/a/1")
    run.ask("PUT /v1/collections/a", {})
    for reader, ways in READERS.items():
        for way in ways:
            with pytest.raises(Difference):
                run.read(way, reader)
    with pytest.raises(Difference, match="watch"):
        run.step("incr", key="a/n", by=1)
    with pytest.raises(Difference, match="dump"):
        run.step("dump")


def test_control_a_tenant_that_sees_a_hidden_value_is_detected(run):
    run.nodes.tenant = run.nodes.cluster.token
    with pytest.raises(Difference, match="watch"):
        run.step("put", key="a/1", content=["json", "run m1", 5])
    for way in set(READERS["tenant"]) - {"collections"}:
        with pytest.raises(Difference):
            run.read(way, "tenant")


def test_control_protected_text_sent_to_the_embedder_is_detected(run):
    run.step("collection", name="a", embed=False)
    run.step("put", key="a/1", content=["json", "run m1", 7])
    run.ask("DELETE /v1/collections/a?expose_keys=true")
    wait_until(run.received, 60, "the endpoint has the text")
    with pytest.raises(Difference, match="must not see"):
        run.audit()


def test_shrinking_leaves_the_start_and_the_steps_that_matter():
    steps = [{**step, "number": number} for number, step in enumerate(draw(1, STEPS))]
    needed = [steps[7], steps[8], steps[41]]
    assert shrink(steps, lambda rest: all(step in rest for step in needed)) == [steps[0], *needed]
