"""Seeded data of shapes that are costly to index, and a loader that writes it as fast as the nodes take it."""

import json
import queue
import random
import threading
from concurrent.futures import ThreadPoolExecutor

from .deadline import wait_until

JSON = {"Content-Type": "application/json"}
TENANTS = 100
BULK_BYTES = 256 * 1024


def _uuid(dice):
    digits = f"{dice.getrandbits(128):032x}"
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"


def mixed_bulks(seed, all_bytes):
    """Bodies for /v1/bulk, each of one shape. The keys of bulk 7 begin with PREFIX/00007/."""
    dice = random.Random(seed)
    words = ["".join(dice.choices("aeioubcdfglmnprst", k=dice.randint(3, 9))) for _ in range(5000)]
    shapes = {
        "log": lambda: f"INFO request_id={_uuid(dice)} GET /api/orders status=200 took {dice.randrange(900)} ms",
        "ids": lambda: {"members": [_uuid(dice) for _ in range(50)]},
        "map": lambda: {f"user_{dice.getrandbits(32):08x}": dice.randrange(1000) for _ in range(20)},
        "tenant": lambda: " ".join(dice.choices(words, k=30)),
    }
    bulks = []
    for number in range(all_bytes // BULK_BYTES):
        shape = dice.choice(sorted(shapes))
        prefix = f"{shape}{dice.randrange(TENANTS) if shape == 'tenant' else ''}/{number:05d}/"
        count = BULK_BYTES // (len(json.dumps(shapes[shape]())) + 80)
        items = [{"key": f"{prefix}{item}", "value": shapes[shape]()} for item in range(count)]
        bulks.append((prefix, json.dumps({"items": items})))
    return bulks


def post(node, target, body):
    """The first answer that does not ask for another attempt."""
    def attempt():
        answer = node.request("POST", target, body, JSON, timeout=60)
        return None if answer.status in (503, 504) else answer

    return wait_until(attempt, 120, f"{node.id} takes or refuses a write")


def load(nodes, bulks, writers=12):
    """Writes until the first 507. Returns the prefixes that were stored, and that answer or None."""
    waiting = queue.SimpleQueue()
    for bulk in [*bulks, *[None] * writers]:
        waiting.put(bulk)
    stored, refusals, full = [], [], threading.Event()

    def write(number):
        while not full.is_set() and (bulk := waiting.get()):
            answer = post(nodes[number % len(nodes)], "/v1/bulk", bulk[1])
            assert answer.status in (200, 507), answer
            if answer.status == 200:
                stored.append(bulk[0])
            else:
                refusals.append(answer)
                full.set()

    with ThreadPoolExecutor(writers) as pool:
        list(pool.map(write, range(writers)))
    return stored, refusals[0] if refusals else None
