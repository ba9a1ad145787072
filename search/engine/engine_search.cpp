#include "command/check_search.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/engine_impl.hpp"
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

engine::impl::plan::plan(const impl& engine, const search_request& asked, const key_ranges* readable)
    : request(asked), restricted(readable && !readable->all()) {
  for (auto& f : asked.fields)
    fields.push_back(read_weighted_field(f));
  const auto& synonyms_key = engine.settings.scope.synonyms_key;
  if (engine.synonym_rules && (!restricted || synonyms_key.empty() || readable->contains(synonyms_key)))
    synonym_rules = &*engine.synonym_rules;
  if (!restricted) return;
  if (engine.text)
    view = &engine.views.of(*readable, engine.docs, engine.text->inverted());
  else
    within = engine.docs.with_keys(*readable);
}

text_request engine::impl::plan::matching(const query_node& wanted) const {
  text_request ask;
  ask.query = &wanted;
  ask.within = within ? &*within : nullptr;
  ask.view = view;
  return ask;
}

/// Marks the words of the query in the document, in the fields that the request names.
std::vector<search_snippet> engine::impl::marked_words(const document& d, const search_request& request,
                                                       const query_node& query,
                                                       std::size_t& bytes_left) const {
  if (bytes_left == 0) return {};
  auto content = extract(d, settings.searched);
  if (!request.fields.empty())
    std::erase_if(content.texts, [&](const search::text_part& part) {
      return std::ranges::none_of(request.fields,
                                  [&](auto& f) { return read_weighted_field(f).name == part.field; });
    });
  snippet_settings snippets;
  snippets.text_bytes_max = std::min(snippets.text_bytes_max, bytes_left);
  bytes_left -= std::min(bytes_left, std::max<std::size_t>(d.value.size(), 1));
  return highlight(content, query, text->words(), snippets);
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
  if (wants_vectors(request) && request.vector.empty())
    return bad_search("vector", "this mode needs a vector to be near to");
  return std::nullopt;
}

std::variant<query_node, query_problem> engine::impl::read_query(const plan& p) const {
  auto read = parse_query(p.request.query, text->words());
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
    auto found = docs.with_keys(key_ranges{{request.prefix}});
    if (const auto* allowed = p.allowed()) found.intersect(*allowed);
    p.within = std::move(found);
  }
  if (!request.filter.empty()) {
    auto filter = parse_filter(request.filter, text->words(), &p.filter_words);
    if (auto wrong = std::get_if<query_problem>(&filter)) return bad_syntax("filter", *wrong);
    p.filter = std::get<query_node>(std::move(filter));
    drop_conditions_without_field(*p.filter, {text->inverted(), p.view});
    p.within = text->matches(p.matching(*p.filter));
  }
  if (text && !request.sort.empty())
    if (auto wrong = choose_order(p)) return wrong;
  if (!text || !is_plain || finds_all || request.query.empty()) return std::nullopt;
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
  return ask;
}

std::vector<engine::impl::ranked> engine::impl::text_hits(const plan& p, std::size_t depth,
                                                          std::uint64_t& total) const {
  auto found = text->search(text_part(p, depth));
  total = found.total;
  std::vector<ranked> hits;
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

/// The nearest documents, best first. With a least similarity it also sets `near`.
result<std::vector<engine::impl::ranked>> engine::impl::vector_hits(plan& p, std::size_t depth) const {
  // What a walk through the graph misses depends on all vectors in it.
  auto found = p.restricted ? vectors->search_exactly(p.request.vector, depth, p.allowed())
                            : vectors->search(p.request.vector, depth, p.allowed());
  if (!found) return found.error();
  if (const auto least = p.request.min_similarity) {
    std::erase_if(*found, [&](const vector_hit& hit) { return hit.score < *least; });
    p.near.emplace();
    for (auto& each : *found)
      p.near->insert(each.doc);
  }
  std::vector<ranked> hits;
  for (auto& each : *found) {
    ranked r;
    r.doc = each.doc;
    r.score = r.vector_score = each.score;
    r.vector_rank = static_cast<std::uint32_t>(hits.size() + 1);
    r.passage = each.passage;
    hits.push_back(r);
  }
  return hits;
}

/// Adds the documents that were found by meaning, each with the score of its words, if it has any.
void engine::impl::join(const plan& p, std::vector<ranked>& texts, const std::vector<ranked>& others) const {
  const auto by_doc = [](const ranked& a, const ranked& b) { return a.doc < b.doc; };
  const auto place = [&](doc_id d) { return std::ranges::lower_bound(texts, d, {}, &ranked::doc); };
  std::sort(texts.begin(), texts.end(), by_doc);
  doc_set further;
  for (auto& each : others)
    if (const auto at = place(each.doc); at == texts.end() || at->doc != each.doc) further.insert(each.doc);
  auto ask = text_part(p, further.size());
  ask.within = &further;
  for (auto& hit : text->search(ask).hits) {
    ranked r;
    r.doc = hit.doc;
    r.has_words = true;
    r.text_score = hit.score;
    further.erase(hit.doc);
    texts.push_back(r);
  }
  further.each([&](doc_id d) { texts.emplace_back().doc = d; });
  std::sort(texts.begin(), texts.end(), by_doc);
  for (auto& each : others) {
    auto& r = *place(each.doc);
    r.vector_score = each.vector_score;
    r.vector_rank = each.vector_rank;
    r.passage = each.passage;
  }
}

/// Combines both rankings by their scores, each scaled to what it has at most (Bruch, Gai and Ingber, "An
/// Analysis of Fusion Functions for Hybrid Retrieval", TOIS 2023). Best first, equal scores by key. A value
/// of which a text is the query itself comes first, whatever it means to the model.
std::vector<engine::impl::ranked> engine::impl::fused(const plan& p, std::vector<ranked> texts,
                                                      const std::vector<ranked>& others) const {
  join(p, texts, others);
  doc_set wholes;
  if (p.whole) {
    auto ask = text_part(p, 0);
    ask.query = &*p.whole;
    wholes = text->matches(ask);
  }
  double most = 0; // of the others: texts that are the query score more than any
  for (auto& r : texts)
    if (!wholes.contains(r.doc)) most = std::max(most, r.text_score);
  const auto nearest = others.empty() ? 0 : others.front().vector_score;
  const auto farthest =
      others.empty() ? 0 : others[std::min<std::size_t>(others.size(), fusion_depth) - 1].vector_score;
  const auto by_words = [&](const ranked& r) {
    if (!r.has_words) return 0.0;
    return most > 0 ? std::min(r.text_score / most, 1.0) : 1;
  };
  const auto by_meaning = [&](const ranked& r) {
    if (r.vector_rank == 0) return 0.0;
    return nearest > farthest ? std::max((r.vector_score - farthest) / (nearest - farthest), 0.0) : 1;
  };
  const auto both = p.request.text_weight + p.request.vector_weight;
  for (auto& r : texts)
    r.score = p.request.text_weight * by_words(r) + p.request.vector_weight * by_meaning(r) +
              (wholes.contains(r.doc) ? both : 0);
  std::sort(texts.begin(), texts.end(), [&](const ranked& a, const ranked& b) {
    return a.score != b.score ? a.score > b.score : docs.at(a.doc).key < docs.at(b.doc).key;
  });
  return texts;
}

/// All documents that match the request: `total` counts them, and facets are computed over them.
doc_set engine::impl::found_by(const plan& p) const {
  doc_set found;
  if (wants_text(p.request)) found = text->matches(text_part(p, 0));
  if (!wants_vectors(p.request)) return found;
  auto near = p.near ? *p.near : vectors->contained();
  if (const auto* allowed = p.allowed()) near.intersect(*allowed);
  found.unite(near);
  return found;
}

std::vector<facet_result> engine::impl::facets(const plan& p) const {
  std::vector<facet_result> answers;
  if (p.request.facets.empty()) return answers;
  auto over = found_by(p);
  for (auto& facet : p.request.facets)
    answers.push_back({facet.field, text->facets(facet.field, over, facet.limit)});
  return answers;
}

std::vector<search_snippet> engine::impl::highlights(const plan& p, const ranked& r) const {
  auto d = document_of(r.doc);
  if (p.query && p.query->tag != query_node::type::everything) {
    auto marked = marked_words(d, p.request, *p.query, p.highlight_bytes);
    if (!marked.empty()) return marked;
  }
  if (r.vector_rank == 0 || r.passage >= value_embeddings[r.doc].passages.size()) return {};
  auto near =
      passage_snippet(embeddable_text(d, settings.embedded), value_embeddings[r.doc].passages[r.passage]);
  if (!near) return {};
  return {std::move(*near)};
}

search_hit engine::impl::hit_of(const plan& p, const ranked& r) const {
  auto& e = docs.at(r.doc);
  search_hit hit;
  hit.key = e.key;
  hit.mod_revision = e.mod_revision;
  hit.type = e.type;
  hit.score = r.score;
  if (p.request.values) hit.value = e.value;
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
  for (std::size_t i = 0; i < hits.size(); ++i) {
    auto& why = hits[i].explanation.emplace();
    why.text = std::move(by_words[i]);
    why.text_score = ranks[i].text_score;
    why.text_rank = ranks[i].text_rank;
    why.vector_score = ranks[i].vector_score;
    why.vector_rank = ranks[i].vector_rank;
    why.passage = ranks[i].passage;
  }
}

search_result engine::search(const search_request& request, const key_ranges* readable) const {
  auto& i = *impl_;
  if (auto wrong = i.problem_with(request)) return std::move(*wrong);
  impl::plan p{i, request, readable};
  if (auto wrong = i.parse(p)) return std::move(*wrong);
  search_result out;
  auto depth = p.depth();
  if (request.mode == search_mode::hybrid || request.min_similarity)
    depth = std::max<std::size_t>(depth, fusion_depth);
  std::vector<impl::ranked> hits;
  if (!p.order.empty())
    hits = i.sorted_hits(p, depth, out.total);
  else if (wants_text(request))
    hits = i.text_hits(p, depth, out.total);
  if (wants_vectors(request)) {
    auto near = i.vector_hits(p, depth);
    if (!near) return bad_search("vector", near.error().detail);
    hits = wants_text(request) ? i.fused(p, std::move(hits), *near) : std::move(*near);
    out.total = i.found_by(p).size();
  }
  const auto first = std::min<std::size_t>(request.offset, hits.size());
  const auto page =
      std::span<const impl::ranked>(hits).subspan(first, std::min(p.depth(), hits.size()) - first);
  for (auto& r : page)
    out.hits.push_back(i.hit_of(p, r));
  if (request.explain) i.explain(p, page, out.hits);
  out.facets = i.facets(p);
  if (wants_text(request)) out.corrections = std::move(p.corrections);
  if (i.text) out.warnings = i.warnings(p);
  return out;
}

void engine::add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                            const key_ranges* readable) const {
  if (!impl_->text || request.query.empty()) return;
  auto& last = impl_->last_marked;
  if (!last || *last != request || (readable ? last->readable != *readable : last->readable.has_value())) {
    impl::plan p{*impl_, request, readable};
    if (request.syntax == search_syntax::plain)
      impl_->mark_typed_words(p);
    else if (auto query = impl_->read_query(p); query.index() == 0)
      p.query = std::move(std::get<query_node>(query));
    last = {request.query,       request.syntax, request.typos,
            request.as_you_type, std::nullopt,   std::move(p.query)};
    if (readable) last->readable = *readable;
  }
  if (last->query)
    hit.highlights = impl_->marked_words({hit.key, hit.value.view(), hit.type, hit.mod_revision}, request,
                                         *last->query, bytes_left);
}

} // namespace troupe::search
