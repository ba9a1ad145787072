"""LangGraph's checkpoint saver, under real graphs."""

import asyncio
import operator
from typing import Annotated, Any

import pytest
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt
from samples import AWKWARD
from support.deadline import wait_until

from troupe import DatabaseClient, InvalidRequest, TooLarge
from troupe.langgraph import TroupeSaver


def graph_of(saver: TroupeSaver | None, **nodes: Any) -> Any:
    """Its state is a list, to which the input and all nodes add. The nodes run side by side."""
    builder = StateGraph(Annotated[list, operator.add])
    for name, node in (nodes or {"idle": lambda _: []}).items():
        builder.add_node(name, node).add_edge(START, name)
    return builder.compile(saver)


def thread(name: Any) -> dict[str, Any]:
    return {"configurable": {"thread_id": name}}


@pytest.fixture
def saver(db: DatabaseClient, name: str) -> TroupeSaver:
    return TroupeSaver(db, f"{name}/")


def test_history_and_a_fork(saver: TroupeSaver) -> None:
    graph = graph_of(saver)
    for text in "ab":
        graph.invoke([text], thread(7))
    history = list(saver.list(thread(7)))
    assert [one.metadata["step"] for one in history] == [4, 3, 2, 1, 0, -1]
    assert [one.parent_config for one in history] == [one.config for one in history[1:]] + [None]
    assert list(saver.list(thread(7), before=history[0].config, filter={"source": "input"}, limit=1)) == [history[2]]
    assert graph.invoke(["c"], history[3].config) == ["a", "c"]
    assert graph.get_state(history[0].config).values == ["a", "b"]


def test_the_node_warns_of_nothing(db: DatabaseClient, name: str, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level("INFO", "troupe")
    graph_of(TroupeSaver(db, f"{name}/", ttl="1h")).invoke(["Some words. " * 100], thread("t"))
    assert caplog.messages == []


def test_a_task_that_has_finished_is_not_run_again(saver: TroupeSaver) -> None:
    runs = []
    inner = graph_of(None, ask=lambda _: [interrupt("first?"), interrupt("second?")])
    graph = graph_of(saver, done=lambda _: runs.append(1) or ["done"], inner=inner)
    graph.invoke([], thread("t"))
    graph.invoke(Command(resume="one"), thread("t"))
    saver.prune(["t"])
    assert len(list(saver.list(thread("t")))) == 2  # of the graph and of the subgraph
    assert graph.invoke(Command(resume="two"), thread("t")) == ["done", "one", "two"]
    assert runs == [1]


def test_async(saver: TroupeSaver) -> None:
    async def use() -> None:
        graph = graph_of(saver)
        await asyncio.gather(*(graph.ainvoke([n], thread(n)) for n in range(20)))
        assert await graph.ainvoke(["more"], thread(3)) == [3, "more"]
        await saver.aprune(["3"])
        await saver.adelete_thread("4")
        assert len([one async for one in saver.alist(None)]) == 18 * 3 + 1

    asyncio.run(use())


def test_threads_stay_apart(saver: TroupeSaver) -> None:
    graph = graph_of(saver)
    for text in AWKWARD:
        assert graph.invoke([text], thread(text)) == [text]
    for text in AWKWARD:
        assert [one.config["configurable"]["thread_id"] for one in saver.list(thread(text))] == [text] * 3
        saver.delete_thread(text)
    assert list(saver.list(None)) == []


def test_a_thread_expires_as_a_whole_unless_it_is_written(db: DatabaseClient, name: str, saver: TroupeSaver) -> None:
    expiring = graph_of(TroupeSaver(db, f"{name}/", ttl="6s"))
    graph_of(saver).invoke(["written without a TTL"], thread("idle"))
    for one in ("kept", "busy", "idle"):
        expiring.invoke(["first"], thread(one))
    graph_of(saver).invoke(["the TTL ends"], thread("kept"))
    counts = {db.count(f"{name}/idle/"), 0}

    def expired() -> bool:
        expiring.invoke([], thread("busy"))
        assert (count := db.count(f"{name}/idle/")) in counts
        return count == 0

    wait_until(expired, 60, "the idle thread expires")
    assert expiring.get_state(thread("busy")).values == ["first"]
    assert [list(saver.list(thread(one)))[-1].metadata["step"] for one in ("busy", "kept")] == [-1, -1]


def test_a_deleted_thread_leaves_no_lease(db: DatabaseClient, name: str) -> None:
    saver = TroupeSaver(db, f"{name}/", ttl="5h")
    graph_of(saver, a=lambda _: [], b=lambda _: []).invoke([], thread("t"))
    assert [lease.keys for lease in db.leases() if lease.ttl == 5 * 3600] == [db.count(f"{name}/")]
    saver.delete_thread("t")
    assert [lease for lease in db.leases() if lease.ttl == 5 * 3600] == []


@pytest.mark.parametrize("mebibytes", [9, 30])
def test_a_state_above_the_limit(saver: TroupeSaver, mebibytes: int) -> None:
    graph = graph_of(saver)
    graph.invoke(["small"], thread("t"))
    with pytest.raises(TooLarge, match="value_bytes"):
        graph.invoke([b"x" * mebibytes * 2**20], thread("t"))
    assert graph.invoke(["again"], thread("t")) == ["small", "again"]


def test_a_result_above_the_limit(saver: TroupeSaver) -> None:
    results = [b"x" * 9 * 2**20, "shorter"]
    graph = graph_of(saver, read=lambda _: [results.pop(0)])
    with pytest.raises(TooLarge, match="value_bytes"):
        graph.invoke(["small"], thread("t"))
    assert graph.invoke(None, thread("t")) == ["small", "shorter"]


def test_a_thread_of_deltas_is_not_pruned(saver: TroupeSaver) -> None:
    graph_of(saver).invoke([], thread("t"))
    latest = saver.get_tuple(thread("t"))
    saver.put(latest.parent_config, latest.checkpoint, {"counters_since_delta_snapshot": {"messages": (1, 1)}}, {})
    with pytest.raises(InvalidRequest, match="DeltaChannel"):
        saver.prune(["t"])
    assert len(list(saver.list(thread("t")))) == 3


def test_bad_input(db: DatabaseClient, saver: TroupeSaver) -> None:
    with pytest.raises(InvalidRequest, match="slash"):
        TroupeSaver(db, "threads")
    with pytest.raises(InvalidRequest, match="thread_id"):
        saver.get_tuple({})
    with pytest.raises(InvalidRequest, match="strategy"):
        saver.prune(["t"], strategy="oldest")
    with pytest.raises(InvalidRequest, match="list"):
        saver.prune("t", strategy="delete")
