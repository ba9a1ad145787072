"""Clusters with access control, and requests as their users."""

import itertools
import json

from .deadline import wait_until

_numbers = itertools.count()


def start_with_access_control(cluster):
    """From then on the requests of its nodes are those of an administrator."""
    file = cluster.folder / "admin-token"
    cluster.nodes[0].extra = ["--admin-token-file", str(file)]
    cluster.start()
    wait_until(file.exists, 20, "the token of the administrator")
    cluster.token = file.read_text().strip()
    for node in cluster.nodes:
        node.wait_ready()  # it has applied the token then
    return cluster


def ask(node, token, line, body=None, status=None, headers=None):
    """`line`: "PUT /v1/kv/a". `token` None: without one. With `status`, checks it and returns the JSON of the answer."""
    method, target = line.split(" ")
    headers = {"Authorization": token and f"Bearer {token}", "Content-Type": "application/json", **(headers or {})}
    answer = node.request(method, target, None if body is None else json.dumps(body), headers)
    if status is None:
        return answer
    assert answer.status == status, (line, answer)
    return answer.json()


def manage(cluster, line, body=None, status=200):
    return ask(cluster.running()[0], cluster.token, line, body, status)


def new_user(of, ttl="1h", **role):
    """Makes a user with a role of the same name in the cluster. Returns its token: {"token", "id", "user", ...}."""
    name = f"user{next(_numbers)}"
    manage(of, f"PUT /v1/roles/{name}", role)
    manage(of, f"PUT /v1/users/{name}", {"roles": [name]})
    return manage(of, "POST /v1/tokens", {"user": name, "ttl": ttl}, 201)
