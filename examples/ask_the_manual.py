#!/usr/bin/env python3
"""Prints the passages of troupe's manual that answer a question best. A language model would get them as context."""

import argparse
import os
import pathlib
import re
import sys
import textwrap

from troupe import DatabaseClient, IndexBehind

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("question")
parser.add_argument("paths", nargs="*", type=pathlib.Path, default=[pathlib.Path(__file__).parent / "../docs"],
                    help="Markdown files or directories; by default the whole manual")
parser.add_argument("--node", default="localhost:8000")
args = parser.parse_args()

# troupe splits a value into at most 64 passages, so each section is a value.
sections = {}
for path in args.paths:
    if not path.exists():
        parser.error(f"there is no {path}")
    for file in sorted(path.rglob("*.md")) if path.is_dir() else [path]:
        page = os.path.relpath(file)
        for number, text in enumerate(re.split(r"\n(?=##+ )", file.read_text(encoding="utf-8"))):
            heading = text.partition("\n")[0].lstrip("# ")
            sections[f"manual/{page}#{number}"] = {"page": page, "heading": heading, "text": text}

with DatabaseClient(args.node) as db:
    db.put_collection("manual", fields=["heading^2", "text"], embed=["text"])
    db.bulk_set(sections.items(), batch=100)  # unchanged texts keep their vectors: only the first run is slow
    while True:
        try:
            # `keys` leaves out what earlier runs have stored.
            hits = db.search(args.question, collection="manual", mode="hybrid", keys=list(sections), limit=3,
                             passages=1, select=["page", "heading"], wait_vectors=True)
            break
        except IndexBehind:
            print(db.cluster()["search"]["pending"], "sections wait for the model", file=sys.stderr)

for hit in hits:
    for passage in hit.passages:
        print(f"{hit.value['page']}: {hit.value['heading']} (similarity {passage.score:.2f})")
        print(textwrap.indent(passage.text.strip(), "    "), end="\n\n")
