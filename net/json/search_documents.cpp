// The results of searches as JSON.

#include "base/json_number.hpp"
#include "command/facet_text.hpp"
#include "command/several_searches.hpp"
#include "net/json/documents.hpp"
#include "net/json/text.hpp"

#include <utility>

namespace troupe::net {

namespace {

/// Appends a JSON array; append(item) writes each element.
template <class List, class Append>
void append_list(std::string& out, const List& list, Append append) {
  out += '[';
  bool first = true;
  for (auto& item : list) {
    if (!std::exchange(first, false)) out += ',';
    append(item);
  }
  out += ']';
}

void append_snippet(std::string& out, const search_snippet& snippet, bool html) {
  out += "{\"field\":";
  append_json_text(out, snippet.field);
  out += ",\"text\":";
  append_json_text(out, snippet.text);
  out += ",\"marks\":";
  append_list(out, snippet.marks, [&](auto& mark) {
    append_field(out, "[", std::uint64_t{mark.first});
    append_field(out, ",", std::uint64_t{mark.second});
    out += ']';
  });
  if (html) {
    out += ",\"html\":";
    append_json_text(out, html_of(snippet));
  }
  out += '}';
}

void append_addend(std::string& out, const score_addend& part) {
  out += "{\"term\":";
  append_json_text(out, part.term);
  out += ",\"field\":";
  append_json_text(out, part.field);
  append_field(out, ",\"idf\":", part.idf);
  append_field(out, ",\"frequency\":", part.frequency);
  append_field(out, ",\"length\":", part.length);
  append_field(out, ",\"average_length\":", part.average_length);
  append_field(out, ",\"weight\":", part.weight);
  append_field(out, ",\"score\":", part.score);
  out += '}';
}

void append_rank(std::string& out, std::string_view name, std::uint32_t rank) {
  out += name;
  if (rank == 0)
    out += "null";
  else
    append_number(out, std::uint64_t{rank});
}

void append_explanation(std::string& out, const search_explanation& why) {
  out += ",\"explanation\":{\"text\":";
  append_list(out, why.text, [&](auto& part) { append_addend(out, part); });
  append_field(out, ",\"text_score\":", why.text_score);
  append_rank(out, ",\"text_rank\":", why.text_rank);
  append_field(out, ",\"vector_score\":", why.vector_score);
  append_rank(out, ",\"vector_rank\":", why.vector_rank);
  append_field(out, ",\"passage\":", std::uint64_t{why.passage});
  out += '}';
}

void append_hit(std::string& out, const search_view& view, const search_hit& hit) {
  out += "{\"key\":";
  append_json_bytes(out, hit.key);
  append_field(out, ",\"score\":", hit.score);
  if (view.values && !(view.continued && hit.value.empty())) {
    out += ",\"value\":";
    append_json_value(out, hit.value.view(), hit.type);
  }
  out += ",\"media_type\":\"";
  out += media_type_name(hit.type);
  append_field(out, "\",\"mod_revision\":", hit.mod_revision.value);
  if (view.highlights) {
    out += ",\"highlights\":";
    append_list(out, hit.highlights, [&](auto& snippet) { append_snippet(out, snippet, view.html); });
  }
  if (hit.explanation) append_explanation(out, *hit.explanation);
  out += '}';
}

void append_facets(std::string& out, const std::vector<facet_result>& facets) {
  out += ",\"facets\":{";
  for (auto& facet : facets) {
    if (&facet != &facets.front()) out += ',';
    append_json_text(out, facet.field);
    out += ':';
    append_list(out, facet.values, [&](auto& one) {
      out += "{\"value\":";
      if (one.tag == facet_value::type::string)
        append_json_text(out, one.value);
      else
        out += one.value;
      append_field(out, ",\"count\":", one.count);
      out += ",\"filter\":";
      append_json_text(out, filter_text(facet.field, one));
      out += '}';
    });
  }
  out += '}';
}

void append_facet_stats(std::string& out, const std::vector<facet_range>& ranges) {
  out += ",\"facet_stats\":{";
  for (auto& range : ranges) {
    if (&range != &ranges.front()) out += ',';
    append_json_text(out, range.field);
    out.append(":{\"min\":").append(to_text(json_number{range.min}));
    out.append(",\"max\":").append(to_text(json_number{range.max})) += '}';
  }
  out += '}';
}

void append_corrections(std::string& out, const std::vector<search_correction>& corrections) {
  out += ",\"corrections\":";
  append_list(out, corrections, [&](auto& one) {
    out += "{\"word\":";
    append_json_text(out, one.word);
    out += ",\"meant\":";
    append_list(out, one.meant, [&](auto& word) { append_json_text(out, word); });
    out += '}';
  });
}

} // namespace

std::string search_document(const search_view& view, const search_result& result) {
  std::string document = "{\"hits\":";
  append_list(document, result.hits, [&](auto& hit) { append_hit(document, view, hit); });
  append_field(document, ",\"total\":", result.total);
  document += revisions_of(result);
  append_field(document, ",\"took_ms\":", static_cast<double>(result.took_us) / 1000);
  if (!result.facets.empty()) append_facets(document, result.facets);
  if (!result.facet_stats.empty()) append_facet_stats(document, result.facet_stats);
  if (!result.corrections.empty()) append_corrections(document, result.corrections);
  if (!result.warnings.empty()) {
    document += ",\"warnings\":";
    append_list(document, result.warnings, [&](auto& warning) { append_json_text(document, warning); });
  }
  if (view.paged || view.continued || !result.cursor.empty()) {
    document += ",\"cursor\":";
    if (result.cursor.empty())
      document += "null";
    else
      append_json_text(document, result.cursor);
  }
  document += '}';
  return document;
}

std::string searches_document(const std::vector<search_view>& views, const search_result& joined) {
  std::string document = "{\"results\":[";
  for (std::size_t i = 0; i < views.size() && i <= joined.further.size(); ++i)
    document.append(i == 0 ? "" : ",").append(search_document(views[i], search_at(joined, i)));
  return document + "]}";
}

std::string revisions_of(const search_result& result) {
  std::string members;
  append_field(members, ",\"indexed_revision\":", result.indexed_revision.value);
  append_field(members, ",\"vector_revision\":", result.vector_revision.value);
  return members;
}

std::string retry_embeddings_document(const command_result& result) {
  std::string document;
  append_field(document, "{\"applied\":true,\"revision\":", result.revision.value);
  return document + "}";
}

} // namespace troupe::net
