#include "search/engine/hit_passages.hpp"

#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "search/engine/chosen_fields.hpp"

#include <algorithm>
#include <map>

namespace troupe::search {

namespace {

/// Strings of one field that follow each other in the embedded text.
struct field_run {
  text_part part;
  std::size_t in_whole;
  std::size_t in_field; ///< whose strings are joined in the same way
};

std::vector<field_run> field_runs(std::vector<text_part> parts) {
  std::vector<field_run> runs;
  std::map<std::string, std::size_t> field_ends;
  std::size_t in_whole = 0;
  for (auto& part : parts) {
    const auto size = part.text.size() + embedded_separator.size();
    auto& in_field = field_ends[part.field];
    if (!runs.empty() && runs.back().part.field == part.field)
      runs.back().part.text.append(embedded_separator).append(part.text);
    else
      runs.push_back({std::move(part), in_whole, in_field});
    in_whole += size;
    in_field += size;
  }
  return runs;
}

} // namespace

std::vector<search_passage> best_passages(const search_context& c, doc_id d) {
  if (!c.wants_vectors() || !c.vectors->contains(d)) return {};
  const auto& ranges = c.index.value_embeddings[d].passages;
  c.pacing.spend((10 + ranges.size()) * c.request.vector.size());
  const auto scores = c.vectors->scores_of(c.vectors->probe(c.request.vector), d);
  std::vector<search_passage> all;
  for (std::uint32_t i = 0; i < std::min(ranges.size(), scores.size()); ++i)
    all.push_back({i, {}, {}, ranges[i].begin, ranges[i].end, scores[i]});
  std::ranges::sort(all, {}, [](const search_passage& p) { return std::pair{-p.score, p.number}; });
  return {all.begin(), all.begin() + std::min<std::ptrdiff_t>(std::ssize(all), c.request.passages)};
}

std::vector<search_passage> passages_with_text(std::span<const search_passage> best,
                                               std::vector<text_part> parts) {
  const auto runs = field_runs(std::move(parts));
  std::vector<search_passage> out;
  std::size_t bytes = 0;
  for (const auto& one : best) {
    const auto before = out.size();
    for (const auto& [part, in_whole, in_field] : runs) {
      if (in_whole >= one.end) break;
      const auto begin = cut_utf8(part.text, one.begin - std::min<std::size_t>(one.begin, in_whole)).size();
      const auto end = cut_utf8(part.text, one.end - in_whole).size();
      if (begin >= end) continue;
      bytes += sizeof one + part.field.size() + end - begin;
      if (bytes > limits::search_answer_bytes_max) return out;
      out.push_back({one.number, part.field, part.text.substr(begin, end - begin),
                     static_cast<std::uint32_t>(in_field + begin), static_cast<std::uint32_t>(in_field + end),
                     one.score});
    }
    if (out.size() == before) out.push_back({one.number, {}, {}, 0, 0, one.score});
  }
  return out;
}

} // namespace troupe::search
