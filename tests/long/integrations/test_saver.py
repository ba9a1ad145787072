"""LangGraph's checkpoint saver, under real graphs."""

import asyncio
import operator
import random
from typing import Annotated, Any, TypedDict
from unittest import mock

import pytest
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt
from samples import AWKWARD, at_most_requests
from support.deadline import wait_until

from troupe import DatabaseClient, InvalidRequest, ServerError, TooLarge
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


def test_checkpoints_are_listed_newest_first_and_can_be_forked(saver: TroupeSaver) -> None:
    graph = graph_of(saver)
    for text in "ab":
        graph.invoke([text], thread(7))
    history = list(saver.list(thread(7)))
    assert [one.metadata["step"] for one in history] == [4, 3, 2, 1, 0, -1]
    assert [one.parent_config for one in history] == [one.config for one in history[1:]] + [None]
    assert list(saver.list(thread(7), before=history[0].config, filter={"source": "input"}, limit=1)) == [history[2]]
    assert graph.invoke(["c"], history[3].config) == ["a", "c"]
    assert graph.get_state(history[0].config).values == ["a", "b"]


def test_saving_causes_no_warning(db: DatabaseClient, name: str, caplog: pytest.LogCaptureFixture) -> None:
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


def test_the_async_methods_save_list_prune_and_delete_threads(saver: TroupeSaver) -> None:
    async def use() -> None:
        graph = graph_of(saver)
        await asyncio.gather(*(graph.ainvoke([n], thread(n)) for n in range(20)))
        assert await graph.ainvoke(["more"], thread(3)) == [3, "more"]
        await saver.aprune(["3"])
        await saver.adelete_thread("4")
        assert len([one async for one in saver.alist(None)]) == 18 * 3 + 1

    asyncio.run(use())


def test_threads_with_special_characters_in_their_ids_stay_separate(saver: TroupeSaver) -> None:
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
def test_too_large_a_state_is_refused_and_the_thread_stays_usable(saver: TroupeSaver, mebibytes: int) -> None:
    graph = graph_of(saver)
    graph.invoke(["small"], thread("t"))
    with pytest.raises(TooLarge, match="value_bytes"):
        graph.invoke([b"x" * mebibytes * 2**20], thread("t"))
    assert graph.invoke(["again"], thread("t")) == ["small", "again"]


def test_too_large_a_task_result_is_refused_and_the_task_can_run_again(saver: TroupeSaver) -> None:
    results = [b"x" * 9 * 2**20, "shorter"]
    graph = graph_of(saver, read=lambda _: [results.pop(0)])
    with pytest.raises(TooLarge, match="value_bytes"):
        graph.invoke(["small"], thread("t"))
    assert graph.invoke(None, thread("t")) == ["small", "shorter"]


def test_pruning_is_refused_while_a_delta_channel_needs_earlier_checkpoints(saver: TroupeSaver) -> None:
    graph_of(saver).invoke([], thread("t"))
    latest = saver.get_tuple(thread("t"))
    saver.put(latest.parent_config, latest.checkpoint, {"counters_since_delta_snapshot": {"messages": (1, 1)}}, {})
    with pytest.raises(InvalidRequest, match="DeltaChannel"):
        saver.prune(["t"])
    assert len(list(saver.list(thread("t")))) == 3
    # The checkpoint of update_state() has no such counters.
    saver.put(latest.config, {**latest.checkpoint, "id": "x"}, {}, {})
    with pytest.raises(InvalidRequest, match="DeltaChannel"):
        saver.prune(["t"])
    snapshot = {"id": "y", "channel_values": {"messages": []}}
    saver.put({"configurable": {"thread_id": "t", "checkpoint_id": "x"}}, snapshot, {}, {})
    saver.prune(["t"])
    assert len(list(saver.list(thread("t")))) == 1


def noise(seed: int, size: int) -> bytes:
    """Bytes that no compression shortens."""
    return random.Random(seed).randbytes(size)


def stored_bytes(db: DatabaseClient, prefix: str) -> int:
    """Counts the former versions too, which the nodes keep for a while."""
    return sum((len(item.key) + len(item.value)) * item.version for item in db.scan(prefix, items=True))


class Conversation(TypedDict):
    documents: list
    messages: Annotated[list, operator.add]


class Salted:
    """Stands in for a cipher, which never gives the same bytes twice."""

    def encrypt(self, plain: bytes) -> tuple[str, bytes]:
        salt = random.randbytes(len(plain))
        return "salted", salt + (int.from_bytes(plain) ^ int.from_bytes(salt)).to_bytes(len(plain))

    def decrypt(self, _: str, data: bytes) -> bytes:
        half = len(data) // 2
        return (int.from_bytes(data[:half]) ^ int.from_bytes(data[half:])).to_bytes(half)


@pytest.mark.parametrize("serde, most", [(None, 1_000_000), (EncryptedSerializer(Salted()), 4_000_000)])
def test_an_unchanged_value_is_stored_once(db: DatabaseClient, name: str, serde: Any, most: int) -> None:
    builder = StateGraph(Conversation).add_node("answer", lambda _: {"messages": ["yes"]}).add_edge(START, "answer")
    graph, documents = builder.compile(TroupeSaver(db, f"{name}/", serde=serde)), [noise(1, 200_000)]
    graph.invoke({"documents": documents}, thread("t"))
    for turn in range(20):
        state = graph.invoke({"messages": [turn]}, thread("t"))
    assert state["documents"] == documents and len(state["messages"]) == 41
    assert stored_bytes(db, f"{name}/") < most


def test_a_growing_list_is_not_stored_again_for_each_step(db: DatabaseClient, name: str, saver: TroupeSaver) -> None:
    graph, messages = graph_of(saver), [noise(turn, 2000) for turn in range(60)]
    for message in messages:
        graph.invoke([message], thread("t"))
    assert stored_bytes(db, f"{name}/") < 10 * 60 * 2000
    states = [one.values for one in graph.get_state_history(thread("t"))]
    assert states[::3] == [messages[:count] for count in range(60, 0, -1)]


def test_pruning_keeps_only_the_chunks_in_use(db: DatabaseClient, name: str, saver: TroupeSaver) -> None:
    builder = StateGraph(Conversation).add_node("idle", lambda _: {}).add_edge(START, "idle")
    graph = builder.compile(saver)
    for seed in range(5):
        graph.invoke({"documents": [noise(seed, 50_000)]}, thread("t"))
    saver.prune(["t"])
    assert sum(len(value) for _, value in db.scan(f"{name}/")) < 55_000
    assert graph.invoke({"messages": []}, thread("t"))["documents"] == [noise(4, 50_000)]
    db.delete_range(f"{name}/t/chunks/")
    with pytest.raises(ServerError, match="lacks a chunk"):
        graph.get_state(thread("t"))


@pytest.mark.parametrize("forks", [False, True])
@pytest.mark.parametrize("interrupted", ["prune", "put"])
def test_a_checkpoint_that_is_written_during_pruning_keeps_its_chunks(
    db: DatabaseClient, name: str, interrupted: str, forks: bool
) -> None:
    """One call runs whole before each request of the other in turn. The new checkpoint returns to an old value."""
    for moment in range(15):
        savers = {one: TroupeSaver(db, f"{name}/{moment}/") for one in ("prune", "put")}

        def put(parent: str | None, number: int, seed: int) -> None:
            config = {"configurable": {"thread_id": "t", "checkpoint_id": parent}}
            savers["put"].put(config, {"id": str(number), "channel_values": {"v": noise(seed, 9000)}}, {}, {})

        put(None, 1, seed=1)
        put("1", 2, seed=2)
        calls = {"prune": lambda: savers["prune"].prune(["t"]), "put": lambda: put("1" if forks else "2", 3, seed=1)}
        first, (second,), count, send = calls.pop(interrupted), calls.values(), iter(range(1000)), db._transport.call

        def call(*given: Any) -> Any:
            if next(count) == moment:
                second()
            return send(*given)

        with mock.patch.object(db._transport, "call", call):
            first()
        assert savers["put"].get(thread("t"))["channel_values"]["v"] in (noise(1, 9000), noise(2, 9000))


def test_a_thread_in_the_format_of_0_5_0_goes_on(db: DatabaseClient, name: str, saver: TroupeSaver) -> None:
    graph = graph_of(saver)
    graph.invoke(["small"], thread("t"))
    db.delete(f"{name}/t/chunked")  # This is now a thread as 0.5.0 writes it.
    assert graph.invoke([noise(1, 50_000)], thread("t")) == ["small", noise(1, 50_000)]
    assert db.count(f"{name}/t/chunks/") > 0
    assert graph.get_state(thread("t")).values == ["small", noise(1, 50_000)]


def test_the_history_of_deltas_follows_the_parents_in_few_requests(db: DatabaseClient, saver: TroupeSaver) -> None:
    def at(name: str | None) -> dict[str, Any]:
        return {"configurable": {"thread_id": "t", "checkpoint_id": name}}

    values = {"010": {"a": noise(1, 9000)}, "050": {"b": None}}
    names = [f"{number:03}" for number in range(100)]
    for parent, name in [*zip([None, *names], names), ("020", "050 fork"), ("050 fork", "001 earlier id")]:
        saver.put(at(parent), {"id": name, "channel_values": values.get(name, {})}, {}, {})
        saver.put_writes(at(name), [("a", name), ("b", name * 1000), ("other", 1)], "task")
    with at_most_requests(db, 3):
        history = saver.get_delta_channel_history(config=at("099"), channels=["a", "b", "c"])
    assert history == {
        "a": {"seed": noise(1, 9000), "writes": [("task", "a", name) for name in names[10:99]]},
        "b": {"seed": None, "writes": [("task", "b", name * 1000) for name in names[50:99]]},
        "c": {"writes": []},
    }
    forked = asyncio.run(saver.aget_delta_channel_history(config=at("001 earlier id"), channels=["a"]))
    assert [value for *_, value in forked["a"]["writes"]] == [*names[10:21], "050 fork"]


def test_a_turn_takes_few_requests(db: DatabaseClient, name: str) -> None:
    graph = graph_of(TroupeSaver(db, f"{name}/", ttl="1h"))
    graph.invoke(["first"], thread("t"))
    with at_most_requests(db, 12):
        graph.invoke(["second"], thread("t"))


def test_invalid_arguments_are_refused_with_the_cause(db: DatabaseClient, saver: TroupeSaver) -> None:
    with pytest.raises(InvalidRequest, match="slash"):
        TroupeSaver(db, "threads")
    with pytest.raises(InvalidRequest, match="thread_id"):
        saver.get_tuple({})
    with pytest.raises(InvalidRequest, match="strategy"):
        saver.prune(["t"], strategy="oldest")
    with pytest.raises(InvalidRequest, match="list"):
        saver.prune("t", strategy="delete")
