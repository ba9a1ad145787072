"""Access control under faults: a new token works at once on every node, and a revoked one never again."""

import http.client
import json
import random
import string
import threading

from support.deadline import wait_until

JSON = {"Content-Type": "application/json"}
REQUEST_SECONDS = 4.0
# The keys of the other clients begin with a letter. Those of this file do not, so the others search as users who may not read all.
CLIENT_PREFIXES = list(string.ascii_lowercase)
GUEST_PREFIX = "0guest-"


def turn_on(cluster):
    """Makes an administrator, who asks for the nodes from then on, and users for the HTTP clients and for TokenClient."""
    node = cluster.nodes[0]

    def ask(method, target, body):
        status, answer = node.request(method, target, json.dumps(body), JSON, timeout=20)
        assert status in (200, 201), (method, target, status, answer)
        return json.loads(answer)

    wait_until(lambda: all((each.status() or {}).get("feature_level", 0) >= 7 for each in cluster.nodes), 30, "the feature level for users")
    for name, prefixes in (("clients", CLIENT_PREFIXES), ("guest", [GUEST_PREFIX])):
        ask("PUT", f"/v1/roles/{name}", {"read": prefixes, "write": prefixes})
        ask("PUT", f"/v1/users/{name}", {"roles": [name]})
    cluster.client_token = ask("POST", "/v1/tokens", {"user": "clients"})["token"]
    ask("PUT", "/v1/users/root", {"roles": ["admin"], "password": "of the nemesis"})
    cluster.token = ask("POST", "/v1/login", {"user": "root", "password": "of the nemesis", "ttl": "30d"})["token"]


class TokenClient(threading.Thread):
    """Makes a token, uses it, revokes it, and uses it again, each at any node."""

    def __init__(self, cluster, shared, seed):
        super().__init__(daemon=True)
        self._cluster = cluster
        self._shared = shared
        self._random = random.Random(seed)
        self.revoked = []  # tokens whose revocation was acknowledged

    def run(self):
        try:
            while not self._shared.stop.wait(0.2):
                self._turn()
        except Exception as error:  # any exception has to be reported and fail the run
            self._shared.errors.append(f"token client: {type(error).__name__}: {error}")

    def judge(self):
        """Problems. Call it when all nodes are at rest."""
        if not self.revoked:
            return ["no token was revoked, so access control was not tested"]
        problems = []
        for node in self._cluster.nodes:
            accepted = [token["id"] for token in self.revoked if self._ask("GET", "/v1/whoami", token=token, node=node)[0] != 401]
            if accepted:
                problems.append(f"{node.id} does not refuse the revoked tokens {accepted[:10]}")
        status, page = self._ask("GET", f"/v1/kv?prefix={GUEST_PREFIX}late")
        if status != 200 or page["items"]:
            problems.append(f"writes with revoked tokens: {status} {page}")
        return problems

    def _ask(self, method, target, body=None, token=None, node=None):
        """The status and the document of an answer; None without one."""
        node = node or self._random.choice(self._cluster.nodes)
        headers = {**JSON, **({"Authorization": f"Bearer {token['token']}"} if token else {})}
        try:
            status, answer = node.request(method, target, body and json.dumps(body), headers, timeout=REQUEST_SECONDS)
        except (OSError, http.client.HTTPException):
            return None, {}
        return status, json.loads(answer)

    def _use(self, token, key, expected):
        """A write and a linearizable read. Each may also find no quorum."""
        for method, target, body in (("PUT", f"/v1/kv/{GUEST_PREFIX}{key}", token["id"]), ("GET", f"/v1/kv?prefix={GUEST_PREFIX}", None)):
            status, answer = self._ask(method, target, body, token)
            assert status in (*expected, None, 503, 504), f"{method} {target} with the token {token['id']}: {status} {answer}"

    def _turn(self):
        status, token = self._ask("POST", "/v1/tokens", {"user": "guest", "ttl": "1h"})
        if status != 201:
            return
        self._use(token, "early", expected=(200, 201))
        while not self._shared.stop.is_set():
            # 404: an earlier attempt, whose answer was lost, has revoked it.
            if self._ask("DELETE", f"/v1/tokens/{token['id']}")[0] in (200, 404):
                self.revoked.append(token)
                self._use(token, "late", expected=(401,))
                return
            self._shared.stop.wait(0.05)
