"""The pages of limits, queues and sizing show the numbers that the code has. These tests start no node."""

import math
import pathlib
import re

import pytest

pytestmark = pytest.mark.extended

CHECKOUT = pathlib.Path(__file__).resolve().parents[2]
SHARED = "command/limits.hpp"
UNITS = {None: 1, "KiB": 1 << 10, "MiB": 1 << 20, "days": 86_400_000}
QUANTITY = r"(\d[\d,]*)(?: ?(KiB|MiB|days))?"

# The first cell of a row, and the constants that its second cell shows, in this order. The default file is SHARED.
ROWS = {
    "key": "key_bytes_max",
    "transaction": "command_bytes_max operations_max",
    "keys that one request deletes by range": "deleted_range_keys_max deleted_range_bytes_max",
    "keys of one deletion, or of one lease": "lease_keys_max",
    "results of a transaction": "result_bytes_max",
    "TTL": "ttl_ms_max",
    "leases": "leases_max",
    "keys of a lease": "lease_keys_max lease_bytes_max",
    "sessions": "sessions_max session_results_max",
    "idempotency keys": "idempotency_keys_max idempotency_key_bytes_max",
    "remembered answers": "remembered_result_bytes_max session_results_bytes_max",
    "members": "raft/membership.hpp:members_max",
    "connections to the monitoring port": "net/rest/monitoring_port.hpp:connections_max",
    "answers that a client has not read": "net/http/server.hpp:unwritten_bytes_max",
    "calls and streams": "net/grpc/context.hpp:streams_max net/grpc/context.hpp:calls_max",
    "unread messages of a stream": "net/grpc/context.hpp:stream_window_bytes net/grpc/context.hpp:congestion_bytes",
    "cancelled calls of a connection": "net/grpc/context.hpp:resets_burst net/grpc/context.hpp:resets_rate",
    "waiting watches, also those of C++ clients": "actors/watch/watch_table.hpp:watches_max",
    "open streams of all protocols": "net/frontend/watch_streams.hpp:streams_max",
    "distinct watched keys, prefixes and filters": "actors/watch/watch_table.hpp:group_bytes_max",
    "values of one revision for a watcher": "actors/watch/watch_table.hpp:revision_bytes_max",
    "query or filter": "search_query_bytes_max search/words/query_tree.hpp:query_nodes_max",
    "path of a field": "search/documents/json_scanner.hpp:field_bytes_max",
    "hits": "search_limit_max search_answer_bytes_max search_results_max",
    "synonyms": "search/words/synonyms.hpp:synonyms_bytes_max search/words/synonyms.hpp:synonym_lines_max",
    "collections": "collections_max",
    "vector dimension": "vector_dimension_max",
    "passages of a value": "passages_max",
    "former and new values that a transaction compares, to keep their vectors": "compared_text_bytes_max",
    "roles": "roles_max",
    "users": "users_max user_roles_max",
    "prefixes of a role": "role_prefixes_max role_prefix_bytes_max",
    "signed token": "signed_token_bytes_max",
    "tokens": "tokens_max user_tokens_max",
    "tokens of etcd's `Authenticate`": "evictable_tokens_max user_evictable_tokens_max",
    "unanswered writes": "actors/raft/raft_actor.hpp:writes_max actors/raft/raft_actor.hpp:writes_bytes_max",
    "results of patches that a node has not answered yet": "actors/raft/raft_actor.hpp:writes_bytes_max",
    "waiting read-only transactions": "actors/raft/raft_actor.hpp:writes_bytes_max",
    "backups read from a node": "actors/storage/backup_files.hpp:open_max",
    "read views": "storage/snapshots/read_view.hpp:read_views_max",
}


def page(name):
    return (CHECKOUT / "docs" / name).read_text()


def pages():
    return "".join(map(page, ["reference/limits.md", "internals/queues.md", "operate/sizing.md"]))


def quantities(text):
    return [int(m[1].replace(",", "")) * UNITS[m[2]] for m in re.finditer(QUANTITY, text)]


def constant(reference):
    """The value of a C++ constant that is a product of numbers, perhaps shifted."""
    file, _, name = reference.rpartition(":")
    definition = re.search(rf"\b{name} = ([^;]+);", (CHECKOUT / (file or SHARED)).read_text())
    assert definition, f"{reference} is not defined"
    product, _, shift = re.sub(r"std::\w+|[{}'u]", "", definition[1]).partition("<<")
    return math.prod(map(int, product.split("*"))) << int(shift or 0)


def wrong_rows(text):
    """Returns {row: the values that it should show}."""
    cells = dict(re.findall(r"(?m)^\| (.+?) \| (.+?) \|", text))
    wrong = {}
    for row, references in ROWS.items():
        expected = [constant(reference) for reference in references.split()]
        shown = iter(quantities(cells.get(row, "")))
        if not all(value in shown for value in expected):  # `in` advances the iterator, so the order counts
            wrong[row] = expected
    return wrong


def test_documented_limits_equal_the_constants_in_the_code():
    assert wrong_rows(pages()) == {}


def test_control_a_wrong_number_in_the_pages_is_detected():
    text = re.sub(r"(?m)^\| leases \| [\d,]+", "| leases | 7", pages())
    assert wrong_rows(text) == {"leases": [constant("leases_max")]}


def test_documented_defaults_equal_those_of_the_configuration_reference():
    """test_reference_tables.py holds docs/reference/configuration.md against the parser."""
    settings = re.findall(rf"`(\w+)` ({QUANTITY})", pages())
    assert settings
    for name, shown, *_ in settings:
        defaults = re.findall(rf"(?m)^\| `{name}` \| (.+?) \|", page("reference/configuration.md"))
        assert quantities(shown) in map(quantities, defaults), name
