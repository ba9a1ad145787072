"""Durable puts of texts over HTTP at 64 connections, with and without the built-in model."""

from functools import partial

from support.deadline import wait_until
from support.programs import MODEL_DIR

from compare_lib import turns, wrk
from compare_lib.systems import Troupe
from figures import rates

from . import texts

CONNECTIONS = 64
KEYS = 20_000
WITH_MODEL = {"embedding": {"provider": "builtin", "model_dir": str(MODEL_DIR)}}


def _rate(settings, build, options):
    """Of a new cluster: one that embeds would go on with that during the other's turn."""
    glosses = texts.write(texts.glosses(), options.folder / "glosses.txt")
    with Troupe(options.folder / "puts", settings, build) as system:
        if settings:
            wait_until(lambda: system.leader.status()["search"]["model"], 60, "the model is the cluster's")
        return wrk.run(system.url(), CONNECTIONS, options.seconds, [glosses, KEYS], "texts.lua").rate


rate_with_model = partial(_rate, WITH_MODEL)


def rows(options):
    title = "puts/s while the leader embeds"
    kinds = {"without": {}, "with": WITH_MODEL}
    results = turns.take(title, options.rounds, {name: partial(_rate, settings, None, options) for name, settings in kinds.items()})
    return [rates(title, results["with"], "without", results["without"])]
