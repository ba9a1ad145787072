"""troupe import --etcd, from Debian's etcd."""

import concurrent.futures
import contextlib
import json

import grpc
import pytest
from support.access import start_with_access_control
from support.certificates import certificates
from support.cli import DENIED, INVALID, NO, OK, UNAVAILABLE, Cli, peers
from support.cluster import Cluster
from support.etcd_clients import Etcdctl, GrpcClient, prefix, put
from support.etcd_schema import methods
from support.etcd_server import Etcd
from support.ports import free_port


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("etcd_import"), size=1, etcd=True) as made:
        yield made.start()


@pytest.fixture(scope="module")
def etcd(tmp_path_factory):
    # As with a configuration file, where the JSON gateway is off by default.
    with Etcd(tmp_path_factory.mktemp("etcd"), "--enable-grpc-gateway=false") as made:
        yield made


def emptied(address):
    with GrpcClient(address) as client:
        for lease in client.LeaseLeases().leases:
            client.LeaseRevoke(ID=lease.ID)
        client.DeleteRange(key=b"\0", range_end=b"\0")
        yield client


@pytest.fixture
def source(etcd):
    yield from emptied(etcd.etcd_address)


@pytest.fixture
def target(cluster):
    yield from emptied(cluster.nodes[0].etcd_address)


@pytest.fixture
def cli(cluster, target):
    return Cli(peers(cluster))


def content(client):
    return [(one.key, one.value, one.lease) for one in client.Range(key=b"\0", range_end=b"\0").kvs]


@contextlib.contextmanager
def relay(source, after_each_page):
    """Forwards the calls of an import to etcd. Yields its address."""
    def handler(method):
        _, request, answer = methods()[method]

        def forward(message, context):
            try:
                result = getattr(source, method)(**{field.name: value for field, value in message.ListFields()})
            except grpc.RpcError as error:
                context.abort(error.code(), error.details())
            if method == "Range":
                after_each_page()
            return result

        return {method: grpc.unary_unary_rpc_method_handler(forward, request.FromString, answer.SerializeToString)}

    server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [
        grpc.method_handlers_generic_handler("etcdserverpb.KV", handler("Range")),
        grpc.method_handlers_generic_handler("etcdserverpb.Lease", handler("LeaseTimeToLive"))])
    address = f"127.0.0.1:{free_port()}"
    server.add_insecure_port(address)
    server.start()
    try:
        yield address
    finally:
        server.stop(0)


def test_all_keys_are_copied_with_their_types(cluster, etcd, source, target, cli):
    source.put_all([(b"many/%04d" % number, b"%d" % number) for number in range(3_000)])
    source.put_all([(b"large/%d" % number, bytes([255, number]) * 700_000) for number in range(8)], each=1)
    revision = source.put_all([(b"json", b'{"name": "boots"}'), (b"text", b""), (b"\0", b"\xff"), (b"\xff\xff", b"x")])
    summary = f"source   etcd at revision {revision}; keys get new revisions above it\n3012 items "
    assert cli.ok("import", "--etcd", etcd.url, "--dry-run").decode() == summary + "checked; nothing was written\n"
    assert content(target) == []
    assert cli.ok("import", "--etcd", etcd.url).decode() == summary + "written\n"
    assert content(target) == content(source)
    answers = (cluster.nodes[0].request("GET", "/v1/kv/" + key) for key in ("json", "text", "%00"))
    assert [one.headers.get_content_subtype() for one in answers] == ["json", "plain", "octet-stream"]


def test_import_copies_a_prefix_and_overwrites_keys_only_with_replace(etcd, source, target, cli):
    revision = source.put_all([(b"a", b"1"), (b"a/1", b"2"), (b"a0", b"3")])
    target.Put(key=b"a", value=b"own")
    assert "--replace" in cli.refused("import", "--etcd", etcd.etcd_address, code=NO)
    done = cli.ok("import", "--etcd", etcd.etcd_address, "--prefix", "a/", "--output", "json")
    assert json.loads(done) == {"written": 1, "etcd_revision": revision, "leases": 0}
    assert content(target) == [(b"a", b"own", 0), (b"a/1", b"2", 0)]
    cli.ok("import", "--etcd", etcd.etcd_address, "--replace")
    assert content(target) == content(source)
    assert "no keys with this prefix" in cli("import", "--etcd", etcd.etcd_address, "--prefix", "b")[2]


def test_leases_keep_their_ids_and_locks_their_order(etcd, source, target, cli):
    for lease in (30, 10, 20):
        source.LeaseGrant(ID=lease, TTL=600 + lease)
        source.Txn(success=[put(b"lock/%d" % lease, lease=lease), put(b"held/%d" % lease, lease=lease)])
    for again in ((), ("--replace",)):
        assert b"leases   3, each with its full TTL again" in cli.ok("import", "--etcd", etcd.url, *again)
        assert content(target) == content(source)
    assert [one.lease for one in target.Range(**prefix(b"lock/"), sort_target="CREATE").kvs] == [30, 10, 20]
    assert target.LeaseTimeToLive(ID=20).grantedTTL == 620


def test_with_access_control_the_summary_says_who_owns_the_leases(etcd, source, make_cluster):
    source.Put(key=b"held", lease=source.LeaseGrant(TTL=600).ID)
    closed = Cli(peers(start_with_access_control(make_cluster(size=1))))
    summary = closed.ok("import", "--etcd", etcd.url)
    assert b"the leases belong to the importer" in summary and b"with its own token" in summary


def test_a_lease_whose_id_cannot_be_kept_gets_another(etcd, source, target, cli):
    for lease in (-5, 7):
        source.Put(key=b"%d" % lease, lease=source.LeaseGrant(ID=lease, TTL=9_000_000_000).ID)
    target.LeaseGrant(ID=7, TTL=600)
    code, _, said = cli("import", "--etcd", etcd.url)
    assert code == OK and "2 leases got another id" in said
    assert len({lease for _, _, lease in content(target)} - {0, -5, 7}) == 2


def test_writes_during_the_import_are_not_copied(source, target, cli):
    source.put_all([(b"key/%03d" % number, b"old") for number in range(200)])
    before = content(source)
    source.Put(key=b"leased", lease=source.LeaseGrant(ID=9, TTL=600).ID)

    def change():
        source.Txn(success=[put(b"key/199", b"new"), put(b"later"), {"request_delete_range": {"key": b"key/198"}}])
        if source.LeaseLeases().leases:
            source.LeaseRevoke(ID=9)

    with relay(source, change) as address:
        code, _, said = cli("import", "--etcd", address)
    assert code == OK and "left out 1 key whose lease ended" in said
    assert content(target) == before


def test_a_compaction_in_etcd_stops_the_import_before_its_first_write(source, target, cli):
    source.put_all([(b"key/%03d" % number, b"") for number in range(200)])
    with relay(source, lambda: source.Compact(revision=source.Put(key=b"other").header.revision)) as address:
        assert "a compaction removed the revision" in cli.refused("import", "--etcd", address, code=NO)
    assert content(target) == []


def test_a_key_that_is_too_long_stops_the_import_before_its_first_write(etcd, source, target, cli):
    source.put_all([(b"a", b""), (b"long/" + b"x" * 5_000, b"")])
    said = cli.refused("import", "--etcd", etcd.url, code=INVALID)
    assert 'the key "long/xxx' in said and "5005" in said and "4096" in said
    assert content(target) == []


def test_unreachable_or_invalid_etcd_endpoints_are_reported(cluster, etcd, source, cli):
    nobody, node = f"127.0.0.1:{free_port()}", cluster.nodes[0]
    assert f"etcd at {nobody}: " in cli.refused("import", "--etcd", nobody, code=UNAVAILABLE)
    for wrong in (node.address, f"https://{etcd.etcd_address}"):
        assert "Is this the port for clients" in cli.refused("import", "--etcd", wrong, code=INVALID)
    for wrong in ("127.0.0.1", f"ftp://{nobody}", f"{etcd.url}/v3", f"http://root:secret@{nobody}"):
        said = cli.refused("import", "--etcd", wrong, code=INVALID)
        assert "HOST:PORT" in said and "secret" not in said
    for options in (["file"], ["--from", nobody], ["--etcd-user", "root"], ["--format", "csv"]):
        cli.refused("import", "--etcd", etcd.url, *options, code=INVALID)
    source.Put(key=b"key")
    assert b"1 items written" in cli.ok("import", "--etcd", f"{nobody},{etcd.url}")


def test_import_authenticates_to_etcd_with_certificates_and_passwords(tmp_path, target, cli):
    folder = certificates(tmp_path / "certificates", "server", "client")
    ca, certificate, key = (f"{folder}/{name}.pem" for name in ("ca", "client", "client-key"))
    with Etcd(tmp_path / "etcd", "--cert-file", f"{folder}/server.pem", "--key-file", f"{folder}/server-key.pem",
              "--client-cert-auth", "--trusted-ca-file", ca, "--bcrypt-cost=4") as etcd:
        ctl = Etcdctl(etcd.url, options=["--cacert", ca, "--cert", certificate, "--key", key])
        ctl("txn", stdin=b"\n" + b"".join(b"put key/%d x\n" % number for number in range(40)) + b"\n\n")
        plain = ["import", "--replace", "--etcd", etcd.url]
        tls = [*plain, "--etcd-ca", ca, "--etcd-certificate", certificate, "--etcd-key", key]
        assert "not trusted" in cli.refused(*plain, code=INVALID)
        trusting = Cli([cli.environment["TROUPE_ENDPOINTS"]])
        trusting.environment["SSL_CERT_FILE"] = ca
        assert "need a client certificate" in trusting.refused(*plain, code=INVALID)
        assert "not trusted" in trusting.refused(*plain, "--etcd-ca", certificate, code=INVALID)
        assert "need a client certificate" in cli.refused(*plain, "--etcd-ca", ca, code=INVALID)
        assert "https://" in cli.refused("import", "--etcd", etcd.etcd_address, code=INVALID)
        assert "missing.pem" in cli.refused(*plain, "--etcd-ca", str(tmp_path / "missing.pem"), code=INVALID)
        login = [*tls, "--etcd-user", "root", "--etcd-password-file", "-"]
        assert b"40 items written" in cli.ok(*tls)
        assert b"40 items written" in cli.ok(*login, stdin=b"not needed yet\n")

        for command in ("user add root:secret", "user grant-role root root", "auth enable"):
            ctl(*command.split())
        assert "permission denied" in cli.refused(*tls, code=DENIED)
        assert "invalid user ID or password" in cli.refused(*login, stdin=b"wrong\n", code=DENIED)
        assert b"40 items written" in cli.ok(*login, stdin=b"secret\n")
    assert len(content(target)) == 40


@pytest.mark.parametrize("is_empty", [True, False])
def test_revisions_continue_above_those_of_etcd_in_an_empty_cluster_or_on_request(tmp_path, etcd, source, is_empty):
    for _ in range(50):
        revision = source.put_all([(b"a", b"1"), (b"b", b"2")])
    with Cluster(tmp_path, etcd=True) as cluster:
        cluster.start().wait_feature_level(15)
        command = "import", "--etcd", etcd.url
        if not is_empty:
            cluster.write("own", b"x")
            command += "--replace",
            assert b"above it" not in Cli(peers(cluster)).ok(*command, "--dry-run")
            command += "--continue-revisions",
        Cli(peers(cluster)).ok(*command, "--dry-run")
        assert Etcdctl(cluster.nodes[0].etcd_address).json("get", "a")["header"]["revision"] <= 2
        Cli(peers(cluster)).ok(*command)
        for node in cluster.nodes:
            with GrpcClient(node.etcd_address) as client:
                read = client.Range(key=b"a", range_end=b"c")
                assert [one.create_revision > revision for one in read.kvs] == [True, True]
                assert client.refusal("Range", key=b"a", revision=revision)[1].endswith("has been compacted")
                for known in (revision - 5, revision):
                    with client.watch(key=b"gone", start_revision=known + 1) as stream:
                        assert stream.next().compact_revision > revision


def test_import_buffers_the_keys_in_a_temporary_file_and_removes_it(tmp_path, etcd, source, target, cli):
    source.put_all([(b"key", b"value")])
    cli.environment["TMPDIR"] = str(tmp_path / "missing")
    assert "TMPDIR" in cli.refused("import", "--etcd", etcd.url, code=INVALID)
    assert content(target) == []
    cli.environment["TMPDIR"] = str(tmp_path)
    cli.ok("import", "--etcd", etcd.url)
    assert content(target) == content(source) and not list(tmp_path.iterdir())
