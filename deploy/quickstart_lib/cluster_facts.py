"""Finds the addresses and ports that deploy/quickstart needs, and the node that leads its cluster.

The first argument names a function of COMMANDS, which gets the other arguments and prints its result.
"""

import errno
import json
import pathlib
import socket
import sys
import tomllib
from collections.abc import Callable
from typing import Any, NoReturn


def refuse(why: str) -> NoReturn:
    sys.exit(f"quickstart: {why}")


def split(address: str) -> tuple[str, int]:
    """Returns the host, without the brackets of an IPv6 address, and the port."""
    host, _, port = address.rpartition(":")
    return host.strip("[]"), int(port)


def family_of(host: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in host else socket.AF_INET


def check_free(address: str, path: str) -> None:
    """Ends the program if a node could not listen on this address of the cluster file `path`."""
    host, port = split(address)
    with socket.socket(family_of(host)) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((host, port))
        except OSError as error:
            if error.errno == errno.EADDRINUSE:
                refuse(f"port {port} is in use by another program; stop that, or change the port in {path}")
            refuse(f"this machine cannot serve {address}, an address in {path}: {error.strerror}")


def for_clients(address: str) -> str:
    """Returns the address at which a client on this machine reaches a node that listens on `address`."""
    host, port = split(address)
    host = {"127.0.0.1": "localhost", "0.0.0.0": "localhost", "::": "::1"}.get(host, host)
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def model_to_fetch(cluster: dict[str, Any]) -> str:
    """Returns where the cluster expects a model that comes with troupe, or an empty text if it needs none."""
    embedding = cluster.get("embedding", {})
    if embedding.get("provider") != "builtin":
        return ""
    model: str = embedding.get("model_dir", "")
    # One with another name is a model of the user's own.
    ours = model.endswith("/all-MiniLM-L6-v2")
    return model if ours and cluster.get("search", {}).get("vectors", True) else ""


def read_cluster(path: str) -> None:
    """Checks that the HTTP and peer ports of a cluster file are free.

    Prints a line with the model to fetch, and then a line for each node: its id, HTTP address, peer address and data
    directory, with tabs between them.
    """
    try:
        with open(path, "rb") as file:
            cluster = tomllib.load(file)
        nodes = cluster.get("node", [])
        if len(nodes) < 3:
            refuse(f"{path} has {len(nodes)} nodes; this demonstration needs three")
        for node in nodes:
            check_free(node["http"], path)
            check_free(node["peer"], path)
        print(model_to_fetch(cluster))
        for node in nodes:
            print(node["id"], for_clients(node["http"]), for_clients(node["peer"]), node["data_dir"], sep="\t")
    except KeyError as error:
        refuse(f"{path}: the key {error} is missing")
    except (OSError, ValueError, OverflowError) as error:
        refuse(f"{path}: {error}")


def hold_etcd_port(address: str, path: str) -> tuple[socket.socket, str]:
    """Listens on an address, or on a free port of its host if it is in use. Returns the socket and its address."""
    try:
        host, port = split(address)
        return socket.create_server((host, port), family=family_of(host)), address
    except (OSError, ValueError, OverflowError) as error:
        if getattr(error, "errno", None) != errno.EADDRINUSE:
            refuse(f"this machine cannot serve {address}, an address in {path}: {error}")
    listener = socket.create_server((host, 0), family=family_of(host))
    written_host, _, written_port = address.rpartition(":")
    free = f"{written_host}:{listener.getsockname()[1]}"
    print(f"port {written_port} is in use by another program: etcd's clients get {free} instead", file=sys.stderr)
    return listener, free


def place_etcd_ports(path: str, copy: str) -> None:
    """Writes a copy of a cluster file with other etcd ports, if some of its own are in use.

    Prints the file that the nodes are to read, and the addresses for etcd's clients, with spaces between them.
    """
    text = original = pathlib.Path(path).read_text(encoding="utf-8")
    addresses = []
    held = []  # The sockets stay open, so that no two nodes get the same port.
    for wanted in (node["etcd"] for node in tomllib.loads(text)["node"] if "etcd" in node):
        listener, address = hold_etcd_port(wanted, path)
        held.append(listener)
        for quote in "\"'":
            text = text.replace(quote + wanted + quote, quote + address + quote)
        addresses.append(address.replace("0.0.0.0", "127.0.0.1").replace("[::]", "[::1]"))
    if text != original:
        pathlib.Path(copy).write_text(text, encoding="utf-8")
    print(path if text == original else copy, *addresses)


def two_free_ports() -> None:
    """Prints two different ports of 127.0.0.1 that are not in use."""
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        print(first.getsockname()[1], second.getsockname()[1])


def leader() -> None:
    """Reads an answer to GET /v1/cluster from standard input, and prints the leader's name if it has one."""
    try:
        status = json.load(sys.stdin)
    except ValueError:
        return  # The node did not answer. The caller reports that no leader is known.
    print(status.get("leader") or "")


COMMANDS: dict[str, Callable[..., None]] = {
    "read-cluster": read_cluster,
    "place-etcd-ports": place_etcd_ports,
    "two-free-ports": two_free_ports,
    "leader": leader,
}

if __name__ == "__main__":
    COMMANDS[sys.argv[1]](*sys.argv[2:])
