"""Values that were embedded by Universal Sentence Encoder lite, the built-in model of the releases up to 0.6.0.

One collection has that model under a name of its own. Each question has the same best answer with any good model.
"""

from urllib.parse import quote

from support.other_commit import run

from .caller import kv

DIRECTORY = "earlier-model"
OPENINGS = ("data-directory", "backup-as-new-cluster")
EMBEDDING = {"provider": "builtin", "models": {"own": {"provider": "builtin"}}}
# half -> (a value, a question that shares no word with it)
TEXTS = {"snapshot": ("How do I reset my password?", "forgot login credentials"),
         "log": ("Bake the bread in a hot oven for an hour.", "cooking recipe")}


def install(build):
    """Puts the model where the server of the build looks for it."""
    run(["deploy/fetch-model", "--output", build / "share/troupe/use-lite-en.troupe-model"], build.parents[1])


def write_half(call, half):
    for prefix in ("notes", "help"):
        call(f"PUT {kv(f'{prefix}/{half}')}?embed=sync", TEXTS[half][0].encode(), status=201)


def write(call, node, tokens):
    call("PUT /v1/collections/help", {"model": "own"})
    write_half(call, "snapshot")
    call("POST /v1/snapshot")
    write_half(call, "log")


def ask_everything(call, opening):
    call("GET /v1/kv")
    for _, question in TEXTS.values():
        for scope in ("prefix=notes/", "collection=help"):
            call(f"GET /v1/search?mode=semantic&vectors=wait&limit=1&{scope}&q={quote(question)}", ranked=True)
