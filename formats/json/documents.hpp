#pragma once

// JSON documents that the HTTP interface and the command line (client/cli/json.cpp) both show. None
// ends its document with a line feed.

#include "command/request.hpp"
#include "formats/json/vectors.hpp"
#include "formats/json/writer.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// The result of the first operation; null if results are missing or it is of another kind.
template <class Result>
const Result* first_result(const command_result& result) {
  return result.results.empty() ? nullptr : std::get_if<Result>(&result.results.front());
}

// The functions that begin with add_ add members to the object that is open.

/// "key", "value" unless `keys_only`, and so on; with its expiry and vectors unless they are null.
void add_item(json_writer& out, const key_value& item, bool keys_only, const item_end* end = nullptr,
              const item_vectors* vectors = nullptr, vector_format format = {});
/// "previous", unless nothing was there.
void add_previous(json_writer& out, const std::optional<key_value>& previous);
void add_previous(json_writer& out, const std::vector<key_value>& previous);
/// One key with its value: {"key":..,"value":..,"media_type":..,...}. `end` and `vectors` may be null.
std::string value_document(const key_value& item, const item_end* end = nullptr,
                           const item_vectors* vectors = nullptr, vector_format format = {});
/// `end` is what the write said about the end of the key. `previous`: it asked for the previous value.
std::string put_document(std::string_view key, const command_result& result, const key_end& end = {},
                         bool previous = false);
std::string delete_document(std::string_view key, const command_result& result);
std::string increment_document(std::string_view key, const command_result& result);
std::string touch_document(std::string_view key, revision_t revision, bool found);
std::string count_document(std::uint64_t count, revision_t revision);
std::string delete_range_document(const command_result& result);
/// `count` items were put or deleted.
std::string bulk_document(std::size_t count, const command_result& result);
/// Results with more than `bytes_max` bytes of keys and values are left out, and the document says
/// "truncated". `asked` may be null unless reads_keys_only() (formats/json/transaction.hpp).
std::string txn_document(const command_result& result, std::size_t bytes_max,
                         const transaction* asked = nullptr);

std::string grant_document(std::int64_t ttl_ms, const command_result& result);
std::string revoke_document(lease_id lease, const command_result& result);
/// `asked` ascending; those that are not among the renewed ones are gone.
std::string renew_document(const std::vector<lease_id>& asked, const query_result& result);
std::string leases_document(const query_result& result);
/// Precondition: `result` has the lease.
std::string lease_keys_document(lease_id id, const query_result& result);

/// What happened at one revision: {"revision":..,"changes":[..]}. Has the members that `asked` wants.
std::string revision_document(const watch_request& asked, const revision_events& events);
/// One of these changes, with its revision.
std::string change_document(const watch_request& asked, revision_t revision, const key_event& change);

/// Which members the hits of a search have, as its request says.
struct search_view {
  bool values = true;
  bool highlights = true;
  bool paged = false;     ///< there is a member "cursor", null on the last page
  bool continued = false; ///< the request had a cursor, so the first page decided about values
  bool html = false;      ///< each highlight has a member "html"
  // The first page decides about these two. Later ones show what their hits have.
  bool passages = false;
  bool vectors = false;
  vector_format format = {};

  explicit search_view(const search_request& request)
      : values(request.values), highlights(request.highlights), paged(request.paged),
        continued(!request.cursor.empty()), passages(!continued && request.passages != 0),
        vectors(!continued && request.include_vectors) {}
};
/// Precondition: the code of `result` is ok.
std::string search_document(const search_view& view, const search_result& result);
/// The same for several searches (command/several_searches.hpp), with a view for each.
std::string searches_document(const std::vector<search_view>& views, const search_result& joined);
/// "indexed_revision" and "vector_revision".
void add_revisions(json_writer& out, const search_result& result);
std::string retry_embeddings_document(const command_result& result);

enum class access_view { own, users, roles, tokens, signing_keys };
std::string access_document(const access_listing& listing, access_view view);
std::string token_document(std::string_view secret, const add_token& token);
inline constexpr std::string_view access_changed_document = "{\"applied\":true}";

std::string cluster_document(const cluster_status& status);
std::string comparison_document(const comparison& done);
std::string snapshot_document(const snapshot_result& result);
std::string transfer_document(const transfer_result& result);
std::string member_document(std::string_view id, const member_result& result);

} // namespace troupe::net
