"""The CPU time of all-MiniLM-L6-v2 on one core beside ONNX Runtime."""

# mypy: allow-untyped-calls

import array
import itertools
import json
import os
import shutil
import subprocess
from pathlib import Path
from statistics import median
from typing import Any

import sections
from figures import Row
from support.programs import MODEL_DIR  # type: ignore[import]

from .judged import Collection

ROUNDS = 5
DIMENSION = 384
PACKAGES = ("python=3.12", "onnxruntime=1.24.*=*cpu*", "onnx", "tokenizers", "numpy")


def peer_python(prefix: Path) -> Path:
    """The interpreter of an environment with ONNX Runtime, which is filled from conda-forge if it does not exist."""
    python = prefix / "bin" / "python"
    if not python.exists():
        if not shutil.which("micromamba"):
            raise SystemExit(
                f"bench/relevance: install micromamba, or name with --onnx a prefix with {', '.join(PACKAGES)}"
            )
        options = ["--yes", "--quiet", "--prefix", str(prefix), "--override-channels", "--channel", "conda-forge"]
        subprocess.run(["micromamba", "create", *options, *PACKAGES], check=True)
    return python


def _answer(*command: str | Path) -> Any:
    environment = {**os.environ, "OMP_NUM_THREADS": "1", "OPENBLAS_NUM_THREADS": "1", "TOKENIZERS_PARALLELISM": "false"}
    return json.loads(subprocess.run(command, env=environment, stdout=subprocess.PIPE, check=True).stdout)


def _least_cosine(one: Path, other: Path) -> float:
    products = [
        a * b for a, b in zip(array.array("f", one.read_bytes()), array.array("f", other.read_bytes()), strict=True)
    ]
    ends = range(0, len(products) + 1, DIMENSION)
    return min(sum(products[begin:end]) for begin, end in itertools.pairwise(ends))


def _write_texts(path: Path, texts: list[str], count: int) -> Path:
    chosen = texts[:: max(1, len(texts) // count)][:count]
    path.write_text("".join(" ".join(text.split()) + "\n" for text in chosen), encoding="utf-8")
    return path


def model_row(collection: Collection, programs: Path, python: Path, work: Path) -> tuple[Row, str]:
    """Also returns the peer's version, and prints all times. The engines take turns, so all meet the same load."""
    work.mkdir(parents=True, exist_ok=True)
    texts = {
        "query": _write_texts(work / "queries.txt", list(collection.queries.values()), 100),
        "stored": _write_texts(work / "documents.txt", [one["text"] for one in collection.documents.values()], 40),
    }
    peer = Path(__file__).with_name("onnx_peer.py")
    about = _answer(python, peer, "prepare", MODEL_DIR, work, *texts.values())
    names = {"int16": "troupe, int16", "fp32": "ONNX Runtime, fp32", "int8": "ONNX Runtime, int8"}
    times: dict[tuple[str, str], list[float]] = {}
    for _ in range(ROUNDS):
        for role, path in texts.items():
            ours = _answer(programs / "bert_bench", MODEL_DIR, path, role, "best", work / f"{role}.int16")
            times.setdefault(("int16", role), []).append(ours["cpu_ms"])
            for kind in ("fp32", "int8"):
                theirs = _answer(python, peer, "run", MODEL_DIR, work / f"{kind}.onnx", path, work / f"{role}.{kind}")
                times.setdefault((kind, role), []).append(theirs["cpu_ms"])
    query, document = about["tokens"]
    head = f"Query of {query:.0f} tokens | Document of {document:.0f} tokens | Least cosine to fp32"
    lines = [f"| CPU ms on one core | {head} |", "|---|--:|--:|--:|"]
    for kind, name in names.items():
        cosine = min(_least_cosine(work / f"{role}.{kind}", work / f"{role}.fp32") for role in texts)
        lines.append(
            f"| {name} | {' | '.join(sections.with_range(times[kind, role]) for role in texts)} | {cosine:.5f} |"
        )
    shutil.rmtree(work)
    print("\n".join([f"kernel {ours['kernel']}", "", *lines]))
    title = f"all-MiniLM-L6-v2 embeds {document:.0f} tokens, CPU ms"
    row = Row(title, median(times["int16", "stored"]), "ONNX int8", median(times["int8", "stored"]))
    return row, f"ONNX Runtime {about['version']}"
