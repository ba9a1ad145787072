#include "net/mcp/search_tool.hpp"

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "formats/json/json.hpp"

#include <set>

namespace troupe::net {

namespace {

constexpr std::string_view filter_advice =
    "\n"
    R"(A filter looks like: price<20 brand="Acme Ltd" (size=S OR size=M) -tags=sale. )"
    "One element of an array meets all of items.{colour=red size=S}. The tool collections lists the fields.";
constexpr std::size_t similar_hits_max = 5;
/// No vector is as similar as this, so a hybrid search ranks by meaning but finds only by words.
constexpr std::string_view unreachable_similarity = "1e300";

std::uint64_t total_in(std::string_view answer) {
  return parse_u64(json_member(answer, "total")).value_or(0);
}

bool is_mistake_in_filter(const std::string& warning) {
  return warning.starts_with("filter:") &&
         !warning.starts_with("filter: " + std::string{unmatched_comparison});
}

std::vector<std::string> warnings_in(std::string_view answer) {
  std::vector<std::string> out;
  each_json_part(json_member(answer, "warnings"),
                 [&](auto&, std::string_view warning) { out.push_back(unescaped(warning)); });
  return out;
}

/// Leaves out the members of each facet that are null or an empty string, as tool_arguments does with
/// arguments.
void add_facets(json_writer& out, std::string_view facets) {
  out.member("facets").array([&] {
    each_json_part(facets, [&](auto&, std::string_view facet) {
      if (!facet.starts_with('{')) return void(out.add(json_raw{facet}));
      out.object([&] {
        each_json_part(facet, [&](const std::string& name, std::string_view value) {
          if (value != "null" && value != R"("")") out.add(name, json_raw{value});
        });
      });
    });
  });
}

bool has_statistics(std::string_view facets) {
  bool found = false;
  each_json_part(facets, [&](auto&, std::string_view facet) {
    for (const auto* option : {"stats", "sort"}) {
      const auto value = facet.starts_with('{') ? json_member(facet, option) : "";
      found = found || facet.contains(std::string{":"} + option + '=') ||
              !(value.empty() || value == "null" || value == R"("")" || value == "[]");
    }
  });
  return found;
}

} // namespace

search_tool::search_tool(tool_arguments arguments) : arguments_(std::move(arguments)) {
  if (cursor_) return;
  // Such a query has no meaning to rank by, so it must not wait for vectors.
  has_query_ = !is_blank_or_star(arguments_.text("query").value_or(""));
  if (!has_query_) return;
  tries_hybrid_ = !arguments_.text("mode") && !arguments_.text("sort");
  mode_ = arguments_.text("mode").value_or(tries_hybrid_ ? "hybrid" : "text");
  asks_for_figures_ = limit_ == 0 || has_statistics(arguments_.json("facets"));
  if (mode_ == "semantic") stage_ = stage::similar;
}

bool search_tool::is_resumable() const {
  const auto sort = arguments_.text("sort");
  return mode_ == "text" && (!has_query_ || (sort && !sort->contains(sort_by_score)));
}

std::string search_tool::body() const {
  if (cursor_)
    return json_object([&](json_writer& out) { out.add("cursor", *cursor_).add("limit", limit_); });
  const bool needs_all_words = stage_ == stage::matching || stage_ == stage::unfiltered;
  return json_object([&](json_writer& out) {
    out.add("q", has_query_ ? arguments_.text("query").value() : "*")
        .add("syntax", "plain")
        .add("mode", mode_);
    const std::uint64_t end = limits::search_results_max;
    out.add("limit", offset_ < end ? std::min(limit_, end - offset_) : limit_).add("offset", offset_);
    if (limit_ > 0 && offset_ + limit_ >= end && is_resumable()) out.add("paged", true);
    if (mode_ != "text") out.add("vectors", "wait");
    if (tries_hybrid_) out.add("text_fallback", true);
    if (has_query_ && mode_ != "semantic") out.add("fill", needs_all_words || asks_for_figures_ ? 0 : limit_);
    if (mode_ != "text" && stage_ != stage::nearest)
      out.add("min_similarity", json_raw{needs_all_words ? unreachable_similarity : R"("auto")"});
    const auto copy = [&](const std::string& name) {
      if (const auto value = arguments_.json(name); !value.empty()) out.add(name, json_raw{value});
    };
    for (const auto* name : {"collection", "prefix", "select"})
      copy(name);
    if (stage_ != stage::unfiltered) copy("filter");
    if (matches_.empty()) copy("sort");
    if (const auto facets = arguments_.json("facets");
        !facets.empty() && matches_.empty() && stage_ != stage::nearest)
      add_facets(out, facets);
  });
}

std::optional<result<std::string>> search_tool::take(std::string_view answer) {
  if (cursor_) {
    tool_page page;
    json_object([&](json_writer& out) { add_hits(out, page, "hits", json_member(answer, "hits")); });
    if (!page.is_cut) return output(answer);
    // Only the route can make the cursor of a shorter page.
    limit_ = std::min(page.count, limit_ - 1);
    return std::nullopt;
  }
  if (stage_ == stage::similar && !matches_.empty()) return output(matches_, similar_hits(answer));
  const auto next = stage_after(answer);
  if (!next) return output(answer);
  if (stage_ == stage::matching) matches_ = answer;
  if (next == stage::similar && total_in(answer) == 0) matches_.clear();
  stage_ = *next;
  return std::nullopt;
}

std::optional<search_tool::stage> search_tool::stage_after(std::string_view answer) const {
  const auto total = total_in(answer);
  if (stage_ == stage::unfiltered) return stage::similar;
  if (!has_query_ || (total == 0 && std::ranges::any_of(warnings_in(answer), is_mistake_in_filter)))
    return std::nullopt;
  const bool is_first_page_by_score = offset_ == 0 && !arguments_.text("sort");
  if (stage_ == stage::matching && total == 0 && asks_for_figures_ && (tries_hybrid_ || mode_ == "text"))
    return std::nullopt;
  if (stage_ == stage::matching && total == 0)
    return arguments_.text("filter") ? stage::unfiltered : stage::similar;
  if (stage_ == stage::matching && total < limit_ && is_first_page_by_score) return stage::similar;
  if (stage_ == stage::similar && total == 0 && is_first_page_by_score && mode_ != "text" && limit_ > 0)
    return stage::nearest;
  return std::nullopt;
}

std::optional<result<std::string>> search_tool::take_problem(unsigned status, std::string_view problem) {
  auto text = cause_in(problem);
  if (!matches_.empty()) {
    fallback_ = "similar values were not searched: " + text;
    return output(matches_);
  }
  const bool is_index_behind = json_string_member(problem, "type") == "urn:troupe:problem:index-behind";
  // Words alone do not help against an outage.
  if (std::exchange(tries_hybrid_, false) && (status < 500 || is_index_behind)) {
    mode_ = "text";
    fallback_ = "only words were searched: " + text;
    return std::nullopt;
  }
  const auto part = json_string_member(problem, "part");
  if (part == "vector") text += "; use the mode text";
  if (mode_ != "text" && is_index_behind)
    text += "; the embedding model may be busy or unavailable, so retry later or use the mode text";
  if (part == "filter" && !json_member(problem, "position").empty()) text += filter_advice;
  return error{errc::invalid_argument, text};
}

std::string search_tool::similar_hits(std::string_view answer) const {
  std::set<std::string_view> matching;
  each_json_part(json_member(matches_, "hits"),
                 [&](auto&, std::string_view hit) { matching.insert(json_member(hit, "key")); });
  std::string out;
  auto room = std::min<std::size_t>(similar_hits_max, limit_ - matching.size());
  each_json_part(json_member(answer, "hits"), [&](auto&, std::string_view hit) {
    if (room == 0 || matching.contains(json_member(hit, "key"))) return;
    out.append(out.empty() ? "[" : ",").append(hit);
    --room;
  });
  return out.empty() ? out : out + ']';
}

void search_tool::add_hits(json_writer& out, tool_page& page, json_name name, std::string_view hits) const {
  const bool is_selection = !arguments_.json("select").empty();
  page.add(out, name, hits,
           [&](json_writer& row, std::string_view hit) { add_listed_entry(row, hit, is_selection); });
}

result<std::string> search_tool::output(std::string_view answer, std::string_view similar) const {
  auto total = total_in(answer);
  if (stage_ == stage::nearest) total = std::min(total, limit_);
  const auto mode = json_member(answer, "text_fallback").empty() ? mode_ : "text";
  auto warnings = warnings_in(answer);
  if (!fallback_.empty()) warnings.insert(warnings.begin(), fallback_);
  if (total == 0 && std::ranges::any_of(warnings, is_mistake_in_filter))
    warnings.emplace_back(filter_advice.substr(1));
  if (stage_ == stage::nearest && total > 0)
    warnings.emplace_back("no value has the words or a similar meaning; the hits are merely the nearest");
  else if (stage_ == stage::similar && matches_.empty() && total > 0)
    warnings.push_back(std::string{mode == "semantic" ? "" : "no value has all the words; "} +
                       "hits, total and facets are those of the values that have " +
                       (mode == "semantic" || asks_for_figures_ ? "a similar meaning"
                        : mode == "text"                        ? "some of them"
                                                                : "some of them or a similar meaning"));
  else if (has_query_ && total == 0 && asks_for_figures_ && stage_ == stage::matching)
    warnings.emplace_back("no value has all the words; a search for hits, without sums, shows similar ones");
  else if (has_query_ && total == 0 && arguments_.text("sort") && !arguments_.text("mode"))
    warnings.emplace_back(
        "a sorted search goes by words alone; to find a similar meaning, use the mode hybrid");
  if (json_member(answer, "facets").size() > tool_page::bytes_max)
    return error{errc::too_large, "the facets have more than " + std::to_string(tool_page::bytes_max) +
                                      " bytes; ask for fewer entries or wider buckets"};
  return json_object([&](json_writer& out) {
    tool_page page;
    add_hits(out, page, "hits", json_member(answer, "hits"));
    const auto next = offset_ + page.count;
    out.add("total", total).add("mode", mode);
    copy_members(out, answer, {"facets"});
    const bool is_filled =
        stage_ == stage::similar && matches_.empty() && mode_ != "semantic" && !asks_for_figures_;
    if (!is_filled) copy_members(out, answer, {"facet_stats"});
    copy_members(out, answer, {"facets_cut", "corrections"});
    if (!similar.empty() && !page.is_cut) add_hits(out, page, "similar", similar);
    if (!warnings.empty()) out.add("warnings", warnings);
    if (cursor_) return add_cursor(out, answer);
    if (next == offset_ || next >= total) return;
    if (next < limits::search_results_max) return add_next_offset(out, next);
    if (is_resumable()) return add_cursor(out, answer);
    out.add("more", "a search by score goes no further; narrow it, or sort it by a field in the mode text");
  });
}

} // namespace troupe::net
