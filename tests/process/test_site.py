"""mkdocs makes a site of the manual that is complete, can be searched, and needs no other host."""

import functools
import html.parser
import http.server
import json
import os
import re
import shutil
import subprocess
import threading
import urllib.parse

import pytest
from support.browser import chromium
from support import page_examples
from support.mock_server import MockServer
from support.programs import CHECKOUT

pytestmark = pytest.mark.extended


class Page(html.parser.HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.ids, self.links, self.loads, self.navigation = set(), set(), set(), set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attrs):
        named = dict(attrs)
        self.ids.add(named.get("id"))
        if address := named.get("href") or named.get("src"):
            (self.links if tag == "a" else self.loads).add(address)
            if "md-nav__link" in named.get("class", ""):
                self.navigation.add(address)


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    assert shutil.which("mkdocs"), "mkdocs is missing: deploy/install-dependencies --tests installs it"
    directory = tmp_path_factory.mktemp("site")
    done = subprocess.run(["mkdocs", "build", "--strict", "--site-dir", directory], cwd=CHECKOUT, text=True,
                          env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"}, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return directory


@pytest.fixture(scope="module")
def pages(site):
    """The links of 404.html begin at the server's root."""
    return {path: Page(path) for path in site.rglob("*.html") if path.name != "404.html"}


def test_every_page_is_in_the_navigation(site, pages):
    """The decisions are listed on a page of their own."""
    listed = pages[site / "index.html"].navigation
    listed |= {f"internals/decisions/{link}" for link in pages[site / "internals/decisions/index.html"].links}
    written = {str(path.relative_to(CHECKOUT / "docs").with_suffix(".html")).replace("README", "index")
               for path in CHECKOUT.glob("docs/**/*.md")}
    assert written - listed == set()
    assert {"repository/client/python/index.html", "repository/client/js/index.html"} <= listed


def test_internal_links_resolve_and_nothing_is_loaded_from_other_hosts(site, pages):
    wrong = []
    for path, page in pages.items():
        for address in page.links | page.loads:
            parts = urllib.parse.urlsplit(address)
            if parts.scheme or parts.netloc:
                fine = address not in page.loads
            else:
                target = (path.parent / urllib.parse.unquote(parts.path)).resolve() if parts.path else path
                fine = target.is_relative_to(site) and target.is_file()
                fine = fine and (not parts.fragment or parts.fragment in pages[target].ids)
            if not fine:
                wrong.append(f"{path.relative_to(site)}: {address}")
    assert not wrong, "\n".join(sorted(wrong))


def test_lists_tables_and_code_are_recognised(pages):
    """Unlike a Git host, Python-Markdown needs a blank line before them."""
    for path in pages:
        for paragraph in re.findall(r"(?s)<p>(.*?)</p>", path.read_text(encoding="utf-8")):
            assert not re.search(r"(?m)^(\* |\|-|```)|:\n1\. ", paragraph), f"{path.name}: {paragraph}"


def test_a_linked_source_file_is_a_page_but_no_search_result(site):
    assert "election_timeout_min" in (site / "repository/deploy/cluster.toml.html").read_text(encoding="utf-8")
    index = json.loads((site / "search/search_index.json").read_text(encoding="utf-8"))
    found = {entry["location"].partition("#")[0] for entry in index["docs"]}
    assert "repository/client/python/index.html" in found and "repository/deploy/cluster.toml.html" not in found


def test_search_and_the_copy_button_work_without_another_host(site):
    browser = chromium()
    steps = page_examples.steps_of((CHECKOUT / "docs/guides/keys.md").read_text(encoding="utf-8"))
    # Choose a command that continues over several lines without a backslash, and has output.
    step = next(step for step in steps if re.search(r"[^\\]\n", step.command) and step.shown.strip("…\n"))
    handler = functools.partial(QuietHandler, directory=site)
    with MockServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        address = f"http://127.0.0.1:{server.server_port}"
        command = ["node", CHECKOUT / "tests/javascript/browser/read_site.mjs", browser, address,
                   "production checklist",
                   "guides/keys.html", step.command]
        try:
            done = subprocess.run(command, capture_output=True, text=True, timeout=300, check=False)
        finally:
            server.shutdown()
    assert done.returncode == 0, done.stderr
    seen = json.loads(done.stdout)
    assert seen["found"].startswith(f"{address}/operate/checklist.html")
    assert step.command in seen["copied"] and not seen["copied"].startswith("$")
    assert step.shown.strip() not in seen["copied"]
    assert f"{address}/search/search_index.json" in seen["requests"]
    assert [url for url in seen["requests"] if not url.startswith(f"{address}/")] == []
    assert seen["errors"] == []
