"""The requests of the small clients. Each step is one sample, and the steps go to the nodes in turn."""

import abc
import asyncio
import time

from .stores import Nodes
from .wire import Failure, Peer, b64, etcd_prefix

LEASE_SECONDS = 2
READ_KEY, WRITTEN_KEY = "small/read", "small/written"
COLLECTION, SEARCHED_KEY = "other", "other/only"

Span = tuple[float, float]  # two readings of time.monotonic(), which all processes share
NO_SAMPLE: Span = (0, 0)  # This is before any measurement, so it counts for none.


async def prepare(nodes: Nodes) -> None:
    """Writes what the small clients read."""
    if nodes.is_etcd:
        await nodes.leader.insist("POST", "/v3/kv/put", {"key": b64(READ_KEY), "value": b64("0")})
        return
    await nodes.leader.insist("PUT", f"/v1/collections/{COLLECTION}", {"embed": False})
    await nodes.leader.insist("PUT", f"/v1/kv/{SEARCHED_KEY}", {"name": "lamp"})
    await nodes.leader.insist("PUT", f"/v1/kv/{READ_KEY}", 0)


class Client(abc.ABC):
    name: str
    steps_a_second = 50
    suits_etcd = True

    def __init__(self, nodes: Nodes) -> None:
        self.nodes = nodes
        self.losses: dict[int, float] = {}  # when each lost lease was missed, by its id

    async def start(self) -> None:
        """Runs before the first step."""

    @abc.abstractmethod
    async def step(self, number: int) -> Span | None:
        """Returns the part of its time that counts, or None if all of it does. Steps may overlap."""


class Renewal(Client):
    """Renews each of its leases after a third of the TTL, and replaces those that are lost."""

    name = "renewal"
    LEASES = Client.steps_a_second * LEASE_SECONDS // 3

    def __init__(self, nodes: Nodes) -> None:
        super().__init__(nodes)
        self._leases: dict[int, int] = {}  # by slot
        self._granting: set[int] = set()

    async def _grant(self, slot: int) -> None:
        node, key = self.nodes.in_turn(slot), f"small/held/{slot}"
        self._granting.add(slot)
        try:
            lease = int((await node.ask("POST", "/v3/lease/grant", {"TTL": LEASE_SECONDS}))["ID"])
            await node.send("POST", "/v3/kv/put", {"key": b64(key), "value": b64("0"), "lease": lease})
            self._leases[slot] = lease
        finally:
            self._granting.remove(slot)

    async def _renew(self, number: int, lease: int) -> bool:
        node = self.nodes.in_turn(number + number // self.LEASES)
        if not self.nodes.is_etcd:
            return not (await node.ask("POST", "/v1/leases/renew", {"leases": [lease]}))["gone"]
        answer = await node.ask("POST", "/v3/lease/keepalive", {"ID": lease})
        if "result" not in answer:
            raise Failure(f"POST /v3/lease/keepalive: {answer}")
        return int(answer["result"].get("TTL", 0)) > 0

    async def start(self) -> None:
        await asyncio.gather(*map(self._grant, range(self.LEASES)))

    async def step(self, number: int) -> Span | None:
        slot = number % self.LEASES
        lease = self._leases.get(slot)
        if lease is None:
            if slot not in self._granting:
                await self._grant(slot)
            return NO_SAMPLE
        if not await self._renew(number, lease) and lease not in self.losses:
            self.losses[lease] = time.monotonic()
            del self._leases[slot]
        return None


class Get(Client):
    name = "get"

    async def step(self, number: int) -> None:
        if self.nodes.is_etcd:
            await self.nodes.in_turn(number).send("POST", "/v3/kv/range", {"key": b64(READ_KEY)})
        else:
            await self.nodes.in_turn(number).send("GET", f"/v1/kv/{READ_KEY}")


class Put(Client):
    name = "put"

    async def step(self, number: int) -> None:
        node = self.nodes.in_turn(number)
        if self.nodes.is_etcd:
            await node.send("POST", "/v3/kv/put", {"key": b64(WRITTEN_KEY), "value": b64(str(number))})
        else:
            await node.send("PUT", f"/v1/kv/{WRITTEN_KEY}", number)


class Handover(Client):
    """Passes a new lock from a holder at one node to a waiter at the next, with etcd's Lock service."""

    name = "handover"
    steps_a_second = 10  # A step has five requests or more.
    QUEUE_SECONDS = 0.02

    async def start(self) -> None:
        self._holder, self._waiter = [(await self.nodes.leader.ask("POST", "/v3/lease/grant", {"TTL": 86_400}))["ID"]
                                      for _ in range(2)]

    async def _take(self, node: Peer, name: str, lease: str) -> tuple[str, float]:
        """Returns the key that holds the lock, and the time."""
        return (await node.ask("POST", "/v3/lock/lock", {"name": b64(name), "lease": lease}))["key"], time.monotonic()

    async def step(self, number: int) -> Span:
        here, there, name = self.nodes.in_turn(number), self.nodes.in_turn(number + 1), f"small/lock/{number}"
        held, _ = await self._take(here, name, self._holder)
        waiting = asyncio.create_task(self._take(there, name, self._waiter))
        try:
            queue = {**etcd_prefix(f"{name}/"), "count_only": True}
            while not waiting.done():
                await asyncio.sleep(self.QUEUE_SECONDS)
                if int((await there.ask("POST", "/v3/kv/range", queue)).get("count", 0)) == 2:
                    break
            if waiting.done():
                raise Failure(f"a lock has two holders: {held} and {waiting.result()[0]}")
            released = time.monotonic()
            _, (key, taken) = await asyncio.gather(here.send("POST", "/v3/lock/unlock", {"key": held}), waiting)
        finally:
            waiting.cancel()
        await there.send("POST", "/v3/lock/unlock", {"key": key})
        return released, taken


class Search(Client):
    name = "search"
    suits_etcd = False
    parameters = ""

    async def step(self, number: int) -> None:
        target = f"/v1/search?collection={COLLECTION}&q=lamp{self.parameters}"
        if len(hits := (await self.nodes.in_turn(number).ask("GET", target))["hits"]) != 1:
            raise Failure(f"GET /v1/search: {len(hits)} hits in place of one")


class StaleSearch(Search):
    name = "stale search"
    parameters = "&consistency=stale"


class SearchedWrite(Client):
    """Changes the value that is searched, so that its index has something to follow."""

    name = "write of the searched value"
    steps_a_second = 2
    suits_etcd = False

    async def step(self, number: int) -> None:
        await self.nodes.in_turn(number).send("PUT", f"/v1/kv/{SEARCHED_KEY}", {"name": "lamp", "stock": number})


class Ready(Client):
    name = "/readyz"

    async def step(self, number: int) -> None:
        await self.nodes.in_turn(number).send("GET", "/readyz")


CLIENTS: tuple[type[Client], ...] = (Renewal, Get, Put, Handover, Search, StaleSearch, Ready, SearchedWrite)
