"""Converts between the short form of values in steps, the model, and the JSON of the HTTP API."""

import base64
import datetime

from .model import Collection, Entry, as_bytes

MEDIA_TYPES = {dict: "application/json", str: "text/plain", bytes: "application/octet-stream"}
# The times of values surround the end of a month, and the beginning of daylight saving time in Europe.
FIRST_TIME = datetime.datetime(2024, 3, 30, 22, 30, tzinfo=datetime.timezone.utc)


def value_of(key, form, text, n, parts=()):
    """A "long" value is large enough to be kept on disk, and a "huge" one has a transaction to itself."""
    if form in ("bytes", "huge"):
        return b"\xff\0 " + text.encode() + b"\0" * (1_100_000 if form == "huge" else 300)
    if form == "text":
        return text
    return {"id": key[-1], "title": text + " pad" * (70 if form == "long" else 0), "n": n,
            "at": (FIRST_TIME + datetime.timedelta(hours=6 * n)).isoformat(), "parts": list(parts)}


def encode(value):
    return base64.b64encode(as_bytes(value)).decode()


def to_json(value):
    return {"base64": encode(value)} if isinstance(value, bytes) else value


def from_json(value):
    return base64.b64decode(value["base64"]) if isinstance(value, dict) and "base64" in value else value


def entries_of(envelopes):
    return {each["key"]: Entry(from_json(each["value"]),
                               each["vector"] if each.get("vector_source") == "client" else None,
                               each.get("lease") or ("ttl" if "ttl_ms" in each else None)) for each in envelopes}


def collections_of(answer):
    return {each["name"]: Collection(each["prefix"], each["language"], each["index"], each["embed"],
                                     each["model"] or (each["client_vectors"] or {}).get("dimension"))
            for each in answer["collections"]}
