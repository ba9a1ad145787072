"""Random requests of etcd's protocol, valid and invalid, as fields for etcd_schema.request_of()."""

import itertools

# At most 12: etcd's sort is stable only up to that many.
KEYS = (b"\0", b"a", b"a\0", b"a/", b"a/1", b"a/2", b"a0", b"b", "é".encode(), b"\xfe\x80", b"\xff", b"\xff\xff")
VALUES = (b"", b"1", b"2", b"10", b"text", b'{"a": 1}', b'{"a":1}', b'{"a"', b"[1]", b'"x"', b"\xff\0", b" {}\n")
LEASES = (1, 2, 3, 2**63 - 1)


def contains(span, key):
    start, end = span["key"], span.get("range_end")
    return start <= key and (end == b"\0" or key < end) if end else key == start


def operations_in(txn, depth=0):
    """Kind, fields and depth of all in both branches."""
    for operation in (*txn["success"], *txn["failure"]):
        for kind, fields in operation.items():
            yield from operations_in(fields, depth + 1) if kind == "request_txn" else [(kind, fields, depth)]


def may_escape_the_duplicate_check(txn):
    """etcd overlooks some puts of keys that a nested or unbounded delete covers. Its watchers then get two events for
    the key in one revision, and troupe's only the outcome."""
    operations = list(operations_in(txn))
    puts = [(put["key"], depth) for kind, put, depth in operations if kind == "request_put"]
    return any(contains(span, key) and (span.get("range_end") == b"\0" or depth and put_depth)
               for kind, span, depth in operations if kind == "request_delete_range" for key, put_depth in puts)


class Requests:
    """Its user keeps `revision`, `compacted` and `leases` up to date."""

    def __init__(self, random):
        self.random = random
        self.revision = 1
        self.compacted = 0
        self.leases = set()
        # What the state may lack for this request. With two such faults, etcd and troupe may name different ones.
        self._risk = None

    def chance(self, share):
        return self.random.random() < share

    def some(self, share, **fields):
        return {name: value for name, value in fields.items() if self.chance(share)}

    def key(self):
        return b"" if self.chance(0.003) else self.random.choice(KEYS)

    def span(self, share=0.6):
        if not self.chance(share):
            return {"key": self.key()}
        key, end = sorted((self.key(), self.key()), reverse=self.chance(0.1))
        return {"key": key, "range_end": b"\0" if self.chance(0.3) else end}

    def past(self):
        return self.random.choice((self.random.randint(self.compacted, self.revision), self.revision,
                                   max(self.compacted, self.revision - self.random.randrange(8))))

    def any_revision(self):
        odd = (-1, 1, self.compacted - 1, self.compacted, self.revision + 1, 2**63 - 1)
        return self.random.choice(odd) if self.chance(0.2) else self.past()

    def range(self, in_txn=False):
        choice = self.random.choice
        revision = self.any_revision() if not in_txn or self._risk == "revision" else self.past()
        fields = {
            **self.span(0.8),
            **self.some(0.3, limit=choice((-1, 1, 1, 2, 3, 2**40)), revision=revision,
                        sort_order=choice(("ASCEND", "DESCEND")),
                        sort_target=choice(("VERSION", "CREATE", "MOD", "VALUE"))),
            **self.some(0.15, serializable=True, keys_only=True, count_only=True),
            **self.some(0.08, min_mod_revision=self.any_revision(), max_mod_revision=self.any_revision(),
                        min_create_revision=self.any_revision(), max_create_revision=self.any_revision()),
        }
        if "limit" in fields and "sort_target" in fields:
            fields.setdefault("sort_order", "ASCEND")  # without an order, etcd applies the limit before it sorts
        if in_txn and revision < 0:
            fields.pop("revision", None)  # means the newest, but etcd calls it compacted in a transaction
        return fields

    def put(self):
        leases = LEASES if self._risk == "lease" else sorted({0, *self.leases})
        fields = {"key": self.key(), "value": self.random.choice(VALUES), **self.some(0.3, prev_kv=True),
                  **self.some(0.3, lease=self.random.choice(leases)),
                  **self.some(0.25 * (self._risk == "key"), ignore_value=True, ignore_lease=True)}
        for flag, field in (("ignore_value", "value"), ("ignore_lease", "lease")):
            if flag in fields and self.chance(0.9):
                fields.pop(field, None)
        return fields

    def delete(self):
        return {**self.span(0.25), **self.some(0.5, prev_kv=True)}

    def compare(self):
        choice = self.random.choice
        revision = choice((0, 0, -1, 1, self.past(), self.revision))
        operands = {"VERSION": {"version": choice((-1, 0, 1, 2, 3))}, "CREATE": {"create_revision": revision},
                    "MOD": {"mod_revision": revision}, "VALUE": {"value": choice(VALUES)},
                    "LEASE": {"lease": choice((-1, 0, 0, *LEASES))}}
        target = choice(list(operands))
        operand = choice(({}, *operands.values())) if self.chance(0.1) else operands[target]
        return {**self.span(0.25), "target": target, "result": choice(("EQUAL", "NOT_EQUAL", "GREATER", "LESS")),
                **operand}

    def operation(self, depth):
        kinds = {"request_range": lambda: self.range(in_txn=True), "request_put": self.put,
                 "request_delete_range": self.delete, "request_txn": lambda: self.txn(depth + 1)}
        name, = self.random.choices(list(kinds), (4, 4, 1.5, 1.5 if depth < 3 else 0))
        return {} if self.chance(0.002) else {name: kinds[name]()}

    def txn(self, depth=0):
        def several(make, most):
            return [make() for _ in itertools.repeat(None, self.random.randint(0, most))]

        def branch():
            return several(lambda: self.operation(depth), 2 if depth else 4)

        while True:
            txn = {"compare": several(self.compare, 2), "success": branch(), "failure": branch()}
            if not may_escape_the_duplicate_check(txn):
                return txn

    def lease(self):
        return {"ID": self.random.choice(LEASES)}

    def call(self):
        """The name of a method that is no stream, and its request."""
        kinds = (
            (25, "Range", self.range), (22, "Put", self.put), (4, "DeleteRange", self.delete), (35, "Txn", self.txn),
            (5, "LeaseGrant", lambda: {**self.lease(), "TTL": self.random.choice((86_400, 10**6, 10**10))}),
            (1, "LeaseRevoke", self.lease), (1, "LeaseLeases", dict),
            (3, "LeaseTimeToLive", lambda: {**self.lease(), **self.some(0.7, keys=True)}),
            (0.7, "Compact", lambda: {"revision": self.any_revision(), **self.some(0.5, physical=True)}),
        )
        (_, method, make), = self.random.choices(kinds, [weight for weight, _, _ in kinds])
        self._risk = self.random.choice(("revision", "lease", "key"))
        return method, make()

    def watch(self):
        start = self.random.choice((self.past(), self.past(), self.revision + self.random.randrange(1, 9),
                                    self.compacted - 1))
        fields = {**self.span(), **self.some(0.5, prev_kv=True), **self.some(0.1, fragment=True),
                  **self.some(0.3, filters=self.random.sample(("NOPUT", "NODELETE"), self.random.choice((1, 1, 2))))}
        # Of the compacted revision itself, etcd 3.4 loses the deletes and the previous values.
        if start > 0 and start != self.compacted and self.chance(0.7):
            fields["start_revision"] = start
        return fields
