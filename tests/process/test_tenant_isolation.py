"""A tenant cannot tell that others exist: a shared node answers it as a node with only its values does.

TROUPE_SEED chooses the values, the writes and the requests.
"""

import contextlib
import json
import os

import pytest
from support.access import manage, start_with_access_control
from support.deadline import wait_until
from support.signed_tokens import Signer
from support.tenant_questions import Questions, Reader
from support.tenant_values import SETTINGS, Dice, Twins

SEED = int(os.environ.get("TROUPE_SEED", 1))
ROUNDS, DRAWS = 2, 6
# Each filter has a function of a value's fields with the same meaning. A text has no fields.
FILTERS = {"*": lambda fields: True,
           "owner=ada OR public=true": lambda fields: fields.get("owner") == "ada" or fields.get("public", False),
           "price<4": lambda fields: fields.get("price", 4) < 4,
           "-owner=bob NOT price>=70": lambda fields: fields.get("owner") != "bob" and fields.get("price", 0) < 70}
CLAIMS = {"only read": (["desk/1/", "wiki/1/", "notes/1/"], "*"),
          "only a filter": ([""], "owner=ada OR public=true"),
          "both": (["desk/1/", "wiki/", "notes/1/"], "-owner=bob NOT price>=70"),
          "so few values that some collections seem empty": (["desk/1/", "wiki/"], "price<4")}


def first_difference(got, wanted, path=""):
    if isinstance(got, dict) and isinstance(wanted, dict):
        pairs = {name: (got.get(name), wanted.get(name)) for name in got | wanted}
    elif isinstance(got, (list, tuple)) and isinstance(wanted, (list, tuple)):
        pairs = dict(enumerate(zip(got, wanted)))
    else:
        pairs = {}
    for name, (one, other) in pairs.items():
        if one != other:
            return first_difference(one, other, f"{path}/{name}")
    return f"{path} is {json.dumps(got):.600}, but on the tenant's own node {json.dumps(wanted):.600}"


class Comparison:
    def __init__(self):
        self.kinds = set()
        self.differences = {}  # the first one of each kind

    def add(self, kind, question, got, wanted):
        self.kinds.add(kind)
        if got != wanted:
            self.differences.setdefault(kind, f"{kind}: {question}: {first_difference(got, wanted)}")

    def ask(self, questions, shared, own, administrator=None):
        for kind, question in questions.items():
            got = list(question.answers(shared))
            self.add(kind, question, got, list(question.answers(own)))
            if administrator:
                self.add(f"{kind}, beside the administrator", question, got, list(question.answers(administrator)))

    def assert_no_difference(self):
        assert not self.differences, "\n".join([f"TROUPE_SEED={SEED}", *self.differences.values()])


@pytest.fixture
def clusters(make_cluster):
    """Returns the shared cluster and the tenant's own."""
    settings = {**SETTINGS, "raft": {"tick": "10ms", "heartbeat": "20ms"}}
    return [start_with_access_control(make_cluster(size=1, settings=settings)) for _ in range(2)]


def signer_for(clusters):
    signer = Signer("backend")
    for cluster in clusters:
        manage(cluster, "PUT /v1/roles/backend", {"read": [""]})
        manage(cluster, "PUT /v1/users/backend", {"roles": ["backend"]})
        signer.register(cluster)
    return signer


def compare(clusters, read, condition, seed, condition_on_shared=None):
    def sees(key, value):
        return key.startswith(tuple(read)) and FILTERS[condition](value if isinstance(value, dict) else {})

    (shared, own), signer, found = clusters, signer_for(clusters), Comparison()
    twins, questions = Twins(shared, own, sees, seed), Questions(seed, read)
    token = signer.sign(read, condition, sub="ada")
    # Like its revisions, the version of a value counts the writes during which a filter hid it.
    history = ["version"] * (condition != "*")
    with contextlib.ExitStack() as stack:
        def reader(cluster, token, *ignored):
            return stack.enter_context(Reader(cluster, token, [*history, *ignored]))

        on_shared = reader(shared, signer.sign(read, condition_on_shared) if condition_on_shared else token)
        on_own, administrator = reader(own, token), reader(own, own.token, "plan")
        # The node must not mistake the views and the watches of a token with the same prefixes for the tenant's.
        neighbour = reader(shared, signer.sign(read, "owner=bob OR public=true", sub="bob"))
        twins.fill()
        twins.mark(read)  # The tenant's own node must have a revision, even if it has no value.
        for _ in range(ROUNDS):
            begun = [(kind, question, [question.answers(each) for each in (neighbour, on_shared, on_own)])
                     for _ in range(DRAWS // 2) for kind, question in questions.across_writes().items()]
            firsts = [[next(each) for each in answers] for _, _, answers in begun]
            twins.write_at_random(12)
            twins.delete_a_range()
            twins.expire(seen=True)
            twins.expire(seen=False)
            twins.mark(read)
            for (kind, question, answers), first in zip(begun, firsts):
                _, got, wanted = ([one, *rest] for one, rest in zip(first, answers))
                found.add(kind, question, got, wanted)
            for _ in range(DRAWS):
                twins.write_at_random(1)
                searches = questions.searches()
                list(searches["facets"].answers(neighbour))
                found.ask(searches, on_shared, on_own, administrator)
                found.ask(questions.other_reads(), on_shared, on_own)
    return found


@pytest.mark.parametrize("claims", [
    pytest.param(name, marks=[] if name == "both" else pytest.mark.extended) for name in CLAIMS])
def test_a_token_gets_the_answers_of_a_node_that_has_only_its_values(clusters, claims):
    compare(clusters, *CLAIMS[claims], SEED).assert_no_difference()


@pytest.mark.extended
def test_control_each_kind_of_question_notices_a_token_without_its_filter(clusters):
    found = compare(clusters, *CLAIMS["only a filter"], seed=1, condition_on_shared="*")
    assert found.kinds - found.differences.keys() == set()


@pytest.mark.parametrize("prefix", ["desk/1/", "notes/1/"])
def test_a_search_with_a_prefix_gets_the_answer_of_a_node_that_has_only_that_prefix(clusters, prefix):
    (shared, own), questions, found = clusters, Questions(SEED, [prefix]), Comparison()
    twins = Twins(shared, own, lambda key, _: key.startswith(prefix), SEED)
    twins.fill()
    # A plan shows the work of the node, which an administrator may know.
    with Reader(shared, shared.token, ["plan"]) as on_shared, Reader(own, own.token, ["plan"]) as on_own:
        for _ in range(ROUNDS * DRAWS):
            twins.write_at_random(1)
            # The value for `like` need not have the prefix.
            found.ask({kind: questions.search(parameters | {"prefix": prefix})
                       for kind, parameters in questions.search_parameters().items()
                       if parameters.get("like", prefix).startswith(prefix)}, on_shared, on_own)
    found.assert_no_difference()


def test_among_many_vectors_a_token_finds_nearly_the_same_ones_as_on_its_own_node(clusters):
    (shared, own), dice, dimension = clusters, Dice(SEED), 12
    token = signer_for(clusters).sign(["photos/1/"], "shown=true")
    # The tenant has more than the 2,000 vectors that a node compares exactly.
    items = [{"key": f"photos/{1 + (number % 4 == 0)}/{number}", "value": {"shown": number % 4 != 1},
              "vector": dice.vector(dimension)} for number in range(4_400)]
    seen = {item["key"]: item for item in items if item["key"].startswith("photos/1/") and item["value"]["shown"]}
    for cluster, values in ((shared, items), (own, list(seen.values()))):
        manage(cluster, "PUT /v1/collections/photos", {"client_vectors": {"dimension": dimension}})
        for first in range(0, len(values), 1_000):
            revision = manage(cluster, "POST /v1/bulk", {"items": values[first:first + 1_000]})["revision"]

        def is_in_graph(node=cluster.nodes[0], revision=revision):
            search = node.status()["search"]
            return search["vector_revision"] >= revision and search["vectors_waiting"] == 0

        wait_until(is_in_graph, 60, "all vectors are in the graph")

    recalls = []
    with Reader(shared, token) as on_shared, Reader(own, token) as on_own:
        for _ in range(50):
            query = {"collection": "photos", "mode": "semantic", "vector": dice.vector(dimension)}
            got, wanted = (reader.send("POST", "/v1/search", query)["body"] for reader in (on_shared, on_own))
            keys = {hit["key"] for hit in got["hits"]}
            assert keys <= seen.keys() and (len(keys), got["total"]) == (10, wanted["total"])
            recalls.append(len(keys & {hit["key"] for hit in wanted["hits"]}) / 10)
    assert sum(recalls) / len(recalls) >= 0.95, f"TROUPE_SEED={SEED}"
