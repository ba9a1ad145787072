"""The rules of the tree as data: who may include whom, what pure code may not touch, and how files are written.

The first table is that of docs/internals/architecture.md, "Folders". An exception is a line here with its reason.
"""

import re

PURE = ("base", "command", "raft", "storage", "search", "config")
ACTOR_SIDE = ("formats", "values", "backup", "messages", "actors", "net", "program", "node", "client")
CHECKED_FOLDERS = PURE + ACTOR_SIDE
OTHER_FOLDERS = ("tests", "bench", "deploy", "cmake", "docs", "console", ".ci", ".github", "examples")

# A folder may include itself and these. An entry with a slash is one header, or a directory if it ends with one.
RAFT_VALUES = ("raft/rpc.hpp", "raft/rpc_archive.hpp", "raft/output.hpp", "raft/recovered.hpp",
               "raft/handshake.hpp", "raft/handshake_archive.hpp")
MAY_INCLUDE = {
    "base": (),
    "command": ("base",),
    "raft": ("base",),
    "storage": ("base", "command"),
    "search": ("base", "command"),
    "config": ("base", "command"),
    "messages": ("base", "command", "storage/state/access_table.hpp", "storage/state/change.hpp") + RAFT_VALUES,
    "values": ("base", "command"),
    "actors": ("backup", "messages", "values") + PURE,
    # The external embedding service is an embedder like the built-in one, and cuts texts by the same rules.
    "net": ("formats", "messages", "command", "base", "config", "search/model/embedder.hpp", "search/model/passages.hpp"),
    "formats": ("base", "command", "config/error_text.hpp", "config/units.hpp"),
    "backup": ("base", "command", "config", "formats/files/", "net/curl/", "storage"),
    "program": ("backup", "base", "config", "values"),
    "node": PURE + ("formats", "values", "backup", "messages", "actors", "net", "program"),
    # A client actor announces the same message types as a node and dials as carefully (net/peers/middleman.hpp). Names,
    # addresses and times that a cluster file may not have are refused by the same checks.
    "client": ("messages/client_protocol.hpp", "messages/local_message.hpp",
               "messages/tick.hpp", "messages/type_ids.hpp", "messages/dialer.hpp",
               "net/peers/middleman.hpp", "config/member.hpp", "config/units.hpp", "command", "base"),
    # A directory that is listed here has its own rule, in the place of that of its folder.
    "client/cli": ("backup", "program", "formats", "config/limit_settings.hpp", "config/member.hpp", "config/units.hpp", "command", "base",
                   # It draws tokens and hashes passwords itself, so that neither travels.
                   "net/secrets/secrets.hpp",
                   # It makes signing keys and signs tokens, for trying.
                   "net/jwt/",
                   "config/error_text.hpp",
                   # `troupe mcp` and `troupe login` use the HTTP port.
                   "net/curl/",
                   # A backup is a snapshot file, which the command line checks, and restores key by key.
                   "storage/snapshots/snapshot_file.hpp", "storage/snapshots/read_view.hpp"),
    "client/follow": ("formats", "command", "base"),
    "client/import": ("formats", "net/curl/", "net/etcd/rpc.pb.h", "command", "base"),
    # Of the code that serves clients, only the event loop in net/frontend knows actors and their messages.
    "net/transport": ("config/limit_settings.hpp", "base"),
    **{f"net/{name}": ("formats", "config", "command", "base") for name in ("http", "rest", "mcp", "grpc", "etcd")},
}

# Their subdirectories only sort the files.
ONE_LAYER = ("search/text", "actors/raft")

# The layers within a folder: a subfolder listed here may include itself and these directories or headers of its folder.
SUBFOLDER_MAY_INCLUDE = {
    "formats/files": (),
    "formats/json": (),
    "formats/import": ("formats/files", "formats/json"),
    # The transport and the front end know no protocol, and HTTP knows no routes. REST and etcd are mounted on it, and
    # know nothing of each other. None of them knows the event loop and its CAF.
    "net/transport": ("net/tls",),
    "net/frontend": ("net/secrets", "net/transport/listener.hpp", "net/transport/node_budget.hpp"),
    "net/http": ("net/transport", "net/frontend/frontend.hpp", "net/frontend/registered.hpp",
                 "net/frontend/request_metrics.hpp", "net/frontend/request_order.hpp"),
    "net/rest": ("net/http", "net/jwt", "net/secrets", "net/frontend/lost_answer.hpp",
                 "net/frontend/passwords.hpp", "net/frontend/recent_metrics.hpp",
                 "net/frontend/reply_handler.hpp", "net/frontend/watch_sink.hpp"),
    # The tools of MCP are requests to the routes.
    "net/mcp": ("net/http", "net/rest/api.hpp"),
    # etcd's protocol is a translation too, which knows of gRPC only what a call is.
    "net/etcd/translation": ("net/grpc/call.hpp", "net/etcd/rpc.pb.h"),
    "net/etcd": ("net/etcd/translation", "net/http", "net/secrets", "net/frontend/frontend.hpp",
                 "net/grpc/call.hpp"),
    "net/grpc": ("net/secrets", "net/transport", "net/frontend/frontend.hpp", "net/frontend/registered.hpp",
                 "net/frontend/request_metrics.hpp"),
    "net/curl": (),
    "net/embedding": ("net/curl",),
    "net/jwt": (),
    "net/peers": ("net/tls",),
    "net/secrets": (),
    "net/tls": (),
    # Snapshots capture and restore the state. The state, the log and the data folder know nothing of each other.
    "storage/folder": (),
    "storage/log": (),
    "storage/snapshots": ("storage/state",),
    "storage/state": ("storage/state/operations/operations.hpp",),
    "storage/state/operations": ("storage/state",),
    # An operation knows the values that it is made of, but not the transactions, commands and codecs that hold it.
    "command/operations": ("command/decimal.hpp", "command/format_version.hpp", "command/key_end.hpp",
                           "command/key_ranges.hpp",
                           "command/key_value.hpp", "command/limits.hpp", "command/range_order.hpp", "command/vectors.hpp"),
    # Actors know each other only by their messages.
    "actors/messages": (),
    "actors": ("actors/messages",),
    **{f"actors/{name}": ("actors/messages", "actors/answer_collector.hpp", "actors/audit.hpp",
                          "actors/memory_policy.hpp", "actors/node_memory.hpp",
                          "actors/refusal_audit.hpp", "actors/steady_clock.hpp", "actors/unreadable_value.hpp")
       for name in ("backup", "cluster", "raft", "search", "storage", "watch")},
    # The archive knows no kind of target but directories.
    "backup": (),
    "backup/s3": ("backup/object_store.hpp",),
    "backup/target": ("backup", "backup/s3/s3_store.hpp"),
    # The library knows nothing of the command line, and the reader of etcd knows no cluster.
    "client": (),
    "client/import": (),
    "client/follow": ("client",),
    "client/cli": ("client", "client/follow", "client/import"),
    # Text and vectors know nothing of each other, nor of the model. The engine stands on all of them.
    "search/documents": (),
    "search/words": ("search/documents",),
    "search/text": ("search/documents", "search/words"),
    "search/vectors": ("search/documents",),
    "search/model": (),
}

# System headers by prefix or name, and the folders that may have them. What is not listed is free to all.
THREADS = ("thread", "mutex", "shared_mutex", "condition_variable", "future", "atomic", "semaphore", "latch",
           "barrier", "stop_token", "pthread.h")
RESTRICTED_SYSTEM = (
    ("caf/", ACTOR_SIDE[3:]),
    ("spdlog/", ("actors", "net", "node", "client")),
    ("prometheus/", ("actors", "net", "node")),
    ("CLI/", ("program", "node", "client")),
    ("toml++/", ("config",)),
    ("boost/asio", ("net", "node", "client")),
    ("boost/beast", ("net", "client")),
    ("boost/json", ("search", "formats", "net", "client", "node")),
    ("curl/", ("net",)),
    ("nghttp2/", ("net",)),
    ("openssl/", ("backup", "net", "node", "client", "base")),
    ("rocksdb/", ("values",)),
    ("gtest/", ()),
    ("gmock/", ()),
) + tuple((name, ACTOR_SIDE) for name in THREADS) + (
    ("random", ACTOR_SIDE),
    ("iostream", ("program", "node", "client")),
    ("boost/thread", ()),
    ("sys/socket.h", ("net", "program", "node", "client")),
    ("netinet/", ("net", "node", "client")),
)

# (file, system header): why this one may.
INCLUDE_EXCEPTIONS = {
    ("base/blob.hpp", "atomic"): "blobs are shared between actors on different threads; the count is atomic",
    ("storage/log/wal_map.hpp", "mutex"): "the view of the log that the writer publishes to the reader on another thread",
}

# What code of a pure folder may not say, as (pattern, why). Comments and strings do not count.
FORBIDDEN_IN_PURE = tuple((re.compile(pattern), why) for pattern, why in (
    (r"\bcaf::", "pure folders know no CAF"),
    (r"\bspdlog::", "pure folders do not log"),
    (r"\bstd::(?:jthread|thread|async|this_thread)\b", "pure folders have no threads"),
    (r"\bstd::(?:(?:recursive_|shared_|timed_)?mutex|lock_guard|scoped_lock|unique_lock|shared_lock|condition_variable)\b",
     "pure folders have no locks"),
    (r"\bstd::atomic\b|\bstd::atomic_\w+", "pure folders share nothing between threads"),
    (r"_clock\s*::\s*now\b|\bclock\s*::\s*now\b", "pure folders are told the time"),
    (r"\b(?:gettimeofday|clock_gettime|nanosleep|usleep)\s*\(", "pure folders are told the time"),
    (r"\bstd::time\s*\(|(?<![\w:.>])time\s*\(\s*(?:nullptr|NULL|0)\s*\)", "pure folders are told the time"),
    (r"\brandom_device\b", "pure folders are given their randomness"),
    (r"(?<![\w.>])s?rand\s*\(", "pure folders are given their randomness"),
    (r"\bgetenv\s*\(", "pure folders are given their environment"),
    (r"\bstd::(?:cout|cerr|clog)\b", "pure folders do not print"),
    (r"\bthread_local\b", "pure folders have no global state"),
    (r"(?m)^\s*static\s+(?!const\b|constexpr\b|constinit\s+const\b|inline\s+const)[\w:<>,&*\s]+?\b\w+\s*(?:=[^=]|;|\{)",
     "pure folders have no global state"),
    (r"(?m)^inline\s+(?!const\b|constexpr\b|namespace\b)[\w:<>,&*\s]+?\b\w+\s*(?:=[^=]|;)",
     "pure folders have no global state"),
))

# (file, pattern's reason): why this one may.
TOKEN_EXCEPTIONS = {
    ("base/blob.hpp", "pure folders share nothing between threads"): "the reference count, see above",
    ("base/real_file.cpp", "pure folders have no global state"): "the real file system, an object without members",
    ("storage/log/wal_map.hpp", "pure folders have no locks"): "the published view of the log, see above",
    ("storage/log/wal_map.cpp", "pure folders have no locks"): "the published view of the log, see above",
}

# What one file alone may say, tests included, as (pattern, file, why).
ONE_PLACE = (
    (re.compile(r"\bapp\s*\.\s*parse\s*\("), "program/command_line.cpp",
     "parse_command_line() mends what CLI11 makes of empty values"),
    (re.compile(r"\bload\s*<\s*(?:caf::)?(?:io::middleman|openssl::manager)\b"), "net/peers/middleman.cpp",
     "configure_middleman() loads it, and gives the actor system an id that no other has"),
)

# Words in help, errors and log lines that operators do not know from elsewhere, and what to say instead.
PRIVATE_WORDS = tuple((re.compile(r"\b(?:" + pattern + r")\b", re.IGNORECASE), instead) for pattern, instead in (
    (r"anew", "again, reopen, rebuild"),
    (r"folders?", "directory"),
    (r"cluster file", "configuration file"),
    (r"(?:key|lease|token|certificate) (?:has )?(?:ends|ended)", "expires, expired"),
    (r"(?:not|never|is) heard|hears nothing of", "reachable, unreachable"),
    (r"rights", "permissions"),
    (r"begins? so", "with this prefix"),
    (r"behind (?:it|a|its|the colon)", "after"),
))
# (file, what to say instead): scripts may read the standard output of a release, so it keeps its words.
PRINTED_BY_A_RELEASE = {
    ("client/cli/import_etcd.cpp", "expires, expired"),
    ("client/cli/table.cpp", "reachable, unreachable"),
    ("command/health.cpp", "directory"),
    ("command/health.cpp", "reachable, unreachable"),
    ("config/start_line.cpp", "directory"),
    ("node/recover_report.cpp", "after"),
    ("node/recover_main.cpp", "directory"),
}

HASHED_CONTAINER = re.compile(
    r"\b(?:std::unordered_(?:multi)?(?:map|set)|absl::(?:flat|node)_hash_(?:map|set)|boost::unordered_\w+)\s*<")

LINE_COLUMNS = 110
FILE_LINES = 500
# Private data members of a class outside tests/, and all data members of a struct that is named *_state or impl.
# The classes that have more may not grow.
CLASS_MEMBERS = 20
LARGER_CLASSES = {"watch_table": 21, "fsm": 22, "inverted_index": 24, "grpc_stream": 26, "raft_driver": 29}
CPP_SUFFIXES = (".hpp", ".cpp")
TEXT_SUFFIXES = CPP_SUFFIXES + (".py", ".cmake", ".toml", ".md", ".sh", ".json", ".yml", ".html", ".js", ".css")
TEXT_NAMES = ("CMakeLists.txt",)
# Spelt in pieces so that this file does not break its own rule.
UNFINISHED = re.compile(r"\b(?:" + "|".join(("TO" "DO", "FIX" "ME", "X" "XX", "HA" "CK")) + r")\b")
SKIPPED_FOLDERS = ("build", "node_modules", "troupe-data", "__pycache__", "third_party", "dist")
# Files that a tool writes: their length and their columns are not ours.
GENERATED_NAMES = ("package-lock.json",)

# Documents: Markdown in the root and in docs/.
DOCUMENT = re.compile(r"(?:docs/.+|[^/]+)\.md")
DOCUMENT_COLUMNS = 120
# The commands in bench/ write lines of any length into it.
GENERATED_DOCUMENTS = ("docs/reference/benchmarks.md",)
# The glossary explains former names, and the changelog keeps what it once said.
DOCUMENTS_WITH_FORMER_WORDS = ("docs/internals/glossary.md", "CHANGELOG.md")
# Words that readers had to look up, and what to say instead. Names in `code` are free.
FORMER_WORDS = tuple((re.compile(r"\b(?:" + pattern + r")\b", re.IGNORECASE), instead) for pattern, instead in (
    (r"annotat(?:e|es|ed|ing|ions?)", "stored embedding, or to store one"),
    (r"askers?", "caller, client"),
    (r"blueprints?", "actor specs"),
    (r"breadth", "ef, efConstruction"),
    (r"formations?", "bootstrap, peer identity"),
    (r"handovers?|heirs?", "leadership transfer, transferee"),
    (r"keepers?", "manager"),
    (r"makers?", "provider"),
    (r"reigns?", "term, epoch"),
    (r"setbacks?", "failure"),
    (r"shortages?", "resource limit"),
    (r"wish(?:es)?", "request"),
))
