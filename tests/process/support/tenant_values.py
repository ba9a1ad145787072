"""Draws the values of several tenants, and writes them to a shared node and, where a tenant sees them, to its own."""

import random

from .access import ask, manage
from .deadline import wait_until

DIMENSION = 4
SETTINGS = {"embedding": {"provider": "client", "name": "mine", "dimension": DIMENSION}}
# The keys of notes/ are in no collection.
PREFIXES = [f"{kind}/{tenant}/" for kind in ("desk", "wiki", "notes") for tenant in (1, 2, 3)]
KEYS = [f"{prefix}{folder}{number}" for prefix in PREFIXES for folder in ("", "old/") for number in range(12)]
# This value passes the filters of all tokens and watches.
MARK_KEY, MARK_VALUE = "mark", {"owner": "ada", "public": True, "price": 1}
OWNERS = ["ada", "bob", "eve"]
COMMON_WORDS = "printer login refund password shipping account broken missing the with payment running".split()
# Few values have each of these, so a hidden value often has the only word that a query could be corrected to.
RARE_WORDS = """invoice invoce invoices involve zephyrion zephyrian zephyr zeppelin kettle ketle kettles kestrel
    warranty warrenty warrant warehouse spiderman spider-man spindle spinach receive recieve receipt recipe merger
    marker market marked harbour harbor hardware harddisk television tv telephone telegram keyboard whiteboard
    dashboard cardboard 704.123.58 70412358 ab-1234-xy ab1234xy bücher buch buchung müller mueller quokka quokkas
    quorum xylophone xylofone""".split()
RARE_FIELDS = """prize prices salary salaries sla slack escalated escalation region regions colour color deadline
    headline budget badge contract contact rating ranking""".split()


def _rules(prefix):
    keys = [key for key in KEYS if key.startswith(prefix)]
    return [{"query": "refund", "contains": True, "pin": keys[::5], "hide": keys[1::6]},
            {"query": "*", "pin": keys[2::12], "hide": keys[3::12]}]


COLLECTIONS = {
    "desk": {"fields": ["title^3", "body"], "infix": ["title"], "geo": ["at"], "tie_break": "price:desc",
             "synonyms": ["tv, television", "login, password"], "boost": ["public=true^1.5"], "rules": _rules("desk/")},
    "wiki": {"language": "german", "rules": _rules("wiki/")},
}


class Dice(random.Random):
    def maybe(self, probability, **members):
        return members if self.random() < probability else {}

    def vector(self, dimension=DIMENSION):
        return [round(self.gauss(0, 1), 3) for _ in range(dimension)]

    def text(self, most):
        words = self.choices(COMMON_WORDS, k=self.randint(0, most)) + [self.choice(RARE_WORDS + COMMON_WORDS * 2)]
        return " ".join(self.sample(words, len(words)))

    def point(self):
        return {"lat": round(self.uniform(48, 49), 3), "lng": round(self.uniform(11, 12), 3)}

    def value(self):
        if self.random() < 0.1:
            return self.text(6)
        rare = {self.choice(RARE_FIELDS): self.choice([1, 20, "high", True, "2026-01-01", {"inner": 1}])}
        return {"title": self.text(2), "owner": self.choice(OWNERS), "public": self.random() < 0.15,
                "price": self.randrange(100), "tags": self.sample(OWNERS + COMMON_WORDS, self.randrange(3)),
                **self.maybe(0.5, body=self.text(12)), **self.maybe(0.3, **rare),
                **self.maybe(0.7, at=self.point() if self.random() < 0.97 else "nowhere")}


class Twins:
    """`shared` is a cluster with all values. `own` has those for which `sees(key, value)` holds."""

    def __init__(self, shared, own, sees, seed):
        self.shared, self.own, self._sees, self._dice = shared, own, sees, Dice(seed)
        self._puts = {}  # by key, the put that would write its present value and vector
        for cluster in (shared, own):
            wait_until(lambda node=cluster.nodes[0]: node.status()["search"]["model"], 30, "the cluster has its model")
            for name, settings in COLLECTIONS.items():
                manage(cluster, f"PUT /v1/collections/{name}", settings)

    def is_seen(self, key):
        return key in self._puts and self._sees(key, self._puts[key]["value"])

    def mark(self, prefixes):
        """Puts a value that each watch of these prefixes sees, and deletes it again."""
        self._apply([{"put": {"key": prefix + MARK_KEY, "value": MARK_VALUE}} for prefix in prefixes])
        self._apply([{"delete": {"key": prefix + MARK_KEY}} for prefix in prefixes])

    def write_at_random(self, transactions):
        dice = self._dice
        for _ in range(transactions):
            self._apply([self._operation(key) for key in dice.sample(KEYS, dice.choice([1, 1, 5, 30]))])

    def fill(self):
        self._apply([self._operation(key) for key in self._dice.sample(KEYS, len(KEYS) * 3 // 4)])

    def delete_a_range(self):
        prefix = self._dice.choice(PREFIXES) + "old/"
        self._puts = {key: put for key, put in self._puts.items() if not key.startswith(prefix)}
        for cluster in (self.shared, self.own):
            manage(cluster, f"DELETE /v1/kv?prefix={prefix}")

    def expire(self, seen):
        """Lets a value expire that the tenant sees, or one that it does not."""
        if not (keys := [key for key in self._puts if self.is_seen(key) == seen]):
            return
        key = self._dice.choice(keys)
        clusters = [self.shared, self.own] if seen else [self.shared]
        del self._puts[key]
        for cluster in clusters:
            manage(cluster, "POST /v1/touch", {"key": key, "ttl": "1ms"})
        wait_until(lambda: all(ask(each.nodes[0], each.token, f"GET /v1/kv/{key}").status == 404 for each in clusters),
                   20, f"{key} expires")

    def _operation(self, key):
        dice, chance = self._dice, self._dice.random()
        if key in self._puts and chance < 0.25:
            return {"delete": {"key": key}}
        if key in self._puts and chance < 0.65 and isinstance(self._puts[key]["value"], dict):
            return {"patch": {"key": key, "value": {"owner": dice.choice(OWNERS), "price": dice.randrange(100)}}}
        return {"put": {"key": key, "value": dice.value(), "vector": dice.vector() if dice.random() < 0.9 else "drop"}}

    def _apply(self, operations):
        """To the tenant, a value that comes into its view is put, and one that leaves it is deleted."""
        seen = []
        for operation in operations:
            (kind, members), = operation.items()
            key = members["key"]
            was_seen, old = self.is_seen(key), self._puts.pop(key, None)
            if kind != "delete":
                self._puts[key] = members if kind == "put" else old | {"value": old["value"] | members["value"]}
            if self.is_seen(key):
                seen.append(operation if was_seen else {"put": self._puts[key]})
            elif was_seen:
                seen.append({"delete": {"key": key}})
        manage(self.shared, "POST /v1/txn", {"success": operations})
        if seen:
            manage(self.own, "POST /v1/txn", {"success": seen})
