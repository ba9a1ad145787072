"""Large values: they travel between nodes in slices, and have to arrive whole on every node."""

import contextlib
import http.client
from concurrent.futures import ThreadPoolExecutor

from support.deadline import wait_until

# In bytes. Together small enough for the small disk, on which the history keeps them.
SIZES = ((20_000, 100_000), (100_000, 400_000), (400_000, 1_200_000))
NO_ANSWER = (None, 503, 504)


def ask(node, method, key, value=None):
    """The status and the body; None without an answer."""
    try:
        return node.request(method, f"/v1/kv/{key}", value, {"Content-Type": "application/octet-stream"}, timeout=10)
    except (OSError, http.client.HTTPException):
        return None, b""


class LargeValues:
    def __init__(self, cluster, random):
        self._cluster = cluster
        self._random = random
        self._unchecked = []  # (key, value, whether the write was acknowledged)
        self.sent = 0
        self.compared = 0

    @contextlib.contextmanager
    def being_written(self):
        """Writes some values through any nodes while the block runs, and waits for the answers."""
        writes = []
        with ThreadPoolExecutor(len(SIZES)) as threads:
            for sizes in SIZES:
                self.sent += 1
                key, value = f"large-{self.sent}", self._random.randbytes(self._random.randint(*sizes))
                node = self._random.choice(self._cluster.nodes)
                writes.append((key, value, threads.submit(ask, node, "PUT", key, value)))
            yield
        for key, value, answer in writes:
            status, body = answer.result()
            assert status in (201, 507, *NO_ANSWER), f"PUT {key}: {status} {body[:300]!r}"
            self._unchecked.append((key, value, status == 201))

    def check_and_delete(self):
        """To be called without faults. A value whose write was not acknowledged may be missing, but not differ."""
        while self._unchecked:
            key, value, acknowledged = self._unchecked.pop()
            answers = [self._answer(node, "GET", key) for node in self._cluster.nodes]
            for node, (status, body) in zip(self._cluster.nodes, answers):
                fine = body == value if status == 200 else status == 404 and not acknowledged
                assert fine, f"{node.id} answers {status} with {len(body)} bytes for {key}, which has {len(value)}"
            self.compared += all(status == 200 for status, _ in answers)
            status, body = self._answer(self._cluster.nodes[0], "DELETE", key)
            assert status in (200, 404), f"DELETE {key}: {status} {body[:300]!r}"

    @staticmethod
    def _answer(node, method, key):
        def answered():
            answer = ask(node, method, key)
            return answer[0] not in NO_ANSWER and answer

        return wait_until(answered, 60, f"{node.id} answers {method} {key}")
