"""`troupe import` with the files that people have. import_*_test.cpp have the details of reading them."""

import json
import zipfile

import pytest
from support.cli import INVALID, OK, UNAVAILABLE, Cli, peers
from support.cluster import Cluster
from support.ports import free_port

FILMS = {
    "films/1": {"id": 1, "title": "Harbour Lights", "rating": 7.5},
    "films/2": {"id": 2, "title": "The Long Field", "rating": 8.1},
}
FILMS_CSV = b"id,title,rating\n1,Harbour Lights,7.5\n2,The Long Field,8.1\n"
LINE = '{"key":"a","value":"café"}\r\n'


@pytest.fixture(autouse=True)
def empty(cli):
    cli("del", "--all")


@pytest.fixture
def save(tmp_path):
    def save(name, content):
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return str(path)

    return save


def stored(cli):
    return {line["key"]: line["value"] for line in map(json.loads, cli.ok("scan", "--json").splitlines())}


@pytest.mark.parametrize("name, content", [
    ("films.csv", FILMS_CSV),
    ("films.txt", FILMS_CSV.decode().replace(",", "\t").replace(".", ",").replace("\n", "\r\n").encode("utf-16")),
    ("films.json", json.dumps(list(FILMS.values()), indent=2).encode()),
    ("films.jsonl", "\n".join(map(json.dumps, FILMS.values())).encode()),
], ids=["csv", "spreadsheet", "json", "jsonl"])
def test_records_are_imported_from_a_file_or_a_pipe(cli, save, name, content):
    for arguments, stdin in (([save(name, content)], b""), ([], content)):
        out = cli.ok("import", *arguments, "--prefix", "films/", stdin=stdin).decode()
        assert '"id", after "films/"' in out and out.endswith("\n2 items written\n")
        assert stored(cli) == FILMS
        hits = json.loads(cli.ok("search", "*", "--syntax", "query", "--filter", "rating>8", "--json"))["hits"]
        assert [hit["key"] for hit in hits] == ["films/2"]
        cli.ok("del", "--all")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_dump_with_a_byte_order_mark_is_imported(cli, save, encoding):
    assert cli.ok("import", save("lines.jsonl", LINE.encode(encoding))) == b"1 items written\n"
    assert stored(cli) == {"a": "café"}


def test_latin_1_is_imported_only_with_the_encoding_option(cli, save):
    file = save("lines.jsonl", LINE.encode("latin1"))
    error = cli.refused("import", file, code=INVALID)
    assert "line 1, column 24: not UTF-8" in error and "Latin-1" in error and "--encoding" in error
    cli.ok("import", file, "--encoding", "latin1")
    assert stored(cli) == {"a": "café"}


def test_an_excel_workbook_is_refused_with_advice_to_save_it_as_csv(cli, tmp_path):
    with zipfile.ZipFile(tmp_path / "films.xlsx", "w") as workbook:
        for part in ("[Content_Types].xml", "xl/workbook.xml"):
            workbook.writestr(part, "<x/>")
    error = cli.refused("import", str(tmp_path / "films.xlsx"), code=INVALID)
    assert "Excel workbook" in error and "save it as CSV" in error


def test_lines_with_key_and_value_are_read_as_a_dump_by_default(cli):
    line = b'{"key":"k","value":{"n":1}}\n'
    cli.ok("import", stdin=line)
    cli.ok("import", "--prefix", "dump/", stdin=line)
    cli.ok("import", "--prefix", "whole/", "--format", "jsonl", stdin=line)
    assert stored(cli) == {"k": {"n": 1}, "dump/k": {"n": 1}, "whole/k": {"key": "k", "value": {"n": 1}}}
    # Stored as records, these lines would replace the values.
    cli.refused("import", stdin=cli.ok("scan", "--json", "--keys-only"), code=INVALID)
    assert "line 2, column 12" in cli.refused("import", stdin=line + b'{"key":"k",}\n', code=INVALID)
    assert "--type does not apply" in cli.refused("import", "--type", "n=text", stdin=line, code=INVALID)
    assert cli.ok("import", stdin=b"") == b"0 items written\n"


def test_a_directory_is_imported_by_relative_path_without_hidden_files(cli, save, tmp_path):
    save("notes/a/zoo.md", "the zebra café".encode("utf-16"))
    save("notes/b.json", b'{"n": 1}\n')
    save("notes/.git/HEAD", b"hidden")
    code, out, warnings = cli("import", str(tmp_path / "notes"), "--prefix", "n/")
    assert code == OK and b"relative path" in out and '".git"' in warnings
    assert stored(cli) == {"n/a/zoo.md": "the zebra café", "n/b.json": {"n": 1}}


def test_a_dry_run_needs_no_cluster():
    nobody = Cli([f"127.0.0.1:{free_port()}"], "--timeout", "300ms")
    table = b"Films\n\nname;seen\nUp;03/04/2024\n"
    assert "--type seen=date-dmy" in nobody.refused("import", "--dry-run", stdin=table, code=INVALID)
    arguments = ("import", "--dry-run", "--type", "seen=date-dmy", "-")
    code, out, said = nobody(*arguments, stdin=table)
    assert code == 0 and "not compared with stored records" in said
    assert out.decode().splitlines() == [
        'format   csv, UTF-8, delimiter ";", header in line 3',
        "key      row number",
        "columns  name (text), seen (date-dmy)",
        '1\t{"name":"Up","seen":"2024-04-03"}',
        "1 items checked; nothing was written",
    ]
    assert json.loads(nobody("--output", "json", *arguments, stdin=table)[1]) == {
        "written": 0, "items": 1, "format": "csv", "encoding": "UTF-8", "delimiter": ";", "header_line": 3,
        "key": "row number", "columns": {"name": "text", "seen": "date-dmy"},
        "first": [{"key": "1", "value": {"name": "Up", "seen": "2024-04-03"}}],
    }
    error = nobody.refused("import", "--dry-run", stdin=b"id,v\n" + b"k" * 4097 + b",x", code=UNAVAILABLE)
    assert "line 2: larger than the default" in error


@pytest.mark.parametrize("header, row", [("", '{{"key":"{}","value":"x"}}\n'), ("id,v\n", "{},x\n")],
                         ids=["dump", "csv"])
def test_an_invalid_last_row_prevents_all_writes(cli, save, header, row):
    rows = header + "".join(row.format(number) for number in range(10_001))
    content = (rows + row.format("k" * 4097)).encode()
    last = f"line {len(content.splitlines())}"
    for arguments in ([save("long", content)], ["-"], ["-", "--dry-run"]):
        error = cli.refused("import", *arguments, stdin=content, code=INVALID)
        assert last in error and "4097 bytes" in error
    if header:
        assert f'"7" in line 9 and {last}' in cli.refused("import", stdin=(rows + row.format(7)).encode(), code=INVALID)
    assert stored(cli) == {}


def test_import_checks_sizes_against_the_limits_of_the_cluster(tmp_path):
    with Cluster(tmp_path, size=1, settings={"limits": {"key_bytes": "8KiB", "value_bytes": "6KiB"}}) as cluster:
        cli = Cli(peers(cluster.start()))
        table = b"id,v\n" + b"k" * 5000 + b",x\n"
        assert "line 3: the value" in cli.refused("import", stdin=table + b"b," + b"x" * 7000, code=INVALID)
        cli.ok("import", "--dry-run", stdin=table)
        assert stored(cli) == {}
        cli.ok("import", stdin=table)
        assert json.loads(cli.ok("get", "k" * 5000, "--json"))["mod_revision"] == 1, "the check takes no revision"
