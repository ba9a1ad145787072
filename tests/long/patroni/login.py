"""Patroni's own client with access control. It asks for the members before it logs in, so it needs `use_proxies`."""

import concurrent.futures
import logging
from pathlib import Path

from patroni.dcs.etcd3 import Etcd3
from support.access import manage, start_with_access_control
from support.cluster import Cluster
from support.deadline import wait_until

PASSWORD = "of Patroni"


def _stays_leader_when_its_token_expires(folder: Path) -> None:
    logging.disable(logging.ERROR)  # about the watch that ends
    with Cluster(folder, size=1, etcd=True) as cluster:
        start_with_access_control(cluster).wait_feature_level(11)
        manage(cluster, "PUT /v1/roles/patroni", {"read": ["/service/"], "write": ["/service/"]})
        manage(cluster, "PUT /v1/users/patroni", {"roles": ["patroni"], "password": PASSWORD})
        store = Etcd3({"scope": "demo", "name": "first", "ttl": 30, "loop_wait": 10, "retry_timeout": 10,
                       "hosts": cluster.addresses, "use_proxies": True, "username": "patroni", "password": PASSWORD})
        assert store.attempt_to_acquire_leader()
        wait_until(lambda: store.get_cluster().leader, 10, "the watch shows the leader")

        # As shortly before the 12 hours of a login are over. Its watch begins again with this token.
        client = store._client
        client._token = short = manage(cluster, "POST /v1/tokens", {"user": "patroni", "ttl": "2s"}, 201)["token"]
        client._kv_cache.kill_stream()

        def has_logged_in_again() -> bool:
            assert store.update_leader(None), "Patroni would demote its primary"
            return client._token not in (short, None)

        wait_until(has_logged_in_again, 30, "a new login")
        assert store.update_leader(None) and store.get_cluster().leader.name == "first"


def check(folder: Path) -> None:
    # The threads of the client end only with their process.
    with concurrent.futures.ProcessPoolExecutor(1) as process:
        process.submit(_stays_leader_when_its_token_expires, folder).result()
