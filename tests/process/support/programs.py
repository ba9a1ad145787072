"""Programs and libraries of the build under test: TROUPE_BUILD_DIR, or else build/release of this checkout."""

import os
import pathlib
import shutil
import subprocess

CHECKOUT = pathlib.Path(__file__).resolve().parents[3]

# What deploy/toolchain.sh is for the shell: the GCC, CMake and Node.js of deploy/install-dependencies come first.
os.environ["PATH"] = f"{CHECKOUT / 'build/toolchain/bin'}:{os.environ.get('PATH', os.defpath)}"

# The built-in model, which deploy/fetch-model puts there.
MODEL_DIR = CHECKOUT / "build" / "model" / "all-MiniLM-L6-v2"


def build_folder():
    return pathlib.Path(os.environ.get("TROUPE_BUILD_DIR", CHECKOUT / "build" / "release"))


def program(name, folder="bin", build=None):
    """The path of a file in the build folder, which must exist."""
    path = pathlib.Path(build or build_folder()) / folder / name
    if not path.exists():
        raise FileNotFoundError(f"{path} does not exist; build the target for_process_tests, or set TROUPE_BUILD_DIR")
    return str(path)


def copy_programs(prefix, *names):
    """Copies programs to prefix/bin, and GCC's runtime to where they look for it."""
    shutil.copytree(build_folder() / "lib/troupe", prefix / "lib/troupe")
    (prefix / "bin").mkdir()
    for name in names:
        shutil.copy(program(name), prefix / "bin")


def build_missing(*files):
    """Builds these files ("bin/trouped") if one is missing, unless TROUPE_BUILD_DIR names another build."""
    folder = build_folder()
    if "TROUPE_BUILD_DIR" in os.environ or all((folder / file).exists() for file in files):
        return
    print(f"building {', '.join(files)}", flush=True)
    subprocess.run(["cmake", "--preset", "release", "-DTROUPE_TESTS=ON"], cwd=CHECKOUT, check=True, stdout=subprocess.DEVNULL)
    subprocess.run(["cmake", "--build", folder, "--target", *files], cwd=CHECKOUT, check=True, stdout=subprocess.DEVNULL)
