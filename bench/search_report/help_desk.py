"""The tickets of a help desk, the table that holds them in PostgreSQL, and the queries of its reports."""

import datetime
import json
import random
from collections.abc import Iterator

from .tenant_data import YEAR_2026, Query, Record

ZONE, SECONDS = "Europe/Berlin", 3 * 365 * 86_400
MONTH = f"date_trunc('month', opened, '{ZONE}')"
TENANT_SIZE, COMPANIES, AGENTS, AUTHORS = 200, 200, 200, 20_000
STATES = ("open", "closed", "pending", "solved", "hold")
CHANNELS = ("mail", "chat", "phone", "web")

TABLE = """CREATE TABLE tickets (key text COLLATE "C", tenant int, company int, agent int, status text,
                                 opened timestamptz, cents int, comments jsonb)"""
TUNING = (
    "CREATE UNIQUE INDEX ON tickets (key)",
    "CREATE INDEX ON tickets (opened) INCLUDE (cents)",
    "CREATE INDEX ON tickets (agent) INCLUDE (cents)",
    "CREATE INDEX ON tickets (tenant, opened) INCLUDE (agent, cents)",
    "CREATE INDEX ON tickets (company, opened) INCLUDE (agent, cents)",
    "CREATE INDEX ON tickets (status, key)",
    "CREATE INDEX ON tickets (status, opened, key)",
    "CREATE INDEX ON tickets USING gin (comments jsonb_path_ops)",
    f"CREATE STATISTICS ON ({MONTH}) FROM tickets",
    "VACUUM ANALYZE tickets",
    "CHECKPOINT",
    "SET work_mem = '256MB'",
    "SET max_parallel_workers_per_gather = 0",
)
# Each has a facet, and the expression that PostgreSQL groups by.
GROUPS: dict[str, tuple[Record, str]] = {
    "month of Unix times": ({"field": "created", "by": "month", "zone": ZONE}, MONTH),
    "month of RFC 3339 strings": ({"field": "opened", "by": "month", "zone": ZONE}, MONTH),
    "agent": ({"field": "agent", "limit": AGENTS}, "agent"),
}


def tickets(count: int) -> Iterator[tuple[str, Record]]:
    """They come in random order, and are always the same ones. `created` and `opened` name the same instant."""
    dice = random.Random(count)
    for number in dice.sample(range(count), count):
        tenant, created = number // TENANT_SIZE, YEAR_2026 - dice.randrange(SECONDS)
        comments = [{"author": dice.randrange(AUTHORS), "channel": dice.choice(CHANNELS),
                     "internal": dice.random() < 0.3} for _ in range(dice.randint(1, 4))]
        yield f"tk/{tenant}/{number}", {
            "tenant": tenant, "company": tenant % COMPANIES, "agent": dice.randrange(AGENTS),
            "status": dice.choice(STATES), "created": created,
            "opened": datetime.datetime.fromtimestamp(created, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "cents": dice.randrange(100_000), "comments": comments}


def row_of(key: str, one: Record) -> tuple[object, ...]:
    plain = (one[name] for name in ("tenant", "company", "agent", "status", "opened", "cents"))
    return key, *plain, json.dumps(one["comments"])


def scopes(count: int) -> dict[str, list[Query]]:
    """Returns the parts of `count` tickets that are summed up. A company is a large tenant."""
    tenants = random.Random(1).choices(range(count // TENANT_SIZE), k=200)
    return {
        "all records": [Query({}, "true")],
        f"a tenant of {TENANT_SIZE} records, by a field": [
            Query({"filter": f"tenant={one}"}, f"tenant = {one}") for one in tenants],
        f"a tenant of {TENANT_SIZE} records, by its prefix": [
            Query({"prefix": f"tk/{one}/"}, f"tenant = {one}") for one in tenants],
        f"one of {COMPANIES} tenants, by a field": [
            Query({"filter": f"company={one % COMPANIES}"}, f"company = {one % COMPANIES}") for one in tenants],
    }


def _internal_comment(name: str, value: object) -> Query:
    return Query({"filter": f"comments.{{{name}={value} internal=true}}"},
                 f"comments @> '{json.dumps([{name: value, 'internal': True}])}'")


ELEMENTS = {
    f"an internal comment by one of {AUTHORS:,} authors": [_internal_comment("author", one) for one in range(200)],
    f"an internal comment in one of {len(CHANNELS)} channels": [_internal_comment("channel", one) for one in CHANNELS],
}
