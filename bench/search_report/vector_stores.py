"""troupe, pgvector and faiss behind one interface. Needs the Python that `stores.py` installs."""

# mypy: allow-untyped-calls

import base64
import contextlib
import os
import struct
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import faiss  # type: ignore[import]
from against_lib import processor
from compare_lib.systems import KeptConnection, Troupe
from support.deadline import wait_until  # type: ignore[import]

from . import postgres

M, EF_CONSTRUCTION, HITS = 16, 200, 10
PGVECTOR_EF_CONSTRUCTION = 64  # its default
GROUPS = 500  # a filter keeps one of them
Array = Any


class TroupeStore:
    def __init__(self, system: Troupe, sends_lists: bool) -> None:
        self._node, self._connection = system.leader, KeptConnection(system.port)
        self._sends_lists = sends_lists
        self._ef = 64

    def cpu_seconds(self) -> float:
        return float(processor.seconds(self._node.process.pid))

    def _json(self, vector: Array) -> object:
        return vector.tolist() if self._sends_lists else {"base64": base64.b64encode(vector.tobytes()).decode()}

    def load(self, vectors: Array, step: int = 1) -> None:
        """With a `step`, it deletes every so-manyth key first, and writes only those."""
        for first in range(0, len(vectors), 100 * step):
            numbers = range(first, min(first + 100 * step, len(vectors)), step)
            if step > 1:
                self._connection.post("/v1/txn", {"success": [{"delete": {"key": str(i)}} for i in numbers]})
            revision = self._connection.post_patiently("/v1/bulk", {"items": [
                {"key": str(i), "value": {"team": i % GROUPS}, "vector": self._json(vectors[i])}
                for i in numbers]})["revision"]

        samples = []

        def is_complete() -> bool:
            samples.append((time.monotonic(), self.cpu_seconds()))
            now = self._node.metrics()
            return now["troupe_search_vector_revision"] >= revision and not now["troupe_search_vectors_waiting"]

        wait_until(is_complete, 1_800, "all vectors are in the graph", pause_max=0.1)
        # Until the last write, this client needs a core too. The metrics are up to a second old.
        (began, before), *_, (_, total) = samples
        ended, after = next(sample for sample in samples[1:] if sample[1] >= 0.99 * total)
        self.cores = (after - before) / (ended - began)

    def set_ef(self, ef: int) -> None:
        self._ef = ef

    def search(self, vector: Array, group: int | None = None) -> list[int]:
        body = {"mode": "semantic", "vector": self._json(vector), "limit": HITS, "values": False, "highlights": False,
                "ef": self._ef}
        found = self._connection.post("/v1/search", body if group is None else body | {"filter": f"team={group}"})
        return [int(hit["key"]) for hit in found["hits"]]


class Pgvector:
    """Vectors travel in binary form, are stored in their rows, and are indexed after they are loaded."""

    def __init__(self, server: postgres.Postgres, ef_construction: int) -> None:
        self._ef_construction, self._db, self.cpu_seconds = ef_construction, server.db, server.cpu_seconds
        self._db.execute("CREATE EXTENSION vector")
        self._db.execute("CREATE TABLE items (id int PRIMARY KEY, team int)")

    @staticmethod
    def _binary(vector: Array) -> bytes:
        return struct.pack(">HH", len(vector), 0) + bytes(vector.astype(">f4").tobytes())

    def load(self, vectors: Array) -> None:
        self._db.execute(f"ALTER TABLE items ADD v vector({vectors.shape[1]}) STORAGE PLAIN")
        with self._db.cursor().copy("COPY items FROM STDIN (FORMAT BINARY)") as copy:
            copy.set_types(["int4", "int4", "bytea"])
            for number, vector in enumerate(vectors):
                copy.write_row((number, number % GROUPS, self._binary(vector)))
        self._db.execute("CREATE INDEX ON items (team); CREATE INDEX ON items USING hnsw (v vector_cosine_ops) "
                         f"WITH (m = {M}, ef_construction = {self._ef_construction}); "
                         "ANALYZE; SET enable_seqscan = off")
        # The "+ 0" keeps the planner from the graph, in which it would find too few of a group.
        self._db.execute(f"PREPARE near AS SELECT id FROM items ORDER BY v <=> $1 LIMIT {HITS}; PREPARE in_group AS "
                         f"SELECT id FROM items WHERE team = $2 ORDER BY (v <=> $1) + 0 LIMIT {HITS}")

    def set_ef(self, ef: int) -> None:
        self._db.execute(f"SET hnsw.ef_search = {ef}")

    def search(self, vector: Array, group: int | None = None) -> list[int]:
        values = [self._binary(vector), *([] if group is None else [struct.pack(">i", group)])]
        found = self._db.pgconn.exec_prepared(b"near" if group is None else b"in_group", values, [1] * len(values))
        if found.error_message:
            raise RuntimeError(found.error_message.decode())
        return [int(found.get_value(row, 0)) for row in range(found.ntuples)]


class Faiss:
    cpu_seconds = staticmethod(time.process_time)

    def load(self, vectors: Array) -> None:
        self._index = faiss.IndexHNSWFlat(vectors.shape[1], M, faiss.METRIC_INNER_PRODUCT)
        self._index.hnsw.efConstruction = EF_CONSTRUCTION
        faiss.omp_set_num_threads(os.cpu_count())
        self._index.add(vectors)
        faiss.omp_set_num_threads(1)

    def set_ef(self, ef: int) -> None:
        self._index.hnsw.efSearch = ef

    def search(self, vector: Array) -> list[int]:
        return list(self._index.search(vector[None], HITS)[1][0])


@contextlib.contextmanager
def troupe(folder: Path, dimension: int, sends_lists: bool = False) -> Iterator[TroupeStore]:
    settings = {"embedding": {"provider": "client", "name": "given", "dimension": dimension},
                "search": {"hnsw_m": M, "hnsw_ef_construction": EF_CONSTRUCTION}}
    with Troupe(folder, settings, size=1) as system:
        system.cluster.wait_feature_level(16)
        yield TroupeStore(system, sends_lists)


@contextlib.contextmanager
def pgvector(ef_construction: int = EF_CONSTRUCTION) -> Iterator[Pgvector]:
    with postgres.running() as server:
        yield Pgvector(server, ef_construction)
