"""How deploy/quickstart starts and stops nodes, and what it says when it cannot."""

import csv
import os
import pty
import re
import socket
import subprocess

import pytest
from support.cluster import http_request
from support.deadline import wait_until
from support.quickstart import Checkout

pytestmark = pytest.mark.extended


@pytest.fixture
def checkout(tmp_path):
    made = Checkout(tmp_path / "checkout")
    yield made
    made.kill()


def check_catalogue(checkout, said):
    """The page that the tour shows is the one that the file gives."""
    with open(checkout.folder / "examples/products.csv", newline="", encoding="utf-8") as file:
        rows = list(csv.DictReader(file))
    passing = [row for row in rows if row["category"] == "kitchen" and float(row["price"]) < 30 and row["in_stock"] == "true"]
    passing.sort(key=lambda row: (-float(row["rating"]), float(row["price"])))
    page = said.split("$ troupe search --prefix products/")[1].split("\n== ")[0]
    assert re.findall(r"products/(\d+)", page) == [row["id"] for row in passing[:5]]
    assert f"5 of {len(passing)}," in page
    items = http_request(checkout.ports[8002], "GET", "/v1/kv?prefix=products/&limit=1000").json()["items"]
    assert len(items) == len(rows) > 200
    for item, row in zip(items, rows):
        stored = item["value"]
        assert (stored["name"], stored["price"], stored["in_stock"]) == (row["name"], float(row["price"]), row["in_stock"] == "true")
        assert stored["added"].startswith(row["added"])


@pytest.mark.quiet
def test_the_demonstration_is_one_screen(tmp_path):
    checkout = Checkout(tmp_path / "checkout", with_model=True)
    try:
        code, said = checkout.run()
    finally:
        checkout.kill()
    assert code == 0, said
    screen = said[said.index("== Put a key"):]
    assert len(screen.splitlines()) <= 42, screen
    assert all(len(line) < 60 for line in screen.splitlines() if line.startswith("{")), screen
    for shown in ("/v1/kv/app/db/host\ndb1.internal", "items written", "Glass kettle", "helmet", "$ kill -9", "/console/",
                  "docs/start/tutorial.md", "deploy/quickstart stop", "--tour"):
        assert shown in screen


@pytest.mark.parametrize("name, text, shown", [
    ("examples/help-centre.json", '{"items": [{"key": "a", "value": 1}]}',
     r'\$ curl .*/v1/bulk .*\n.*"count":1}\nquickstart: expected an answer with'),
    ("tools/etcdctl", "#!/bin/sh\necho refused >&2\nexit 1\n", r"\$ etcdctl .*\nrefused\nquickstart: that command failed"),
], ids=["wrong answer", "failed command"])
def test_a_check_that_is_not_printed_can_fail(checkout, name, text, shown):
    checkout.script(name, text)
    said = checkout.refused()
    assert re.search(shown, said), said
    assert "/v1/txn" not in said, "the steps that went well stay unseen"
    assert checkout.pids() == []


# The build fails after its steps, so that no nodes start.
BUILD_OF_40_STEPS = """#!/bin/sh
case "$*" in --build*)
  echo "[1/2] Re-running CMake..."
  for step in $(seq 40); do echo "[$step/40] Building"; echo "a remark"; done
  echo "a.cpp:1: error: broken"; exit 1 ;;
esac
"""


def test_the_progress_of_the_build_is_a_few_lines_in_a_log(checkout):
    checkout.script("tools/cmake", BUILD_OF_40_STEPS)
    said = checkout.refused()
    assert re.findall(r"(?m)^(\d+ of \d+) steps done after \d+:\d\d$", said) == [f"{n} of 40" for n in (10, 20, 30, 40)]
    assert "the build failed: a.cpp:1: error: broken" in said and "a remark" not in said
    assert (checkout.folder / "build/quickstart.log").read_text().count("a remark") == 40


@pytest.mark.parametrize("script, shown", [("deploy/install-dependencies", "still working"), ("tools/cmake", "1 of 40")])
def test_a_silent_step_shows_its_progress_in_a_log(checkout, script, shown):
    with open(checkout.folder / "deploy/quickstart_lib/progress.sh", "a") as library:
        library.write("silence_seconds_max=1\n")
    checkout.script(script, f"""#!/bin/sh
[ "$1" != --preset ] || exit 0
echo "[1/40] Building"
timeout 60 sh -c 'until grep -q "{shown}" said; do sleep 0.1; done'
exit 1
""")
    with open(checkout.folder / "said", "w") as log:
        assert subprocess.run(**checkout.command(), stdout=log, stderr=log, timeout=120).returncode == 1
    assert shown in (checkout.folder / "said").read_text()


def test_the_progress_of_the_build_is_one_line_on_a_terminal(checkout):
    checkout.script("tools/cmake", BUILD_OF_40_STEPS)
    screen, terminal = pty.openpty()
    with subprocess.Popen(**checkout.command(), stdout=terminal, stderr=terminal), open(screen, "rb", 0) as output:
        os.close(terminal)
        said = b""
        while b"the build failed" not in said:
            said += output.read(4096)
    [line] = [line for line in said.decode().split("\n") if "steps done" in line]
    assert "\r1 of 40 steps" in line and "\r40 of 40 steps" in line and "failed" not in line


def test_the_cluster_file_says_where_the_nodes_are(checkout):
    checkout.configure('"n2"', '"second"')
    checkout.configure("./troupe-data/n2", "./elsewhere")
    code, said = checkout.run("--tour")
    assert code == 0, said
    status = http_request(checkout.ports[8001], "GET", "/v1/cluster").json()
    assert status["node_id"] == "second"
    assert (checkout.folder / "elsewhere/wal").is_dir()
    assert not re.search(r"\b[78]00[012]\b", said), "no address of another cluster is shown"
    check_catalogue(checkout, said)
    assert f"http://localhost:{checkout.ports[8000]}/console/" in said

    assert "already running: n1 n3 second" in checkout.refused()
    # A folder may be renamed while its nodes run.
    checkout.folder = checkout.folder.rename(checkout.folder.with_name("renamed"))
    code, said = checkout.run("stop")
    assert (code, checkout.pids()) == (0, []), said


@pytest.mark.parametrize("port", [7001, 8002])
def test_a_port_in_use_is_found_before_the_build(checkout, port):
    with socket.socket() as other:
        other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        other.bind(("127.0.0.1", checkout.ports[port]))
        other.listen()
        said = checkout.refused()
    assert f"port {checkout.ports[port]} is in use" in said and "deploy/cluster.toml" in said
    assert not (checkout.folder / "cmake.calls").exists()


def test_another_etcd_keeps_its_port(checkout):
    with socket.create_server(("127.0.0.1", checkout.ports[2379])) as other:
        code, said = checkout.run("--tour")
        other.setblocking(False)
        with pytest.raises(BlockingIOError):
            other.accept()
    assert code == 0, said
    instead = re.search(rf"port {checkout.ports[2379]} is in use .* get (\S+) instead", said)[1]
    assert f"$ etcdctl --endpoints {instead} put motd" in said
    code, said = checkout.run("stop")
    assert (code, checkout.pids()) == (0, []), said


def test_a_checkout_that_was_moved_is_configured_anew(checkout):
    cache = checkout.folder / "build/quickstart/CMakeCache.txt"
    cache.parent.mkdir(parents=True)
    checkout.script("tools/cmake", '#!/bin/sh\necho "$*" >> cmake.calls\nexit 1\n')
    for home in ("/old/place", checkout.folder):
        cache.write_text(f"CMAKE_HOME_DIRECTORY:INTERNAL={home}\n")
        checkout.refused()
    calls = (checkout.folder / "cmake.calls").read_text().splitlines()
    assert calls == ["--preset quickstart --fresh", "--preset quickstart"]


def test_a_build_with_another_compiler_is_configured_anew(checkout):
    cache = checkout.folder / "build/quickstart/CMakeCache.txt"
    cache.parent.mkdir(parents=True)
    checkout.script("tools/cmake", '#!/bin/sh\necho "$*" >> cmake.calls\nexit 1\n')
    checkout.script("tools/c++", "#!/bin/sh\n")
    for compiler in ("/old/c++", checkout.tools / "c++"):
        cache.write_text(f"CMAKE_HOME_DIRECTORY:INTERNAL={checkout.folder}\nCMAKE_CXX_COMPILER:FILEPATH={compiler}\n")
        checkout.refused()
    calls = (checkout.folder / "cmake.calls").read_text().splitlines()
    assert calls == ["--preset quickstart --fresh", "--preset quickstart"]


def test_a_compiler_without_memory_goes_on_alone(checkout):
    killed = 'echo "g++: fatal error: Killed signal terminated program cc1plus"; exit 1'
    checkout.script("tools/cmake", f'#!/bin/sh\necho "$*" >> cmake.calls\ncase "$*" in --build*) {killed} ;; esac\n')
    assert "add memory" in checkout.refused()
    assert (checkout.folder / "cmake.calls").read_text().splitlines()[-1].endswith("--parallel 1")


def test_too_little_disk_space(checkout):
    checkout.script("tools/df", "#!/bin/sh\necho Avail\necho 12\n")
    assert "12 MiB of disk space" in checkout.refused()


def test_a_node_that_ends_shows_its_log_and_leaves_no_others(checkout):
    checkout.configure('tick = "50ms"', 'tikc = "50ms"')
    said = checkout.refused()
    assert "did you mean" in said and "tikc" in said
    assert checkout.pids() == []


def test_an_interrupted_run_leaves_no_nodes(checkout):
    # Without a majority the script waits for the first node.
    checkout.script("tools/setsid", '#!/bin/sh\ncase "$*" in *n1) exec /usr/bin/setsid "$@" ;; esac\n')
    with subprocess.Popen(**checkout.command(), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
        wait_until(checkout.pids, 30, "a node runs")
        run.terminate()
        assert run.wait(30) == 143
    assert checkout.pids() == []


def test_stop_after_a_crash(checkout):
    data = checkout.folder / "troupe-data"
    data.mkdir()
    (data / "n1.pid").write_text(f"{os.getpid()}\n")  # taken by another program since
    code, said = checkout.run("stop")
    assert code == 0 and "no node is running" in said
    assert not list(data.glob("*.pid"))
