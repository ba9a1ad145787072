"""The vector index beside hnswlib, with embeddings of WordNet's glosses."""

# mypy: allow-untyped-calls

import argparse
import subprocess

from figures import Row
from support.programs import MODEL, program  # type: ignore[import]

from . import texts
from .indexes import read_json


def rows(options: argparse.Namespace) -> list[Row]:
    glosses, vectors = texts.write(texts.glosses(), options.folder / "glosses.txt"), options.folder / "vectors.f32"
    subprocess.run([program("embed_texts"), MODEL, glosses, str(options.vectors), vectors], check=True)
    found = read_json(program("vectors_bench"), "--vectors", vectors, "--dimension", 512, "--count", options.vectors)[0]
    vectors.unlink()
    ours, theirs = found["troupe"], found["hnswlib"]
    return [
        Row(f"searches/s among {found['vectors']:,} vectors", ours["queries_per_s"],
            "hnswlib", theirs["queries_per_s"]),
        Row("their recall@10", f"{ours['recall_at_10']:.3f}", "hnswlib", f"{theirs['recall_at_10']:.3f}"),
    ]
