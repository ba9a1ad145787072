"""A hook of mkdocs: brings what the manual links to outside of docs/ into the site, under repository/.

So one relative link works both on a Git host and on the site. Markdown becomes a page, source a page with one block of
code, and a directory its README or a list of its files. Images are copied.
"""

import json
import posixpath
import re
from collections.abc import Iterator
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
OUTSIDE = "repository/"
IMAGES = (".png", ".svg")
LANGUAGES = {".hpp": "cpp", ".cpp": "cpp", ".py": "python", ".mjs": "js", ".toml": "toml", ".yml": "yaml",
             ".yaml": "yaml", ".json": "json", ".html": "html", ".conf": "nginx", ".service": "ini"}
LINK = re.compile(r"(?<=\]\()(?![a-z]+:|/)[^)#\s]+")  # the path of a relative link


def _uri_of(path: Path) -> str:
    """The name by which mkdocs knows a file or directory of the repository."""
    if path.is_relative_to(ROOT / "docs"):
        return path.relative_to(ROOT / "docs").as_posix()
    return OUTSIDE + path.relative_to(ROOT).as_posix() + ("" if path.suffix in (".md", *IMAGES) else ".md")


def _target(page: Path, link: str) -> Path | None:
    """None for a broken link, which mkdocs then reports."""
    path = Path(posixpath.normpath(page.parent / link))
    if not path.is_relative_to(ROOT) or not path.exists():
        return None
    return path / "README.md" if (path / "README.md").exists() else path


def _markdown_of(path: Path) -> str:
    name = path.relative_to(ROOT)
    if path.is_dir():
        entries = (one.name for one in sorted(path.iterdir()) if one.is_file())
        return f"# {name}/\n\n" + "".join(f"* [{entry}]({path.name}/{entry})\n" for entry in entries)
    text = path.read_text(encoding="utf-8")
    if path.suffix == ".md":
        return text
    return f"# {name}\n\n`````{LANGUAGES.get(path.suffix, 'text')}\n{text.rstrip()}\n`````\n"


def _has_links(path: Path) -> bool:
    return path.suffix == ".md" or path.is_dir()


def _named_in(nav: object) -> Iterator[str]:
    if isinstance(nav, str):
        yield nav
    elif isinstance(nav, (list, dict)):
        for entry in nav.values() if isinstance(nav, dict) else nav:
            yield from _named_in(entry)


def on_files(files: Files, config: MkDocsConfig) -> Files:
    kept = {Path(file.abs_src_path): file for file in files if not file.src_uri.endswith((".py", ".pyc"))}
    named = _named_in([config["nav"], config["theme"]["logo"]])
    waiting = [*kept, *(ROOT / uri.removeprefix(OUTSIDE) for uri in named if uri.startswith(OUTSIDE))]
    seen = set()
    while waiting:
        path = waiting.pop()
        if path in seen:
            continue
        seen.add(path)
        if path not in kept:
            kept[path] = File(_uri_of(path), config["docs_dir"], config["site_dir"], config["use_directory_urls"])
            kept[path].abs_src_path = str(path)
        if _has_links(path) and path.is_relative_to(ROOT):
            waiting += filter(None, (_target(path, link) for link in LINK.findall(_markdown_of(path))))
    return Files(list(kept.values()))


def on_page_read_source(page: Page, config: MkDocsConfig) -> str:
    path = Path(page.file.abs_src_path)

    def on_the_site(link: re.Match[str]) -> str:
        target = _target(path, link[0])
        return posixpath.relpath(_uri_of(target), posixpath.dirname(page.file.src_uri) or ".") if target else link[0]

    return LINK.sub(on_the_site, _markdown_of(path)) if _has_links(path) else _markdown_of(path)


def on_post_build(config: MkDocsConfig) -> None:
    """Takes source files and decisions out of the search, where they would crowd out the pages for users."""
    def is_left_out(location: str) -> bool:
        name = location.partition("#")[0].removesuffix(".html")
        is_source = name.startswith(OUTSIDE) and (ROOT / name.removeprefix(OUTSIDE)).exists()
        return is_source or name.startswith("internals/decisions/0")

    file = Path(config["site_dir"], "search/search_index.json")
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [entry for entry in index["docs"] if not is_left_out(entry["location"])]
    file.write_text(json.dumps(index), encoding="utf-8")
