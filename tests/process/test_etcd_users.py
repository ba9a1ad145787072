"""etcdctl user, role and auth, and the ranges of roles."""

import json

import pytest
from support.access import ask
from support.cli import INVALID, Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.etcd_clients import Etcdctl, post_json
from support.etcd_server import Etcd
from troupe import DatabaseClient, InvalidRequest

ROOT = "--user root:password1"
ADA = "--user ada:password2"
ALLOW_DISABLE = {"etcd": {"allow_auth_disable": True}}
SCRIPT = f"""
user list
role list
auth disable
auth enable
user add root:password1
user add root:password1
user add ada:password2
user add till --no-password
user get nobody
user delete nobody
user grant-role ada nothing
user grant-role nobody nothing
role add shop
role add shop
role get nothing
role delete nothing
role grant-permission nothing read a
role grant-permission shop readwrite shop/ --prefix
role grant-permission shop readwrite one
role grant-permission shop read one
role grant-permission shop write b d
role grant-permission shop read x --from-key
role get shop
role revoke-permission shop b c
user revoke-role ada shop
user grant-role ada shop
user grant-role ada shop
user get ada
user list
put open v
auth enable
put open v
{ROOT} auth enable
{ROOT} user get root
{ROOT} user delete root
{ROOT} user revoke-role root root
{ROOT} role delete root
{ADA} put shop/1 v
{ADA} put shop0 v
{ADA} put one v
{ADA} get one
{ADA} get one1
{ADA} put b v
{ADA} put czz v
{ADA} put d v
{ADA} get b
{ADA} get y --from-key
{ADA} get w --from-key
{ADA} user get ada
{ADA} user get root
{ADA} role get shop
{ADA} role get nothing
{ADA} user list
{ADA} role list
{ADA} role add mine
{ADA} user add mine:password3
{ADA} user grant-role ada root
{ADA} auth disable
{ROOT} role revoke-permission shop b d
{ADA} put b v
{ROOT} role revoke-permission shop shop/ --prefix
{ROOT} role get shop
{ROOT} role delete shop
{ROOT} user get ada
{ADA} get one
{ROOT} auth disable
put open v
user delete till
put open v
user delete root
user list
"""


def told(address, line, stdin=b""):
    done = Etcdctl(address).run(*line.split(), stdin=stdin)
    return done.stdout.decode(), [one for one in done.stderr.decode().splitlines() if one.startswith("Error")]


def started(folder, **options):
    cluster = Cluster(folder, etcd=True, **options)
    cluster.start().wait_feature_level(15)
    return cluster


def close(ctl):
    ctl("user", "add", "root:password1")
    ctl("auth", "enable")


@pytest.mark.extended
def test_etcdctl_user_role_and_auth_commands_answer_as_with_etcd(tmp_path):
    with started(tmp_path, settings=ALLOW_DISABLE) as cluster, Etcd(tmp_path / "etcd", "--bcrypt-cost=4") as etcd:
        for number, line in enumerate(SCRIPT.strip().splitlines()):
            assert told(cluster.nodes[number % 3].etcd_address, line) == told(etcd.etcd_address, line), line
        wait_until(lambda: "turn access control off" in cluster.nodes[0].process.log(1 << 20), 30, "the audit line")


def test_access_control_stays_on_by_default_and_after_a_restart(tmp_path):
    with started(tmp_path, size=1) as cluster:
        node = cluster.nodes[0]
        close(Etcdctl(node.etcd_address))
        assert "allow_auth_disable" in told(node.etcd_address, f"{ROOT} auth disable")[1][0]
        assert node.terminate() == 0
        node.start()
        node.wait_ready()
        assert post_json(node.etcd_port, "/v3/auth/status", {})[1]["enabled"]
        assert node.request("GET", "/v1/kv/a").status == 401


def test_user_passwd_invalidates_the_old_password_and_creates_no_user(tmp_path):
    with started(tmp_path, size=1) as cluster:
        address = cluster.nodes[0].etcd_address
        change = "user passwd {} --interactive=false"
        assert "user name not found" in told(address, change.format("root"), b"password2\n")[1][0]
        assert "8" in told(address, "user add root:short")[1][0]
        close(Etcdctl(address))
        assert told(address, f"{ROOT} {change.format('root')}", b"password2\n")[1] == []
        assert "authentication failed" in told(address, f"{ROOT} user list")[1][0]
        assert told(address, "--user root:password2 user list") == ("root\n", [])


def test_a_script_for_etcd_cannot_grant_the_role_admin_by_mistake(tmp_path):
    with started(tmp_path, size=1) as cluster:
        ctl = Etcdctl(cluster.nodes[0].etcd_address)
        ctl("user", "add", "ada:password2")
        for line in ("role add admin", "role grant-permission admin read a", "user grant-role ada admin"):
            assert "reserved" in ctl.refusal(*line.split())
        assert ask(cluster.nodes[0], None, "GET /v1/users", status=200)["users"][0]["roles"] == []


def test_a_role_named_root_that_was_created_over_http_is_no_administrator(tmp_path):
    with started(tmp_path, size=1) as cluster:
        node, ctl = cluster.nodes[0], Etcdctl(cluster.nodes[0].etcd_address)
        ask(node, None, "PUT /v1/roles/root", {"read": ["a"]}, 200)
        ctl("user", "add", "root:password1")
        ctl("user", "grant-role", "root", "root")
        assert ask(node, None, "GET /v1/users", status=200)["users"][0]["roles"] == ["root"]
        ctl.refusal("auth", "enable")
        ctl("user", "grant-role", "root", "admin")
        ctl("auth", "enable")


def test_the_ranges_of_a_role_are_the_same_in_all_interfaces(tmp_path):
    with started(tmp_path, size=1) as cluster:
        node, cli = cluster.nodes[0], Cli(peers(cluster))
        ranges = {"read_ranges": [{"start": "a", "end": "n"}, {"start": "x", "end": ""}],
                  "write_ranges": [{"start": "", "end": "c"}]}
        ask(node, None, "PUT /v1/roles/http", ranges, 200)
        cli.ok("role", "put", "--read-range", "a", "n", "--read-range", "x", "", "--write-range", "", "c", "cli")
        with DatabaseClient(nodes=cluster.addresses) as db:
            db.put_role("python", read_ranges=[("a", "n"), (b"x", "")], write_ranges=[("", "c")])
            with pytest.raises(InvalidRequest, match="pairs"):
                db.put_role("python", read_ranges=("an", "xz"))
            with pytest.raises(InvalidRequest, match="no bound"):
                db.put_role("python", read_ranges=[("a", None)])
        roles = ask(node, None, "GET /v1/roles", status=200)["roles"]
        assert roles[1:] == [{"name": name, "read": [], "write": [], "cluster": [], **ranges}
                             for name in ("cli", "http", "python")]
        assert json.loads(cli.ok("role", "list", "--output", "json"))["roles"] == roles
        assert b'read_ranges="a".."n","x"..' in cli("role", "list")[1]
        assert "\t[a, n)" in Etcdctl(node.etcd_address)("role", "get", "http")
        assert "after its start" in cli.refused("role", "put", "r", "--read-range", "n", "a", code=INVALID)
        cli.refused("role", "put", "r", "--read-range", "a", code=INVALID)
        for wrong in ([{"start": "a"}], [{"start": "a", "end": "a"}], ["a"], [{"start": 1, "end": ""}], {}):
            ask(node, None, "PUT /v1/roles/r", {"read_ranges": wrong}, 400)
