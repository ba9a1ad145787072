"""What `troupe follow` cannot do without harm or loss, it refuses with the statement or option that mends it."""

import re

import pytest
from support.access import manage, new_user, start_with_access_control
from support.cli import INVALID, Cli
from support.followers import Followed
from support.postgres import Postgres

TABLE = "CREATE TABLE t (id int PRIMARY KEY, a int);"
VIEW = TABLE + """CREATE TABLE c (id int PRIMARY KEY, t int);
                  CREATE VIEW v AS SELECT id, (SELECT count(*) FROM c WHERE c.t = t.id) FROM t;"""
BY_KEY = ["v", "--key", "{id}", "--join", "t:id=id"]


@pytest.mark.parametrize("schema, arguments, says", [
    (TABLE, ["absent"], 'has no table or view "absent"'),
    ("CREATE TABLE t (id int)", ["t"], "ALTER TABLE public.t ADD PRIMARY KEY"),
    ("CREATE TABLE t (id int UNIQUE NOT NULL)", ["t", "--key", "{id}"], "ALTER TABLE t REPLICA IDENTITY FULL"),
    ("CREATE TABLE t (id int UNIQUE)", ["t", "--key", "{id}"], 'ALTER TABLE public.t ALTER "id" SET NOT NULL'),
    ("CREATE TABLE t (id int[] PRIMARY KEY)", ["t"], "has the type integer[]"),
    ("CREATE TABLE t (id int UNIQUE NOT NULL) PARTITION BY RANGE (id)", ["t", "--key", "{id}"], "a new partition"),
    ("CREATE TABLE t (id int PRIMARY KEY DEFERRABLE)", ["t"], "has no replica identity"),
    (TABLE + "ALTER TABLE t SET UNLOGGED", ["t"], "ALTER TABLE t SET LOGGED"),
    (TABLE + "ALTER TABLE t ALTER a SET NOT NULL", ["t", "--key", "{a}"], "could have the same key"),
    (TABLE, ["t", "--columns", "id,b"], 'has no column "b"'),
    (TABLE + "CREATE MATERIALIZED VIEW m AS TABLE t", ["m", "--key", "{id}"], "neither a table nor a plain view"),
    (TABLE + "CREATE VIEW v AS SELECT id::text FROM t", ["v", "--key", "{id}", "--join", "t:id=id"], "of one type"),
    (VIEW, BY_KEY, "Add --join public.c:COLUMN=VIEW_COLUMN"),
    (VIEW, [*BY_KEY, "--join", "c:t=id"], "ALTER TABLE c REPLICA IDENTITY FULL"),
    (VIEW, [*BY_KEY, "--join", "c:id=id"], "the view does not use that column"),
    (VIEW + "ALTER TABLE c ADD FOREIGN KEY (t) REFERENCES t", [*BY_KEY, "--join", "c:id=id"], "its foreign key"),
    (TABLE + "CREATE VIEW v AS SELECT t.id, boss.a FROM t JOIN t boss ON boss.id = t.a", BY_KEY, "in 2 places"),
    (TABLE + "CREATE VIEW v AS SELECT id, rank() OVER (ORDER BY a) FROM t", BY_KEY, "a window function or LIMIT"),
    (TABLE + "CREATE VIEW v AS SELECT id FROM t ORDER BY a LIMIT 3", BY_KEY, "a window function or LIMIT"),
    (TABLE + "CREATE VIEW v AS SELECT id FROM t WHERE to_timestamp(a) < now()", BY_KEY, "time passes"),
    (TABLE + "CREATE VIEW v AS SELECT id, current_date - a AS day FROM t", BY_KEY, "time passes"),
    (TABLE + """CREATE FUNCTION f(int) RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM t';
                CREATE VIEW v AS SELECT id, f(a) FROM t""", BY_KEY, "ALTER FUNCTION f(integer) IMMUTABLE"),
])
def test_a_source_that_cannot_be_followed_is_refused_before_anything_is_created(followed, schema, arguments, says):
    followed.sql(schema)
    assert says in followed.refusal(*arguments)
    assert (followed.own_objects(), followed.db.count(), followed.db.collections()) == ([], 0, [])


def test_each_missing_privilege_is_mended_by_the_statement_that_its_refusal_names(followed):
    followed.sql(TABLE + """INSERT INTO t VALUES (1, 1); ALTER TABLE t ENABLE ROW LEVEL SECURITY;
                            CREATE ROLE app LOGIN PASSWORD 'sesame'""")
    as_app = {"user": "app", "environment": {"PGPASSWORD": "sesame"}}
    mended = []
    for _ in range(5):
        said = followed.refusal("t", **as_app)
        mended.append(re.search(r"[Rr]un: (.*?)(; on Amazon.*|; or, as .*)?$", said.strip())[1])
        followed.sql(mended[-1])
    assert {one.split(" troupe_")[0] for one in mended} == {
        'ALTER ROLE "app" BYPASSRLS', 'GRANT SELECT ON public.t TO "app"', 'ALTER ROLE "app" REPLICATION',
        f'GRANT CREATE ON DATABASE "{followed.database}" TO "app"', "DROP PUBLICATION IF EXISTS"}
    followed.start("t", **as_app)
    followed.assert_equal("t")


def test_the_permissions_that_a_refusal_names_are_enough_under_access_control(postgres, make_cluster):
    cluster = start_with_access_control(make_cluster(size=1))
    manage(cluster, "PUT /v1/collections/t", {"prefix": "t/"})
    with Followed(postgres, cluster) as followed:
        followed.sql(TABLE + "INSERT INTO t VALUES (1, 1)")

        def as_user_of(*prefixes):
            return {"environment": {"TROUPE_TOKEN": new_user(cluster, read=prefixes, write=prefixes)["token"]}}

        named = re.findall(r'"([^"]+)"', followed.refusal("t", **as_user_of("t/")).split("its prefix")[1])
        followed.start("t", **as_user_of("t/", *named))
        followed.assert_equal("t")


def test_a_wrong_wal_level_is_named_with_its_statement(make_cluster):
    with Postgres(wal_level="replica") as postgres, Followed(postgres, make_cluster(size=1).start()) as followed:
        assert "ALTER SYSTEM SET wal_level = logical" in followed.refusal("t")


@pytest.mark.parametrize("address", [
    "postgresql://app:se%same@127.0.0.1:1/shop", "postgresql://app:a@same@127.0.0.1:1/shop",
    "postgresql://app:same/a@127.0.0.1:1/shop", "postgresql://127.0.0.1:1/shop&password=same",
    "host=/absent,password=same", "host=/absent password=same", "shop postgresql://app:same@127.0.0.1:1/shop"])
def test_a_malformed_address_does_not_show_its_password(address):
    assert "same" not in Cli(["127.0.0.1:1"]).refused("follow", *address.split(), "--table", "t", code=INVALID)


def test_a_row_that_cannot_be_stored_stops_the_follower_until_it_is_mended(followed):
    followed.sql("CREATE TABLE t (id text PRIMARY KEY, a text)")
    follower = followed.start("t")
    followed.assert_equal("t")
    followed.sql("INSERT INTO t VALUES ('a', 'small'), ('huge', repeat('x', 20000000))")
    assert follower.wait(60) == INVALID
    assert re.search(r'"t/huge".*(large|limit|at most)', follower.log()), follower.log()
    followed.sql("UPDATE t SET a = 'small'")
    followed.start("t")
    followed.assert_equal("t")


def test_a_view_with_two_rows_for_one_key_stops_the_follower(followed):
    followed.sql(TABLE + """ALTER TABLE t REPLICA IDENTITY FULL; CREATE VIEW v AS TABLE t;
                            INSERT INTO t VALUES (1, 7), (2, 7)""")
    assert 'several rows of public.v have the key "7"' in followed.refusal("v", "--key", "{a}", "--join", "t:a=a")


def test_records_that_no_follower_has_written_are_not_replaced(followed):
    followed.sql(TABLE + "INSERT INTO t VALUES (1, 1)")
    followed.db.set("t/1", "mine")
    assert "were not written by a follower" in followed.refusal("t")
    assert (followed.own_objects(), followed.records("t")) == ([], {"1": "mine"})


def test_a_table_of_the_same_name_on_another_server_does_not_replace_the_records(followed):
    followed.sql(TABLE + "INSERT INTO t VALUES (1, 1)")
    follower = followed.start("t")
    followed.assert_equal("t")
    follower.terminate()
    with Postgres() as staging:
        staging.sql(f"CREATE DATABASE {followed.database}")
        followed.postgres = staging
        followed.sql(TABLE + "INSERT INTO t VALUES (1, 2)")
        assert "on another server" in followed.refusal("t")
    assert followed.records("t") == {"1": {"id": 1, "a": 1}}
