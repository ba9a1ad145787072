"""docs/reference/benchmarks.md and its chart are made from bench/figures.json."""

import pathlib
import shutil
import sys
import xml.etree.ElementTree

import pytest

pytestmark = pytest.mark.extended

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "bench"))

import figures  # noqa: E402

FILES = (figures.DATA, figures.PAGE, figures.FURTHER_PAGE, figures.CHART)


@pytest.fixture
def copy(tmp_path, monkeypatch):
    for name in FILES:
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(CHECKOUT / name, tmp_path / name)
    monkeypatch.setattr(figures, "CHECKOUT", tmp_path)
    return tmp_path


def test_page_and_chart_show_the_committed_figures(copy):
    figures.rewrite(copy, {})
    for name in FILES:
        assert (copy / name).read_text() == (CHECKOUT / name).read_text(), "run bench/figures.py"


def test_a_run_replaces_its_own_rows_only(copy):
    def broken():
        raise RuntimeError("no server")

    row = figures.rates("a <b> & c/s", [300, 100, 200], "peer", [100, 100, 100])
    assert figures.Run(write=True).publish_each({"import": broken, "etcd": lambda: ([row], ["peer 1.2"])}) == 1
    page = (copy / figures.PAGE).read_text()
    assert "| a <b> & c/s | 200 | peer: 100 | no clear difference | 1.0 to 3.0 |" in page and "peer 1.2" in page
    assert "puts/s, one caller" not in page and "`bench/import" in page
    assert "a <b> & c/s (peer)" in xml.etree.ElementTree.parse(copy / figures.CHART).getroot().itertext()


@pytest.mark.parametrize("row, cells", [
    (figures.Row("a", 23405.0, "b", 7934.0, (2.911, 4.531)), "23,000 | b: 7,900 | 2.9 | 2.9 to 4.5"),
    (figures.Row("a", 23269.0, "b", 19572.0, (0.949, 1.613)), "23,000 | b: 20,000 | no clear difference | 0.95 to 1.6"),
    (figures.Row("a", 69917.0, "b", 73916.0, (0.912, 0.955)), "70,000 | b: 74,000 | 0.95 | 0.91 to 0.95"),
    (figures.Row("a", 7.27, "b", 7.89), "7.3 | b: 7.9 | no clear difference"),
    (figures.Row("a", 0.998, "b", 24.9), "1.0 | b: 25 | 0.040"),
    (figures.Row("a", 277, "b", 268, exact=True), "277 | b: 268 | 1.0"),
    (figures.Row("a", 0), "0 |  | "),
])
def test_figures_are_rounded_and_unclear_differences_get_no_ratio(row, cells):
    assert figures.table([row]).splitlines()[-1] == f"| a | {cells} |"


def test_rows_that_name_their_column_get_a_table_of_their_own():
    rows = [figures.Row("a", 5, column="Records"), figures.Row("b", 40, "Few", 10, column="Many")]
    assert [table.splitlines()[::2] for table in figures.table(rows).split("\n\n")] == [
        ["| Measurement | Records |", "| a | 5.0 |"], ["| Measurement | Few | Many | Ratio |", "| b | 10 | 40 | 4.0 |"]]


def test_figures_that_no_table_shows_are_refused(copy):
    with pytest.raises(ValueError, match="shows other"):
        figures.Run(write=True).publish("other", [figures.Row("a", 1)])


def test_the_recorded_command_line_has_no_local_paths():
    words = ["--etcd", "/a/etcd", "--valkey=/b/c", "--no-install", "--rounds", "5", "/d/cisi"]
    assert figures.command_line("/e/bench/compare", words) == "bench/compare --rounds 5 cisi"
