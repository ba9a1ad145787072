"""A newcomer at the page /docs of the cluster that deploy/quickstart starts: a real browser presses Execute."""

import json
import subprocess

import pytest
from support.browser import chromium
from support.cluster import http_request
from support.programs import CHECKOUT
from support.quickstart import Checkout
from test_nginx import Proxy

SUCCESS = ("200", "201")
# Of the examples that cannot succeed: a replacement costs the cluster a member, so this one names a node that is not there.
# The id of a token is random.
REFUSED = {"replaceMember": ("409",), "deleteToken": ("404",)}


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    """The HTTP port of the first node."""
    checkout = Checkout(tmp_path_factory.mktemp("docs_page") / "checkout", with_model=True)
    try:
        code, said = checkout.run()
        assert code == 0, said
        yield checkout.ports[8000]
    finally:
        checkout.kill()


def press_execute(node, *presses, page="/docs"):
    """Presses Execute on each (operation, {parameter: text to type}), and returns the answers that the page shows."""
    browser = chromium()
    script = CHECKOUT / "tests" / "javascript" / "browser" / "press_execute.mjs"
    command = ["node", script, browser, f"http://localhost:{node}{page}", json.dumps(presses)]
    # Swagger UI takes about a second of CPU time for a press.
    done = subprocess.run(command, capture_output=True, text=True, timeout=300 + 10 * len(presses), check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_set_get_bulk_and_delete_come_first_and_work_in_that_order_on_an_empty_node(make_cluster):
    port = make_cluster(size=1).start().nodes[0].http_port
    answers = press_execute(port, *((place, {}) for place in range(4)))
    assert [answer["operation"] for answer in answers] == ["putKey", "getKey", "postBulk", "deleteKey"]
    assert [answer["status"] for answer in answers] == ["201", "200", "200", "200"]
    assert answers[1]["body"] == "hello" and json.loads(answers[3]["body"])["deleted"] is True


@pytest.mark.extended
def test_numbers_are_shown_with_the_digits_that_were_stored(make_cluster):
    node = make_cluster(size=1).start().nodes[0]
    node.request("PUT", "/v1/kv/greeting", b"[12345678901234567890,1.10]", {"Content-Type": "application/json"})
    body = press_execute(node.http_port, ("getKey", {}))[0]["body"]
    assert body == "[\n  12345678901234567890,\n  1.10\n]"


# Before the other test, whose examples delete keys.
@pytest.mark.extended
def test_what_a_newcomer_types(node):
    search, by_path, by_query = press_execute(
        node,
        ("getSearch", {"q": "chess"}),
        ("getKey", {"key": "user/1"}),
        ("getRange", {"key": "greeting"}),
    )
    assert {hit["key"] for hit in json.loads(search["body"])["hits"]} == {"games/1", "help/chess"}
    assert json.loads(by_path["body"]) == {"name": "Ada"}
    assert by_query["body"] == "hello"


@pytest.mark.extended
@pytest.mark.parametrize("page", ["/db/docs", "/db/docs/"])
def test_it_works_below_the_path_of_a_proxy(node, tmp_path, page):
    proxy = Proxy(tmp_path / "proxy", [f"127.0.0.1:{node}"] * 3)
    try:
        assert press_execute(proxy.plain_port, ("getKey", {}), page=page)[0]["body"] == "hello"
    finally:
        proxy.process.kill()


@pytest.mark.extended
def test_every_example_works_as_it_stands(node):
    paths = http_request(node, "GET", "/openapi.json").json()["paths"].values()
    operations = [operation["operationId"] for path in paths for operation in path.values()]
    # From the last to the first: what reads comes before what writes. But a lease is granted first and revoked last,
    # and likewise a user and a collection.
    first = ["putRole", "putUser", "putCollection", "getCollection"]
    first += [name for name in operations if "Lease" in name]
    operations = first + [name for name in reversed(operations) if name not in first]
    answers = dict(zip(operations, press_execute(node, *((operation, {}) for operation in operations))))
    wrong = {name: answer for name, answer in answers.items() if answer["status"] not in REFUSED.get(name, SUCCESS)}
    assert not wrong
    # And after all that deletes, on a page that shows no earlier answer.
    reads = ("getKey", "getRange", "getSearch", "postSearch", "postTxn")
    value, *documents = (answer["body"] for answer in press_execute(node, *((operation, {}) for operation in reads)))
    found, by_words, by_meaning, transaction = map(json.loads, documents)
    assert value == "hello"
    assert found["items"] and by_words["hits"] and by_meaning["hits"]
    assert transaction["succeeded"] is True
