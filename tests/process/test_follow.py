"""`troupe follow` turns the rows of a table or a view into records, and keeps up with what databases do."""

import concurrent.futures
import signal

import pytest
from support.deadline import wait_until

PRODUCTS = """
    CREATE TABLE products (id int PRIMARY KEY, name text, price numeric);
    INSERT INTO products SELECT n, 'lamp ' || n, n FROM generate_series(1, 10) n;
"""
DESK = """
    CREATE TABLE agents (id int PRIMARY KEY, name text);
    CREATE TABLE tickets (id int PRIMARY KEY, agent int);
    CREATE TABLE comments (id int PRIMARY KEY, ticket int, body text);
    ALTER TABLE comments REPLICA IDENTITY FULL;
    CREATE VIEW threads AS
      SELECT t.id, t.agent, a.name, ARRAY(SELECT body FROM comments WHERE ticket = t.id ORDER BY id LIMIT 9) AS comments
      FROM tickets t JOIN agents a ON a.id = t.agent;
    INSERT INTO agents VALUES (1, 'first'), (2, 'second');
    INSERT INTO tickets VALUES (1, 1), (2, 1), (3, 2);
"""


def test_a_row_is_stored_as_to_jsonb_writes_it(followed):
    followed.sql(f"""
        ALTER DATABASE {followed.database} SET TimeZone = 'Asia/Tokyo';
        CREATE TABLE things (id uuid PRIMARY KEY, r numeric, s timestamptz, tags text[], "a ""b" jsonb, nothing int);
        INSERT INTO things VALUES ('00000000-0000-0000-0000-000000000001', 12345678901234567890.10,
                                   '2024-03-01 12:00+01', '{{é,"x y"}}', '{{"n": [1]}}', NULL)""")
    followed.start("things")
    followed.wait_position("things")
    assert followed.cli.ok("get", "things/00000000-0000-0000-0000-000000000001").decode().strip() == (
        '{"r": 12345678901234567890.10, "s": "2024-03-01T11:00:00+00:00", '
        '"id": "00000000-0000-0000-0000-000000000001", "a \\"b": {"n": [1]}, "tags": ["é", "x y"], "nothing": null}')
    assert followed.db.search(collection="things", filter="s>2024-01-01").total == 1


def test_inserts_updates_deletes_changed_keys_and_truncations_are_followed(followed):
    followed.sql(PRODUCTS + """ALTER TABLE products ALTER name SET STORAGE EXTERNAL;
                               UPDATE products SET name = repeat('large ', 2000) WHERE id = 1""")
    follower = followed.start("products")
    followed.assert_equal("products")
    for change in ("INSERT INTO products VALUES (11, 'desk', 80)", "UPDATE products SET price = 0.5 WHERE id = 1",
                   "UPDATE products SET id = 12 WHERE id = 1", "DELETE FROM products WHERE id < 10",
                   "TRUNCATE products; INSERT INTO products VALUES (2, 'chair', 40)", "TRUNCATE products"):
        followed.sql(change)
        followed.assert_equal("products")
    assert follower.terminate() == 0


def test_added_dropped_and_retyped_columns_change_all_records(followed):
    followed.sql(PRODUCTS)
    followed.start("products")
    followed.assert_equal("products")
    for change in ("ADD stock int DEFAULT 3", "DROP name", "ALTER price TYPE numeric USING price * 100"):
        followed.sql(f"ALTER TABLE products {change}; UPDATE products SET stock = 4 WHERE id = 1")
        followed.wait_equal("products")


def test_a_template_arranges_the_key_and_only_chosen_columns_are_stored(followed):
    followed.sql("""CREATE TABLE users (id int, tenant text, name text, secret text, PRIMARY KEY (id, tenant));
                    INSERT INTO users VALUES (1, 'a', 'x', 's'), (1, 'a/b', 'y', 's'), (2, 'a', 'z', 's')""")
    followed.start("users", "--key", "{tenant}/{id}", "--columns", "name", "--collection", "people")
    followed.wait_position("people")
    followed.sql("DELETE FROM users WHERE id = 2; UPDATE users SET name = 'w' WHERE tenant = 'a/b'")
    followed.wait_position("people")
    assert followed.records("people") == {"a/1": {"name": "x"}, "a%2Fb/1": {"name": "w"}}


def test_a_partitioned_table_is_followed_as_partitions_come_and_go(followed):
    followed.sql("""
        CREATE TABLE events (id int PRIMARY KEY, what text) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF events FOR VALUES FROM (0) TO (10);
        CREATE TABLE high PARTITION OF events FOR VALUES FROM (10) TO (20);
        CREATE TABLE later (what text, id int PRIMARY KEY);
        INSERT INTO events VALUES (1, 'a'), (2, 'b'), (11, 'c'), (12, 'd'); INSERT INTO later VALUES ('e', 21)""")
    followed.start("events")
    followed.assert_equal("events")
    followed.sql("UPDATE events SET id = 13 WHERE id = 1")
    followed.assert_equal("events")
    for change in ("ALTER TABLE events ATTACH PARTITION later FOR VALUES FROM (20) TO (30)",
                   "UPDATE later SET what = 'f'", "DROP TABLE low"):
        followed.sql(change)
        followed.wait_equal("events")


@pytest.mark.parametrize("of_agents", ["agents:id=agent", "agents:*"])
def test_a_view_is_updated_by_the_changes_of_each_joined_table(followed, of_agents):
    followed.sql(DESK)
    followed.start("threads", "--key", "{id}", "--join", "tickets:id=id", "--join", "comments:ticket=id",
                   "--join", of_agents)
    followed.assert_equal("threads")
    for change in ("INSERT INTO comments VALUES (1, 1, 'hello')", "UPDATE comments SET ticket = 2",
                   "DELETE FROM comments", "UPDATE agents SET name = 'new' WHERE id = 1",
                   "DELETE FROM agents WHERE id = 1", "INSERT INTO agents VALUES (1, 'back')"):
        followed.sql(change)
        followed.assert_equal("threads")


def test_a_record_leaves_a_view_by_a_change_that_spells_its_key_otherwise(followed):
    followed.sql("""CREATE TABLE a (id numeric PRIMARY KEY); CREATE TABLE b (a numeric PRIMARY KEY);
                    INSERT INTO a VALUES (1), (2); INSERT INTO b VALUES (1.0), (2.0);
                    CREATE VIEW v AS SELECT id FROM a JOIN b ON b.a = a.id""")
    followed.start("v", "--key", "{id}", "--join", "a:id=id", "--join", "b:a=id")
    followed.assert_equal("v")
    followed.sql("DELETE FROM b WHERE a = 1")
    followed.assert_equal("v")


def test_a_table_with_a_generated_column_in_its_replica_identity_can_still_be_updated(followed):
    followed.sql(PRODUCTS + """ALTER TABLE products ADD gross numeric GENERATED ALWAYS AS (price * 2) STORED;
                               ALTER TABLE products REPLICA IDENTITY FULL""")
    followed.start("products")
    followed.wait_position("products")
    followed.sql("UPDATE products SET price = 7")
    followed.assert_equal("products")


def test_a_column_can_be_the_vector_of_the_record(followed):
    has_pgvector = followed.sql("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'")
    followed.sql("CREATE EXTENSION vector" if has_pgvector else "SELECT")
    followed.sql(f"""CREATE TABLE photos (id int PRIMARY KEY, name text, v {"vector(2)" if has_pgvector else "real[]"});
                     INSERT INTO photos VALUES (1, 'a', ARRAY[1, 0]), (2, 'b', ARRAY[0, 1]), (3, 'c', NULL)""")
    followed.start("photos", "--vector", "v")

    def nearest():
        followed.wait_position("photos")
        return [hit.key for hit in followed.db.search(collection="photos", vector=[1, 0.1], mode="semantic").hits]

    assert nearest() == ["photos/1", "photos/2"]
    followed.sql("UPDATE photos SET v = NULL WHERE id = 1; UPDATE photos SET v = ARRAY[1, 1] WHERE id = 3")
    assert nearest() == ["photos/3", "photos/2"]
    assert followed.db.get("photos/3") == {"id": 3, "name": "c"}


def test_a_commit_is_read_only_once_it_is_visible(followed):
    followed.sql(PRODUCTS)
    followed.start("products")
    followed.assert_equal("products")

    def require_standby(name):
        followed.sql("ALTER SYSTEM SET synchronous_standby_names = %s", [name])
        followed.sql("SELECT pg_reload_conf()")

    def commit_waits_for_standby():
        return followed.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'")

    def follower_has_received(position):
        return followed.sql("SELECT 1 FROM pg_stat_replication WHERE write_lsn >= %s", [position])

    with concurrent.futures.ThreadPoolExecutor() as pool:
        require_standby("absent")
        try:
            # The setting takes effect a moment after the reload.
            updates = []
            while not commit_waits_for_standby():
                updates.append(pool.submit(followed.sql, "UPDATE products SET price = price + 1"))
                wait_until(lambda: updates[-1].done() or commit_waits_for_standby(), 30, "the commit waits")
            ((position,),) = followed.sql("SELECT pg_current_wal_flush_lsn()")
            wait_until(lambda: follower_has_received(position), 30, "the stream has the commit")
        finally:
            require_standby("")
        updates[-1].result()
    followed.assert_equal("products")


def test_the_slot_advances_while_only_other_tables_change_and_one_command_removes_it(followed):
    followed.sql(PRODUCTS)
    follower = followed.start("products")
    followed.assert_equal("products")
    followed.sql("CREATE TABLE other AS SELECT generate_series(1, 10000)")
    ((position,),) = followed.sql("SELECT pg_current_wal_lsn()")
    wait_until(lambda: followed.sql("""SELECT 1 FROM pg_replication_slots WHERE database = current_database()
                                       AND confirmed_flush_lsn >= %s""", [position]), 30, "the slot has advanced")
    assert "is in use" in followed.refusal("products", "--remove")
    follower.terminate()
    wait_until(lambda: not followed.sql("SELECT 1 FROM pg_stat_replication"), 30, "the stream has ended")
    assert followed.start("products", "--remove").wait(30) == 0
    assert (followed.own_objects(), len(followed.records("products"))) == ([], 10)


def test_a_second_follower_waits_and_takes_over_from_one_that_hangs(followed):
    followed.sql(PRODUCTS)
    followed.sql(f"ALTER DATABASE {followed.database} SET wal_sender_timeout = '3s'")
    first = followed.start("products")
    followed.assert_equal("products")
    second = followed.start("products")
    followed.wait_said(second, "waiting for the lock")
    first.halt()
    followed.sql("UPDATE products SET price = 0")
    followed.assert_equal("products")
    first.popen.send_signal(signal.SIGCONT)
    followed.wait_said(first, "waiting for the lock")
