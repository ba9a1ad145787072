"""Draws the steps of a seed, and shrinks a sequence that fails.

A step is a JSON object whose member "do" names an action. Every step is valid in every state, so any can be left out,
except for the first, which describes the cluster.
"""

import itertools
import random

from .model import FILTERS, PREFIXES, WORDS
from .pages import ORDERS
from .reads import READERS

WEIGHTS = {"put": 5, "etcd_put": 1, "patch": 3, "incr": 1, "txn": 3, "bulk": 6, "delete": 1, "delete_range": 1,
           "by_filter": 2, "expire": 1, "revoke": 1, "sync": 2, "dump": 2, "load": 2, "backup": 3, "restore": 5,
           "collection": 9, "remove_collection": 2, "restart": 3, "switch_model": 2, "read": 11,
           "json_patch": 5, "json_patch_txn": 3, "json_patch_by_filter": 3, "turn_page": 7}
RARELY_NEEDED = [("restart", "read", "dump", "load"), ("backup", "restore"), ("switch_model", "remove_collection"),
                 ("turn_page",), ("json_patch", "json_patch_txn", "json_patch_by_filter"),
                 ("delete", "delete_range", "by_filter", "expire", "revoke"),
                 ("put", "etcd_put", "patch", "incr", "txn", "sync")]


class Dice(random.Random):
    def __init__(self, seed):
        super().__init__(seed)
        self.marks = itertools.count(1)
        # Features meet more often if most steps of a seed concern the same keys.
        self.prefixes = PREFIXES + [self.choice(PREFIXES)] * 4

    def maybe(self, probability, **members):
        return members if self.random() < probability else {}

    def key(self):
        return self.choice(self.prefixes) + self.choice("123")

    def content(self, forms=("json",) * 8 + ("long", "long", "long", "text", "text", "bytes")):
        return [self.choice(forms), f"{self.choice(WORDS)} m{next(self.marks)}", self.randrange(10),
                [self.part() for _ in range(self.randrange(4))]]

    def part(self):
        return {"size": self.randrange(10), "red": self.random() < 0.5}

    def operations(self):
        """Returns a JSON Patch. Its test may stand behind operations that a failure has to take back."""
        part = f"/parts/{self.choice('001')}"
        changes = [{"op": "add", "path": "/parts/-", "value": self.part()},
                   {"op": "add", "path": part, "value": self.part()},
                   {"op": "remove", "path": part},
                   {"op": "copy", "from": part, "path": "/parts/-"},
                   {"op": "move", "from": part, "path": "/parts/-"},
                   {"op": "replace", "path": "/title", "value": self.content()[1]},
                   {"op": "incr", "path": self.choice(["/n", "/views", f"{part}/size"]), "value": self.randint(1, 3)}]
        tests = [{"op": "test", "path": "/parts/0/red", "value": True}] * (self.random() < 0.25)
        chosen = self.choices(changes, (3, 1, 1, 1, 1, 2, 4), k=self.randint(1, 2)) + tests
        return self.sample(chosen, len(chosen))

    def former_vector(self, probability):
        return self.maybe(probability, vector=self.choice(["keep", "drop"]))

    def item(self):
        return {"content": self.content(["huge"]) if self.random() < 0.02 else self.content(),
                **self.maybe(0.8, vector=[self.randint(1, 9) for _ in range(3)]), **self.former_vector(0.15),
                **self.maybe(0.25, expiry=self.choice(["ttl", "lease"]))}

    def arguments(self, action):
        key, prefix, maybe = self.key(), self.choice(self.prefixes), self.maybe
        match action:
            case "put":
                return {"key": key, "content": self.content(), **self.former_vector(0.5),
                        **maybe(0.3, expiry=self.choice(["ttl", "lease", "keep"])), **maybe(0.2, embed=True)}
            case "etcd_put":
                return {"key": key, "content": self.content()}
            case "patch":
                return {"key": key, "n": self.randrange(10), **maybe(0.5, title=self.content()[1])}
            case "json_patch":
                return {"key": key, "operations": self.operations()}
            case "json_patch_txn":
                return {"counter": prefix + "n", "patches": {each: self.operations() for each in (key, self.key())}}
            case "json_patch_by_filter":
                return {"prefix": prefix, "condition": self.choice(FILTERS), "operations": self.operations()}
            case "turn_page":
                return {"reader": self.choice(list(READERS)), "order": self.choice(list(ORDERS)),
                        "condition": self.choice(["has:n", self.choice(FILTERS)])}
            case "incr":
                return {"key": prefix + "n", "by": self.randint(-3, 9)}
            case "txn":
                return {"absent": self.key(), "key": key, "item": self.item()}
            case "bulk":
                return {"items": {self.key(): self.item() for _ in range(self.randint(1, 4))}}
            case "delete" | "expire":
                return {"key": key}
            case "delete_range":
                return {"prefix": prefix}
            case "by_filter":
                return {"prefix": prefix, "condition": self.choice(FILTERS), **maybe(0.5, n=self.randrange(10)),
                        **maybe(0.2, dry_run=True)}
            case "sync":
                return {"prefix": prefix, "rows": {name: self.content(["json"]) for name in self.sample("123", 2)},
                        **maybe(0.7, unchanged=self.choice("123")), **maybe(0.5, drop=True)}
            case "load":
                return maybe(0.5, drop=True)
            case "dump":
                return {**maybe(0.5, prefix=prefix), **maybe(0.7, vectors=True)}
            case "restore":
                return {**maybe(0.6, prefix=self.choice([prefix, key])),
                        **maybe(0.85, mode=self.choice(["--replace"] * 3 + ["--missing-only"]))}
            case "collection":
                return {"name": prefix[0], **maybe(0.35, prefix=self.choice(PREFIXES)),
                        **maybe(0.4, index=self.random() < 0.6), **maybe(0.4, embed=self.random() < 0.6),
                        **maybe(0.3, language=self.choice(["german", "german", "none"])), **maybe(0.5, expose=True),
                        **maybe(0.55, model=self.choice(["far", "far", "default", 2, 3, 3])), **maybe(0.4, drop=True)}
            case "remove_collection":
                return {"name": prefix[0], **maybe(0.5, drop=True), **maybe(0.5, expose=True)}
            case "restart":
                return {**maybe(0.5, kill=True), **maybe(0.6, switch_values=True), **maybe(0.5, snapshot=True)}
            case "switch_model":
                return maybe(0.8, rescued=prefix)
            case "read":
                reader, = self.choices(list(READERS), (2, 1, 1))
                return {"way": self.choice(READERS[reader]), "reader": reader}
        return {}


def draw(seed, length):
    dice = Dice(seed)
    voters = dice.choice([1, 1, 1, 3])
    start = {"do": "start", "provider": dice.choice(["http", "client"]), "voters": voters,
             "watched": dice.choice(FILTERS)}
    actions = dice.choices(list(WEIGHTS), list(WEIGHTS.values()), k=length)
    actions.insert(length // 8, "backup")
    return [start] + [{"do": action, **dice.arguments(action), **dice.maybe(0.5, node=dice.randint(1, voters))}
                      for action in actions]


def shrink(steps, fails):
    """Leaves out kinds of steps, and then ever shorter runs, while `fails(steps)` holds, until no step can go."""
    for actions in RARELY_NEEDED:
        shorter = [step for step in steps if step["do"] not in actions]
        if shorter != steps and fails(shorter):
            steps = shorter
    size = max(1, len(steps) // 2)
    while True:
        length = len(steps)
        for end in range(length, 1, -size):
            shorter = steps[:max(1, end - size)] + steps[end:]
            if fails(shorter):
                steps = shorter
        if size == 1 and len(steps) == length:
            return steps
        size = max(1, min(size, len(steps)) // 2)
