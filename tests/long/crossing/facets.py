"""Compares the buckets and statistics of facets with the model."""

import datetime
from zoneinfo import ZoneInfo

from .nodes import expect

ZONE = ZoneInfo("Europe/Berlin")
STATS = ["n", "parts.size"]
BOUNDS, WIDTH, IDS = [3, 6], 4, 2
FACETS = [{"field": "at", "by": "day", "zone": ZONE.key, "stats": STATS}, {"field": "n", "by": BOUNDS, "stats": STATS},
          {"field": "parts.size", "by": WIDTH, "stats": ["n"]},
          {"field": "id", "limit": IDS, "stats": STATS, "sort": "sum(n):desc"}]


def _elements(value, field):
    if field == "parts.size":
        return [part["size"] for part in value.get("parts", [])]
    return [value[field]] if field in value else []


def _statistics(values, field):
    """An id that consists of digits counts as its number."""
    numbers = [int(one) for value in values for one in _elements(value, field) if field != "id" or one.isdigit()]
    return {"count": len(numbers), "sum": sum(numbers), "avg": sum(numbers) / len(numbers) if numbers else None,
            "min": min(numbers, default=None), "max": max(numbers, default=None)}


def _bucket(field, element):
    """Returns the `value` and the `to` of the entry that counts the element."""
    match field:
        case "at":
            day = datetime.datetime.fromisoformat(element).astimezone(ZONE).replace(hour=0, minute=0, second=0)
            return day.isoformat(), (day + datetime.timedelta(days=1)).isoformat()
        case "n":
            return (max((bound for bound in BOUNDS if bound <= element), default=None),
                    min((bound for bound in BOUNDS if bound > element), default=None))
        case "parts.size":
            return element // WIDTH * WIDTH, (element // WIDTH + 1) * WIDTH
    return element, None


def _entries(values, field, stats):
    """They come in ascending order."""
    entries = []
    elements = sorted(element for value in values for element in _elements(value, field))
    for bucket in dict.fromkeys(_bucket(field, element) for element in elements):
        within = [value for value in values if any(_bucket(field, each) == bucket for each in _elements(value, field))]
        entries.append({"value": bucket[0], **({} if field == "id" else {"to": bucket[1]}), "count": len(within),
                        "stats": {name: _statistics(within, name) for name in stats}})
    return entries


def _check_largest(answer, got, wanted):
    """Entries with equal sums may come in any order."""
    def sums(entries):
        return [entry["stats"]["n"]["sum"] for entry in entries]

    expect("order of a facet by a sum", sums(got), sorted(sums(wanted), reverse=True)[:IDS])
    expect("wrong entries of a facet", [entry for entry in got if entry not in wanted], [], wanted)
    expect("facets that are cut", answer.get("facets_cut"), {"id": len(wanted)} if len(wanted) > IDS else None)


def facets(run, ask, scope, model):
    for condition in dict.fromkeys(["has:n", run.watched]):
        answer = ask("POST /v1/search", {"filter": condition, "limit": 0, "facets": FACETS})
        values = list(model.found(scope, condition).values())
        expect("hits and total beside facets", (answer["hits"], answer["total"]), ([], len(values)), condition)
        expect("statistics of all matches", answer.get("facet_stats", {}),
               {name: _statistics(values, name) for name in [*STATS, "id"] if _statistics(values, name)["count"]},
               condition)
        for field, stats in ((each["field"], each["stats"]) for each in FACETS):
            got = answer["facets"][field]
            for entry in got:
                body = {"filter": f"({condition}) ({entry.pop('filter')})", "limit": 0}
                expect("filter of a facet's entry", ask("POST /v1/search", body)["total"], entry["count"], body)
            if field == "id":
                _check_largest(answer, got, _entries(values, field, stats))
            else:
                expect("buckets", got, _entries(values, field, stats), f"{field} where {condition}")
