"""[embedding] model_dir with real nodes: a switch to another model, nodes with different files, and refusals."""

import json
import subprocess
from urllib.parse import urlencode

import pytest
from support.deadline import wait_until
from support.programs import MODEL_DIR, program

QUESTION = "/v1/search?" + urlencode(
    {"q": "I forgot my login credentials", "mode": "semantic", "vectors": "wait", "timeout": "60s"}
)


def settings(**embedding):
    return {"embedding": {"provider": "builtin", **{name: str(value) for name, value in embedding.items()}}}


def status_text(node):
    command = [program("troupe"), "--endpoints", f"127.0.0.1:{node.peer_port}", "status"]
    return subprocess.run(command, capture_output=True, text=True, timeout=30, check=False).stdout


def wait_for_model(node, name):
    wait_until(
        lambda: (node.status()["search"]["model"] or "").startswith(name), 30, f"the model of {node.id} is {name}"
    )


def best(node):
    answer = node.request("GET", QUESTION, timeout=70)
    assert answer.status == 200, answer
    return answer.json()["hits"][0]


def copy_of_minilm(directory, **changed):
    directory.mkdir()
    for path in MODEL_DIR.iterdir():
        if path.stem in changed:
            (directory / path.name).write_text(changed[path.stem])
        else:
            (directory / path.name).symlink_to(path)
    return directory


def restart_with(node, old, new):
    node.terminate()
    text = node.config_path.read_text()
    assert old in text
    node.config_path = node.data_dir.with_suffix(".toml")
    node.config_path.write_text(text.replace(old, new))
    node.start().wait_ready()


@pytest.mark.extended
def test_a_change_of_model_embeds_the_values_again_and_the_status_shows_the_progress(make_cluster, tmp_path):
    other = copy_of_minilm(tmp_path / "other", sentence_bert_config='{"max_seq_length": 128}')
    (node,) = make_cluster(size=1, settings=settings(model_dir=other)).start().nodes
    node.cluster.write("help", "How do I reset my password?")
    wait_for_model(node, "bert")
    assert best(node)["key"] == "help"
    # Minutes of work for either model, so that the switch is seen under way.
    items = [{"key": f"long/{number}", "value": "The parcel is late. " * 2000} for number in range(100)]
    assert (
        node.request("POST", "/v1/bulk", json.dumps({"items": items}), {"Content-Type": "application/json"}).status
        == 200
    )
    restart_with(node, str(other), str(MODEL_DIR))
    wait_for_model(node, "all-MiniLM-L6-v2")
    wait_until(lambda: " of 101 values done (" in status_text(node), 30, lambda: f"progress in:\n{status_text(node)}")
    assert node.request("GET", "/v1/search?q=password").json()["total"] == 1, "words are found meanwhile"
    assert node.request("DELETE", "/v1/kv?prefix=long/").status == 200
    assert best(node)["key"] == "help"
    wait_until(
        lambda: "\nmodel     all-MiniLM-L6-v2-13ba55c395cc1b26@1\n" in status_text(node), 30, "the switch is done"
    )


def test_a_model_is_identified_by_its_files_and_not_by_its_path(make_cluster, tmp_path):
    cluster = make_cluster(settings=settings(model_dir=MODEL_DIR, query_prefix="query: ")).start()
    cluster.write("help", "How do I reset my password?")
    follower = cluster.follower()
    wait_for_model(follower, "all-MiniLM-L6-v2")
    expected = best(follower)
    same = copy_of_minilm(tmp_path / "same")
    restart_with(follower, str(MODEL_DIR), str(same))
    assert best(follower) == expected
    other = copy_of_minilm(tmp_path / "other", sentence_bert_config='{"max_seq_length": 128}')
    restart_with(follower, str(same), str(other))
    answer = follower.request("GET", QUESTION, timeout=70)
    assert answer.status == 503 and "model is not (yet) the cluster's" in answer.json()["detail"], answer


def test_an_unsupported_model_is_refused_with_the_reason(make_cluster, tmp_path):
    directory = copy_of_minilm(tmp_path / "mpnet", config='{"model_type": "mpnet"}')
    (node,) = make_cluster(size=1, settings=settings(model_dir=directory)).nodes
    for more in ([], ["--check-config"]):
        done = subprocess.run(
            [program("trouped"), "--config", node.config_path, *more],
            capture_output=True,
            text=True,
            timeout=30,
            check=False,
        )
        assert done.returncode == 2
        assert f'model_dir: {directory}: config.json: model_type is "mpnet"; only "bert" is supported' in done.stderr


PROMPTS = json.dumps({"prompts": {"query": "query: ", "document": "passage: "}})


def test_the_prompts_of_a_model_are_used_unless_the_configuration_names_others(make_cluster, tmp_path):
    prompted = copy_of_minilm(tmp_path / "prompted")
    (prompted / "config_sentence_transformers.json").unlink(missing_ok=True)
    (prompted / "config_sentence_transformers.json").write_text(PROMPTS)

    def score(**embedding):
        cluster = make_cluster(size=1, settings=settings(**embedding)).start()
        cluster.write("help", "How do I reset my password?")
        return best(cluster.nodes[0])["score"]

    assert score(model_dir=prompted) == score(model_dir=MODEL_DIR, query_prefix="query: ", document_prefix="passage: ")
    assert score(model_dir=prompted, query_prefix="", document_prefix="") == score(model_dir=MODEL_DIR)
