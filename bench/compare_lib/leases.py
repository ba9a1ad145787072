"""Leases of etcd and troupe: the processor time that it takes to keep 100,000 of them alive."""

import time
from concurrent.futures import ThreadPoolExecutor

from against_lib import processor

from . import etcd_grpc
from .systems import Etcd, KeptConnection, TroupeWithoutSearch

LEASES = 100_000
LEASE_SECONDS = 30
RENEWAL_SECONDS = LEASE_SECONDS // 3  # as in the clients of both
BATCH = 1_000  # leases that are renewed together
GRANTERS = 20


class EtcdLeases(Etcd):
    def grant(self, leases):
        connection = KeptConnection(self.port)
        for lease in leases:
            connection.post("/v3/lease/grant", {"ID": lease, "TTL": LEASE_SECONDS})

    def renew(self, leases):
        return etcd_grpc.renew(self.port, leases, LEASE_SECONDS)


class TroupeLeases(TroupeWithoutSearch):
    def __enter__(self):
        super().__enter__().cluster.wait_feature_level(6)
        return self

    def grant(self, leases):
        connection = KeptConnection(self.port)
        for lease in leases:
            connection.post("/v1/leases", {"id": lease, "ttl": f"{LEASE_SECONDS}s"}, status=201)

    def renew(self, leases):
        return len(KeptConnection(self.port).post("/v1/leases/renew", {"leases": list(leases)})["gone"])


def _renew(system, leases):
    if gone := system.renew(leases):
        raise RuntimeError(f"{system.name} has lost {gone} of {len(leases)} leases")


def _grant(system, batches):
    """This may take longer than a lease lasts, so the first leases are renewed meanwhile."""
    renewed = time.monotonic()
    with ThreadPoolExecutor(GRANTERS) as pool:
        for count, batch in enumerate(batches, 1):
            list(pool.map(system.grant, [batch[first::GRANTERS] for first in range(GRANTERS)]))
            if time.monotonic() - renewed > RENEWAL_SECONDS:
                renewed = time.monotonic()
                for granted in batches[:count]:
                    _renew(system, granted)


def _renew_each_once(system, batches):
    """Returns the percent of one processor that all nodes take meanwhile."""
    before, began = sum(map(processor.seconds, system.pids())), time.monotonic()
    for count, batch in enumerate(batches, 1):
        _renew(system, batch)
        time.sleep(max(0.0, began + count * RENEWAL_SECONDS / len(batches) - time.monotonic()))
    return 100 * (sum(map(processor.seconds, system.pids())) - before) / (time.monotonic() - began)


def measure(options):
    """Yields (measurement, system, value)."""
    batches = [range(first, first + BATCH) for first in range(1, LEASES + 1, BATCH)]
    for kind in (EtcdLeases, TroupeLeases):
        with kind(options.folder / kind.name, *([options.etcd] if issubclass(kind, Etcd) else [])) as system:
            _grant(system, batches)
            _renew_each_once(system, batches)  # not counted: the grants may still cause work, such as a snapshot
            yield "leases", system.name, _renew_each_once(system, batches)
