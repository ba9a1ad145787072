"""A node starts from its saved text index, and answers like one that has rebuilt it."""

import json
import random

from support.deadline import wait_until

WORDS = ["running", "runs", "shoe", "shoes", "red", "Häuser", "Haus"] + [f"word{n}" for n in range(300)]
SEARCHES = [
    {"q": "running shoes", "facets": ["colour", "n"], "limit": 50, "explain": True},
    {"q": "haus", "collection": "shop", "sort": "n"},
    {"q": "runnign", "filter": "n < 40"},
    {"q": '"red shoe" OR word2*', "syntax": "query"},
]


def call(node, method, path, body):
    answer = node.request(method, path, json.dumps(body).encode(), {"Content-Type": "application/json"}, timeout=30)
    assert answer.status in (200, 201), answer
    return answer.json()


def write(node, numbers, seed):
    rng = random.Random(seed)
    items = [{"key": f"{'shop' if n % 3 == 0 else 'other'}/{n}",
              "value": {"text": " ".join(rng.choices(WORDS, k=150)), "colour": rng.choice(WORDS),
                        "n": rng.randrange(99)}}
             for n in numbers]
    call(node, "POST", "/v1/bulk", {"items": items})


def answers(node):
    found = [call(node, "POST", "/v1/search", search) for search in SEARCHES]
    assert all(one["total"] > 0 for one in found)
    return [{name: one.get(name) for name in ("hits", "total", "facets", "corrections")} for one in found]


def log_of(node):
    return node.log_path.read_text(encoding="utf-8")


def start(node):
    """Returns what it has logged until it was ready."""
    before = len(log_of(node))
    node.start().wait_ready(60)
    answers(node)
    wait_until(lambda: "indexer: ready" in log_of(node)[before:], 10, "the log is written")
    return log_of(node)[before:]


def test_the_saved_index_is_used_unless_it_is_damaged_or_of_other_settings(make_cluster):
    cluster = make_cluster().start()
    cluster.wait_feature_level(11)
    node, other = cluster.follower(), cluster.leader()
    saved = node.data_dir / "text.index"
    call(other, "PUT", "/v1/collections/shop", {"prefix": "shop/", "language": "german"})
    for first in range(0, 1500, 500):
        write(other, range(first, first + 500), first)
    wait_until(lambda: "the text index was saved" in log_of(node), 30, "it is saved when the writes pause")

    write(other, range(1490, 1510), 1)
    assert other.request("DELETE", "/v1/kv/other%2F1").status == 200
    assert answers(node) == answers(other)
    node.kill()
    assert "the saved text index had " in start(node)
    assert answers(node) == answers(other)

    write(other, range(300), 2)
    assert answers(node) == answers(other)
    assert node.terminate() == 0
    assert "the saved text index had 1510 of 1510 values" in start(node)
    assert answers(node) == answers(other)

    node.kill()
    content = bytearray(saved.read_bytes())
    content[len(content) * 3 // 4] ^= 1
    saved.write_bytes(content)
    log = start(node)
    assert "rebuilding the text index" in log and "checksum is wrong" in log
    assert answers(node) == answers(other)

    assert node.terminate() == 0
    node.config_path = cluster.folder / "changed.toml"
    node.config_path.write_text(cluster.config_path.read_text(encoding="utf-8") + '\n[search]\nlanguage = "none"\n')
    log = start(node)
    assert 'language was "english" and is "none"' in log and "had 504 of 1510 values" in log
    changed = answers(node)
    assert changed != answers(other)

    node.kill()
    saved.unlink()
    assert "there is no" in start(node)
    assert answers(node) == changed
