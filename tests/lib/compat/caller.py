"""Makes the requests of a recording."""

import json
from urllib.parse import quote

from .answers import as_json

# What a restore into a running cluster gives new numbers.
REVISIONS = ["revision", "create_revision", "mod_revision", "indexed_revision", "vector_revision", "etag",
             "troupe-revision"]


class Caller:
    """Builds requests as answers.py describes them, and keeps them with their answers."""

    def __init__(self, ask, varying_headers=()):
        self.ask, self.varying_headers, self.user, self.exchanges = ask, varying_headers, None, []

    def __call__(self, line, body=None, *, status=200, user="", headers=None, **comparison):
        """The body of the answer. `body`: bytes, or what is sent as JSON. `user` None: without a token."""
        request = {"line": line, **comparison}
        if user := (self.user if user == "" else user):
            request["user"] = user
        if body is not None and not isinstance(body, bytes):
            body, headers = json.dumps(body).encode(), {"Content-Type": "application/json", **(headers or {})}
        if headers:
            request["headers"] = headers
        if body is not None:
            request["body"] = as_json(body)
        answer = self.ask(request)
        assert answer["status"] == status, (request, answer)
        if varying := [name for name in self.varying_headers if name in answer["headers"]]:
            request["varies"] = [*request.get("varies", ()), *varying]
        self.exchanges.append({"request": request, "answer": answer})
        return answer["body"]


def kv(key):
    return "/v1/kv/" + quote(key, safe="")
