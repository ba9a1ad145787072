"""The manual's generated tables and the search parameters in openapi.json are those that tests/reference writes."""

import difflib
import json
import re
import sys

import pytest
from support.programs import CHECKOUT

sys.path.append(str(CHECKOUT / "tests"))

from lib.reference import commands, metrics, regions, search_parameters, sources  # noqa: E402
from lib.reference.regions import Table  # noqa: E402

pytestmark = pytest.mark.extended

REFERENCE = CHECKOUT / "docs/reference"


@pytest.fixture(scope="module")
def contents():
    return sources.contents()


def test_the_generated_tables_of_the_manual_are_up_to_date(contents):
    pages = regions.read_pages()
    differences = [line for path, text in regions.changed_pages(pages, contents).items()
                   for line in difflib.unified_diff(pages[path].splitlines(), text.splitlines(), path.name, n=0)]
    assert not differences, "run tests/reference, and commit the pages:\n" + "\n".join(differences)


@pytest.mark.parametrize("name, right, wrong", [
    ("configuration.md", '| `tick` | `"50ms"`', '| `tick` | `"60ms"`'),
    ("configuration.md", "| `--check-config` |", "| `--check` |"),
    ("http.md", "| `POST /v1/searches` |", "| `POST /v1/searches` | Never"),
    ("http.md", "| 404 `key-not-found` |", "| 410 `key-not-found` |"),
    ("queries.md", "| `--group-size` |", "| `--groups` |"),
    ("cli.md", "| `--if-absent` |", "| `--unless-there` |"),
    ("metrics.md", "| `troupe_raft_follower_lag_entries` | gauge", "| `troupe_raft_follower_lag_entries` | counter"),
])
def test_control_a_wrong_row_is_detected(contents, name, right, wrong):
    pages, path = regions.read_pages(), REFERENCE / name
    pages |= regions.changed_pages(pages, contents)
    assert right in pages[path]
    pages[path] = pages[path].replace(right, wrong)
    assert list(regions.changed_pages(pages, contents)) == [path]


def test_openapi_has_the_search_parameters_of_the_table():
    text = search_parameters.OPENAPI.read_text(encoding="utf-8")
    written = search_parameters.in_openapi(text, search_parameters.read_rows())
    differences = list(difflib.unified_diff(text.splitlines(), written.splitlines(), n=0))
    assert not differences, "run tests/reference, and commit openapi.json:\n" + "\n".join(differences)


def test_a_new_search_parameter_reaches_both_forms_in_openapi_and_the_manual():
    rows = search_parameters.read_rows()
    rows.append({"name": "new_one", "in_query": True, "in_body": True, "schema": '{"maximum": LIMIT, "default": 1}',
                 "query_schema": "", "limit": 7, "meaning": "A [link](#there).", "details": "More.",
                 "has_option": True, "other_options": ""})
    document = json.loads(search_parameters.in_openapi(search_parameters.OPENAPI.read_text(encoding="utf-8"), rows))
    assert {"name": "new_one", "in": "query", "description": "A link. More.", "schema": {"maximum": 7}} in (
        document["paths"]["/v1/search"]["get"]["parameters"])
    assert document["components"]["schemas"]["Search"]["properties"]["new_one"] == {
        "maximum": 7, "default": 1, "description": "A link. More."}
    assert search_parameters.table(rows).rows[-1] == ["`new_one`", "`--new-one`", "A [link](#there)."]


def test_manually_written_columns_stay_with_their_rows():
    def page(*rows):
        return "\n".join(["<!-- generated: t; by hand: Notes -->", "", "| A | B | Notes |", "|---|---|---|", *rows,
                          "", "<!-- end -->"])

    table = Table(["A", "B"], [["new", "1"], ["old", "2"]])
    assert regions.changed_pages({"p": page("| gone | 0 | |", r"| old | 0 | y \| z |")}, {"t": table}) == {
        "p": page("| new | 1 | |", r"| old | 2 | y \| z |")}
    with pytest.raises(ValueError, match="no renamed"):
        regions.changed_pages({"p": page("| renamed | 0 | a note |")}, {"t": table})


@pytest.mark.parametrize("names", [[], ["t", "t"], ["t", "other"]])
def test_a_table_that_is_not_included_exactly_once_is_an_error(names):
    page = "".join(f"<!-- generated: {name} -->\n<!-- end -->\n" for name in names)
    with pytest.raises(ValueError):
        regions.changed_pages({"p": page}, {"t": "text"})


def test_control_a_metric_that_the_cluster_does_not_export_is_detected():
    some = {"troupe_keys", "troupe_grpc_connections", "troupe_tls_certificate_expiry_timestamp_seconds"}
    assert some <= set(metrics.missing_from({}))


@pytest.mark.parametrize("command", ["troupe", "trouped", "troupe search", "troupe import", "troupe recover"])
def test_every_option_in_the_help_is_in_the_reference(command):
    lines = [line for its in commands.help_of(command).sections.values() for line in its]
    named = {found[1] for line in lines if (found := re.match(r"  (--[a-z-]+)", line))} - {"--version"}
    text = (REFERENCE / ("configuration.md" if command == "trouped" else "cli.md")).read_text()
    assert named and named <= set(re.findall(r"(?m)^\| `(--[a-z-]+)", text))


def test_the_variables_of_trouped_are_described():
    names = re.findall(r'constexpr option \w+\{"[\w-]+", "(\w+)"', (CHECKOUT / "config/start_line.cpp").read_text())
    assert names
    for name in names:
        assert f"`TROUPE_{name}`" in (REFERENCE / "configuration.md").read_text()
    for name in "PORT", "DATA_DIR", "NODE_ID", "PEERS":
        assert f"`DB_{name}`" in (REFERENCE / "configuration.md").read_text()
