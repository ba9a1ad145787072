#include "net/mcp/search_tool.hpp"

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "formats/json/json.hpp"
#include "net/mcp/tool_page.hpp"

#include <set>

namespace troupe::net {

namespace {

constexpr std::string_view filter_advice =
    "\n"
    R"(A filter looks like: price<20 brand="Acme Ltd" (size=S OR size=M) -tags=sale. )"
    "The tool collections lists the fields.";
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

} // namespace

search_tool::search_tool(tool_arguments arguments) : arguments_(std::move(arguments)) {
  // Such a query has no meaning to rank by, so it must not wait for vectors.
  has_query_ = !is_blank_or_star(arguments_.text("query").value_or(""));
  if (!has_query_) return;
  tries_hybrid_ = !arguments_.text("mode") && !arguments_.text("sort");
  mode_ = arguments_.text("mode").value_or(tries_hybrid_ ? "hybrid" : "text");
  if (mode_ == "semantic") stage_ = stage::similar;
}

std::string search_tool::body() const {
  const bool needs_all_words = stage_ == stage::matching || stage_ == stage::unfiltered;
  return json_object([&](json_writer& out) {
    out.add("q", has_query_ ? arguments_.text("query").value() : "*")
        .add("syntax", "plain")
        .add("mode", mode_);
    const std::uint64_t end = limits::search_results_max;
    out.add("limit", offset_ < end ? std::min(limit_, end - offset_) : limit_).add("offset", offset_);
    if (mode_ != "text") out.add("vectors", "wait");
    if (tries_hybrid_) out.add("text_fallback", true);
    if (has_query_ && mode_ != "semantic") out.add("fill", needs_all_words ? 0 : limit_);
    if (mode_ != "text" && stage_ != stage::nearest)
      out.add("min_similarity", json_raw{needs_all_words ? unreachable_similarity : R"("auto")"});
    const auto copy = [&](const std::string& name) {
      if (const auto value = arguments_.json(name); !value.empty()) out.add(name, json_raw{value});
    };
    for (const auto* name : {"collection", "prefix", "select"})
      copy(name);
    if (stage_ != stage::unfiltered) copy("filter");
    if (matches_.empty()) copy("sort");
    if (matches_.empty() && stage_ != stage::nearest) copy("facets");
  });
}

std::optional<result<std::string>> search_tool::take(std::string_view answer) {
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
  if (stage_ == stage::matching && total == 0)
    return arguments_.text("filter") ? stage::unfiltered : stage::similar;
  if (stage_ == stage::matching && total < limit_ && is_first_page_by_score) return stage::similar;
  if (stage_ == stage::similar && total == 0 && is_first_page_by_score && mode_ != "text")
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
                       (mode == "semantic" ? "" : "some of them") + (mode == "hybrid" ? " or " : "") +
                       (mode == "text" ? "" : "a similar meaning"));
  else if (has_query_ && total == 0 && arguments_.text("sort") && !arguments_.text("mode"))
    warnings.emplace_back(
        "a sorted search goes by words alone; to find a similar meaning, use the mode hybrid");
  if (json_member(answer, "facets").size() > tool_page::bytes_max)
    return error{errc::too_large, "the facets are too large; ask for fewer"};
  return json_object([&](json_writer& out) {
    const auto fill = [&](json_writer& row, std::string_view hit) {
      add_listed_entry(row, hit, !arguments_.json("select").empty());
    };
    tool_page page;
    page.add(out, "hits", json_member(answer, "hits"), fill);
    const auto next = offset_ + page.count;
    out.add("total", total).add("mode", mode);
    copy_members(out, answer, {"facets", "facet_stats", "corrections"});
    if (!similar.empty() && !page.is_cut) page.add(out, "similar", similar, fill);
    if (!warnings.empty()) out.add("warnings", warnings);
    if (next == offset_ || next >= total) return;
    if (next < limits::search_results_max) return add_next_offset(out, next);
    out.add("more", "a search goes no further; narrow it, or use list");
  });
}

} // namespace troupe::net
