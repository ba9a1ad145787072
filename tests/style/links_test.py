#!/usr/bin/env python3
"""Shows that the check of links finds each kind of broken reference, and accepts good ones that look like it."""

import unittest

from self_test import tree_problems

PAGE = "# Title\n\n## Lost quorum\n\n## `troupe put`, and [more](a.md)\n\n## Twice\n\n## Twice\n\n```\n# Comment\n```\n"


def problems(path, text):
    return tree_problems({"docs/part/a.md": PAGE, "deploy/a.toml": "", path: text + "\n"})


class links(unittest.TestCase):
    def test_broken_links(self):
        for text, fault in (
                ("[x](b.md#nothing)", "heading"),
                ("[x](#nothing)", "heading"),
                ("[x](a.md)", "file"),
                ("![x](a.svg)", "file"),
                ('<img src="a.svg">', "file"),
                ("[x]: a.md", "file"),
                ('[x](a.md "title")', "file"),
                ("[`x`](a.md) `y`", "file"),
                ("[two\nlines](a.md)", "file"),
                ("a lone `\n\n[x](a.md) `", "file"),
                ("[x](../deploy/b.toml)", "file"),
                ("[x](../..)", "file"),
                ("[x](/tmp)", "file"),
                ("[x](part/a.md#Lost-quorum)", "heading"),
                ("[x](part/a.md#comment)", "heading"),
                ("[x](part/a.md#twice-1)", "heading"),
        ):
            found = problems("docs/b.md", text)
            self.assertEqual(len(found), 1, f"{text}: {found}")
            self.assertRegex(found[0], f"^docs/b.md:{text.count(chr(10)) + 1}: link to .*: no such {fault}$")

    def test_good_links(self):
        for text in ("[x](part/a.md)", "[x](part/a.md#lost-quorum)", "[x](part/a.md#troupe-put-and-more)", "[x](part/)",
                     "# Here\n[x](#here)", "[x](../deploy/a.toml#L3)", "[x](https://example.com/a.md)",
                     "`[x](a.md)`", "``a ` [x](a.md)``", "```\n[x](a.md)\n```", "<!-- [x](a.md) -->"):
            self.assertEqual(problems("docs/b.md", text), [], text)

    def test_markdown_outside_of_the_manual(self):
        for path in ("README.md", "client/js/README.md", ".github/a.md"):
            self.assertEqual(len(problems(path, "[x](b.md)")), 1, path)


class mentions(unittest.TestCase):
    FORMS = (
        '// (docs/part/a.md, "Lost quorum")',
        '// docs/part/a.md,\n// "Lost quorum"',
        '  /// docs/part/a.md, "Lost\n  /// quorum", says',
        '# docs/part/a.md, "Lost\n# quorum"',
        'log("see docs/part/a.md, \\"Lost quorum\\"");',
        'log("see docs/part/a.md, "\n    "\\"Lost quorum\\"");',
        '# Read "Lost quorum" in /usr/share/doc/troupe/docs/part/a.md first',
        'log("see \\"Lost quorum\\" in docs/part/a.md", "other");',
        "runbook: docs/part/a.md#lost-quorum",
    )

    def test_each_form_of_a_mention(self):
        for text in self.FORMS:
            self.assertEqual(problems("node/a.cpp", text), [], text)
            for old, new, fault in (("quorum", "keys", "heading"), ("a.md", "b.md", "file")):
                found = problems("node/a.cpp", text.replace(old, new))
                self.assertEqual(len(found), 1, f"{text}: {found}")
                self.assertRegex(found[0], f"^node/a.cpp:1: mention of docs/part/.*: no such {fault}$")

    def test_any_text_file_is_read(self):
        for path in ("deploy/quickstart", "deploy/alerts.yml", "deploy/nginx.conf", "console/a.ts", "CMakeLists.txt"):
            self.assertEqual(len(problems(path, "\n# docs/b.md")), 1, path)

    def test_what_is_no_mention(self):
        for text in ('A, B = "docs/part/a.md", "docs/part/a.svg"', "# https://example.com/docs/b.md", "# mkdocs/b.md"):
            self.assertEqual(problems("bench/a.py", text), [], text)
        self.assertEqual(tree_problems({"tests/a.bin": b"\xff docs/b.md"}), [])


if __name__ == "__main__":
    unittest.main()
