"""Access control and TLS on the port for etcd's clients, with etcdctl."""

import concurrent.futures
import shutil
import signal
import ssl

import pytest
from support.access import ask, manage, start_with_access_control
from support.certificates import certificates, https, tls
from support.cluster import Cluster, http_request
from support.deadline import wait_until
from support.etcd_clients import Etcdctl, GrpcClient, prefix

PASSWORD = "correct horse"
DENIED = "etcdserver: permission denied"


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    folder = tmp_path_factory.mktemp("certificates")
    certificates(folder / "nodes", "n1", "n2", "n3")
    certificates(folder / "clients", "shop", "root", "nobody", "leaving")
    return folder


def settings_of(files, users=True, ca="clients"):
    port = {**https(files / "nodes"), "client_ca": f"{files}/{ca}/ca.pem"}
    return {"etcd": {"certificate_users": users}, "etcd.tls": port}


def add_users(cluster):
    cluster.wait_feature_level(11)
    manage(cluster, "PUT /v1/roles/shop", {"read": ["shop/"], "write": ["shop/"]})
    manage(cluster, "PUT /v1/roles/all", {"read": [""], "write": [""]})
    manage(cluster, "PUT /v1/roles/reader", {"read": ["shop/"]})
    for name, role in (("shop", "shop"), ("root", "all"), ("reader", "reader"), ("leaving", "shop")):
        manage(cluster, f"PUT /v1/users/{name}", {"roles": [role], "password": PASSWORD})
    return cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, files):
    with Cluster(tmp_path_factory.mktemp("users"), settings=settings_of(files), etcd=True) as made:
        yield add_users(start_with_access_control(made))


@pytest.fixture(scope="module")
def plain(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("plain"), size=1, etcd=True) as made:
        yield add_users(start_with_access_control(made))


def ctl(node, files, name, *options):
    shown = ["--cert", f"{files}/clients/{name}.pem", "--key", f"{files}/clients/{name}-key.pem"] if name else []
    return Etcdctl(f"https://{node.etcd_address}", options=["--cacert", f"{files}/nodes/ca.pem", *shown, *options])


def logged_in(cluster, name):
    with GrpcClient(cluster.nodes[0].etcd_address) as client:
        return GrpcClient(client.address, [("token", client.Authenticate(name=name, password=PASSWORD).token)])


def test_a_certificate_names_the_user(cluster, files):
    shop = ctl(cluster.follower(), files, "shop")
    assert shop("put", "shop/1", "v") == ["OK"]
    assert shop("get", "shop/", "--prefix") == ["shop/1", "v"]
    assert DENIED in shop.refusal("put", "other", "v")
    assert DENIED in shop.refusal("get", "", "--prefix")
    nobody = ctl(cluster.follower(), files, "nobody")
    assert 'names "nobody", and there is no such user' in nobody.refusal("get", "shop/1")


def test_a_password_login_takes_precedence_over_the_certificate(cluster, files):
    assert ctl(cluster.follower(), files, "shop", "--user", f"root:{PASSWORD}")("put", "other", "v") == ["OK"]
    assert DENIED in ctl(cluster.follower(), files, "root", "--user", f"shop:{PASSWORD}").refusal("put", "other", "v")


def test_a_lease_belongs_to_the_user_of_the_certificate(cluster, files):
    shop, other = (ctl(cluster.follower(), files, name) for name in ("shop", "root"))
    own, foreign = (who("lease", "grant", "100")[0].split()[1] for who in (shop, other))
    assert "keepalived" in shop("lease", "keep-alive", "--once", own)[0]
    assert DENIED in shop.refusal("lease", "revoke", foreign)
    by_password = ctl(cluster.follower(), files, "nobody", "--user", f"shop:{PASSWORD}")
    assert "revoked" in by_password("lease", "revoke", own)[0]


def test_access_to_a_lease_follows_its_keys_and_a_refusal_is_no_expiry(cluster, files):
    shop, other = (ctl(cluster.follower(), files, name) for name in ("shop", "root"))
    lease = other("lease", "grant", "100")[0].split()[1]

    def left():
        return shop.json("lease", "timetolive", lease)["ttl"]

    assert left() > 0
    assert DENIED in shop.refusal("put", "--lease", lease, "shop/leased", "v")
    for key in "shop/leased", "leased":
        other("put", "--lease", lease, key, "v")
    assert DENIED in shop.refusal("lease", "timetolive", "--keys", lease)
    before = wait_until(lambda: (now := left()) < 96 and now, 30, "some of its time has passed")
    assert DENIED in shop.refusal("lease", "keep-alive", "--once", lease)
    assert left() <= before
    other("del", "leased")
    assert "keepalived" in shop("lease", "keep-alive", "--once", lease)[0]
    assert left() > before
    assert "revoked" in shop("lease", "revoke", lease)[0]


def test_root_needs_only_a_certificate_and_names_may_have_colons(tmp_path, files):
    with Cluster(tmp_path, size=1, settings=settings_of(files), etcd=True) as cluster:
        node = cluster.start().nodes[0]
        root = ctl(node, files, "root")
        lease = root("lease", "grant", "100")[0].split()[1]
        for line in ("user add root --no-password", "auth enable", "role add system:masters",
                     "role grant-permission system:masters readwrite k",
                     "user add system:master --new-user-password=12345678",
                     "user grant-role system:master system:masters", f"snapshot save {tmp_path}/saved"):
            root(*line.split())
        node.kill()
        node.start().wait_ready()
        assert "invalid auth management" in root.refusal("user", "delete", "root")
        master = ctl(node, files, "nobody", "--user=system:master", "--password=12345678")
        assert master("put", "--lease", lease, "k", "v") == ["OK"]
        assert "keepalived" in master("lease", "keep-alive", "--once", lease)[0]


def test_a_watch_ends_when_its_user_is_deleted(cluster, files):
    shop = ctl(cluster.leader(), files, "shop")
    revision = shop.json("put", "shop/watched", "before")["header"]["revision"]
    with ctl(cluster.follower(), files, "leaving").start("watch", "--rev", str(revision), "shop/watched") as printed:
        printed.wait(lambda: "before" in printed.messages, "the first event")
        manage(cluster, "DELETE /v1/users/leaving")
        shop("put", "shop/watched", "after")
        printed.wait_ended()
    assert "after" not in printed.messages


def test_members_are_listed_with_their_tls_addresses(cluster, files):
    listed = ctl(cluster.follower(), files, "shop").json("member", "list")["members"]
    assert {m["name"]: m["clientURLs"] for m in listed} == {n.id: [f"https://{n.etcd_address}"] for n in cluster.nodes}


def test_the_port_needs_tls_and_a_certificate(cluster, files):
    node = cluster.nodes[0]
    assert b"write https://" in http_request(node.etcd_port, "GET", "/version").body
    with pytest.raises(ssl.SSLError, match="CERTIFICATE_REQUIRED"):
        http_request(node.etcd_port, "GET", "/version", tls=ssl.create_default_context(cafile=files / "nodes/ca.pem"))
    assert node.metrics()["troupe_grpc_tls_handshakes_failed_total"] == 2


def test_a_certificate_identifies_no_user_unless_that_is_configured(tmp_path, files):
    with Cluster(tmp_path, size=1, settings=settings_of(files, users=False), etcd=True) as cluster:
        add_users(start_with_access_control(cluster))
        assert "user name is empty" in ctl(cluster.nodes[0], files, "shop").refusal("get", "shop/1")


def test_an_open_cluster_takes_any_name_and_password_and_renews_its_certificate(tmp_path, files):
    own = shutil.copytree(files, tmp_path / "files")
    with Cluster(tmp_path, size=1, settings=settings_of(own), etcd=True) as cluster:
        node = cluster.start().nodes[0]
        assert ctl(node, own, "nobody", "--user", "any:thing")("put", "a", "v") == ["OK"]
        expiry = "troupe_etcd_tls_certificate_expiry_timestamp_seconds"
        before = node.metrics()[expiry]
        shutil.rmtree(own / "nodes")
        certificates(own / "nodes", "--days", "30", "n1")
        node.process.popen.send_signal(signal.SIGHUP)
        wait_until(lambda: node.metrics()[expiry] < before, 20, "the new one")
        assert ctl(node, own, "nobody")("get", "a") == ["a", "v"]


def test_a_node_does_not_start_if_clients_and_peers_share_a_ca(tmp_path, files):
    settings = {"tls": tls(files / "nodes"), **settings_of(files, ca="nodes")}
    with Cluster(tmp_path, size=1, settings=settings, etcd=True) as cluster:
        node = cluster.nodes[0].start()
        assert node.process.wait(20) == 2
        assert "an authority of their own" in node.process.log()


def test_calls_without_a_valid_token_are_refused_in_the_words_of_etcd(plain):
    address = plain.nodes[0].etcd_address
    with GrpcClient(address) as nobody, GrpcClient(address, [("token", "made.up")]) as stranger:
        for method, fields in (("Range", {"key": b"shop/1"}), ("Status", {}), ("MemberList", {})):
            assert nobody.refusal(method, **fields)[1] == "etcdserver: user name is empty"
            assert stranger.refusal(method, **fields) == ("UNAUTHENTICATED", "etcdserver: invalid auth token")
        for name in ("shop", "unknown", "not a name", ""):
            assert nobody.refusal("Authenticate", name=name, password="wrong") == (
                "INVALID_ARGUMENT", "etcdserver: authentication failed, invalid user ID or password")


def test_any_user_sees_members_and_status_but_compaction_needs_permission(plain):
    with logged_in(plain, "reader") as reader, logged_in(plain, "shop") as shop, logged_in(plain, "root") as root:
        assert reader.Status().version and len(reader.MemberList().members) == 1
        revision = shop.Put(key=b"shop/1").header.revision
        for client in (reader, shop):
            assert client.refusal("Compact", revision=revision) == ("PERMISSION_DENIED", DENIED)
        root.Compact(revision=revision)


def test_a_lock_waiter_whose_token_became_invalid_leaves_no_key(plain):
    manage(plain, "PUT /v1/users/waiter", {"roles": ["shop"], "password": PASSWORD})
    with logged_in(plain, "root") as root, logged_in(plain, "waiter") as waiter:
        def queued():
            return root.Range(**prefix(b"shop/lock/")).count

        held = root.Lock(name=b"shop/lock", lease=root.LeaseGrant(TTL=600).ID).key
        waiting = waiter.start("Lock", name=b"shop/lock", lease=waiter.LeaseGrant(TTL=600).ID)
        wait_until(lambda: queued() == 2, 30, "the waiter's key")
        manage(plain, "PUT /v1/users/waiter", {"password": PASSWORD + "2"})
        root.Unlock(key=held)
        assert waiting.exception(30).details() == "etcdserver: invalid auth token"
        wait_until(lambda: queued() == 0, 10, "its removal")


def test_without_a_quorum_a_node_checks_permissions_from_its_local_state(tmp_path):
    with Cluster(tmp_path, etcd=True) as cluster:
        add_users(start_with_access_control(cluster))
        with logged_in(cluster, "shop") as shop, shop.watch(key=b"shop/1") as stream:
            for node in cluster.nodes[1:]:
                node.kill()
            wait_until(lambda: shop.Status().leader == 0, 30, "no leader")
            assert len(shop.MemberList().members) == 3
            assert shop.refusal("Range", key=b"other", serializable=True) == ("PERMISSION_DENIED", DENIED)
            assert shop.refusal("Range", key=b"other")[0] == "UNAVAILABLE"
            assert DENIED in stream.send(create_request={"key": b"other"}).next().cancel_reason
            assert not stream.send(create_request={"key": b"shop/2"}).next().canceled


def test_the_size_of_the_data_is_exact_only_for_a_monitor(plain):
    with logged_in(plain, "shop") as shop, GrpcClient(shop.address, [("token", plain.token)]) as administrator:
        before = shop.Status().dbSize, administrator.Status().dbSize
        administrator.Put(key=b"secret", value=bytes(1234))
        assert shop.Status().dbSize == shop.Status().dbSizeInUse == before[0] == 64 << 20
        assert administrator.Status().dbSize >= before[1] + 1234


@pytest.mark.quiet
def test_concurrent_correct_logins_are_not_rate_limited(plain):
    with GrpcClient(plain.nodes[0].etcd_address) as client, concurrent.futures.ThreadPoolExecutor(100) as threads:
        tokens = set(threads.map(lambda _: client.Authenticate(name="root", password=PASSWORD).token, range(100)))
    assert len(tokens) == 100
    assert ask(plain.nodes[0], tokens.pop(), "GET /v1/whoami").status == 200


@pytest.mark.quiet
def test_concurrent_wrong_passwords_are_rate_limited(plain):
    with GrpcClient(plain.nodes[0].etcd_address) as client, concurrent.futures.ThreadPoolExecutor(20) as threads:
        refusals = threads.map(lambda n: client.refusal("Authenticate", name="leaving", password=str(n)), range(20))
        codes = [code for code, _ in refusals]
    assert set(codes) == {"INVALID_ARGUMENT", "RESOURCE_EXHAUSTED"}
    assert 10 <= codes.count("INVALID_ARGUMENT") <= 11


def test_a_login_succeeds_when_the_user_has_reached_the_token_limit(plain):
    manage(plain, "PUT /v1/users/full", {"roles": ["shop"], "password": PASSWORD})
    with concurrent.futures.ThreadPoolExecutor(16) as threads:
        made = list(threads.map(lambda _: manage(plain, "POST /v1/tokens", {"user": "full"}, 201), range(1_000)))
    assert ask(plain.nodes[0], plain.token, "POST /v1/tokens", {"user": "full"}).status != 201
    assert Etcdctl(plain.nodes[0].etcd_address, options=["--user", f"full:{PASSWORD}"])("put", "shop/2", "v") == ["OK"]
    assert ask(plain.nodes[0], made[0]["token"], "GET /v1/whoami").status == 200
