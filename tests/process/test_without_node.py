"""The server builds without Node.js and without anything from npm, and then says why it has no web pages."""

import os
import shutil
import subprocess

import pytest
from support.programs import CHECKOUT

pytestmark = pytest.mark.extended

# Beside the release build, so that the compiler cache has nearly every object already.
BUILD = CHECKOUT / "build/release-without-node"


def without_node(*command):
    hidden = [word for directory in ("console", "net/docs-ui")
              for word in ("--tmpfs", CHECKOUT / directory / "node_modules")]
    programs = {os.path.realpath(path) for name in ("node", "nodejs", "npm") if (path := shutil.which(name))}
    hidden += [word for path in programs for word in ("--ro-bind", "/dev/null", path)]
    return subprocess.run(["bwrap", "--dev-bind", "/", "/", *hidden, *command], cwd=CHECKOUT, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=1800)


@pytest.mark.quiet  # it builds on all cores
def test_the_server_builds_and_serves_without_its_web_pages(make_cluster, tmp_path):
    if without_node("true").returncode != 0:
        pytest.skip("this user may not make namespaces (bwrap)")
    configure = ["cmake", "--preset", "quickstart", "-B", BUILD]
    refused = without_node(*configure, "-DTROUPE_WEB_PAGES=ON")
    assert refused.returncode != 0 and "-DTROUPE_WEB_PAGES=OFF" in refused.stdout
    for command in ([*configure, "-DTROUPE_WEB_PAGES=OFF"],
                    ["cmake", "--build", BUILD, "--target", "trouped", "troupe", "troupe-recover"],
                    ["env", f"DESTDIR={tmp_path}", "cmake", "--install", BUILD, "--prefix", "/installed", "--component",
                     "server"]):
        done = without_node(*command)
        assert done.returncode == 0, done.stdout[-3000:]

    cluster = make_cluster(size=1, build=tmp_path / "installed").start()
    (node,) = cluster.nodes
    cluster.write("a", "1")
    assert "/v1/kv" in node.request("GET", "/openapi.json").json()["paths"]
    for target in ("/console/", "/console/console.js", "/docs", "/docs/start.js"):
        answer = node.request("GET", target)
        assert answer.status == 404 and "TROUPE_WEB_PAGES=OFF" in answer.json()["detail"], target
    assert "the console is at" not in node.process.log()
