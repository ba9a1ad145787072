#pragma once

// Limits that all nodes share. Those of the state machine are part of the format and not configuration:
// applying a command may depend on nothing but the log, and nodes with different values would diverge.
// Changing one of them needs a new feature level.

#include <cstddef>
#include <cstdint>

namespace troupe::limits {

/// Hard limits of the formats. The cluster file may set smaller ones, which gateways check before they
/// propose a command.
inline constexpr std::size_t key_bytes_max = 64 * 1024;
inline constexpr std::size_t command_bytes_max = 16 * 1024 * 1024;
/// Compares and operations of one transaction, those of all branches and nested transactions together.
inline constexpr std::size_t operations_max = 100'000;
/// Keys that the delete_range operations of one transaction may delete together, and the bytes of these keys.
/// A transaction that would delete more is refused, because a node does nothing else while it applies an
/// entry. A key in two of the ranges counts twice; one that the transaction itself wrote does not count.
inline constexpr std::size_t deleted_range_keys_max = 100'000;
inline constexpr std::size_t deleted_range_bytes_max = 8 * 1024 * 1024;
/// Operations delete_range of one branch of a transaction. Each passes over deleted keys that are still in
/// the history, so many on one range would take long without exceeding the limits above.
inline constexpr std::size_t range_deletions_max = 16;
/// In place of that, for a rich transaction (command/format_version.hpp): the ranges that it compares, reads
/// and deletes on one way through its branches.
inline constexpr std::size_t ranges_max = 128;
/// Keys that a transaction may visit to compare, select and sort them. Work on a value counts as one more key
/// for each scanned_key_bytes.
inline constexpr std::size_t scanned_keys_max = 1'000'000;
inline constexpr std::size_t scanned_key_bytes = 64;
/// Transactions around an operation, the outermost included.
inline constexpr std::size_t transaction_depth_max = 32;

/// Longest time until a key ends, and of a lease: ten years.
inline constexpr std::int64_t ttl_ms_max = std::int64_t{3'650} * 24 * 60 * 60 * 1000;
/// Leases have the numbers up to this one, so that they fit a signed number of 64 bits.
inline constexpr std::uint64_t lease_id_max = INT64_MAX;
/// Leases that exist at once.
inline constexpr std::size_t leases_max = 250'000;
/// Keys that hang on one lease, and the bytes of these keys, because a node does nothing else while it
/// removes them.
inline constexpr std::size_t lease_keys_max = 100'000;
inline constexpr std::size_t lease_bytes_max = 16 * 1024 * 1024;
/// Expired keys that one log entry deletes.
inline constexpr std::size_t expired_keys_max = 10'000;
/// Leases that one request renews or lists, and leases that one log entry ends.
inline constexpr std::size_t leases_at_once_max = 10'000;

/// A session that no command has used for this long, in log time, is forgotten.
inline constexpr std::int64_t session_idle_ms = 10 * 60 * 1000;
/// Sessions open at once.
inline constexpr std::size_t sessions_max = 10'000;
/// Remembered results of one session; a client may have at most this many sequence numbers outstanding.
inline constexpr std::size_t session_results_max = 1'024;
/// Of a result with a longer encoding only outcome and revision are remembered.
inline constexpr std::size_t remembered_result_bytes_max = 4 * 1024;
/// Results up to this size are always remembered. The result of one put or delete fits, so that its retry
/// gets the same answer even when the memory for results is used up.
inline constexpr std::size_t small_result_bytes = 32;
/// Bytes of remembered results of all sessions together; above it, new ones are remembered as outcome and
/// revision only, unless they encode to no more than small_result_bytes.
inline constexpr std::size_t session_results_bytes_max = 256 * 1024 * 1024;
/// Bytes of keys and values that the gets of one transaction may return. A transaction that gets more is
/// applied, but its answer has no results (command_result::truncated). A rich one is rolled back instead;
/// there each key counts result_item_charge bytes more.
inline constexpr std::size_t result_bytes_max = 16 * 1024 * 1024;
inline constexpr std::size_t result_item_charge = 64;

/// The newest proposals of each process that are remembered, to detect repetitions. An older proposal that is
/// repeated is refused. A multiple of 64.
inline constexpr std::uint64_t proposal_window = std::uint64_t{1} << 19;
/// At feature level 1: processes with proposals within session_idle_ms. Proposals of further processes are
/// refused.
inline constexpr std::size_t proposers_max = 512;
/// From feature level 2 on: memory for the proposals of all processes. Beyond it the processes that have been
/// inactive for longest are forgotten, but none before the log has grown by proposals_kept_entries since its
/// last proposal.
inline constexpr std::size_t proposals_bytes_max = 2 * 1024 * 1024;
inline constexpr std::uint64_t proposals_kept_entries = 8'192;
/// Bytes that a process counts for, in addition to 24 bytes for each gap in its numbers.
inline constexpr std::size_t proposer_charge = 128;

/// How long an idempotency key is remembered. A later retry is a new request, so clients must not retry for
/// longer.
inline constexpr std::int64_t idempotency_window_ms = 10 * 60 * 1000;
/// Keys remembered at once. Beyond it new keys are refused (outcome::idempotency_full); old ones are never
/// forgotten early.
inline constexpr std::size_t idempotency_keys_max = 1'000'000;
inline constexpr std::size_t idempotency_key_bytes_max = 255;
/// Bytes of remembered results of all keys together; above it, new ones are remembered as outcome and
/// revision only, unless they encode to no more than small_result_bytes.
inline constexpr std::size_t idempotency_results_bytes_max = 256 * 1024 * 1024;

/// Access control. Names are those of users, roles and tokens.
inline constexpr std::size_t access_name_bytes_max = 64;
inline constexpr std::size_t roles_max = 1'000;
/// Prefixes that one role may read. It may write as many, and have as many ranges for each.
inline constexpr std::size_t role_prefixes_max = 64;
inline constexpr std::size_t role_prefix_bytes_max = 256;
inline constexpr std::size_t users_max = 1'000;
inline constexpr std::size_t user_roles_max = 16;
inline constexpr std::size_t tokens_max = 20'000;
inline constexpr std::size_t user_tokens_max = 1'000;
/// Beside those: the tokens that are evicted, oldest first (add_token::evictable).
inline constexpr std::size_t evictable_tokens_max = 10'000;
inline constexpr std::size_t user_evictable_tokens_max = 2'000;
inline constexpr std::size_t signing_keys_max = 4'096;
inline constexpr std::size_t user_signing_keys_max = 16;
inline constexpr std::size_t signing_key_id_bytes_max = 128;
inline constexpr std::size_t public_key_bytes_max = 2'048; ///< in DER; enough for RSA with 8,192 bits
inline constexpr std::size_t signed_token_bytes_max = 8'192;

/// Collections. Their names are like those of access control.
inline constexpr std::size_t collections_max = 4'096;
inline constexpr std::size_t collection_prefix_bytes_max = 1'024;
inline constexpr std::size_t collection_field_bytes_max = 256;
inline constexpr std::size_t collection_synonyms_max = 10'000;
inline constexpr std::size_t collection_rules_max = 1'000;
/// That one rule pins, and that it hides.
inline constexpr std::size_t rule_keys_max = 1'000;
/// Of the settings of one collection, and of all together.
inline constexpr std::size_t collection_bytes_max = 1024 * 1024;
inline constexpr std::size_t collections_bytes_max = 8 * 1024 * 1024;

/// Floats of one vector.
inline constexpr std::uint32_t vector_dimension_max = 4'096;
/// Magnitude of a float in vectors that are compared as they are (inner product, L2): no distance of two such
/// vectors overflows.
inline constexpr float vector_float_max = 1e16f;
inline constexpr std::size_t model_name_bytes_max = 128;
inline constexpr std::uint32_t search_ef_max = 10'000;
/// The keys of a search, and the values of the lists in its filter. Stored filters have lower limits.
inline constexpr std::size_t search_list_max = 10'000;
inline constexpr std::size_t search_filter_bytes_max = std::size_t{1024} * 1024;
/// Of the text that is put before each query, or each passage, for the model.
inline constexpr std::size_t model_prefix_bytes_max = 1'024;
inline constexpr std::uint32_t model_passage_bytes_max = 1024 * 1024;
/// Passages, and so vectors, of one value. A longer text is embedded by its first passages
/// (docs/guides/semantic-search.md).
inline constexpr std::uint32_t passages_max = 2'048;
/// The same below feature level 25.
inline constexpr std::uint32_t few_passages_max = 64;
/// Passages that one hit shows.
inline constexpr std::uint32_t hit_passages_max = 64;
/// Bytes of former and new values that one transaction compares to see whether their vectors can stay.
/// Further values are embedded again.
inline constexpr std::size_t compared_text_bytes_max = std::size_t{64} * 1024 * 1024;
/// Of put_embedding_operation::vectors, so that they fit a command. Beyond 1,918 dimensions, that allows
/// fewer passages.
inline constexpr std::size_t vectors_bytes_max = std::size_t{15} * 1024 * 1024;

/// Hits of one page.
inline constexpr std::uint32_t search_limit_max = 1'000;
/// Results of one search that an offset reaches, and that a node keeps for a cursor.
inline constexpr std::uint32_t search_results_max = 10'000;
/// A cursor that any node can continue holds the search, and the sort values of a hit.
inline constexpr std::size_t search_cursor_bytes_max = std::size_t{4} * 1024 * 1024;
inline constexpr std::uint32_t group_size_max = 100;
/// Query, filter, and each field name of a search.
inline constexpr std::size_t search_query_bytes_max = 8 * 1024;
inline constexpr std::size_t search_fields_max = 64;
/// Of search_request::patched_fields.
inline constexpr std::size_t patched_fields_max = 1'000;
/// Of a field of a search.
inline constexpr double field_weight_max = 1'000;
inline constexpr std::size_t search_facets_max = 16;
/// Of a search, and of a collection.
inline constexpr std::size_t boosts_max = 16;
inline constexpr double boost_weight_max = 1'000;
inline constexpr std::size_t collation_bytes_max = 64;
inline constexpr std::size_t facet_query_bytes_max = 256;
inline constexpr std::size_t sort_keys_max = 4;
/// Searches of one request.
inline constexpr std::size_t searches_at_once_max = 32;
/// Values that one facet lists.
inline constexpr std::uint32_t facet_values_max = 1'000;
/// Buckets that one facet lists: the hours of a year fit.
inline constexpr std::uint32_t facet_buckets_max = 10'000;
inline constexpr std::size_t facet_bounds_max = 1'000;
/// Fields of which one facet computes statistics.
inline constexpr std::size_t facet_stats_max = 16;
/// Bytes of keys, values and snippets in one answer. A page that would be larger ends early; its cursor
/// continues there.
inline constexpr std::size_t search_answer_bytes_max = 8 * 1024 * 1024;

} // namespace troupe::limits
