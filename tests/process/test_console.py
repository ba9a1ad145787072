"""The console in Chromium, against three nodes. The scenarios are in tests/javascript/browser/console."""

import functools
import gzip
import re

import pytest
from support.cli import Cli, peers
from support.cluster import Cluster
from support.console import console_browser
from support.deadline import wait_until
from support.programs import CHECKOUT, MODEL_DIR

# On a busy machine the first versions must still be in the history when a scenario restores them.
SETTINGS = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}, "storage": {"history_keep_time": "1h"}}
SCENARIOS = (
    "nonsenseFindsNothing", "filterFindsWhatBetterMatchesHide", "meaningShowsTheNearestAndSorts",
    "backReturnsToThePreviousSearch",
    "newcomer", "wordsAndReasons", "facetsRangesAndSorting", "collections", "treeByKeyboard", "createEditDelete",
    "leasesAndLineEnds", "manyVersions", "twoEditors", "markupStaysText", "copiedCodeRuns", "phoneInTheDark",
    "followerShowsAllNodes", "pauseWithoutGap", "slowNode", "failover", "lostQuorum",
    "jsonAsText", "listsAsText", "namesInFilters", "drafts", "differences", "verdicts", "badges", "summaries",
)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("console"), settings=SETTINGS) as made:
        yield made.start()


@pytest.fixture(scope="module")
def play(cluster):
    with console_browser() as run:
        yield functools.partial(run, on=cluster)


@pytest.fixture(scope="module")
def data(cluster):
    """Loads the sample data of deploy/quickstart."""
    cli = Cli(peers(cluster))
    cli.ok("bulk", str(CHECKOUT / "examples" / "help-centre.json"))
    assert cli("import", str(CHECKOUT / "examples" / "products.csv"), "--prefix", "products/")[0] == 0
    for node in cluster.nodes:
        wait_until(lambda: node.request("GET", "/v1/search?q=a&mode=semantic&vectors=wait", timeout=60).status == 200,
                   300, "the values have their vectors")


def test_console_files_are_small_cacheable_and_have_a_content_security_policy(cluster):
    node = cluster.nodes[0]
    for accept, there in (("text/html,*/*;q=0.8", "console/"), ("*/*", "/docs"), ("text/html;q=0", "/docs")):
        assert node.request("GET", "/", headers={"Accept": accept}).headers["Location"] == there
    assert node.request("GET", "/console").headers["Location"] == "console/"
    assert node.request("GET", "/console/other.js").status == 404
    page = node.request("GET", "/console/")
    policy = page.headers["Content-Security-Policy"]
    assert "default-src 'none'" in policy and "unsafe" not in policy
    sent = len(page.body)
    for name in re.findall(r'(?:src|href)="\./([^"]+)"', page.body.decode()):
        target = f"/console/{name}"
        plain = node.request("GET", target)
        packed = node.request("GET", target, headers={"Accept-Encoding": "gzip, br"})
        assert plain.body == (gzip.decompress(packed.body) if "Content-Encoding" in packed.headers else packed.body)
        assert node.request("GET", target, headers={"If-None-Match": plain.headers["ETag"]}).status == 304
        sent += len(packed.body)
    assert 20_000 < sent <= 150_000


# This test must run before the fixture `data` fills the cluster.
def test_an_empty_cluster_says_how_to_import(play):
    play("emptyCluster")


@pytest.mark.extended
def test_a_new_cluster_says_which_node_it_waits_for(play, make_cluster):
    forming = make_cluster()
    for node in forming.nodes[:2]:
        node.start()
    wait_until(lambda: (forming.nodes[0].status() or {}).get("health", {}).get("problems") == ["n3 is missing"], 60,
               "the first two nodes have met")
    play("newClusterWaits", on=forming)


@pytest.mark.parametrize("scenario", [
    pytest.param(name, marks=[] if name == "newcomer" else pytest.mark.extended) for name in SCENARIOS])
def test_the_console_passes_a_scenario_on_the_sample_data(play, data, scenario):
    play(scenario)


# Last, because it turns access control on.
@pytest.mark.extended
def test_the_console_manages_users_and_signs_in_with_access_control(play, data):
    play("usersRolesAndTokens")
    play("expiredTokenKeepsAnEdit")
    play("signingKeysAndSignedTokens")
    play("unreadableRulesStay")
    play("prefixesFollowAnOutage")
    play("signInWithoutQuorum")
