"""cmake/compile.sh lets ccache keep precompiled headers, and never return a stale one."""

import os
import subprocess

import pytest
from support.programs import CHECKOUT

pytestmark = pytest.mark.extended

PRECOMPILE = ["sh", CHECKOUT / "cmake/compile.sh", "ccache", "g++", "-I.", "-fpch-preprocess", "-x", "c++-header",
              "-include", "all.hxx", "-MD", "-MF", "all.d", "-o", "all.hxx.gch", "-c", "empty.cxx"]


@pytest.mark.parametrize("edited", ["// other\nstruct a { int x; };", "// one\nstruct a {  int x; };",
                                    "// one\nstruct a { int y, x; };"], ids=["comment", "space", "code"])
def test_a_precompiled_header_has_the_last_edit(tmp_path, edited):
    environment = {**os.environ, "CCACHE_DIR": str(tmp_path / "cache"), "CCACHE_COMPILERTYPE": "gcc",
                   "CCACHE_SLOPPINESS": "pch_defines,time_macros,include_file_mtime,include_file_ctime"}
    for name, text in (("all.hxx", "#include <a.hpp>\n"), ("user.cpp", "#include <a.hpp>\n"), ("empty.cxx", "")):
        (tmp_path / name).write_text(text)
    for text in ("// one\nstruct a { int x; };", edited):
        (tmp_path / "a.hpp").write_text(f"#pragma once\n{text}\n")
        subprocess.run(PRECOMPILE, cwd=tmp_path, env=environment, check=True, timeout=120)
    done = subprocess.run(["g++", "-I.", "-include", "all.hxx", "-Werror=invalid-pch", "-c", "user.cpp"], cwd=tmp_path,
                          capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
