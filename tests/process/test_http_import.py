"""POST /v1/import at real nodes. tests/client/import_*_test.cpp have the details of reading files."""

import gzip
import io
import socket
import zipfile

import pytest
from support.access import manage, new_user, start_with_access_control
from support.cluster import Cluster
from support.deadline import wait_until

FILMS = b"id,title,tags\n1,Harbour Lights,sea|night\n2,The Long Field,land\n"
MIB = 1 << 20


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("import")) as made:
        start_with_access_control(made).wait_feature_level(16)
        yield made


@pytest.fixture
def node(cluster):
    manage(cluster, "DELETE /v1/kv?all=true")
    return cluster.follower()


def post(node, query, body, status=200, **headers):
    answer = node.request("POST", f"/v1/import?{query}", body, headers, timeout=120)
    assert answer.status == status, answer
    return answer.json()


def stored(node):
    return {item["key"]: item["value"] for item in node.request("GET", "/v1/kv").json()["items"]}


def as_user(of, **role):
    return {"Authorization": "Bearer " + new_user(of, **role)["token"]}


def send_header(node, query, length, token):
    """Returns the connection, and the first line of the answer to the header alone."""
    connection = socket.create_connection(("127.0.0.1", node.http_port), timeout=30)
    connection.sendall(f"POST /v1/import?{query} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {length}\r\n"
                       f"Authorization: Bearer {token}\r\nExpect: 100-continue\r\n\r\n".encode())
    return connection, connection.recv(4096).split(b"\r\n")[0].decode()


def test_a_file_becomes_a_collection(node):
    preview = post(node, "collection=films&dry_run=true&type=tags=list&type=id=text", FILMS)
    assert (preview["written"], preview["items"], preview["columns"]["tags"]) == (0, 2, "list")
    assert preview["first"][1] == {"key": "films/2", "value": {"id": "2", "title": "The Long Field", "tags": ["land"]}}
    assert stored(node) == {} and node.request("GET", "/v1/collections/films").status == 404
    done = post(node, "collection=films&type=tags=list", gzip.compress(FILMS))
    assert (done["written"], done["compression"], done["prefix"]) == (2, "gzip", "films/")
    hits = node.request("GET", "/v1/search?collection=films&filter=tags=sea").json()["hits"]
    assert [hit["key"] for hit in hits] == ["films/1"]
    assert "begin with" in post(node, "collection=films&prefix=other/", FILMS, 400)["detail"]


def test_a_dump_is_imported_from_a_chunked_body(node):
    post(node, "prefix=d/", iter([b'{"key":"a","val', b'ue":"x"}\n']))
    assert stored(node) == {"d/a": "x"}


def test_a_mistake_writes_nothing_and_suggests_parameters(node):
    refusal = post(node, "", b"id,seen\n1,03/04/2024\n", 400)
    assert {"name": "type", "value": "seen=date-dmy"} in refusal["suggestions"] and "--" not in refusal["detail"]
    rows = b"id,v\n" + b"".join(b"%d,x\n" % number for number in range(10_001))
    assert "line 10003" in post(node, "", rows + b"k" * 4097 + b",x\n", 413)["detail"]
    assert "line 10003" in post(node, "", rows + b"7,x\n", 400)["detail"]
    assert "Markdown" in post(node, "", b"a, b\nc, d\n", 400, **{"Content-Type": "text/markdown"})["detail"]
    assert "source code" in post(node, "extension=py", b"import os, sys\nprint(1, 2)\n", 400)["detail"]
    post(node, "", FILMS, 415, **{"Content-Type": "multipart/form-data; boundary=x"})
    for query in ("path=x", "format=directory", "type=x", "sheet=1", "header_line=0", "row_numbers=true&key_field=id",
                  "key_field=", "prefix=a&prefix=b"):
        post(node, query, FILMS, 400)
    assert stored(node) == {}


def test_an_ambiguous_file_gets_questions_whose_choices_complete_the_import(node):
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as files:
        files.writestr("a.csv", ",Seen,\nshow_id,from,to\ns1,03/04/2024,05/06/2024\n")
        files.writestr("b.csv", FILMS)
    query = "dry_run=true&header_rows=2"
    for labels in (["a.csv"], ["Day first", "Day first"]):
        chosen = [question["choices"][0] for question in post(node, query, archive.getvalue(), 400)["questions"]]
        assert [choice["label"] for choice in chosen] == labels
        query += "".join("&{name}={value}".format(**choice).replace(" ", "%20") for choice in chosen)
    preview = post(node, query, archive.getvalue())
    assert preview["first"][0]["value"]["Seen to"] == "2024-06-05"
    assert preview["suggestions"][0]["value"] == preview["unique_fields"][0] == "show_id"


def test_an_import_needs_permission_for_its_keys_and_its_collection(cluster, node):
    writer = as_user(cluster, write=["w/"], write_ranges=[{"start": "r/1", "end": "r/2"}])
    assert post(node, "prefix=w/&replace=true", FILMS, **writer)["written"] == 2
    assert '"r/2"' in post(node, "prefix=r/&replace=true", FILMS, 403, **writer)["detail"]
    deletes = b'{"key":"a","value":1}\n{"delete":"1"}\n'
    assert "may not read" in post(node, "prefix=w/&replace=true", deletes, 403, **writer)["detail"]
    assert "collections" in post(node, "collection=w", FILMS, 403, **writer)["detail"]
    assert list(stored(node)) == ["w/1", "w/2"]
    manage(cluster, "PUT /v1/collections/w", {"prefix": "w/", "language": "german"})
    post(node, "collection=w&replace=true", FILMS, **as_user(cluster, write=["w/"], cluster=["collections"]))
    assert manage(cluster, "GET /v1/collections/w")["language"] == "german"


def test_an_unauthorised_or_oversized_import_is_refused_before_its_body_is_read(cluster, node):
    reader = new_user(cluster, read=[""])["token"]
    for token, length, status in (("wrong", MIB, "401"), (reader, MIB, "403"), (cluster.token, 128 * MIB + 1, "413")):
        connection, line = send_header(node, "", length, token)
        connection.close()
        assert status in line
    held = [send_header(node, "", 128 * MIB, cluster.token) for _ in range(3)]
    assert [line.split()[1] for _, line in held] == ["100", "100", "503"]
    assert node.request("PUT", "/v1/kv/beside", b"x" * MIB).status == 201
    for connection, _ in held:
        connection.close()
    wait_until(lambda: node.request("POST", "/v1/import", FILMS).status == 200, 20, "the memory is free again")


def test_a_retry_with_the_same_idempotency_key_writes_nothing_again(node):
    rows = b"v,w\n" + b"x,1\n" * 10_001
    key = {"Idempotency-Key": "k" * 255}
    revision = post(node, "", rows, **key)["revision"]
    again = node.request("POST", "/v1/import", rows, key)
    assert (again.json()["written"], again.json()["revision"]) == (10_001, revision)
    assert again.headers["Idempotent-Replayed"] == "true"
    post(node, "", rows + b"y,2\n", 422, **key)


def test_a_large_import_that_fills_the_memory_reports_how_many_items_it_wrote(make_cluster):
    settings = {"limits": {"memory_quota_bytes": "4MiB"}}
    node = make_cluster(size=1, settings=settings).start().nodes[0]
    stopped = post(node, "", b"v,w\n" + (b"x" * 10_000 + b",1\n") * 2_600, 500)
    assert stopped["cause"].endswith(":memory-full") and 0 < stopped["written"] < stopped["items"] == 2_600
    assert node.request("GET", "/v1/kv?count=true").json()["count"] == stopped["written"]


def test_columns_name_the_fields_of_a_table_without_a_header(node):
    preview = post(node, "format=csv&dry_run=true&columns=id,%20title%20,year", b"a,Harbour Lights,1999\n")
    assert preview["first"] == [{"key": "a", "value": {"id": "a", "title": "Harbour Lights", "year": 1999}}]


@pytest.mark.parametrize("query, body, content_type, key", [
    ("header_line=2", "a,b\nid,title\n7,Łódź\n".encode(), "text/csv", "7"),
    ("delimiter=!", "id!title\n7!Łódź\n".encode(), "text/csv", "7"),
    ("records=data.films", '{"data":{"films":[{"id":7,"title":"Łódź"}]}}'.encode(), "application/json", "7"),
    ("key_field=title", "id,title\n7,Łódź\n".encode(), "text/csv", "Łódź"),
    ("row_numbers=true", "id,title\n7,Łódź\n".encode(), "text/csv", "1"),
    ("encoding=windows-1250", "id,title\n7,Łódź\n".encode("cp1250"), "text/csv", "7"),
    ("", "id,title\n7,Łódź\n".encode("cp1250"), 'text/csv; header=present; Charset="Windows-1250"', "7"),
    ("key_field=id", "id,title\n7,Łódź\n".encode(), "text/csv; charset=iso-8859-1", "7"),
])
def test_parameters_and_content_type_determine_how_the_file_is_parsed(node, query, body, content_type, key):
    preview = post(node, f"dry_run=true&{query}", body, **{"Content-Type": content_type})
    assert preview["first"] == [{"key": key, "value": {"id": 7, "title": "Łódź"}}]


def test_a_body_that_is_not_utf_8_needs_its_encoding_or_a_label(node):
    body = "id,title\n7,Café €\n".encode("cp1252")
    assert {"name": "encoding", "value": "windows-1252"} in post(node, "dry_run=true", body, 400)["suggestions"]
    preview = post(node, "dry_run=true", body, **{"Content-Type": "text/csv; charset=iso-8859-1"})
    assert preview["first"][0]["value"]["title"] == "Café €"
