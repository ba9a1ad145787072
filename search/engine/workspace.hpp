#pragma once

// All that searches write: analyzers, scratch space, and what they remember of each engine. Searches only
// read the engines, so threads may search at the same time, each with a workspace of its own.

#include "search/engine/readable_views.hpp"
#include "search/vectors/vector_graph.hpp"
#include "search/words/analyzer.hpp"
#include "search/words/query_tree.hpp"

#include <map>

namespace troupe::search {

/// The ordered indexes that searches have missed in one text index.
struct index_requests {
  std::weak_ptr<const void> owner; ///< its engine_indexes::cache_owner
  order_requests orders;
};

/// Serves one search at a time, in any number of engines. What it has cached never changes a result, provided
/// that begin_page() is called for each page.
class workspace {
public:
  /// The parsed `query` that add_highlights() marks, kept from one hit to the next until begin_page(). The
  /// other members are what it was made from.
  struct marked_query {
    std::string text;
    search_syntax syntax;
    bool typos;
    bool as_you_type;
    std::optional<view_scope> scope;
    std::optional<query_node> query;
    bool is_merged; ///< other engines were searched too
    bool has_synonyms;

    friend bool operator==(const marked_query& a, const search_request& b) {
      return a.text == b.query && a.syntax == b.syntax && a.typos == b.typos &&
             a.as_you_type == b.as_you_type;
    }
  };
  /// What is cached for one text index. The caches catch up with its changes when they are used.
  struct caches {
    analyzer* words = nullptr;
    posting_caches postings;
    readable_views views;
    std::optional<marked_query> last_marked;
    /// Identifies the sample of vectors from which `auto_floor` was estimated.
    std::vector<std::uint64_t> floor_sample;
    double auto_floor = 0; ///< the minimum similarity for search_request::auto_similarity
    /// The documents of that sample. It is reused while the next two members are still current.
    std::vector<doc_id> floor_documents;
    doc_set floor_candidates;     ///< the documents from which it was drawn
    std::uint64_t floor_puts = 0; ///< vector_index::puts() at that time
  };

  explicit workspace(pace pacing = {}) : pacing_(pacing) {}

  const pace& pacing() const { return pacing_; }
  /// Returns the scratch space for searches in a vector graph.
  graph_walk& walk() { return walk_; }
  /// Returns the caches for `owner`, which is an engine_indexes::cache_owner, and makes them on first use.
  /// Later calls ignore `settings`. The reference is valid until the next trim(). Precondition:
  /// analyzer::make() accepts the settings.
  caches& caches_of(const std::shared_ptr<const void>& owner, const analyzer_settings& settings);

  /// Forgets the marked queries. Call it before add_highlights() gets the first hit of a page, because the
  /// corrections of a query depend on the documents that the indexes have now.
  void begin_page();

  /// Removes and returns what searches have requested. Its time grows as that of trim().
  std::vector<index_requests> take_requests();

  /// Frees the caches whose owner is gone, and everything if more than `bytes_max` would stay. Returns the
  /// bytes that stay. Its time grows with the number of engines that were searched. Call it only between
  /// searches.
  std::uint64_t trim(std::uint64_t bytes_max);

private:
  pace pacing_;
  graph_walk walk_;
  std::list<std::pair<analyzer_settings, analyzer>> analyzers_;
  std::map<std::weak_ptr<const void>, caches, std::owner_less<>> caches_;
};

} // namespace troupe::search
