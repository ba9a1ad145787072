"""Gathers the contents of all regions."""

import collections
import pathlib
import re
import ssl
import subprocess
import tempfile

from support.certificates import certificates, https, tls
from support.cluster import Cluster
from support.ports import free_port
from support.programs import program

from . import commands, metrics, routes, search_parameters
from .regions import Table


def settings():
    printed = subprocess.run([program("print_settings", "tests")], capture_output=True, encoding="utf-8", check=True)
    rows = collections.defaultdict(list)
    for line in printed.stdout.splitlines():
        table, key, default, allowed, meaning = line.split("\t")
        # The default of a switch shows its range, and a table within a table has a section of its own.
        if not re.fullmatch(r"The tables? `\S+`\.", meaning):
            rows[table].append([key, default, "" if allowed == "`false` or `true`" else allowed, meaning])
    return {f"settings {name}": Table(["Key", "Default", "Range", "Meaning"], its) for name, its in rows.items()}


def cluster_with_everything(directory):
    """Two nodes, not started yet, with each port and setting on which a metric depends."""
    own, other = (certificates(directory / name, "n1", "n2") for name in ("own", "other"))
    settings = {"tls": tls(own), "http.tls": https(own), "etcd.tls": https(own),
                "client_tls": {**https(own), "ca": f"{other}/ca.pem"}}
    cluster = Cluster(directory / "cluster", size=2, settings=settings, etcd=True)
    cluster.tls = ssl.create_default_context(cafile=own / "ca.pem")
    text = re.sub(r"(?m)^data_dir", lambda _: f'client = "127.0.0.1:{free_port()}"\ndata_dir',
                  cluster.config_path.read_text())
    cluster.config_path.write_text(text)
    return cluster


def contents():
    with tempfile.TemporaryDirectory() as directory, cluster_with_everything(pathlib.Path(directory)) as cluster:
        described = cluster.start().nodes[0].request("GET", "/openapi.json").json()
        families = metrics.all_of(cluster)
    return {**settings(), **routes.tables(described), "errors": routes.errors(), **commands.contents(),
            **metrics.tables(families), "search parameters": search_parameters.table(search_parameters.read_rows())}
