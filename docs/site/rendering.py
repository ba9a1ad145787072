"""A hook of mkdocs: anchors and tables as on a Git host, and terminal sessions whose commands can be copied."""

import html
import re
import subprocess

from mkdocs.config.defaults import MkDocsConfig
from pygments import highlight  # type: ignore[import]
from pygments.formatters import HtmlFormatter  # type: ignore[import]
from pygments.lexers import BashLexer  # type: ignore[import]


def _anchor(heading: str, separator: str) -> str:
    """Python-Markdown's own would join repeated hyphens, and drop letters outside of ASCII."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def _is_complete(command: str) -> bool:
    parsed = subprocess.run(["bash", "-n"], input=command, capture_output=True, text=True, check=False)
    return parsed.returncode == 0 and "here-document" not in parsed.stderr and not command.endswith("\\\n")


def _session(source: str, *_: object, **__: object) -> str:
    """Pygments' lexer takes the further lines of a quoted text or here-document for output, which is not copied."""
    parts, command = [], ""
    for line in (source + "\n").splitlines(keepends=True):
        if not command and not line.startswith("$ "):
            parts.append(f'<span class="go">{html.escape(line)}</span>')
            continue
        command += line
        if _is_complete(command[2:]):
            parts += ['<span class="gp">$ </span>', highlight(command[2:], BashLexer(), HtmlFormatter(nowrap=True))]
            command = ""
    return f'<div class="highlight"><pre><code>{"".join(parts)}{html.escape(command)}</code></pre></div>'


def on_config(config: MkDocsConfig) -> None:
    config["mdx_configs"]["toc"]["slugify"] = _anchor
    fences = [{"name": "console", "class": "highlight", "format": _session}]
    config["mdx_configs"]["pymdownx.superfences"] = {"custom_fences": fences}


def on_page_content(content: str, **_: object) -> str:
    """In code within a table, Python-Markdown keeps the backslash that escapes a vertical bar."""
    return re.sub(r"(?s)<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), content)
