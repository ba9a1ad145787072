"""Compares pages that have no snapshot with the model: each has the values that now follow the last hit."""

from .nodes import expect

ORDERS = {
    "key": lambda key, value: key,
    "n:desc": lambda key, value: (-value["n"], key),
    "title": lambda key, value: ("title" not in value, value.get("title", "").encode(), key),
}


class Pages:
    def __init__(self, condition, order):
        self._condition, self._position, self._last = condition, ORDERS[order], None
        self._body = {"filter": condition, "paged": True, "snapshot": False, "sort": order}
        if order == "key":
            del self._body["sort"]

    def turn(self, ask, scope, model, limit):
        """Returns whether there is another page."""
        answer, found = ask("POST /v1/search", {**self._body, "limit": limit}), model.found(scope, self._condition)
        rest = [hit for hit in sorted(found.items(), key=lambda hit: self._position(*hit))
                if self._last is None or self._position(*hit) > self._last]
        where = f"{self._condition}, after {self._last}"
        expect("page", [(hit["key"], hit["value"]) for hit in answer["hits"]], rest[:limit], where)
        expect("total of a page", answer["total"], len(found), where)
        expect("whether a page has a cursor", bool(answer.get("cursor")), len(rest) > limit, where)
        if len(rest) > limit:
            self._body, self._last = {"cursor": answer["cursor"]}, self._position(*rest[limit - 1])
        return len(rest) > limit


def pages(run, ask, scope, model):
    for order in ORDERS:
        search = Pages("has:n", order)
        while search.turn(ask, scope, model, limit=3):
            pass


def turn_page(run, reader, condition, order):
    """Reads one page of the search that an earlier step has left unfinished, or else of this one."""
    reader, search = run.unfinished or (reader, Pages(condition, order))
    run.await_indexes()
    run.unfinished = (reader, search) if search.turn(*run.view_of(reader), limit=1) else None
