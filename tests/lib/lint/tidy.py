"""Runs clang-tidy on a few merged translation units, since its time goes into the libraries' headers."""

import collections
import json
import os
import pathlib
import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor

from . import files

# Lists every source with its flags. Nothing is compiled there.
CONFIGURE = ["cmake", "--preset", "debug", "-DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON", "-DTROUPE_CCACHE=OFF", "-B"]

# By default the static analyzer spends minutes on paths through CAF and the standard library.
SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "mode=shallow,max-nodes=20000"]

# The compiler finds reserved names at no cost; bugprone-reserved-identifier takes a fifth of the time of all checks.
WARNINGS = ["-Wno-everything", "-Wreserved-identifier"]

Target = collections.namedtuple("Target", "name flags")


def targets_of_sources(database):
    """{absolute path of a source: Target}"""
    targets = {}
    for entry in json.loads(database.read_text(encoding="utf-8")):
        words = shlex.split(entry["command"])
        name = re.search(r"CMakeFiles/([^/]+)\.dir/", words[words.index("-o") + 1])[1]
        flags = [word for before, word in zip(words, words[1:])
                 if word.startswith(("-D", "-I", "-std", "-isystem")) or before == "-isystem"]
        targets[pathlib.Path(entry["file"])] = Target(name, tuple(flags))
    return targets


def target_for(path, targets):
    """That of the file; for a header, or a source that the preset does not build, that of the nearest source."""
    if path.with_suffix(".cpp") in targets:
        return targets[path.with_suffix(".cpp")]
    return targets[max(targets, key=lambda source: (len(os.path.commonprefix([source.parent.parts, path.parts])),
                                                    len(os.path.commonprefix([source.name, path.name]))))]


def unit_of(root, path):
    """The name of the unit that takes this file."""
    if re.search(r"(?m)^int main\(", (root / path).read_text(encoding="utf-8")) or path.startswith("bench/"):
        return "test-programs" if files.is_test(path) else "programs"
    return "tests" if files.is_test(path) else "product"


def lines_of_unit(paths):
    for number, path in enumerate(paths):
        yield f"#define main main_{number}\n"  # several programs share a unit
        yield f'#include "{path}" // NOLINT(bugprone-suspicious-include)\n'
        yield "#undef main\n"


def flags_of_all(targets):
    words = [target.flags[at - 1:at + 1] if target.flags[at - 1] == "-isystem" else (word,)
             for target in targets for at, word in enumerate(target.flags) if word != "-isystem"]
    return tuple(word for flag in dict.fromkeys(words) for word in flag)


def standard_library_of_gcc():
    """The flag for the library of the g++ in the PATH. By itself clang takes that of Debian's g++."""
    libgcc = subprocess.run(["g++", "-print-libgcc-file-name"], capture_output=True, text=True, check=True).stdout
    return f"--gcc-install-dir={pathlib.Path(libgcc).parent}"


def check_unit(root, build, target, paths, run):
    # The static analyzer looks into included sources only if the unit has this name.
    unit = build / f"UnifiedSource-{target.name}.cpp"
    unit.write_text("".join(lines_of_unit(paths)))
    command = ["clang-tidy-22", "--quiet", "--warnings-as-errors=*", f"--config-file={root / '.clang-tidy'}",
               "--header-filter=(" + "|".join(re.escape(path) for path in paths) + ")$"]
    if all(files.is_test(path) for path in paths):
        command.append("--checks=-clang-analyzer-*")  # each of GoogleTest's assertions doubles its paths
    return run(root, [*command, unit, "--", standard_library_of_gcc(), *WARNINGS, *SHALLOW], target.flags)


def configure(root, build, run):
    """Writes compile_commands.json and the generated headers. Returns what has failed."""
    return run(root, CONFIGURE, [build]) or run(root, ["cmake", "--build", build, "--target"], ["generated_headers"])


def complaints_about(root, paths, run):
    if not paths:
        return []
    build = root / "build" / "lint"
    if failure := configure(root, build, run):
        return failure
    targets = targets_of_sources(build / "compile_commands.json")
    units = collections.defaultdict(list)
    for path in paths:
        units[unit_of(root, path)].append(path)
    merged = {Target(name, flags_of_all(target_for(root / path, targets) for path in its)): its
              for name, its in units.items()}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        found = pool.map(lambda unit: check_unit(root, build, *unit, run), merged.items())
        return [complaint for complaints in found for complaint in complaints]
