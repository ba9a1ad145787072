#pragma once

// The tool `search`. A model believes the figures that it gets, so hits, total and facets are those of the
// values that have all the words. Where these leave room on the page, a second search adds the values that
// have some of the words or are near in meaning. They are listed apart, unless there are no others.

#include "net/mcp/tool_arguments.hpp"

namespace troupe::net {

class search_tool {
public:
  explicit search_tool(tool_arguments arguments);

  /// For POST /v1/search.
  std::string body() const;
  /// A JSON object, or an error for the model. None: ask again, since body() has changed.
  std::optional<result<std::string>> take(std::string_view answer);
  /// The same for a refusal.
  std::optional<result<std::string>> take_problem(unsigned status, std::string_view problem);

private:
  /// What the next search looks for.
  enum class stage : std::uint8_t {
    matching,   ///< the values with all the words
    unfiltered, ///< whether there are any of those outside of the filter, since none is within
    similar,    ///< also those with some of the words, or a similar meaning
    nearest,    ///< the nearest in meaning, since none is similar; they make one page, without facets
  };

  /// None: the answer is the last one.
  std::optional<stage> stage_after(std::string_view answer) const;
  std::string similar_hits(std::string_view answer) const;
  /// `similar`: a JSON array of hits, or empty.
  result<std::string> output(std::string_view answer, std::string_view similar = {}) const;

  tool_arguments arguments_;
  std::uint64_t limit_ = arguments_.number("limit").value_or(0);
  std::uint64_t offset_ = arguments_.number("offset").value_or(0);
  std::string mode_ = "text";
  bool has_query_ = false;
  /// No mode is given, and the search has not been refused as a hybrid one.
  bool tries_hybrid_ = false;
  stage stage_ = stage::matching;
  /// The answer with the values that have all the words. It is dropped if even without the filter there is
  /// none.
  std::string matches_;
  std::string fallback_; ///< why the hybrid search was refused
};

} // namespace troupe::net
