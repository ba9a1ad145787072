"""deploy/alerts.yml and deploy/dashboard.json, read by a Prometheus that scrapes a real cluster: all that they name exists."""

import json
import pathlib
import re
import shutil
import ssl
import subprocess
from urllib.parse import urlencode

import pytest
import yaml
from support.certificates import certificates, https, tls
from support.cluster import CHECKOUT, Cluster, http_request
from support.deadline import wait_until
from support.launcher import Process
from support.ports import free_port

pytestmark = pytest.mark.extended

ALERTS = CHECKOUT / "deploy" / "alerts.yml"
DASHBOARD = CHECKOUT / "deploy" / "dashboard.json"
CASES = pathlib.Path(__file__).with_name("alerts_cases.yml")

# A metric with its matchers: troupe_http_requests_total{code="5xx"}.
SELECTOR = re.compile(r"\b(?:up|(?:troupe|process)_\w+)\b(?:\{[^}]*\})?")
# The labels in by (...) and on (...).
GROUPING = re.compile(r"\b(?:by|on)\s*\(([^)]*)\)")


def installed(name):
    path = shutil.which(name)
    assert path, f"{name} is missing: deploy/install-dependencies --tests installs it"
    return path


def promtool(*arguments):
    done = subprocess.run([installed("promtool"), *map(str, arguments)], capture_output=True, text=True, timeout=60)
    assert done.returncode == 0, done.stdout + done.stderr


def rules():
    return [rule for group in yaml.safe_load(ALERTS.read_text())["groups"] for rule in group["rules"]]


def panels():
    return json.loads(DASHBOARD.read_text())["panels"]


class Prometheus:
    """Scrapes the nodes of a cluster every second, as the job "troupe", and evaluates deploy/alerts.yml."""

    def __init__(self, folder, cluster, authority):
        self.port = free_port()
        config = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(ALERTS)],
            "scrape_configs": [{"job_name": "troupe", "scheme": "https", "tls_config": {"ca_file": str(authority)}, "static_configs": [{"targets": cluster.addresses}]}],
        }
        (folder / "prometheus.yml").write_text(yaml.safe_dump(config))
        self.process = Process(
            [installed("prometheus"), f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/series",
             f"--web.listen-address=127.0.0.1:{self.port}"],
            folder / "prometheus.log",
        )

    def get(self, path, **parameters):
        answer = http_request(self.port, "GET", f"/api/v1/{path}?{urlencode(parameters)}").json()
        assert answer["status"] == "success", (parameters, answer)
        return answer["data"]

    def query(self, expression):
        return self.get("query", query=expression)["result"]

    def scraped(self):
        """True when each node was scraped often enough for a rate. OSError until Prometheus listens."""
        assert self.process.running(), self.process.log()
        try:
            return len(self.query("count_over_time(troupe_raft_term[1m]) > 2")) == 3
        except (OSError, ValueError):
            return False

    def alerts(self):
        """The names of the alerts that fire, or will when their time is up."""
        return {alert["labels"]["alertname"] for alert in self.get("alerts")["alerts"]}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return certificates(tmp_path_factory.mktemp("certificates"), "n1", "n2", "n3")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, folder):
    clients = {**https(folder), "ca": f"{certificates(folder / 'clients', 'one')}/ca.pem"}
    with Cluster(tmp_path_factory.mktemp("alerts"), settings={"tls": tls(folder), "http.tls": https(folder), "client_tls": clients, "etcd.tls": https(folder)}, etcd=True) as made:
        made.tls = ssl.create_default_context(cafile=folder / "ca.pem")
        yield made.start(timeout=60)


@pytest.fixture(scope="module")
def prometheus(tmp_path_factory, cluster, folder):
    made = Prometheus(tmp_path_factory.mktemp("prometheus"), cluster, folder / "ca.pem")
    try:
        wait_until(made.scraped, 60, lambda: f"Prometheus has scraped all nodes; its log:\n{made.process.log()}")
        yield made
    finally:
        made.process.kill()


def missing(prometheus, expression):
    """What an expression names and no node has: metrics, values of their labels, labels to group by."""
    labels = set(prometheus.get("labels"))
    grouped = {label.strip() for names in GROUPING.findall(expression) for label in names.split(",") if label.strip()}
    selectors = SELECTOR.findall(GROUPING.sub("", expression))
    assert selectors, expression
    return [selector for selector in selectors if not prometheus.query(selector)] + sorted(grouped - labels)


def test_promtool_accepts_the_rules_and_their_cases():
    promtool("check", "rules", ALERTS)
    promtool("test", "rules", CASES)


def test_each_alert_says_what_it_means_and_links_to_a_section():
    for rule in rules():
        notes = rule["annotations"]
        assert notes["summary"] and notes["description"], rule["alert"]
        page, section = notes["runbook"].split("#")
        headings = re.findall(r"^#+ (.+)$", (CHECKOUT / page).read_text(), re.MULTILINE)
        anchors = {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}
        assert section in anchors, (rule["alert"], section)


def test_names_that_do_not_exist_are_found(prometheus):
    wrong = 'sum by (job, rout) (rate(troupe_http_requests_total{code="6xx"}[5m])) / max by (job) (troupe_raft_terms)'
    assert missing(prometheus, wrong) == ['troupe_http_requests_total{code="6xx"}', "troupe_raft_terms", "rout"]


def test_the_alerts_name_what_exists(prometheus):
    assert {rule["alert"]: names for rule in rules() if (names := missing(prometheus, rule["expr"]))} == {}


def test_the_panels_show_data(prometheus):
    for panel in panels():
        for target in panel["targets"]:
            expression = target["expr"].replace("$cluster", "troupe").replace("$__rate_interval", "1m")
            assert "$" not in expression
            assert missing(prometheus, expression) == [], panel["title"]
            series = prometheus.query(expression)
            assert series, (panel["title"], expression)
            shown = set(re.findall(r"{{(\w+)}}", target["legendFormat"]))
            assert shown <= set(series[0]["metric"]), (panel["title"], target["legendFormat"])


def test_the_newest_feature_level_is_in_the_alerts(prometheus):
    """If you have added a level, raise the number in the rule TroupeFeatureLevelHeld of deploy/alerts.yml."""
    expression = next(rule["expr"] for rule in rules() if rule["alert"] == "TroupeFeatureLevelHeld")
    newest = int(expression.rsplit("<", 1)[1])
    wait_until(lambda: prometheus.query(f"max(troupe_feature_level) == {newest}"), 20, f"a new cluster is at level {newest}, the newest in {ALERTS}")


def test_a_healthy_cluster_raises_no_alert_and_a_lost_majority_does(prometheus, cluster):
    """The last test of this file: it ends two nodes."""
    wait_until(lambda: not prometheus.alerts(), 20, lambda: f"no alert; there are {prometheus.alerts()}")
    cluster.follower().kill()
    wait_until(lambda: prometheus.alerts() == {"TroupeNodeDown"}, 20, lambda: f"one node is down; alerts: {prometheus.alerts()}")
    cluster.running()[0].kill()
    wait_until(lambda: "TroupeNoLeader" in prometheus.alerts(), 20, lambda: f"no leader; alerts: {prometheus.alerts()}")
    evaluated = [rule for group in prometheus.get("rules")["groups"] for rule in group["rules"]]
    assert {rule["name"]: rule.get("lastError") for rule in evaluated if rule["health"] != "ok"} == {}
