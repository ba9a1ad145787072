"""Two applications with many tenants, and their narrow queries in troupe's language and in SQL."""

import dataclasses
import datetime
import random
from collections.abc import Callable
from typing import Any

Record = dict[str, Any]
YEAR_2026 = 1_767_225_600
WORDS = ("printer login invoice refund password shipping account billing delivery broken missing payment upgrade "
         "cancel address warranty discount mobile report export").split()


@dataclasses.dataclass
class Query:
    search: Record
    where: str


@dataclasses.dataclass
class Application:
    """`record` makes the record with a number. `queries` makes, from a stored record, a query of each kind."""

    prefix: str
    columns: dict[str, str]
    indexes: tuple[str, ...]
    newest: str
    record: Callable[[int, random.Random], tuple[str, Record]]
    queries: Callable[[str, Record], dict[str, Query]]
    text: str

    def records(self, count: int) -> list[tuple[str, Record]]:
        """In random order, and always the same ones."""
        dice = random.Random(count)
        numbers = list(range(count))
        dice.shuffle(numbers)
        return [self.record(number, dice) for number in numbers]


def tenant_of(key: str) -> str:
    return key[:key.rindex("/") + 1]


def _under(key: str) -> str:
    """The character 0 follows the slash."""
    return f"key >= '{tenant_of(key)}' AND key < '{tenant_of(key)[:-1]}0'"


def _scattered(number: int) -> int:
    """Shuffles the numbers within each block of 200,000, so that they are as dense at each size."""
    return number - number % 200_000 + number * 7_919 % 200_000


def _ticket(number: int, dice: random.Random) -> tuple[str, Record]:
    return f"tk/{number // 200}/{number}", {
        "tenant": number // 200, "status": dice.choice(("open", "closed", "pending", "solved", "hold")),
        "agent": dice.randrange(200), "email": f"u{number}@example.com", "created": YEAR_2026 + 15 * _scattered(number),
        "priority": dice.randrange(4), "subject": " ".join(dice.choices(WORDS, k=4))}


def _ticket_queries(key: str, one: Record) -> dict[str, Query]:
    first, end = one["created"], one["created"] + 1_500
    return {
        "one record by a string": Query({"filter": f'email="{one["email"]}"'}, f"email = '{one['email']}'"),
        "100 by a range of times": Query({"filter": f"created>={first} created<{end}"},
                                         f"created >= {first} AND created < {end}"),
        "a tenant by a field, and a status": Query({"filter": f"tenant={one['tenant']} status=open"},
                                                   f"tenant = {one['tenant']} AND status = 'open'"),
        "a tenant by its prefix, and a status": Query({"prefix": tenant_of(key), "filter": "status=open"},
                                                      f"{_under(key)} AND status = 'open'"),
        "a two-hundredth of all": Query({"filter": f"agent={one['agent']}"}, f"agent = {one['agent']}"),
        "a fifth of all": Query({"filter": "status=open"}, "status = 'open'"),
    }


def _time(seconds: int) -> str:
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def _order(number: int, dice: random.Random) -> tuple[str, Record]:
    """Of each 2,000 orders, a shop has 1,000, and others 500, 250 and so on."""
    shop = f"shop-{number // 2_000:x}-{(2_000 // (1 + number % 2_000)).bit_length()}"
    return f"or/{shop}/{dice.getrandbits(48):012x}", {
        "shop": shop, "paid": dice.random() < 0.8, "courier": f"courier {dice.randrange(200)}",
        "phone": 491_500_000_000 + number * 48_271 % 2_147_483_647, "placed": _time(YEAR_2026 + 7 * _scattered(number)),
        "total": dice.randrange(100_000) / 100, "note": " ".join(dice.choices(WORDS, k=dice.randint(1, 8)))}


def _order_queries(key: str, one: Record) -> dict[str, Query]:
    first = one["placed"]
    end = _time(int(datetime.datetime.fromisoformat(first).timestamp()) + 700)
    return {
        "one record by a number": Query({"filter": f"phone={one['phone']}"}, f"phone = {one['phone']}"),
        "100 by a range of times": Query({"filter": f"placed>={first} placed<{end}"},
                                         f"placed >= '{first}' AND placed < '{end}'"),
        "a tenant by a field, and a status": Query({"filter": f'shop="{one["shop"]}" paid=false'},
                                                   f"shop = '{one['shop']}' AND NOT paid"),
        "a tenant by its prefix, and a status": Query({"prefix": tenant_of(key), "filter": "paid=false"},
                                                      f"{_under(key)} AND NOT paid"),
        "a two-hundredth of all": Query({"filter": f'courier="{one["courier"]}"'}, f"courier = '{one['courier']}'"),
        "a fifth of all": Query({"filter": "paid=false"}, "NOT paid"),
    }


APPLICATIONS = {
    "tickets": Application(
        "tk/", {"tenant": "int", "status": "text", "agent": "int", "email": "text", "created": "bigint",
                "priority": "int", "subject": "text"},
        ("email", "created", "tenant, status, created", "agent, created", "status, created"),
        "created", _ticket, _ticket_queries, "subject"),
    "orders": Application(
        "or/", {"shop": "text", "paid": "boolean", "courier": "text", "phone": "bigint", "placed": "timestamptz",
                "total": "numeric", "note": "text"},
        ("phone", "placed", "shop, paid, placed", "courier, placed", "paid, placed"),
        "placed", _order, _order_queries, "note"),
}
