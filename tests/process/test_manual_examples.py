"""The commands of the README, the tutorial and the guides work, and answer as shown."""

import re

import pytest
from support import page_examples
from support.archive import link_copy
from support.programs import CHECKOUT

pytestmark = pytest.mark.extended

PAGES = [CHECKOUT / "README.md", CHECKOUT / "docs/index.md", *sorted(CHECKOUT.glob("docs/start/*.md")),
         *sorted(CHECKOUT.glob("docs/guides/*.md"))]
# Other pages need machines, disks or root. Those that set something up are run too.
PAGES += [page for page in sorted([*CHECKOUT.glob("docs/operate/*.md"), *CHECKOUT.glob("docs/reference/*.md")])
          if "<!-- setup:" in page.read_text(encoding="utf-8")]


@pytest.fixture
def run(tmp_path, archive):
    if not page_examples.can_isolate():
        pytest.skip("this user may not make namespaces (unshare)")
    link_copy(archive, tmp_path)
    (tmp_path / "node_modules").mkdir()
    (tmp_path / "node_modules/jose").symlink_to(CHECKOUT / "examples/shop/node_modules/jose")
    return lambda text: page_examples.differences(page_examples.steps_of(text), tmp_path)


def case_of(page):
    """A page allows a minute for the vectors of its import, which take seconds of CPU time at low priority."""
    embeds = re.search(r"(?m)^\$ .*--wait-vectors", page.read_text(encoding="utf-8"))
    return pytest.param(page, id=str(page.relative_to(CHECKOUT)), marks=[pytest.mark.quiet] if embeds else [])


@pytest.mark.parametrize("page", map(case_of, PAGES))
def test_the_examples_answer_as_shown(run, page):
    found = run(page.read_text(encoding="utf-8"))
    assert not found, "\n\n".join(found)


def test_control_wrong_output_hidden_failures_and_unexpected_output_are_detected(run):
    found = run("""<!-- setup: start_node -->
```console
$ troupe put a 1
revision …, created
$ troupe get a
2
$ troupe get b
…
$ echo surprise
$ cat <<EOF | \\
  tr '$' b
$ a
EOF
b a
$ exit
```
""")
    assert [text.split(":")[0] for text in found] == ["line 5", "line 7", "line 9", "line 15"]


def test_the_runner_writes_the_files_of_a_page_and_runs_its_python_blocks(run):
    assert run('<!-- file: a.txt -->\n```text\n$HOME\n```\n```console\n$ wc -c <a.txt\n6\n```\n') == []
    assert "ZeroDivisionError" in run("```python\n1 / 0\n```\n")[0]


@pytest.mark.parametrize("text", ["```\ntroupe status\n```", "```sh\nls\n```", "```console\nls\n```",
                                  "```console\n$ echo 'a\n```", "<!-- not run: slow -->\nText.\n```sh\nls\n```"])
def test_a_block_that_can_neither_run_nor_be_skipped_is_an_error(text):
    with pytest.raises(ValueError):
        page_examples.steps_of(text)
