"""What the manual says a cluster holds, and what a key's collection implies. Nothing here talks to a node."""

import dataclasses
import json
import re

from .conditions import COMPARISONS, is_hidden_from_tenant

PREFIXES = ["a/", "b/", "c/"]
RESTRICTED_PREFIX = "a/"  # The restricted user may read and write only these keys.
KEYS = [prefix + name for prefix in PREFIXES for name in "123n"]
WORDS = ["Buch", "Bücher", "run", "running"]
STEMS = {None: {"running": "run"}, "german": {"Bücher": "Buch"}, "none": {}}
FILTERS = ["title:Buch", "title:run", *COMPARISONS]


@dataclasses.dataclass(frozen=True)
class Entry:
    value: object  # A str is text, a dict is JSON, an int is a counter, and bytes are bytes.
    vector: list = None  # This is only a vector that a client has given.
    expiry: object = None  # This is "ttl" or the id of a lease.


@dataclasses.dataclass(frozen=True)
class Collection:
    prefix: str
    language: str = None
    index: bool = True
    embed: bool = True
    model: object = None  # This is the name of an endpoint, or the dimension of client vectors.

    @property
    def embeds(self):
        return self.index and self.embed

    @property
    def protects(self):
        """Says whether it keeps texts from an index or from the cluster's model."""
        return not self.embeds or self.model is not None


def as_bytes(value):
    if isinstance(value, bytes):
        return value
    return (value if isinstance(value, str) else json.dumps(value, separators=(",", ":"), ensure_ascii=False)).encode()


def text_of(value):
    return value.get("title", "") if isinstance(value, dict) else value if isinstance(value, str) else ""


def marks_in(text):
    """Each text and each query has a mark such as m17, by which it is recognised at an endpoint."""
    return set(re.findall(r"\b[mq]\d+\b", text))


@dataclasses.dataclass
class Model:
    default_model: object
    entries: dict = dataclasses.field(default_factory=dict)
    collections: dict = dataclasses.field(default_factory=dict)

    def copy(self):
        return Model(self.default_model, dict(self.entries), dict(self.collections))

    def of_tenant(self):
        """Returns the model without the values that the filter of the tenant's token hides."""
        entries = {key: entry for key, entry in self.entries.items() if not is_hidden_from_tenant(entry.value)}
        return Model(self.default_model, entries, self.collections)

    def under(self, prefix):
        return {key: entry for key, entry in sorted(self.entries.items()) if key.startswith(prefix)}

    def settings(self, key):
        return next((each for each in self.collections.values() if key.startswith(each.prefix)), Collection(""))

    def model_of(self, key):
        return self.settings(key).model or self.default_model

    def dimension(self, key):
        """Returns None unless the key takes client vectors."""
        return self.model_of(key) if isinstance(self.model_of(key), int) else None

    def endpoint(self, key):
        """Names the only endpoint that may see the key's text, if there is one."""
        return self.model_of(key) if self.settings(key).embeds and not self.dimension(key) else None

    def sendable(self):
        return {(self.endpoint(key), mark) for key, entry in self.entries.items()
                for mark in marks_in(text_of(entry.value))}

    def matches(self, key, value, condition):
        """`condition` is one of FILTERS or WORDS."""
        if condition in FILTERS and not isinstance(value, dict):
            return False
        if condition in COMPARISONS:
            return COMPARISONS[condition].holds(value)
        stems, word = STEMS[self.settings(key).language], condition.removeprefix("title:")
        return stems.get(word, word) in [stems.get(each, each) for each in text_of(value).split()]

    def found(self, prefix, condition):
        return {key: entry.value for key, entry in self.under(prefix).items()
                if self.settings(key).index and self.matches(key, entry.value, condition)}

    def store(self, key, entry):
        """A vector that does not fit the key's model is left out."""
        fits = entry.vector and len(entry.vector) == self.dimension(key)
        self.entries[key] = entry if fits else dataclasses.replace(entry, vector=None)

    def overwritten(self, key, entry, drop=False):
        """Returns what a put leaves, or None if it is refused because it would lose a client's vector."""
        old = self.entries.get(key, Entry(None))
        if entry.vector or drop or not old.vector:
            return entry
        return dataclasses.replace(entry, vector=old.vector) if as_bytes(old.value) == as_bytes(entry.value) else None

    def releases(self, name, prefix=None):
        """Says whether keys lose a protection if the collection moves to the prefix, or without one is removed."""
        old = self.collections.get(name)
        if not old or old.prefix == prefix:
            return False
        return not old.index or (self.default_model == "near" and old.protects)

    def change(self, key, **members):
        self.entries[key] = dataclasses.replace(self.entries.get(key, Entry(None)), **members)

    def delete(self, keys):
        for key in list(keys):
            self.entries.pop(key, None)

    def with_collections(self, collections):
        changed = Model(self.default_model, {}, collections)
        for key, entry in self.entries.items():
            changed.store(key, entry)
        return changed

    def exposed_in(self, later):
        """Lists the keys of `later` that it indexes or embeds, although these collections forbid that."""
        return [key for key in later.under("") if later.settings(key).index > self.settings(key).index
                or later.settings(key).embeds > self.settings(key).embeds]
