"""Links in Markdown, and mentions of the manual's pages in any file, lead to a file and a heading that exist."""

import functools
import pathlib
import posixpath
import re
import urllib.parse

# Their examples name pages that do not exist.
FILES_WITH_EXAMPLES = ("tests/style/self_test.py", "tests/style/links_test.py")

_FENCED = re.compile(r"(?ms)^ *(?P<fence>```+|~~~+).*?^ *(?P=fence) *$")
_NO_PROSE = re.compile(r"(?s)(?<!`)(`+)(?!`)(?:(?!\n\n).)+?(?<!`)\1(?!`)|<!--.*?-->")
_HEADING = re.compile(r"(?m)^#{1,6} +(.+?) *$")
_LINK = re.compile(r"""(?m)\]\(([^)\s]+)(?: +"[^"]*")?\)|^ *\[[^\]^]+\]: +(\S+)|\b(?:href|src)="([^"]+)\"""")
_ELSEWHERE = re.compile(r"[a-z][a-z0-9+.-]*:|//")

# A line break in a comment, or between two pieces of a string literal.
_BREAK = re.compile(r""" ?"\n[ \t]*f?"|\n[ \t]*(?:///?<?|#|\*)?[ \t]*""")
_QUOTED = r'\\?"(?P<heading>\w[^"\\]{0,80})\\?"'
# In an address, docs/ is another project's.
_PAGE = r"(?<![\w-])(?P<page>docs/[\w/.-]+\.md)\b"
_MENTION = re.compile(rf"https?://\S+|{_PAGE}(?:#(?P<anchor>[\w-]+)|,\s+{_QUOTED})?")
_HEADING_FIRST = re.compile(rf"{_QUOTED}\s+in\s+[\w/]*?{_PAGE}")


def _blanked(pattern, text):
    return pattern.sub(lambda match: re.sub(r"[^\n]", " ", match.group()), text)


def anchor_of(heading):
    """As Git hosts make it, and the site too."""
    text = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading)
    return re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")


class Tree:
    def __init__(self, root):
        self.root = pathlib.Path(root)
        self.anchors = functools.cache(self._anchors)

    def _anchors(self, page):
        """A repeated heading has no second anchor here: Git hosts and the site number them differently."""
        text = _blanked(_FENCED, (self.root / page).read_text(encoding="utf-8", errors="replace"))
        return {anchor_of(heading) for heading in _HEADING.findall(text)}

    def fault(self, target, anchor):
        """What is wrong with a reference to a path within the tree, or None."""
        if target.split("/")[0] in ("", "..") or not (self.root / target).exists():
            return "no such file"
        if anchor and target.endswith(".md") and anchor not in self.anchors(target):
            return "no such heading"
        return None


def check_links(tree, path, text):
    """Yields (line, what is wrong) for the relative links of a Markdown file."""
    prose = _blanked(_NO_PROSE, _blanked(_FENCED, text))
    for match in _LINK.finditer(prose):
        link = match[match.lastindex]
        if _ELSEWHERE.match(link):
            continue
        name, _, anchor = urllib.parse.unquote(link).partition("#")
        target = posixpath.normpath(posixpath.join(posixpath.dirname(path), name)) if name else path
        if fault := tree.fault(target, anchor):
            yield prose.count("\n", 0, match.start(match.lastindex)) + 1, f"link to {link}: {fault}"


def check_mentions(tree, path, text):
    """The same for a page that another file names: alone, with #anchor, with `, "Heading"`, or after `"Heading" in`."""
    if path in FILES_WITH_EXAMPLES or "docs/" not in text:
        return
    text, found = _BREAK.sub("\n", text), set()
    for match in (*_MENTION.finditer(text), *_HEADING_FIRST.finditer(text)):
        page, anchor, heading = (match.groupdict().get(name) for name in ("page", "anchor", "heading"))
        if not page:
            continue
        heading = heading and " ".join(heading.split())
        if fault := tree.fault(page, anchor_of(heading) if heading else anchor):
            part = "" if fault == "no such file" else f', "{heading}"' if heading else f"#{anchor}"
            found.add((text.count("\n", 0, match.start("page")) + 1, f"mention of {page}{part}: {fault}"))
    yield from found
