"""The data of earlier releases opens whole, and their requests get the same answers.

`tests/compat --record RELEASE` has made the recordings in tests/lib/compat/releases.
"""

import contextlib
import copy
import functools
import re
import sys
import tarfile

import pytest
from support.cli import Cli, peers
from support.deadline import wait_until
from support.other_commit import releases
from support.programs import CHECKOUT

sys.path.insert(0, str(CHECKOUT / "tests"))

from lib.compat.answers import differences  # noqa: E402
from lib.compat.record import OF_ONE_RELEASE  # noqa: E402
from lib.compat.recording import (CORRECTIONS, OPENINGS, RELEASES, asking, exchanges, opened, replay,  # noqa: E402
                                  take_data_directories, unpacked, wait_level_and_model)
from lib.compat.suites import CORRECTED  # noqa: E402

FIRST = RELEASES / "0.2.0"
RECORDINGS = sorted(archive.parent for archive in RELEASES.rglob("data.tar.xz"))
LAGGING, HELD = RELEASES / "0.2.0/lagging-cluster", RELEASES / "0.5.0/held-cluster"
EARLIER_MODEL = RELEASES / "0.6.0+fixes/earlier-model"
ONE_NODE = [(recording, opening) for recording in RECORDINGS for opening in OPENINGS
            if recording not in (LAGGING, HELD, EARLIER_MODEL) and (recording / f"{opening}.jsonl").exists()]
# The indexes of earlier releases are rebuilt.
INDEXED = [RELEASES / release / "indexed" for release in ("0.6.0", "0.6.0+fixes")]


def name_of(recording):
    return str(recording.relative_to(RELEASES))


def test_every_release_is_recorded():
    assert {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.6.0+fixes", "0.7.0"} <= set(releases())
    oldest_first = list(reversed(releases()))
    first_release_of = {"": "0.2.0", "indexed": "0.3.0", "tuned": "0.4.0", "agents": "0.5.0", "disk": "0.7.0"}
    of_many = {RELEASES / one / data_set for data_set, first in first_release_of.items()
               for one in oldest_first[oldest_first.index(first):]}
    of_one = {RELEASES / one / data_set.DIRECTORY for one, data_set in OF_ONE_RELEASE.items()}
    assert set(RECORDINGS) == of_many | of_one
    assert {(recording, opening) for recording in of_many for opening in OPENINGS} < set(ONE_NODE)


def assert_same_answers(release, opening, ask):
    found = replay(exchanges(release, opening), ask)
    assert not found, f"differences from {release / opening}.jsonl:\n" + "\n".join(found)


def case_of(recording, opening):
    """Without --all, the data directories of every release are opened, and the backups of the last one."""
    is_quick = opening == "data-directory" or recording.is_relative_to(RELEASES / next(iter(releases())))
    return pytest.param(recording, opening, id=f"{name_of(recording)}-{opening}",
                        marks=[] if is_quick else pytest.mark.extended)


@pytest.mark.parametrize("release, opening", [case_of(*one) for one in ONE_NODE])
def test_the_answers_are_those_of_the_release(release, opening, tmp_path):
    with opened(release, opening, tmp_path) as ask:
        assert_same_answers(release, opening, ask)


@pytest.mark.parametrize("opening", ["data-directory", "backup-as-new-cluster"])
def test_values_with_vectors_of_the_earlier_model_are_embedded_again_and_found_by_meaning(opening, tmp_path):
    with opened(EARLIER_MODEL, opening, tmp_path) as ask:
        def differences_left():
            return replay(exchanges(EARLIER_MODEL, opening), ask)

        # Searches by meaning get 503 until the node has replaced both models of the recording.
        wait_until(lambda: not differences_left(), 30, differences_left)
        assert ask({"line": "GET /v1/cluster"})["body"]["search"]["model"].startswith("all-MiniLM-L6-v2")


def start_and_compare(release, nodes, tokens):
    for node in nodes:
        node.start()
    for node in nodes:
        assert_same_answers(release, "data-directory", asking(node.wait_ready(), tokens))


def assert_upgrade_ends(release, cluster, tokens):
    """The feature level rises, all nodes still have the recorded data, and they take a write."""
    for node in cluster.nodes:
        wait_level_and_model(node)
        assert_same_answers(release, "data-directory", asking(node, tokens))
    cluster.write("new", "value")
    Cli(peers(cluster)).ok("verify")


# The nodes listen on their recorded ports, which only a network of their own keeps free.
@pytest.mark.usefixtures("own_network")
@pytest.mark.parametrize("late", ["n1", "n2", "n3"])
def test_any_majority_of_a_stopped_cluster_serves_and_the_third_node_catches_up(late, tmp_path):
    with unpacked(LAGGING, tmp_path) as (cluster, tokens):
        cluster.token = tokens["admin"]
        take_data_directories(cluster, tmp_path)
        (behind,) = (node for node in cluster.nodes if not list(node.data_dir.glob("snapshots/*")))
        start_and_compare(LAGGING, [node for node in cluster.nodes if node.id != late], tokens)
        start_and_compare(LAGGING, [node for node in cluster.nodes if node.id == late], tokens)
        assert behind.status()["snapshot_index"] > 0
        assert_upgrade_ends(LAGGING, cluster, tokens)


def is_held_below_the_floor(node):
    with contextlib.suppress(ConnectionError):
        answer = node.request("GET", "/readyz")
        return answer.status == 503 and b"troupe upgrade --release" in answer.body
    return False


@pytest.mark.usefixtures("own_network")
def test_a_held_cluster_keeps_its_level_until_it_is_released(tmp_path):
    with unpacked(HELD, tmp_path) as (cluster, tokens):
        cluster.token = tokens["admin"]
        take_data_directories(cluster, tmp_path)
        for node in cluster.nodes:
            node.start()
        for node in cluster.nodes:
            wait_until(functools.partial(is_held_below_the_floor, node), 30, "the node says why it is not ready")
            assert_same_answers(HELD, "data-directory", asking(node, tokens))
        assert node.request("PUT", "/v1/kv/new", b"value").status == 409
        status = cluster.leader().status()
        assert (status["feature_level"], status["feature_level_held"]) == (22, True)
        Cli(peers(cluster)).ok("upgrade", "--release")
        assert_upgrade_ends(HELD, cluster, tokens)


@pytest.mark.parametrize("release", INDEXED, ids=name_of)
def test_the_saved_vectors_of_the_release_are_read_and_its_text_is_indexed_again(release, tmp_path):
    with tarfile.open(release / "data.tar.xz") as archive:
        for name, magic, content in (("text.index", b"troupeTX", b"Reading lamp"),
                                     ("vectors.index", b"troupeVK", b"other/snapshot"),
                                     ("vectors.index.collections", b"troupeVC", b"shop/snapshot/2")):
            saved = archive.extractfile(f"data/{name}").read()
            assert saved.startswith(magic) and content in saved, name
    with opened(release, "data-directory", tmp_path) as ask:
        assert ask({"line": "GET /v1/search?q=shoes"})["body"]["hits"]
        log = (tmp_path / "cluster/n1.log").read_text()
    assert re.search(r"the vector graph of revision [1-9]\d* was loaded", log), log
    # That release did not bring the strings of fields into one normalization form.
    assert set(re.findall(r"rebuilding the (\w+)", log)) == {"text"}, log


@pytest.mark.parametrize("words", sorted({words for words, _ in CORRECTIONS.values()}))
def test_the_changelog_lists_each_corrected_answer(words):
    assert words in (CHECKOUT / "CHANGELOG.md").read_text(encoding="utf-8")


def test_each_test_that_the_check_of_compatibility_leaves_out_has_its_step_before_the_upgrade():
    newest = (CHECKOUT / "CHANGELOG.md").read_text(encoding="utf-8").split("\n### Before you upgrade\n")[1]
    assert [words for words in CORRECTED.values() if words not in newest.split("\n### ")[0]] == []


def test_control_changed_data_is_found(tmp_path):
    recorded = [one for one in exchanges(FIRST, "data-directory") if one["request"]["line"] == "GET /v1/kv/log%2Ftext"]
    with opened(FIRST, "data-directory", tmp_path) as ask:
        assert replay(recorded, ask) == []
        assert ask({"line": "PUT /v1/kv/log%2Ftext", "user": "admin", "body": "changed"})["status"] == 200
        found = replay(recorded, ask)
    assert any('GET /v1/kv/log%2Ftext: body is "changed"; recorded "Gr' in line for line in found), found


def changed(line, change):
    """The differences that are found when `change` is applied to the recorded answer of a request."""
    request, recorded = next((one["request"], one["answer"]) for one in exchanges(FIRST, "data-directory")
                             if one["request"]["line"].startswith(line))
    got = copy.deepcopy(recorded)
    change(got)
    assert got != recorded
    return differences(request, recorded, got)


@pytest.mark.parametrize("line, change, place", [
    ("GET /v1/kv", lambda got: got.update(status=201), "status"),
    ("GET /v1/kv", lambda got: got["body"]["items"].pop(), "body.items"),
    ("GET /v1/kv", lambda got: got["body"]["items"].reverse(), "body.items[0].key"),
    ("GET /v1/kv", lambda got: got["body"]["items"][0].pop("version"), "body.items[0].version"),
    ("GET /v1/kv", lambda got: got["body"].update(revision="1"), "body.revision"),
    ("GET /v1/kv/log", lambda got: got["headers"].pop("etag"), "headers.etag"),
    ("GET /v1/kv?key=log/json", lambda got: got["body"]["value"].update(added=1), "body.value"),
    ("GET /v1/kv?key=log/ttl", lambda got: got["body"].update(ttl_ms=86_400_000), "body.ttl_ms"),
    ("GET /v1/nothing", lambda got: got["body"].update(type="other"), "body.type"),
    ("GET /v1/search", lambda got: got["body"]["hits"].pop(), "body.hits"),
    ("POST /v1/search", lambda got: got["body"]["hits"][0].update(score=-7), "body.hits[0].score"),
    ("GET /v1/cluster", lambda got: got["body"].pop("leader"), "body.leader"),
    ("GET /metrics", lambda got: got["body"].pop("troupe_feature_level"), "body.troupe_feature_level"),
])
def test_control_a_changed_answer_is_found(line, change, place):
    assert any(found.startswith(f"{place} is ") for found in changed(line, change))


@pytest.mark.parametrize("line, change", [
    ("GET /v1/kv", lambda got: got["body"]["items"][0].update(added=1)),
    ("GET /v1/kv", lambda got: got["headers"].update(added="1")),
    ("GET /v1/nothing", lambda got: got["body"].update(detail="other words")),
    ("GET /v1/search", lambda got: got["body"]["hits"].reverse()),
    ("GET /v1/search", lambda got: got["body"]["hits"][0].update(score=-7)),
], ids=["member", "header", "message", "order", "score"])
def test_added_fields_reworded_messages_and_changed_ranking_count_as_compatible(line, change):
    assert changed(line, change) == []
