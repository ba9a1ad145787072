"""`troupe follow` compares and repairs whenever its stream may lack changes."""

import shutil

import pytest
from long.postgres.scenario import Scenario
from support.deadline import wait_until
from support.followers import Followed
from support.postgres import Postgres


def copy_and_stop(followed):
    follower = followed.start("products")
    followed.assert_equal("products")
    follower.terminate()
    wait_until(lambda: not followed.sql("SELECT 1 FROM pg_stat_replication"), 30, "the stream has ended")


@pytest.fixture
def copied(followed):
    """A table of ten rows that was copied by a follower, which has stopped."""
    followed.sql("""CREATE TABLE products (id int PRIMARY KEY, price int);
                    INSERT INTO products SELECT n, n FROM generate_series(1, 10) n""")
    copy_and_stop(followed)
    return followed


def lose_slot(followed):
    followed.sql("""SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
                    WHERE database = current_database()""")


def test_a_restarted_follower_goes_on_from_its_position_without_comparing(copied):
    copied.sql("DELETE FROM products WHERE id > 1")
    follower = copied.start("products")
    copied.assert_equal("products")
    assert "read all rows" not in follower.log()


def test_after_a_lost_slot_only_the_differences_are_written(copied):
    lose_slot(copied)
    copied.sql("UPDATE products SET id = 11 WHERE id = 1; UPDATE products SET price = 0 WHERE id = 2")
    follower = copied.start("products")
    copied.assert_equal("products")
    assert "1 record created, 1 updated, 1 deleted, 8 unchanged" in follower.log()


def test_a_repair_that_would_delete_most_records_needs_max_deletes(copied):
    lose_slot(copied)
    copied.sql("DELETE FROM products WHERE id > 4; UPDATE products SET price = 0")
    before = copied.records("products")
    assert "--max-deletes 6" in copied.refusal("products")
    assert copied.records("products") == before
    copied.start("products", "--max-deletes", "6")
    copied.assert_equal("products")


def test_changes_that_a_publication_has_left_out_are_repaired(copied):
    (name,) = set(copied.own_objects())
    copied.sql(f"ALTER PUBLICATION {name} DROP TABLE products")
    copied.sql("UPDATE products SET price = 0")
    copied.sql(f"ALTER PUBLICATION {name} ADD TABLE products")
    copied.start("products")
    copied.assert_equal("products")


def test_a_view_that_was_emptied_by_mistake_does_not_empty_the_collection(followed):
    followed.sql("""CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2), (3);
                    CREATE VIEW v AS TABLE t""")
    arguments = ("v", "--key", "{id}", "--join", "t:*")
    follower = followed.start(*arguments)
    followed.assert_equal("v")
    followed.sql("CREATE OR REPLACE VIEW v AS SELECT id FROM t WHERE false; INSERT INTO t VALUES (4)")
    assert follower.wait(60) != 0
    assert "--max-deletes 3" in followed.refusal(*arguments)
    assert len(followed.records("v")) == 3


def test_changes_of_a_detached_partition_and_renamed_labels_are_repaired(followed):
    followed.sql("""CREATE TYPE size AS ENUM ('s', 'm');
                    CREATE TABLE products (id size PRIMARY KEY, price int) PARTITION BY LIST (id);
                    CREATE TABLE part PARTITION OF products DEFAULT; INSERT INTO products VALUES ('s', 1), ('m', 2)""")
    copy_and_stop(followed)
    followed.sql("ALTER TABLE products DETACH PARTITION part")
    followed.sql("UPDATE part SET price = 3")
    followed.sql("ALTER TABLE products ATTACH PARTITION part DEFAULT")
    copy_and_stop(followed)
    followed.sql("UPDATE products SET price = 4")
    followed.sql("ALTER TYPE size RENAME VALUE 's' TO 'small'")
    copy_and_stop(followed)


def test_a_follower_waits_while_its_table_is_restored_from_a_dump(copied):
    follower = copied.start("products")
    copied.wait_said(follower, "following")
    copied.sql("ALTER TABLE products DROP CONSTRAINT products_pkey")
    copied.wait_said(follower, "refuses to update")
    copied.sql("DROP TABLE products; CREATE TABLE products AS SELECT generate_series(2, 10) AS id")
    copied.sql("ALTER TABLE products ADD PRIMARY KEY (id)")
    copied.wait_equal("products")


def test_a_collection_that_has_got_another_prefix_is_copied_again(copied):
    copied.db.put_collection("products", prefix="goods/")
    copied.sql("CREATE TABLE other ()")
    copied.start("products")
    copied.wait_position("products")
    assert copied.records("goods") == copied.rows("products")


def test_a_collection_from_an_older_backup_is_repaired(copied):
    backup = list(copied.db.scan("products/")) + [("follow/products", copied.db.get("follow/products"))]
    copied.sql("UPDATE products SET price = 0")
    copy_and_stop(copied)
    copied.db.bulk_set(dict(backup))
    copied.start("products")
    copied.assert_equal("products")


@pytest.mark.extended
def test_a_database_from_an_older_copy_of_its_files_takes_the_records_back(copied):
    postgres = copied.postgres
    postgres.stop()
    shutil.copytree(postgres.folder / "data", postgres.folder / "copy")
    postgres.start()
    copied.sql("UPDATE products SET price = 0; INSERT INTO products VALUES (11, 11)")
    copy_and_stop(copied)
    postgres.stop()
    shutil.rmtree(postgres.folder / "data")
    (postgres.folder / "copy").rename(postgres.folder / "data")
    for path in (postgres.folder / "data", *(postgres.folder / "data").rglob("*")) if postgres.user else ():
        shutil.chown(path, postgres.user)
    postgres.start()
    copied.start("products")
    copied.wait_equal("products")


@pytest.mark.extended
def test_a_table_and_a_view_end_equal_after_kills_of_all_three_programs(make_cluster):
    with Postgres() as postgres, Followed(postgres, make_cluster().start()) as followed:
        assert "are equal" in Scenario(followed, seed=1, rows=2_000).run(faults=4)
