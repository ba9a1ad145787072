"""etcd's protocol and troupe's own share one key space. Large ranges, limits, and the guards of the HTTP port."""

import base64
import concurrent.futures
import json
from urllib.parse import quote

import pytest
from support.cli import Cli, peers
from support.cluster import Cluster
from support.etcd_clients import Etcdctl, GrpcClient, post_json, prefix, put

JSON, TEXT, BYTES = "application/json", "text/plain", "application/octet-stream"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcd_keys"), size=1, etcd=True) as made:
        yield made.start()


@pytest.fixture
def node(cluster):
    return cluster.nodes[0]


@pytest.fixture
def client(node):
    with GrpcClient(node.etcd_address) as made:
        yield made


def pairs(kvs):
    return [(one.key, one.value) for one in kvs]


def test_what_etcdctl_puts_is_found_by_a_search(cluster, node):
    ctl = Etcdctl(node.etcd_address)
    ctl("put", "shop/boots", '{"name": "walking boots", "price": 90}')
    ctl("put", "shop/note", "the boots are sold out")
    hits = node.request("GET", "/v1/search?q=boots&filter=" + quote("price < 100")).json()["hits"]
    assert [(hit["key"], hit["value"]["price"]) for hit in hits] == [("shop/boots", 90)]
    assert b"shop/note" in Cli(peers(cluster)).ok("search", "sold")


@pytest.mark.parametrize("value, media_type", [
    (b' {"b": 1.50, "a":"\\u00e9", "b": 1e400}\n', JSON), (b"{}", JSON),
    ("grüße\r\n".encode(), TEXT), (b"", TEXT), (b"[1]", TEXT), (b"12", TEXT), (b'{"a":', TEXT), (b"{}{}", TEXT),
    (b"\xef\xbb\xbf{}", TEXT), pytest.param(b'{"a":' * 5_000 + b"1" + b"}" * 5_000, TEXT, id="deep"),
    (b"k8s\0\n\xff", BYTES), (b'{"a":"\xff"}', BYTES), (b"\xed\xa0\x80", BYTES),
])
def test_values_get_their_type_and_come_back_byte_for_byte(node, client, value, media_type):
    revision = client.Put(key=b"typed", value=value).header.revision
    answer = node.request("GET", "/v1/kv/typed")
    assert (answer.body, answer.headers.get_content_type()) == (value, media_type)
    assert answer.headers["ETag"] == f'"{revision - 1}"'
    assert client.Range(key=b"typed").kvs[0].value == value
    assert client.Txn(compare=[{"key": b"typed", "target": "VALUE", "value": value}]).succeeded
    client.Put(key=b"typed", ignore_value=True)
    again = node.request("GET", "/v1/kv/typed")
    assert (again.body, again.headers.get_content_type()) == (value, media_type)


def test_keys_that_are_not_utf8_are_the_same_over_grpc_and_http(node, client):
    client.Put(key=b"raw/\xff\0", value=b"from etcd")
    assert node.request("GET", "/v1/kv/raw%2F%FF%00").body == b"from etcd"
    assert node.request("PUT", "/v1/kv/raw%2F%FE", b"from HTTP").status == 201
    assert pairs(client.Range(**prefix(b"raw/")).kvs) == [(b"raw/\xfe", b"from HTTP"), (b"raw/\xff\0", b"from etcd")]


def test_a_key_with_a_ttl_has_no_lease_and_expires(node, client):
    with client.watch(key=b"ttl", prev_kv=True) as stream:
        assert node.request("PUT", "/v1/kv/ttl?ttl=200ms", b"soon gone").status == 201
        written, expired = stream.events(2)
    assert (written.kv.lease, expired.type, expired.prev_kv) == (0, expired.DELETE, written.kv)
    assert node.request("PUT", "/v1/kv/ttl?ttl=1h", b"later").status == 201
    assert client.Txn(compare=[{"key": b"ttl", "target": "LEASE", "lease": 0}]).succeeded


def test_leases_are_shared_between_etcd_clients_and_the_command_line(cluster, node, client):
    cli = Cli(peers(cluster))
    lease = client.LeaseGrant(TTL=600).ID
    cli.ok("put", "shared", "x", "--lease", str(lease))
    assert client.Range(key=b"shared").kvs[0].lease == lease
    cli.ok("lease", "revoke", str(lease))
    assert client.Range(key=b"shared").count == 0
    # A TTL of 0 would tell the client that the lease is gone.
    with client.stream("LeaseKeepAlive") as renewals:
        assert renewals.send(ID=int(cli.ok("lease", "grant", "60500ms"))).next().TTL in (60, 61)


@pytest.mark.parametrize("count, size", [(2_500, 10), (12, 800_000)], ids=["many", "large"])
def test_a_range_larger_than_a_page_is_returned_completely(node, client, count, size):
    """A page has 1,000 keys or 4 MiB."""
    start = b"page%d/" % count
    span = prefix(start)
    written = [(start + b"%04d" % number, b"%04d" % -number * (size // 5)) for number in range(count)]
    lease = client.LeaseGrant(TTL=600).ID
    each = max(1, min(100, 1_000_000 // size))
    for at in range(0, count, each):
        revision = client.Txn(success=[put(*one, lease=lease) for one in written[at:at + each]]).header.revision
    by_value = sorted(written, key=lambda one: one[1])
    for fields, wanted in (({}, written), ({"limit": count - 1}, written[:-1]), ({"limit": count}, written),
                           ({"sort_order": "DESCEND"}, written[::-1]), ({"sort_target": "VALUE"}, by_value),
                           ({"sort_target": "VALUE", "sort_order": "DESCEND", "limit": 1}, by_value[-1:]),
                           ({"min_mod_revision": revision}, written[-each:])):
        in_txn = client.Txn(success=[{"request_range": {**span, **fields}}, put(b"other")]).responses[0].response_range
        for answer in (client.Range(**span, **fields), in_txn):
            more = fields.get("limit", count) < count
            assert (answer.count, answer.more, pairs(answer.kvs) == wanted) == (count, more, True), fields
    as_json = {name: base64.b64encode(key).decode() for name, key in span.items()}
    assert len(post_json(node.http_port, "/v3/kv/range", as_json)[1]["kvs"]) == count
    assert sorted(client.LeaseTimeToLive(ID=lease, keys=True).keys) == [key for key, _ in written]
    with client.watch(**span, prev_kv=True) as stream:
        assert pairs(client.DeleteRange(**span, prev_kv=True).prev_kvs) == written
        assert pairs(event.prev_kv for event in stream.next().events) == written
    assert pairs(client.Range(**span, revision=revision).kvs) == written


def test_the_pages_of_a_range_are_of_one_revision(client):
    client.put_all([(b"moving/%04d" % number, b"0") for number in range(3_000)])

    def write():
        for number in range(200):
            client.Txn(success=[put(key, b"%d" % number) for key in (b"moving/0000", b"moving/2999")])

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writing = pool.submit(write)
        while not writing.done():
            answer = client.Range(**prefix(b"moving/"))
            assert (answer.kvs[0].value, len(answer.kvs)) == (answer.kvs[-1].value, 3_000)
        writing.result()


def test_a_result_above_16_mib_is_refused_except_for_a_plain_range(client):
    """A transaction may return 16 MiB. A range outside of a transaction has no such limit."""
    written = [(b"huge/%02d" % number, bytes(1_000_000)) for number in range(20)]
    revision = client.put_all(written, each=1)
    span = prefix(b"huge/")
    assert pairs(client.Range(**span).kvs) == written
    assert client.refusal("Txn", success=[put(b"unwritten"), {"request_range": span}])[0] == "RESOURCE_EXHAUSTED"
    gets = [{"request_range": {"key": key}} for key, _ in written]
    assert client.refusal("Txn", success=[put(b"unwritten"), *gets])[0] == "RESOURCE_EXHAUSTED"
    assert client.refusal("DeleteRange", **span, prev_kv=True)[0] == "RESOURCE_EXHAUSTED"
    assert client.Range(key=b"unwritten").header.revision == revision
    assert client.DeleteRange(**span).deleted == 20


def test_a_transaction_may_delete_as_many_ranges_as_in_etcd(client):
    client.put_all([(b"ranges/%03d/key" % number, b"") for number in range(128)])
    answer = client.Txn(success=[{"request_delete_range": prefix(b"ranges/%03d/" % number)} for number in range(128)])
    assert [one.response_delete_range.deleted for one in answer.responses] == [1] * 128


def test_a_key_that_is_deleted_and_put_at_one_revision_has_one_event(client):
    """etcd accepts this only for a range without an end."""
    client.put_all([(b"~/kept", b"old"), (b"~/lost", b"old")])
    with client.watch(**prefix(b"~/")) as stream:
        client.Txn(success=[{"request_delete_range": {"key": b"~/", "range_end": b"\0"}}, put(b"~/kept", b"new")])
        assert sorted(pairs(event.kv for event in stream.next().events)) == [(b"~/kept", b"new"), (b"~/lost", b"")]


def test_the_longest_keys_can_be_paged_and_watched(client):
    """A client continues after a key by adding a byte to it."""
    keys = [(b"longest/%04d" % number).ljust(4_096, b"x") for number in range(1_100)]
    with client.watch(key=keys[0]) as stream:
        revision = client.put_all([(key, b"") for key in keys])
        stream.events(1)
    span, after = prefix(b"longest/"), {"key": keys[0] + b"\0", "range_end": keys[2] + b"\0"}
    assert [one.key for one in client.Range(**span).kvs] == keys
    assert client.Range(**after).count == 2
    assert client.Range(key=keys[0], revision=revision).count == 1


def test_the_successor_of_a_longest_key_is_a_valid_range_bound(client):
    keys = [(b"bound/%d" % number).ljust(4_096, b"x") for number in range(3)]
    client.put_all([(key, b"") for key in keys])
    second = {"key": keys[0] + b"\0", "range_end": keys[1] + b"\0"}
    exists = {**second, "target": "VERSION", "result": "EQUAL", "version": 1}
    read = client.Txn(compare=[exists], success=[{"request_range": second}])
    assert [one.key for one in read.responses[0].response_range.kvs] == [keys[1]]
    assert client.Range(**second, sort_target="MOD").count == 1
    assert client.refusal("Txn", success=[{"request_range": second}, put(keys[0] + b"x")])[0] == "INVALID_ARGUMENT"
    assert client.DeleteRange(**second).deleted == 1
    assert client.Txn(success=[{"request_delete_range": {"key": keys[0], "range_end": keys[0] + b"\0"}}]).succeeded
    assert [one.key for one in client.Range(**prefix(b"bound/")).kvs] == [keys[2]]


def test_requests_beyond_the_limits_change_nothing(client):
    revision = client.Put(key=b"k" * 4_096, value=bytes(1_500_000)).header.revision
    code, message = client.refusal("Put", key=b"k" * 4_097)
    assert code == "INVALID_ARGUMENT" and ("4096" in message or "too large" in message)
    assert client.refusal("Put", key=b"k", value=bytes(20_000_000))[0] == "RESOURCE_EXHAUSTED"
    nested = {"success": [put(b"deep")]}
    for _ in range(40):
        nested = {"success": [{"request_txn": nested}]}
    assert client.refusal("Txn", **nested)[0] == "INVALID_ARGUMENT"
    for fields in ({"sort_order": 9}, {"sort_target": 9}):
        assert client.refusal("Range", key=b"k", **fields) == ("INVALID_ARGUMENT", "etcdserver: invalid sort option")
    assert client.Range(key=b"k").header.revision == revision


def test_cross_site_requests_to_the_json_gateway_are_refused(node, client):
    request = {"key": base64.b64encode(b"foreign").decode()}
    for path in ("/v3/kv/put", "/v3beta/kv/put", "/v3/kv/range", "/v3/watch"):
        for page in ({"Origin": "http://other.example"}, {"Origin": "null"}, {"Sec-Fetch-Site": "cross-site"}):
            assert post_json(node.http_port, path, request, headers={**page, "Content-Type": TEXT})[0] == 403
        assert post_json(node.http_port, path, request, headers={"Host": "other.example"})[0] == 421
    assert client.Range(key=b"foreign").count == 0
    for content_type in (TEXT, "application/x-www-form-urlencoded", "application/grpc"):
        answer = node.request("POST", "/v3/kv/put", json.dumps(request), {"Content-Type": content_type})
        assert answer.status == 200 and "Access-Control-Allow-Origin" not in answer.headers
    assert client.Range(key=b"foreign").kvs[0].version == 3
