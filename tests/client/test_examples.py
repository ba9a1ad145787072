"""The installed C++ client: examples/ is built against it as users do, and its programs run on a real node."""

import json
import os
import pathlib
import re
import shutil
import signal
import subprocess

import pytest
from support.cli import peers
from support.cluster import CHECKOUT, Cluster, program
from support.deadline import wait_until
from support.launcher import Process

pytestmark = pytest.mark.extended

NO_GENERIC_NAMES = """
#if __has_include(<base/ids.hpp>) || __has_include(<client/client.hpp>)
#error "the package puts generic names on the include path"
#endif
"""


def run(*command, **environment):
    done = subprocess.run(command, capture_output=True, text=True, timeout=500, env={**os.environ, **environment})
    assert done.returncode == 0, f"{command}\n{done.stdout[-4000:]}\n{done.stderr[-4000:]}"
    return done.stdout


@pytest.fixture(scope="module")
def installed():
    """A prefix with the component client-dev alone. Always the same path, because the compiler cache knows paths."""
    build = pathlib.Path(program("troupe")).parents[1]
    prefix = build / "tests" / "installed"
    shutil.rmtree(prefix, ignore_errors=True)
    run("cmake", "--install", str(build), "--component", "client-dev", "--prefix", str(prefix))
    return prefix


@pytest.fixture(scope="module")
def examples(installed):
    folder = installed / "examples"
    launcher = ["-DCMAKE_CXX_COMPILER_LAUNCHER=ccache"] if shutil.which("ccache") else []
    run("cmake", "-G", "Ninja", "-S", str(CHECKOUT / "examples"), "-B", str(folder), f"-DCMAKE_PREFIX_PATH={installed}", *launcher)
    run("cmake", "--build", str(folder), CCACHE_SLOPPINESS="include_file_mtime,include_file_ctime")
    return folder


def built(text, installed, tmp_path):
    source = tmp_path / "blocking.cpp"
    source.write_text(text + NO_GENERIC_NAMES)
    found = next(installed.glob("lib/**/pkgconfig"))
    flags = run("pkg-config", "--cflags", "--libs", "troupe", PKG_CONFIG_PATH=str(found)).split()
    run("c++", "-Wall", "-Werror", str(source), "-o", str(tmp_path / "blocking"), *flags)
    return str(tmp_path / "blocking")


@pytest.mark.parametrize("page", ["cpp.md", "clients.md"])
def test_the_first_program_of_the_manual(installed, node, tmp_path, page):
    text = re.search(r"```cpp\n(.*?)```", (CHECKOUT / "docs/reference" / page).read_text(), re.DOTALL)[1]
    text = re.sub(r'"127\.0\.0\.1:\d+"', f'"{peers(node)[0]}"', text)
    assert run(built(text, installed, tmp_path)) == "hello\n"


def test_the_manual_shows_how_to_write_and_read_a_vector(installed, tmp_path):
    manual = (CHECKOUT / "docs/reference/cpp.md").read_text()
    include, statements = re.search(r"### Vectors.*?```cpp\n(.*?)\n(.*?)```", manual, re.DOTALL).groups()
    binary = built(f"""#include <troupe/client/client.hpp>
{include}
using namespace troupe;
int main(int, char** arguments) {{
  client::client store{{{{arguments[1]}}}};
  {statements}
  return numbers == std::vector{{0.12F, -0.5F, 0.31F}} && read->found->value.view() == "A desk lamp" ? 0 : 1;
}}""", installed, tmp_path)
    settings = {"embedding": {"provider": "client", "name": "mine", "dimension": 3}}
    with Cluster(tmp_path / "cluster", size=1, settings=settings) as cluster:
        cluster.start().wait_feature_level(13)
        wait_until(lambda: cluster.nodes[0].status()["search"].get("model"), 30, "the cluster has its model")
        run(binary, *peers(cluster))


def items(cli, prefix):
    return [json.loads(line) for line in cli.ok("scan", "--json", prefix).splitlines()]


def test_workers_do_each_task_once_although_some_die(examples, node, cli, tmp_path):
    def start(name, *options):
        return Process([str(examples / "worker_pool"), *options, *peers(node)], tmp_path / name)

    assert start("add", "--add=40").wait(30) == 0
    dying = start("dying", "--workers=2", "--duration=1h")
    halted = start("halted", "--workers=1", "--duration=10s")
    try:
        wait_until(lambda: len(items(cli, "pool/taken/")) == 3, 30, "three claimed tasks")
        dying.kill()
        halted.popen.send_signal(signal.SIGSTOP)
        assert start("working", "--duration=5ms").wait(60) == 0
        results = items(cli, "results/")
        assert {r["key"]: int(r["value"]) for r in results} == {f"results/{n}": n * n for n in range(1, 41)}
        assert items(cli, "pool/") == []
        halted.popen.send_signal(signal.SIGCONT)
        assert halted.wait(60) == 0
        assert "lost " in halted.log() and "done " not in halted.log(), halted.log()
        assert items(cli, "results/") == results
    finally:
        dying.kill()
        halted.kill()


def test_instances_share_their_settings_and_lose_no_change(examples, node, tmp_path):
    logs = [tmp_path / "a", tmp_path / "b"]
    instances = []
    try:
        for log in logs:
            with open(log, "wb") as out:
                instances.append(subprocess.Popen([str(examples / "settings_service"), *peers(node)],
                                                  stdin=subprocess.PIPE, stdout=out, stderr=out, text=True))
        names = [f"{name}{number:02}" for name in "ab" for number in range(20)]
        for name, instance in zip("ab", instances):
            lines = [f"on {n}" for n in names if n.startswith(name)]
            instance.stdin.write("\n".join(["on x", *lines, "off x", ""]))
            instance.stdin.flush()
        wanted = "features: " + " ".join(names)
        for log in logs:
            wait_until(lambda log=log: log.read_text().splitlines()[-1:] == [wanted], 60, f"all features in {log}")
        for instance in instances:
            instance.stdin.close()
            assert instance.wait(timeout=30) == 0
    finally:
        for instance in instances:
            instance.kill()
            instance.wait()
