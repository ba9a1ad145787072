#pragma once

// The answers that the indexer gives to searches by itself, without a worker.

#include "actors/search/search_freshness.hpp"

namespace troupe {

class search_answers {
public:
  /// All arguments must outlive this object.
  search_answers(indexer_context& context, const storage::access_table& access,
                 const search_freshness& freshness)
      : context_(context), access_(access), freshness_(freshness) {}

  /// Sends an answer to the sink of the search.
  void send(const routed_search& s, decltype(answer::body) body) const;
  /// Sends the failure together with the progress of the index for the keys of the search. A listing of
  /// collections gets a `timed_out` refusal with the failure's detail instead.
  void fail(const routed_search& s, search_result why) const;
  void refuse_overload(const routed_search& s, std::string why, std::uint32_t retry_after_ms) const;
  /// Returns the permissions of the caller. If they do not allow the search, refuses it and returns null. A
  /// search with search_request::matches_from, which lists the keys for a change by filter, also needs the
  /// permission to delete its whole range.
  std::shared_ptr<const storage::access_rights> rights_for(const routed_search& s) const;

private:
  indexer_context& context_;
  const storage::access_table& access_;
  const search_freshness& freshness_;
};

} // namespace troupe
