"""The console in Chromium, against three nodes. The scenarios are in tests/browser/console."""

import gzip
import json
import re
import shutil
import signal
import subprocess

import pytest
from support.cli import Cli, peers
from support.cluster import Cluster
from support.deadline import wait_until
from support.programs import CHECKOUT, MODEL_DIR

# On a busy machine the first versions must still be in the history when a scenario restores them.
SETTINGS = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}, "storage": {"history_keep_time": "1h"}}
CONTROLS = {
    "kill": lambda node: node.kill(),
    "start": lambda node: node.start(),
    "freeze": lambda node: node.process.popen.send_signal(signal.SIGSTOP),
    "thaw": lambda node: node.process.popen.send_signal(signal.SIGCONT),
}
SCENARIOS = (
    "nonsenseFindsNothing",
    "newcomer", "wordsAndReasons", "facetsRangesAndSorting", "collections", "treeByKeyboard", "createEditDelete",
    "leasesAndLineEnds", "manyVersions", "twoEditors", "markupStaysText", "copiedCodeRuns", "phoneInTheDark",
    "followerShowsAllNodes", "pauseWithoutGap", "slowNode", "failover", "lostQuorum",
    "jsonAsText", "listsAsText", "drafts", "differences", "verdicts",
)


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("console"), settings=SETTINGS) as made:
        yield made.start()


@pytest.fixture(scope="module")
def play(cluster):
    """play(scenario) raises if it fails, and leaves all nodes running."""
    browser = shutil.which("chromium")
    assert browser, "chromium is missing: deploy/install-dependencies --tests installs it"
    command = ["node", CHECKOUT / "tests" / "browser" / "console" / "driver.mjs", browser]
    nodes = {node.id: node for node in cluster.nodes}

    def exchange(message):
        print(json.dumps(message), file=driver.stdin, flush=True)
        line = driver.stdout.readline()
        assert line, "the driver has ended"
        return json.loads(line)

    def run(scenario, on=cluster):
        said = exchange({"scenario": scenario, "nodes": {node.id: node.url for node in on.nodes}})
        while "verb" in said:
            CONTROLS[said["verb"]](nodes[said["node"]])
            said = exchange({})
        for node in cluster.nodes:
            CONTROLS["thaw" if node.running() else "start"](node)
        for node in cluster.nodes:
            node.wait_ready(60)
        if said["error"]:
            pytest.fail(said["error"], pytrace=False)

    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as driver:
        yield run


@pytest.fixture(scope="module")
def data(cluster):
    """That of deploy/quickstart."""
    cli = Cli(peers(cluster))
    cli.ok("bulk", str(CHECKOUT / "examples" / "help-centre.json"))
    assert cli("import", str(CHECKOUT / "examples" / "products.csv"), "--prefix", "products/")[0] == 0
    for node in cluster.nodes:
        wait_until(lambda: node.request("GET", "/v1/search?q=a&mode=semantic&vectors=wait", timeout=60).status == 200,
                   300, "the values have their vectors")


def test_the_files_are_small_and_guarded(cluster):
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


# Before there is data.
def test_an_empty_cluster_says_how_to_import(play):
    play("emptyCluster")


def test_a_node_without_a_model_searches_by_words(play, make_cluster):
    play("withoutModel", on=make_cluster(size=1).start())


def test_an_edit_keeps_the_vector_of_a_client(play, make_cluster):
    own = make_cluster(size=1, settings={"embedding": {"provider": "client", "name": "mine", "dimension": 2}}).start()
    own.wait_feature_level(13)
    wait_until(lambda: own.nodes[0].status()["search"].get("model"), 30, "the cluster has its model")
    play("editKeepsVector", on=own)
    play("anyWayThroughTheEditorKeepsAll", on=own)


@pytest.mark.parametrize(
    "scenario", ("places", "boostsAndPins", "largeFacets", "facetsCountTheHits", "settingsSurvive"))
def test_tuning(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(16)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", ("editorKeepsBytes", "newJsonIsJson", "largeHits", "largeValueAsCode",
                                      "backKeepsFacets", "secondLiveLink", "manyLiveTabs"))
def test_edges(play, make_cluster, scenario):
    play(scenario, on=make_cluster(size=1).start())


@pytest.mark.parametrize("scenario", ("fileToFacets", "sampleOnAPhone", "exportsKeepValuesAndMakeNoFormulas",
                                      "copyRenameAndDelete", "treeFollowsChanges", "leasesAndLocks",
                                      "importNeedsItsCount", "fieldsWithSignsInTheirNames"))
def test_files_and_many_keys(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(16)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_scenario(play, data, scenario):
    play(scenario)


# Last, because it turns access control on.
def test_access(play, data):
    play("usersRolesAndTokens")
    play("expiredTokenKeepsAnEdit")
    play("unreadableRulesStay")
    play("prefixesFollowAnOutage")
