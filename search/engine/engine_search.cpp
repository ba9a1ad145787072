#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "search/documents/selection.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/engine/facet_query.hpp"
#include "search/engine/passage_snippet.hpp"
#include "search/text/highlighter.hpp"
#include "search/text/known_fields.hpp"
#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

bool wants_text(const search_request& request) {
  return request.mode != search_mode::semantic;
}

bool wants_vectors(const search_request& request) {
  return request.mode != search_mode::text;
}

std::size_t nodes_in(const query_node& query) {
  std::size_t count = 1;
  for (const auto& child : query.children)
    count += nodes_in(child);
  return count;
}

search_result bad_syntax(std::string part, const query_problem& what) {
  return bad_search(std::move(part), what.detail, what.begin, what.end);
}

/// `value is null` is three words if no value has such a field. The parser has marked them with its name.
void drop_conditions_without_field(query_node& filter, const known_fields& known) {
  if (filter.tag == query_node::type::any_of) {
    const auto& words = filter.children.back();
    if (words.tag == query_node::type::all_of && !words.text.empty() && !known.contains_path(words.text))
      filter.children.erase(filter.children.begin());
  }
  for (auto& child : filter.children)
    drop_conditions_without_field(child, known);
}

} // namespace

engine::impl::plan::plan(const impl& engine, const search_request& asked, const key_ranges* readable,
                         workspace& used)
    : request(asked), space(used), pacing(used.pacing()), restricted(readable && !readable->all()) {
  for (auto& f : asked.fields)
    fields.push_back(read_weighted_field(f));
  const auto& synonyms_key = engine.settings.scope.synonyms_key;
  if (engine.synonym_rules && (!restricted || synonyms_key.empty() || readable->contains(synonyms_key)))
    synonym_rules = &*engine.synonym_rules;
  if (!engine.text) {
    if (restricted) within = engine.docs.with_keys(*readable, pacing);
    return;
  }
  caches = &space.caches_of(engine.cache_owner, engine.settings.text->words);
  const auto& index = engine.text->inverted();
  view = restricted ? &caches->views.of(*readable, engine.docs, index, pacing, caches->unions)
                    : &all.emplace(index, pacing, &caches->unions);
}

text_request engine::impl::plan::matching(const query_node& wanted) const {
  text_request ask;
  ask.query = &wanted;
  ask.among = among ? &*among : nullptr;
  ask.view = view;
  return ask;
}

/// By default it does not depend on the filter, or a facet's filter would find more than it has counted.
text_request engine::impl::plan::counted_for_fill(const query_node& wanted) const {
  auto ask = matching(wanted);
  ask.fields = &fields;
  if (is_filtered && (!request.fill || request.fill_before_filter))
    ask.among = unfiltered ? &*unfiltered : nullptr;
  return ask;
}

/// Marks the words of the query in the document, in the fields that the request names.
std::vector<search_snippet> engine::impl::marked_words(const plan& p, const document& d,
                                                       const query_node& query,
                                                       std::size_t& bytes_left) const {
  if (bytes_left == 0) return {};
  const auto& request = p.request;
  p.pacing.spend(2'000 + (30 + 10 * nodes_in(query)) * std::min(d.value.size(), bytes_left));
  auto content = extract(d, settings.searched, settings.html);
  if (!request.fields.empty())
    std::erase_if(content.texts, [&](const search::text_part& part) {
      return std::ranges::none_of(request.fields,
                                  [&](auto& f) { return read_weighted_field(f).name == part.field; });
    });
  snippet_settings snippets;
  snippets.text_bytes_max = std::min(snippets.text_bytes_max, bytes_left);
  bytes_left -= std::min(bytes_left, std::max<std::size_t>(d.value.size(), 1));
  return highlight(content, query, *p.caches->words, snippets);
}

/// Checks that the engine has what the request needs, without parsing the query.
std::optional<search_result> engine::impl::problem_with(const search_request& request) const {
  if (wants_text(request) && !text) return bad_search("mode", "this node keeps no text index");
  if (wants_vectors(request) && !vectors)
    return bad_search("mode", "the cluster keeps no vectors, or this node does not index them");
  if (!text && !request.filter.empty())
    return bad_search("filter", "a filter needs the text index, which this node does not keep");
  if (!text && !request.facets.empty())
    return bad_search("facets", "facets need the text index, which this node does not keep");
  if (!text && !request.distinct.empty())
    return bad_search("distinct", "it needs the text index, which this node does not keep");
  if (!text && (request.near || request.box || !request.boosts.empty()))
    return bad_search(request.near  ? "near"
                      : request.box ? "box"
                                    : "boost",
                      "it needs the text index, which this node does not keep");
  if (wants_vectors(request) && request.vector.empty())
    return bad_search("vector", "this mode needs a query vector");
  return std::nullopt;
}

std::variant<query_node, query_problem> engine::impl::read_query(const plan& p) const {
  auto read = parse_query(p.request.query, *p.caches->words);
  if (auto* tree = std::get_if<query_node>(&read); tree && p.synonym_rules) p.synonym_rules->add_to(*tree);
  return read;
}

/// Parses query and filter, and finds the documents that filter and prefix allow.
std::optional<search_result> engine::impl::parse(plan& p) const {
  auto& request = p.request;
  const bool is_plain = request.syntax == search_syntax::plain;
  const bool finds_all = wants_text(request) && asks_for_all(request);
  if (finds_all) {
    p.query.emplace();
  } else if (text && !is_plain && (wants_text(request) || !request.query.empty())) {
    // In semantic mode the query is free text. If it is a valid query too, its words are marked in the hits.
    auto query = read_query(p);
    if (auto node = std::get_if<query_node>(&query))
      p.query = std::move(*node);
    else if (wants_text(request))
      return bad_syntax("q", std::get<query_problem>(query));
  }
  if (!request.prefix.empty()) {
    auto found = docs.with_keys(key_ranges{{request.prefix}}, p.pacing);
    if (const auto* allowed = p.allowed()) found.intersect(*allowed);
    if (text) p.among = slots_of(found, slots(), p.pacing);
    p.within = std::move(found);
  }
  if (!request.filter.empty()) {
    auto filter = parse_filter(request.filter, *p.caches->words, &p.filter_words);
    if (auto wrong = std::get_if<query_problem>(&filter)) return bad_syntax("filter", *wrong);
    p.filter = std::get<query_node>(std::move(filter));
    drop_conditions_without_field(*p.filter, {text->inverted(), p.view});
    p.unfiltered = std::exchange(p.among, text->slots_matching(p.matching(*p.filter)));
    p.is_filtered = true;
  }
  if (!text) return std::nullopt;
  apply_places(p);
  apply_rules(p);
  if (auto wrong = choose_order(p)) return wrong;
  if (auto wrong = read_boosts(p)) return wrong;
  if (!is_plain || finds_all || request.query.empty()) return std::nullopt;
  if (wants_text(request))
    find_typed_words(p);
  else if (request.highlights)
    mark_typed_words(p);
  return std::nullopt;
}

text_request engine::impl::text_part(const plan& p, std::size_t hits_max) const {
  auto ask = p.matching(*p.query);
  ask.fields = &p.fields;
  ask.hits_max = hits_max;
  ask.key_of = corpus::key_of;
  ask.keys = &docs;
  ask.in_key_order = docs.in_key_order();
  if (p.boosts && !wants_vectors(p.request)) ask.boosts = &*p.boosts;
  return ask;
}

std::vector<engine::impl::ranked> engine::impl::text_hits(const text_request& ask,
                                                          std::uint64_t& total) const {
  auto found = text->search(ask);
  total = found.total;
  std::vector<ranked> hits;
  hits.reserve(found.hits.size());
  for (auto& each : found.hits) {
    ranked r;
    r.doc = each.doc;
    r.score = r.text_score = each.score;
    r.has_words = true;
    r.text_rank = static_cast<std::uint32_t>(hits.size() + 1);
    hits.push_back(r);
  }
  return hits;
}

/// All documents that match the request: `total` counts them, and facets are computed over them.
slot_set engine::impl::found_by(const plan& p) const {
  auto found = wants_text(p.request) ? text->slots_matching(text_part(p, 0)) : slot_set(slots().end());
  if (wants_vectors(p.request)) found.unite(slots_of(found_by_meaning(p), slots(), p.pacing));
  for (const auto d : p.pinned)
    found.insert(slot_of(d));
  return found;
}

void engine::impl::add_facets(const plan& p, const slot_set& found, const slot_groups* groups,
                              search_result& out) const {
  for (auto& facet : p.request.facets) {
    std::function<bool(std::string_view)> is_listed;
    if (!facet.query.empty()) is_listed = facet_query{facet.query, *p.caches->words, p.pacing};
    auto counts = count_facet(text->inverted(), p.pacing, facet.field, found, facet.limit, groups, is_listed);
    out.facets.push_back({facet.field, std::move(counts.values)});
    if (!counts.range) continue;
    const auto exact = [](json_number number) {
      return number.beyond != 0 ? to_text(number) : std::string{};
    };
    const auto [least, most] = *counts.range;
    out.facet_stats.push_back({facet.field, least.nearest, most.nearest, exact(least), exact(most)});
  }
}

std::vector<search_snippet> engine::impl::highlights(const plan& p, const ranked& r) const {
  auto d = document_of(r.doc);
  if (p.query && p.query->tag != query_node::type::everything) {
    auto marked = marked_words(p, d, p.all_words ? *p.all_words : *p.query, p.highlight_bytes);
    if (!marked.empty()) return marked;
  }
  if (r.vector_rank == 0 || r.passage >= value_embeddings[r.doc].passages.size()) return {};
  auto near = passage_snippet(embeddable_text(d, settings.embedded, settings.html),
                              value_embeddings[r.doc].passages[r.passage]);
  if (!near) return {};
  return {std::move(*near)};
}

search_hit engine::impl::hit_of(const plan& p, const ranked& r) const {
  const auto e = docs.at(r.doc);
  search_hit hit;
  hit.key = e.key;
  hit.mod_revision = e.mod_revision;
  hit.type = e.type;
  hit.score = r.score;
  hit.pinned = std::ranges::find(p.pinned, r.doc) != p.pinned.end();
  if (p.places) hit.distance = p.places->distance_of(slot_of(r.doc), *p.request.near);
  if (p.request.values) {
    hit.value = e.value;
    p.pacing.spend(p.request.select.empty() ? 100 : 5 * e.value.size());
    select_members(hit, p.request.select);
  }
  if (p.request.highlights) hit.highlights = highlights(p, r);
  return hit;
}

void engine::impl::explain(const plan& p, std::span<const ranked> ranks,
                           std::vector<search_hit>& hits) const {
  std::vector<doc_id> found;
  for (auto& r : ranks)
    found.push_back(r.doc);
  std::vector<std::vector<score_addend>> by_words(found.size());
  if (wants_text(p.request) && p.has_scores()) by_words = text->explain(text_part(p, 1), found);
  for (std::size_t i = 0; i < ranks.size(); ++i) {
    auto& why = hits[hits.size() - ranks.size() + i].explanation.emplace();
    why.text = std::move(by_words[i]);
    why.text_score = ranks[i].text_score;
    why.text_rank = ranks[i].text_rank;
    why.vector_score = ranks[i].vector_score;
    why.vector_rank = ranks[i].vector_rank;
    why.passage = ranks[i].passage;
    if (!p.boosts || (ranks[i].pin != 0 && ranks[i].score == 0)) continue;
    why.boosts = p.boosts->explain(slot_of(ranks[i].doc));
    if (!wants_vectors(p.request)) why.text_score /= p.boosts->factor(slot_of(ranks[i].doc));
  }
}

std::vector<engine::impl::ranked> engine::impl::rank_among(plan& p, std::size_t candidates,
                                                           search_result& out) const {
  const auto& request = p.request;
  const bool is_grouped = !request.distinct.empty();
  std::vector<ranked> hits;
  if (wants_vectors(request)) {
    const bool is_deep = wants_text(request) || p.has_floor() || is_grouped || p.boosts || !p.pinned.empty();
    const auto depth = is_deep ? std::max(p.depth(), candidates) : p.depth();
    auto near = vector_hits(p, depth);
    if (!near) {
      out = bad_search("vector", near.error().detail);
      return {};
    }
    hits =
        wants_text(request) ? fused(p, text_hits(text_part(p, depth), out.total), *near) : std::move(*near);
    if (!wants_text(request) && (p.boosts || !p.keys.empty())) {
      for (auto& r : hits)
        r.score = boosted(p, r.doc, r.score);
      sort_hits(p, hits);
    }
  }
  const auto unpinned = [&](const slot_set& among, std::size_t depth) {
    std::uint64_t total = 0;
    return wants_vectors(request) ? first_scored(p, hits, among, depth)
                                  : first_matches(p, &among, depth, total);
  };
  // Somebody who sorts by a field expects that order.
  const bool pins_lead = !p.pinned.empty() && (p.order.empty() || p.order.front().field == sort_by_score);
  const auto first = [&](const slot_set& among, std::size_t depth) {
    return pins_lead ? pinned_first(p, among, depth, unpinned) : unpinned(among, depth);
  };
  const bool needs_set =
      is_grouped || !request.facets.empty() || request.mode == search_mode::hybrid || !p.pinned.empty();
  if (needs_set) {
    const auto found = found_by(p);
    std::optional<slot_groups> groups;
    if (is_grouped) groups.emplace(text->inverted(), p.pacing, request.distinct, found);
    hits = groups ? first_of_groups(p, found, *groups, first) : first(found, p.depth());
    out.total = groups ? groups->count() : found.count();
    add_facets(p, found, groups ? &*groups : nullptr, out);
  } else if (wants_vectors(request)) {
    hits.resize(std::min(hits.size(), p.depth()));
    out.total = found_by_meaning(p).size();
  } else {
    hits = first_matches(p, nullptr, p.depth(), out.total);
  }
  return hits;
}

std::vector<engine::impl::ranked> engine::impl::rank(plan& p, search_result& out) const {
  auto hits = rank_among(p, fusion_depth, out);
  if (wants_vectors(p.request) && !p.request.distinct.empty() &&
      hits.size() < std::min<std::uint64_t>(p.depth(), out.total)) {
    out = {};
    hits = rank_among(p, limits::search_results_max, out); // the candidates had too few groups
  }
  if (out.code != search_outcome::ok) return {};
  if (wants_text(p.request)) out.corrections = std::move(p.corrections);
  if (text) out.warnings = warnings(p);
  return hits;
}

void engine::impl::present(const plan& p, std::span<const ranked> page, search_result& out) const {
  if (out.hits.empty()) out.hits.reserve(page.size());
  for (auto& r : page)
    out.hits.push_back(hit_of(p, r));
  if (p.request.explain) explain(p, page, out.hits);
}

search_result engine::search(const search_request& request, const key_ranges* readable,
                             workspace* space) const {
  auto& i = *impl_;
  if (auto wrong = i.problem_with(request)) return std::move(*wrong);
  workspace own;
  impl::plan p{i, request, readable, space ? *space : own};
  if (auto wrong = i.parse(p)) return std::move(*wrong);
  search_result out;
  const auto hits = i.rank(p, out);
  if (out.code == search_outcome::ok && i.text)
    std::ranges::move(i.collection_warnings(p, out.total == 0), std::back_inserter(out.warnings));
  if (request.offset < hits.size()) i.present(p, std::span{hits}.subspan(request.offset), out);
  return out;
}

void engine::add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                            const key_ranges* readable, workspace* space,
                            const known_elsewhere* elsewhere) const {
  if (!impl_->text || request.query.empty()) return;
  workspace own;
  impl::plan p{*impl_, request, readable, space ? *space : own};
  p.elsewhere = elsewhere;
  auto& last = p.caches->last_marked;
  if (!last || *last != request || last->is_merged != (elsewhere != nullptr) ||
      (readable ? last->readable != *readable : last->readable.has_value())) {
    if (request.syntax == search_syntax::plain)
      impl_->mark_typed_words(p);
    else if (auto query = impl_->read_query(p); query.index() == 0)
      p.query = std::move(std::get<query_node>(query));
    last = {request.query, request.syntax,     request.typos,       request.as_you_type,
            std::nullopt,  std::move(p.query), elsewhere != nullptr};
    if (readable) last->readable = *readable;
  }
  if (last->query)
    hit.highlights = impl_->marked_words(p, {hit.key, hit.value.view(), hit.type, hit.mod_revision},
                                         *last->query, bytes_left);
}

} // namespace troupe::search
