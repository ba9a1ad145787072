"""Leases of etcd and troupe: the processor time that it takes to renew one."""

import time
from concurrent.futures import ThreadPoolExecutor

from against_lib import processor
from figures import Row

from . import etcd_grpc
from .systems import Etcd, KeptConnection, Troupe

LEASES = 2_000
LEASE_SECONDS = 600
BATCH = 1_000  # leases that are renewed together
GRANTERS = 20


class EtcdLeases(Etcd):
    def grant(self, leases):
        connection = KeptConnection(self.port)
        for lease in leases:
            connection.post("/v3/lease/grant", {"ID": lease, "TTL": LEASE_SECONDS})

    def renew(self, leases):
        return etcd_grpc.renew(self.port, leases, LEASE_SECONDS)


class TroupeLeases(Troupe):
    def __enter__(self):
        super().__enter__().cluster.wait_feature_level(6)
        return self

    def grant(self, leases):
        connection = KeptConnection(self.port)
        for lease in leases:
            connection.post("/v1/leases", {"id": lease, "ttl": f"{LEASE_SECONDS}s"}, status=201)

    def renew(self, leases):
        return len(KeptConnection(self.port).post("/v1/leases/renew", {"leases": list(leases)})["gone"])


def _renewal_us(system, seconds):
    """Returns the processor time of all nodes for one renewal."""
    leases = range(1, LEASES + 1)
    with system:
        with ThreadPoolExecutor(GRANTERS) as pool:
            list(pool.map(system.grant, [leases[first::GRANTERS] for first in range(GRANTERS)]))
        count, before, end = 0, sum(map(processor.seconds, system.pids())), time.monotonic() + seconds
        while time.monotonic() < end:
            if gone := system.renew(leases[count % LEASES :][:BATCH]):
                raise RuntimeError(f"{system.name} has lost {gone} of {BATCH} leases")
            count += BATCH
        return (sum(map(processor.seconds, system.pids())) - before) / count * 1e6


def rows(options):
    theirs = _renewal_us(EtcdLeases(options.folder / "etcd", options.etcd), options.seconds)
    title = f"CPU for each of {BATCH:,} lease renewals, µs (troupe: one HTTP request; etcd: {BATCH:,} gRPC messages)"
    return [Row(title, _renewal_us(TroupeLeases(options.folder / "troupe"), options.seconds), "etcd", theirs)]
