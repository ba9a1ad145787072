#include "client/cli/table.hpp"

#include "base/json_number.hpp"
#include "command/facet_text.hpp"

#include <algorithm>
#include <cstdio>

namespace troupe::client {

namespace {

constexpr std::size_t key_column_max = 40; ///< longer keys exceed their column
constexpr std::size_t excerpt_bytes = 100; ///< shown of a value without a snippet

std::string number(double value) {
  char text[64];
  std::snprintf(text, sizeof text, "%.4f", value);
  return text;
}

/// Replaces all control characters by spaces, including the two-byte ones (U+0080 to U+009F), so that the
/// terminal does not interpret them. The length in bytes stays the same.
std::string without_controls(std::string_view text) {
  std::string out{text};
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto c = static_cast<unsigned char>(out[i]);
    if (c < 0x20 || c == 0x7f) out[i] = ' ';
    if (c == 0xc2 && i + 1 < out.size() && (static_cast<unsigned char>(out[i + 1]) & 0xe0) == 0x80)
      out[i] = out[i + 1] = ' ';
  }
  return out;
}

std::string marked(const search_snippet& snippet, bool bold) {
  const auto text = without_controls(snippet.text);
  std::string out = snippet.field.empty() ? "" : without_controls(snippet.field) + ": ";
  std::size_t at = 0;
  for (const auto& [begin, end] : snippet.marks) {
    if (!bold || begin < at || end < begin || end > text.size()) continue;
    out.append(text, at, begin - at).append("\x1b[1m").append(text, begin, end - begin).append("\x1b[0m");
    at = end;
  }
  return out.append(text, at);
}

std::string excerpt_of(const search_hit& hit) {
  if (hit.type == media_type::bytes) return "(" + std::to_string(hit.value.size()) + " bytes)";
  const auto value = hit.value.view();
  if (value.size() <= excerpt_bytes) return without_controls(value);
  auto length = excerpt_bytes;
  while (length > 0 && (static_cast<unsigned char>(value[length]) & 0xc0) == 0x80)
    --length; // do not cut within a character
  return without_controls(value.substr(0, length)) + " ...";
}

std::string rank(std::uint32_t rank) {
  return rank == 0 ? "no rank" : "rank " + std::to_string(rank);
}

std::string explanation_of(const search_explanation& why) {
  std::string out = "words " + number(why.text_score) + " (" + rank(why.text_rank) + ")";
  for (auto& part : why.text)
    out += ", " + without_controls(part.field.empty() ? part.term : part.field + ":" + part.term) + " " +
           number(part.score);
  out += "; meaning " + number(why.vector_score) + " (" + rank(why.vector_rank) + "), passage " +
         std::to_string(why.passage);
  for (auto& one : why.boosts)
    out += "; times " + number(one.factor) + " for " + without_controls(one.boost);
  return out;
}

std::string plan_line(const std::vector<plan_step>& plan) {
  std::string out;
  for (const auto& one : plan) {
    out.append(out.empty() ? "plan: " : ", then ").append(name_of(one.by));
    if (!one.field.empty()) out += " of " + without_controls(one.field);
    out += " (" + std::to_string(one.matches) + ")";
  }
  return out.empty() ? out : out + '\n';
}

std::string passage_line(const search_passage& one) {
  auto out = "passage " + std::to_string(one.number) + " (" + number(one.score) + ")";
  if (!one.field.empty()) out += " " + without_controls(one.field) + ":";
  return one.text.empty() ? out : out + " " + without_controls(one.text);
}

/// What stands in front of the text of a hit.
std::string notes_of(const search_hit& hit) {
  std::string out = hit.pinned ? "(pinned) " : "";
  if (hit.group_count > 0) out += "(group of " + std::to_string(hit.group_count) + ") ";
  if (!hit.distance) return out;
  char text[32];
  const bool is_far = *hit.distance >= 1'000;
  std::snprintf(text, sizeof text, is_far ? "(%.1f km) " : "(%.0f m) ", *hit.distance / (is_far ? 1'000 : 1));
  return out + text;
}

std::string statistics_text(const facet_range& numbers) {
  if (numbers.count == 0) return "no numbers";
  return "count " + std::to_string(numbers.count) + ", sum " + numbers.sum + ", avg " +
         to_text(json_number{numbers.average}) + ", min " + numbers.min_text() + ", max " +
         numbers.max_text();
}

std::string label_of(const facet_value& one) {
  if (!one.to) return without_controls(operand_text(one));
  if (one.value.empty()) return without_controls("below " + *one.to);
  const bool needs_end = one.tag == facet_value::type::number && !one.to->empty();
  return without_controls(needs_end ? one.value + " to " + *one.to : "from " + one.value);
}

/// Plain counts share a line. Buckets and statistics get one for each entry.
std::string entries_of(const std::vector<facet_value>& entries) {
  std::string out;
  std::size_t labels = 0;
  std::size_t counts = 0;
  for (const auto& one : entries) {
    labels = std::max(labels, std::min(label_of(one).size(), key_column_max));
    counts = std::max(counts, std::to_string(one.count).size());
  }
  for (const auto& one : entries) {
    const auto label = label_of(one);
    const auto count = std::to_string(one.count);
    if (!one.to && one.stats.empty()) {
      out.append(out.empty() ? " " : ", ").append(label).append(" ").append(count);
      continue;
    }
    out.append("\n  ").append(label).append(labels - std::min(labels, label.size()) + 2, ' ');
    out.append(counts - count.size(), ' ').append(count);
    for (const auto& numbers : one.stats)
      out += "  " + without_controls(numbers.field) + ": " + statistics_text(numbers);
  }
  return out;
}

std::string facets_of(const search_result& found) {
  std::string out;
  for (auto& facet : found.facets) {
    out += without_controls(facet.field) + ":" + entries_of(facet.values) + "\n";
    if (facet.cut_from != 0)
      out += "these are " + std::to_string(facet.values.size()) + " of the " +
             std::to_string(facet.cut_from) + " entries of " + without_controls(facet.field) + "\n";
  }
  for (auto& range : found.facet_stats) {
    out += "range of " + without_controls(range.field) + ": " + range.min_text() + " to " + range.max_text();
    if (!range.sum.empty()) out += ", sum " + range.sum + ", avg " + to_text(json_number{range.average});
    out += "\n";
  }
  return out;
}

} // namespace

std::string search_table(const search_result& found, bool bold, net::vector_format format) {
  std::vector<search_hit> rows;
  for (const auto& hit : found.hits) {
    rows.push_back(hit);
    for (const auto& other : hit.group_hits)
      rows.emplace_back(other).key.insert(0, "  ");
  }
  std::size_t keys = 0;
  std::size_t scores = 0;
  for (auto& hit : rows) {
    keys = std::max(keys, std::min(hit.key.size(), key_column_max));
    scores = std::max(scores, number(hit.score).size());
  }
  std::string out;
  for (auto& hit : rows) {
    const auto score = number(hit.score);
    out.append(scores - score.size(), ' ').append(score).append("  ").append(without_controls(hit.key));
    out.append(keys - std::min(hit.key.size(), keys) + 2, ' ').append(notes_of(hit));
    const std::string below(scores + keys + 4, ' ');
    if (hit.highlights.empty()) out.append(excerpt_of(hit)) += '\n';
    for (auto& snippet : hit.highlights)
      out.append(&snippet == &hit.highlights.front() ? "" : below).append(marked(snippet, bold)) += '\n';
    for (auto& one : hit.passages)
      out.append(below).append(passage_line(one)) += '\n';
    const auto vectors = [&](net::json_writer& json) { net::add_vectors(json, hit.vectors.view(), format); };
    if (!hit.vectors.empty()) out.append(below).append(net::json_object(vectors)) += '\n';
    if (hit.explanation) out.append(below).append(explanation_of(*hit.explanation)) += '\n';
  }
  for (auto& one : found.corrections) {
    out.append("no value has \"").append(without_controls(one.word)).append("\", searched instead:");
    for (auto& word : one.meant)
      out.append(&word == &one.meant.front() ? " " : ", ").append(without_controls(word));
    out += '\n';
  }
  out += facets_of(found) + plan_line(found.plan);
  char took[64];
  std::snprintf(took, sizeof took, "%.1f", static_cast<double>(found.took_us) / 1000);
  out += std::to_string(found.hits.size()) + (found.counts_cut ? " of at least " : " of ") +
         std::to_string(found.total) + ", indexed to revision " +
         std::to_string(found.indexed_revision.value) + ", vectors to " +
         std::to_string(found.vector_revision.value) + ", " + took + " ms\n";
  if (!found.cursor.empty()) out += "cursor " + without_controls(found.cursor) + "\n";
  return out;
}

} // namespace troupe::client
