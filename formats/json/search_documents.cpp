// The results of searches as JSON.

#include "base/json_number.hpp"
#include "command/facet_text.hpp"
#include "command/several_searches.hpp"
#include "formats/json/documents.hpp"

#include <algorithm>
#include <array>

namespace troupe::net {

namespace {

void add_snippet(json_writer& out, const search_snippet& snippet, bool html) {
  out.add("field", snippet.field).add("text", snippet.text);
  out.member("marks").array([&] {
    for (const auto& mark : snippet.marks)
      out.add(std::array{mark.first, mark.second});
  });
  if (html) out.add("html", html_of(snippet));
}

void add_explanation(json_writer& out, const search_explanation& why) {
  out.objects("text", why.text, [&](const score_addend& part) {
    out.add("term", part.term).add("field", part.field).add("idf", part.idf).add("frequency", part.frequency);
    out.add("length", part.length).add("average_length", part.average_length);
    out.add("weight", part.weight).add("score", part.score);
  });
  out.add("text_score", why.text_score).add("text_rank", or_null(why.text_rank));
  out.add("vector_score", why.vector_score).add("vector_rank", or_null(why.vector_rank));
  out.add("passage", why.passage);
  if (!why.boosts.empty())
    out.objects("boosts", why.boosts,
                [&](auto& one) { out.add("boost", one.boost).add("factor", one.factor); });
}

void add_hit(json_writer& out, const search_view& view, const search_hit& hit) {
  out.add("key", json_bytes{hit.key}).add("score", hit.score);
  if (view.values && !(view.continued && hit.value.empty()))
    out.add("value", json_stored{hit.value.view(), hit.type});
  out.add("media_type", media_type_name(hit.type)).add("mod_revision", hit.mod_revision.value);
  if (hit.distance) out.add("distance", *hit.distance);
  if (hit.pinned) out.add("pinned", true);
  if (view.highlights)
    out.objects("highlights", hit.highlights, [&](auto& one) { add_snippet(out, one, view.html); });
  if (view.passages || !hit.passages.empty())
    out.objects("passages", hit.passages, [&](const search_passage& one) {
      out.add("number", one.number).add("field", or_null(one.field)).add("text", one.text);
      out.add("begin", one.begin).add("end", one.end).add("score", one.score);
    });
  if (view.vectors || !hit.vectors.empty()) add_vectors(out, hit.vectors.view(), view.format);
  if (hit.explanation) out.member("explanation").object([&] { add_explanation(out, *hit.explanation); });
  if (hit.group_count == 0) return;
  out.add("group_count", hit.group_count);
  out.objects("group_hits", hit.group_hits, [&](auto& one) { add_hit(out, view, one); });
}

void add_statistics(json_writer& out, const std::vector<facet_range>& ranges) {
  for (const auto& range : ranges)
    out.member(range.field).object([&] {
      const bool has_none = range.count == 0 && !range.sum.empty();
      out.add("min", json_raw{has_none ? "null" : range.min_text()});
      out.add("max", json_raw{has_none ? "null" : range.max_text()});
      if (range.sum.empty()) return;
      out.add("count", range.count).add("sum", json_raw{range.sum});
      out.add("avg", json_raw{has_none ? "null" : to_text(json_number{range.average})});
    });
}

void add_facet_entry(json_writer& out, const std::string& field, const facet_value& one) {
  const auto add_value = [&](json_name name, const std::string& text) {
    if (one.to && text.empty())
      out.add(name, nullptr);
    else if (one.tag == facet_value::type::string)
      out.add(name, text);
    else
      out.add(name, json_raw{text});
  };
  add_value("value", one.value);
  if (one.to) add_value("to", *one.to);
  out.add("count", one.count).add("filter", filter_text(field, one));
  if (!one.stats.empty()) out.member("stats").object([&] { add_statistics(out, one.stats); });
}

void add_facets(json_writer& out, const search_result& result) {
  if (result.facets.empty()) return;
  out.member("facets").object([&] {
    for (const auto& facet : result.facets)
      out.objects(facet.field, facet.values, [&](auto& one) { add_facet_entry(out, facet.field, one); });
  });
  if (!result.facet_stats.empty())
    out.member("facet_stats").object([&] { add_statistics(out, result.facet_stats); });
  if (std::ranges::none_of(result.facets, &facet_result::cut_from)) return;
  out.member("facets_cut").object([&] {
    for (const auto& facet : result.facets)
      if (facet.cut_from != 0) out.add(facet.field, facet.cut_from);
  });
}

void add_search_result(json_writer& out, const search_view& view, const search_result& result) {
  out.objects("hits", result.hits, [&](auto& hit) { add_hit(out, view, hit); });
  add_revisions(out.add("total", result.total), result);
  if (result.counts_cut) out.add("counts_cut", true);
  if (result.text_fallback) out.add("text_fallback", true);
  out.add("took_ms", static_cast<double>(result.took_us) / 1000);
  add_facets(out, result);
  if (!result.corrections.empty())
    out.objects("corrections", result.corrections,
                [&](auto& one) { out.add("word", one.word).add("meant", one.meant); });
  if (!result.plan.empty())
    out.objects("plan", result.plan, [&](const plan_step& one) {
      out.add("by", name_of(one.by));
      if (!one.field.empty()) out.add("field", one.field);
      out.add("matches", one.matches);
    });
  if (!result.warnings.empty()) out.add("warnings", result.warnings);
  if (view.paged || view.continued || !result.cursor.empty()) out.add("cursor", or_null(result.cursor));
}

} // namespace

std::string search_document(const search_view& view, const search_result& result) {
  return json_object([&](json_writer& out) { add_search_result(out, view, result); });
}

std::string searches_document(const std::vector<search_view>& views, const search_result& joined) {
  return json_object([&](json_writer& out) {
    out.member("results").array([&] {
      for (std::size_t i = 0; i < views.size() && i <= joined.further.size(); ++i)
        out.object([&] { add_search_result(out, views[i], search_at(joined, i)); });
    });
  });
}

void add_revisions(json_writer& out, const search_result& result) {
  out.add("indexed_revision", result.indexed_revision.value)
      .add("vector_revision", result.vector_revision.value);
}

std::string retry_embeddings_document(const command_result& result) {
  return json_object(
      [&](json_writer& out) { out.add("applied", true).add("revision", result.revision.value); });
}

} // namespace troupe::net
