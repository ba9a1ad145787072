"""docs/reference/benchmarks.md and its chart are made from bench/figures.json."""

import pathlib
import shutil
import sys
import xml.etree.ElementTree

import pytest

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(CHECKOUT / "bench"))

import figures  # noqa: E402

FILES = (figures.DATA, figures.PAGE, figures.CHART)


@pytest.fixture
def copy(tmp_path, monkeypatch):
    for name in FILES:
        (tmp_path / name).parent.mkdir(exist_ok=True)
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
    assert "| a <b> & c/s | 200 | peer: 100 | 2.00 |" in page and "peer 1.2" in page
    assert "puts/s, one caller" not in page and "`bench/import" in page
    assert "a <b> & c/s (peer)" in xml.etree.ElementTree.parse(copy / figures.CHART).getroot().itertext()


def test_figures_that_no_table_shows_are_refused(copy):
    with pytest.raises(ValueError, match="shows other"):
        figures.Run(write=True).publish("other", [figures.Row("a", 1)])


def test_the_command_has_no_paths_of_the_machine():
    words = ["--etcd", "/a/etcd", "--valkey=/b/c", "--no-install", "--rounds", "5", "/d/cisi"]
    assert figures.command_line("/e/bench/compare", words) == "bench/compare --rounds 5 cisi"
