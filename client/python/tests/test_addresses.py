"""Tests of what a client accepts as addresses, headers and credentials."""

import ssl

import pytest
from fake_server import FakeServer

from troupe import DatabaseClient, InvalidRequest
from troupe.settings import parse_address

PARSED = {
    "localhost": ("localhost", 8000, False, ""),
    "db.example.com:1": ("db.example.com", 1, False, ""),
    " 10.0.0.1:8001 ": ("10.0.0.1", 8001, False, ""),
    "::1": ("::1", 8000, False, ""),
    "[::1]:8001": ("::1", 8001, False, ""),
    "http://localhost:8000/": ("localhost", 8000, False, ""),
    "http://localhost": ("localhost", 80, False, ""),
    "https://db.example.com": ("db.example.com", 443, True, ""),
    "https://db.example.com:8443/our%20db/": ("db.example.com", 8443, True, "/our%20db"),
}


@pytest.mark.parametrize("text", PARSED)
def test_addresses(text):
    found = parse_address(text)
    assert (found.host, found.port, found.tls, found.path) == PARSED[text]


def test_one_address_in_any_place(server):
    for arguments in (
        {"host": f"http://{server.address}"},
        {"host": server.address},
        {"host": "127.0.0.1", "port": server.port},
        {"host": "http://127.0.0.1", "port": server.port},
        {"nodes": server.address},
        {"nodes": f"{server.address}, {server.address}"},
        {"nodes": (server.address,)},
    ):
        with DatabaseClient(**arguments, timeout=2) as db:
            assert db.get("nothing", 7) == 7


@pytest.mark.parametrize(
    "arguments, reason",
    [
        ({"nodes": [""]}, "'' is not an address"),
        ({"nodes": [":1"]}, "':1' is not an address"),
        ({"nodes": ["localhost:port"]}, "'localhost:port' is not an address"),
        ({"nodes": ["localhost:0"]}, "is not an address"),
        ({"nodes": ["localhost:65536"]}, "is not an address"),
        ({"nodes": ["redis://localhost:1"]}, "begins with redis://"),
        ({"nodes": ["localhost:1?x"]}, "is not an address"),
        ({"nodes": ["a b:1"]}, "is not an address"),
        ({"nodes": [None]}, "None is not an address"),
        ({"nodes": []}, "nodes is empty"),
        ({"host": ["localhost:1"]}, "nodes="),
        ({"host": "localhost:1", "port": 2}, "another port"),
        ({"port": "8000"}, "port is a number"),
        ({"port": 0}, "port is a number"),
        ({"timeout": "10"}, "timeout"),
        ({"headers": {"Idempotency-Key": "x"}}, "sets the header"),
        ({"headers": {"X-Tenant": "a\r\nHost: b"}}, "X-Tenant"),
        ({"headers": {"X Tenant": "a"}}, "X Tenant"),
        ({"headers": {"X-Tenant": 1}}, "X-Tenant"),
        ({"token": "ключ"}, "Authorization"),
    ],
    ids=repr,
)
def test_what_is_wrong_is_said_at_once(arguments, reason):
    with pytest.raises(InvalidRequest, match=reason):
        DatabaseClient(**arguments)


def headers_of_a_request(server, connect, **arguments):
    with connect(**arguments, timeout=2) as db:
        db.set("k", 1)
    return server.requests[-1][2]


def test_headers_and_credentials_are_sent_with_every_request(server, connect):
    sent = headers_of_a_request(server, connect, host=server.address, token="secret", headers={"X-Tenant": "a", "host": "db"})
    assert (sent["Authorization"], sent["X-Tenant"], sent["Host"]) == ("Bearer secret", "a", "db")
    sent = headers_of_a_request(server, connect, host=f"http://ada:p%40ss@{server.address}")
    assert (sent["Authorization"], sent["Host"]) == ("Basic YWRhOnBAc3M=", server.address)


def test_a_token_may_be_all_that_its_file_holds(server, connect):
    assert headers_of_a_request(server, connect, host=server.address, token="\ufeffsecret\r\n")["Authorization"] == "Bearer secret"


def test_a_path_before_all_requests(connect):
    server = FakeServer(base="/databases/one")
    try:
        with connect(f"http://{server.address}/databases/one/", timeout=2) as db:
            db.bulk_set({"a": 1, "b": 2})
            assert (db.get("a"), list(db.scan())) == (1, [("a", 1), ("b", 2)])
            db.set("/c d+e", 3, embed=True)
            assert db.get("/c d+e") == 3
        assert {path.partition("/v1/")[0] for _, path, _ in server.requests} == {"/databases/one"}
        assert server.requests[-2][1] == "/databases/one/v1/kv?key=%2Fc%20d%2Be&embed=sync", "a proxy might decode the path"
    finally:
        server.stop()


def test_tls_needs_a_certificate_that_is_trusted(connect, certificate):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    server = FakeServer(ssl_context=context)
    try:
        with connect(
            f"https://localhost:{server.port}", ssl_context=ssl.create_default_context(cafile=certificate), timeout=5
        ) as db:
            db.set("k", "x" * 100_000)
            assert db.get("k") == "x" * 100_000
        assert server.connections == 1
    finally:
        server.stop()
