#pragma once

// The tool `search`. A model believes the figures that it gets, so hits, total and facets are those of the
// values that have all the words. If there are none, or they leave room on the first page of an unsorted
// search, a further search adds the values that have some of the words or, except in the mode `text`, are
// near in meaning. They are listed apart, unless no value has all the words even without the filter: then
// they are the hits. That never holds for a sum or a count without hits, to which only the modes `hybrid` and
// `semantic` add values by their meaning, if they are named. The mode `semantic` searches only by meaning.
//
// Pages are turned by an offset, which is short for a model to repeat. Where offsets end, a search whose
// order does not depend on scores goes on by a cursor that any node accepts.

#include "net/mcp/tool_arguments.hpp"
#include "net/mcp/tool_page.hpp"

namespace troupe::net {

class search_tool {
public:
  explicit search_tool(tool_arguments arguments);

  /// Returns the body of the next POST /v1/search.
  std::string body() const;
  /// Takes the body of a successful answer to that search. Returns the tool's output, a JSON object, or an
  /// error for the model. Returns nothing if another search is needed: send the new body().
  std::optional<result<std::string>> take(std::string_view answer);
  /// Takes the status and the problem document of a refused search, and returns as take() does. If an earlier
  /// search has been kept in `matches_`, its answer is the output, with a warning. A hybrid search that the
  /// model did not ask for is repeated by words alone, unless the status is a 5xx other than the problem
  /// index-behind. Anything else is an error.
  std::optional<result<std::string>> take_problem(unsigned status, std::string_view problem);

private:
  /// What the next search looks for.
  enum class stage : std::uint8_t {
    matching,   ///< the values with all the words
    unfiltered, ///< whether there are any of those outside of the filter, since none is within
    similar,    ///< also those with some of the words, or a similar meaning
    nearest,    ///< the nearest in meaning, since none is similar; they make one page, without facets
  };

  /// Returns whether the route can find the pages of this search beyond limits::search_results_max.
  bool is_resumable() const;
  /// Returns the stage of the search that has to follow this answer, or nothing if the answer is the last
  /// one.
  std::optional<stage> stage_after(std::string_view answer) const;
  /// Returns the first hits of `answer` that are not in `matches_`, as a JSON array: at most five, and no
  /// more than `limit_` leaves room for. Returns an empty string if there are none.
  std::string similar_hits(std::string_view answer) const;
  /// Writes the member `name`, with those of the JSON array `hits` that fit on `page`.
  void add_hits(json_writer& out, tool_page& page, json_name name, std::string_view hits) const;
  /// Returns the tool's output for an answer: the hits that fit on a page, total, facets, warnings and the
  /// next offset or cursor. `similar` is a JSON array of hits to list apart, or empty. Returns an error if
  /// the facets are too large.
  result<std::string> output(std::string_view answer, std::string_view similar = {}) const;

  tool_arguments arguments_;
  std::uint64_t limit_ = arguments_.number("limit").value_or(0);
  std::uint64_t offset_ = arguments_.number("offset").value_or(0);
  /// It contains the search, so one request without further stages finds the page.
  std::optional<std::string> cursor_ = arguments_.text("cursor");
  std::string mode_ = "text";
  bool has_query_ = false; ///< the query is neither blank nor "*"
  /// The mode is hybrid only by default, since there is a query but neither a mode nor a sort order. Cleared
  /// when the search is refused.
  bool tries_hybrid_ = false;
  bool asks_for_figures_ = false; ///< for a count without hits, or for the statistics of a facet
  stage stage_ = stage::matching;
  /// The answer of the stage `matching`, kept while further searches run. It is dropped if no value has all
  /// the words, even without the filter.
  std::string matches_;
  std::string fallback_; ///< a warning that says which search was refused, and why; empty: none was
};

} // namespace troupe::net
