// Makes the plan of a search. Each of its parts is made by one function, from the parts that it depends on.

#include "command/check_search.hpp"
#include "command/sort_text.hpp"
#include "search/engine/stages.hpp"
#include "search/text/matching/filter_plan.hpp"
#include "search/words/query_parser.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Of a corrected word among partial matches: it may have been right, and just not in any document.
constexpr double guessed_word_weight = 0.5;

search_result bad_syntax(std::string part, const query_problem& what) {
  return bad_search(std::move(part), what.detail, what.begin, what.end);
}

/// Checks that the engine has what the request needs.
std::optional<search_result> missing_input(const search_context& c) {
  const auto& request = c.request;
  if (c.wants_text() && !c.index.settings.searches_text())
    return bad_search("mode", "this node keeps no text index");
  if (c.wants_vectors() && !c.vectors)
    return bad_search("mode", "the cluster keeps no vectors, or this node does not index them");
  if (!c.index.settings.searches_text()) {
    const auto refuse = [](const char* part, const std::string& subject = "it needs") {
      return bad_search(part, subject + " the text index, which this node does not keep");
    };
    if (!request.filter.empty()) return refuse("filter", "a filter needs");
    if (!request.token_filter.empty()) return refuse("filter", "the filter of a token needs");
    if (!request.facets.empty()) return refuse("facets", "facets need");
    if (!request.distinct.empty()) return refuse("distinct");
    if (request.near || request.box) return refuse(request.near ? "near" : "box");
    if (!request.boosts.empty()) return refuse("boost");
  }
  if (c.wants_vectors() && request.vector.empty())
    return bad_search("vector", "this mode needs a query vector");
  return std::nullopt;
}

/// Has no tree for plain words, whose meaning depends on the filter.
or_refusal<planned_query> plan_query(const search_context& c) {
  planned_query out;
  if (c.wants_text() && asks_for_all(c.request)) {
    out.tree.emplace();
  } else if (c.request.syntax != search_syntax::plain && (c.wants_text() || !c.request.query.empty())) {
    // In semantic mode the query is free text. If it is a valid query too, its words are marked in the hits.
    auto read = c.read_query();
    if (auto* tree = std::get_if<query_node>(&read))
      out.tree = std::move(*tree);
    else if (c.wants_text())
      return bad_syntax("q", std::get<query_problem>(read));
  }
  return out;
}

/// All words first, and any of them where that does not fill the page.
planned_query plan_plain_query(const search_context& c, const planned_filter& filter) {
  using type = query_node::type;
  planned_query out;
  const auto typed = c.read_typed();
  auto words = typed.words();
  if (words.empty()) {
    out.tree.emplace().tag = type::nothing;
    return out;
  }
  for (const auto& one : typed.mistyped())
    out.corrections.push_back(one.correction);
  auto wholes = typed.whole_texts(true);
  // A text that is only a guess or a completion must not come before what the model finds.
  if (c.wants_vectors()) {
    out.whole = typed.whole_texts(false);
    std::erase_if(out.whole->children, [](const query_node& text) { return text.tag == type::prefix; });
    // If the last word is a whole one, the model knows better than a longer name what was meant.
    std::erase_if(wholes.children, [&](const query_node& text) {
      return text.tag == type::prefix && c.index.text->contains(c.words().stem(text.text), c.view());
    });
  }
  const auto* counted = filter.counted_for_fill(c.request);
  const auto finds = [&](const query_node& wanted, std::size_t count) {
    return count == 0 || c.index.text->matches_at_least(c.matching_in_fields(wanted, counted), count);
  };
  const auto as_typed = group_of(type::all_of, words);
  std::vector<query_node> optional_words;
  if (c.request.optional_stop_words.value_or(true)) {
    // A stop word at the end introduces nothing, so it is a name, as in "vitamin a".
    const auto is_optional = [last = words.back().begin](const query_node& word) {
      return word.unmarked && word.begin != last;
    };
    std::ranges::copy_if(words, std::back_inserter(optional_words), is_optional);
    std::erase_if(words, is_optional);
  }
  auto all = group_of(type::all_of, words);
  const bool has_parts = words.size() > 1 && typed.has_content_words();
  const bool is_filled = has_parts && finds(all, fill_of(c.request));
  // In a hybrid search the words of a partial match count for its score, even where they make no hit.
  out.needs_all_words = is_filled && c.wants_vectors() && fills_by_default(c.request);
  if (!has_parts || (is_filled && !out.needs_all_words)) {
    out.tree = pair_of(type::preferred, std::move(all), std::move(wholes));
    std::ranges::copy(optional_words, std::back_inserter(out.tree->children));
    return out;
  }
  out.all_words = std::move(all);
  auto some = typed.telling_words();
  if (std::ranges::none_of(some, [&](const query_node& n) { return !n.guessed && finds(n, 1); }))
    some = typed.content_words();
  const bool lacks_words = some.size() < words.size();
  for (auto& word : some)
    if (word.guessed) word.weight *= guessed_word_weight;
  auto any = group_of(type::any_of, std::move(some));
  any.more_first = true;
  // In a hybrid search the values that have all words need not come first.
  any.all_first = c.request.mode == search_mode::text;
  out.tree = pair_of(type::preferred, std::move(any), std::move(wholes));
  if (c.request.mode != search_mode::text) return out;
  // The words that make no partial match still decide what comes first.
  if (lacks_words) out.tree->children.emplace_back(*out.all_words).all_first = true;
  if (!optional_words.empty()) out.tree->children.push_back(as_typed);
  return out;
}

/// The tree stays only for warnings, which may scan a column for each value. Returns the room that is left.
std::size_t shorten_lists(query_node& filter, std::size_t room) {
  auto& all = filter.children;
  if (!all.empty() && all.back().continues_list) {
    all.resize(std::clamp<std::size_t>(room, 2, all.size()));
    all.shrink_to_fit();
    return room - std::min(room, all.size());
  }
  for (auto& child : all)
    room = shorten_lists(child, room);
  return room;
}

/// Moves the words that a query looks for to their places in `wanted`. The tree keeps its exclusions and
/// comparisons.
void take_words(query_node& tree, std::string_view query, std::string& wanted, bool is_excluded = false) {
  using enum query_node::type;
  is_excluded = is_excluded != tree.negated;
  for (auto& child : tree.children)
    take_words(child, query, wanted, is_excluded);
  const auto tag = tree.tag;
  const bool is_text = tag == word || tag == phrase || tag == prefix || tag == fuzzy;
  if (is_excluded || !(is_text || tag == synonyms)) return;
  if (is_text) {
    auto typed = query.substr(tree.begin, tree.end - tree.begin);
    if (const auto colon = typed.find(':', tree.field.size()); !tree.field.empty() && colon != typed.npos)
      typed.remove_prefix(colon + 1);
    wanted.replace(tree.begin, typed.size(), typed);
  }
  tree.tag = everything;
  tree.field.clear();
  tree.children.clear();
}

/// The set from which places and rules remove documents.
slot_set& filtered_slots(const search_context& c, planned_filter& filter) {
  if (!filter.filtered)
    filter.filtered = filter.unfiltered ? *filter.unfiltered : c.index.text->slots_matching(c.matching({}));
  return *filter.filtered;
}

void apply_rules(const search_context& c, const std::optional<query_node>& query, planned_filter& filter) {
  if (c.index.rules.empty() || (query && query->tag == query_node::type::nothing)) return;
  c.pacing.spend(100 * c.index.of->settings.rules.size());
  auto wanted = c.request.query;
  std::optional<query_node> conditions;
  if (query && c.request.syntax != search_syntax::plain) {
    wanted.assign(wanted.size(), ' ');
    take_words(conditions.emplace(*query), c.request.query, wanted);
  }
  const auto effect = c.index.rules.effect_on(wanted, c.words());
  std::optional<slot_set> pinnable;
  if (conditions && !effect.pinned.empty() && c.wants_text())
    pinnable = c.index.text->slots_matching(c.matching_in_fields(*conditions, filter.passing()));
  const auto is_in = [&](const slot_set* set, doc_id d) { return !set || set->contains(c.slot_of(d)); };
  const auto passing = [&](std::string_view key) {
    c.pacing.spend(100);
    const auto d = c.index.docs.find(key);
    return d && is_in(c.view()->visible(), *d) && is_in(filter.passing(), *d) ? d : std::nullopt;
  };
  for (const auto key : effect.hidden)
    if (const auto d = passing(key)) filtered_slots(c, filter).erase(c.slot_of(*d));
  doc_set seen;
  for (const auto key : effect.pinned)
    if (const auto d = passing(key); d && !seen.contains(*d) && is_in(or_null(pinnable), *d)) {
      seen.insert(*d);
      filter.pinned.push_back(*d);
    }
}

/// The plan depends on all values, so it would tell of those that the caller may not read.
bool shows_plan(const search_context& c) {
  return c.request.explain && !c.is_restricted;
}

/// Selects by keys alone. With a text index, the view has already left out what lacks the prefix.
planned_filter plan_keys(const search_context& c) {
  planned_filter out;
  const auto& prefix = c.request.prefix;
  const auto& docs = c.index.docs;
  if (c.request.like) out.liked = docs.find(*c.request.like);
  if (c.request.keys) {
    doc_set named;
    for (const auto& key : *c.request.keys) {
      c.pacing.spend(100);
      if (!key.starts_with(prefix) || (c.readable && !c.readable->contains(key))) continue;
      if (const auto d = docs.find(key); d && (!c.scope || c.view()->visible_documents()->contains(*d)))
        named.insert(*d);
    }
    if (c.index.text) out.unfiltered = slots_of(named, c.slots(), c.pacing);
    out.within = std::move(named);
  } else if (!c.index.text && (c.readable || !prefix.empty())) {
    out.within =
        docs.with_keys(c.readable ? c.readable->with_prefix(prefix) : key_ranges{{prefix}}, c.pacing);
  }
  if (shows_plan(c) && (c.request.keys || !prefix.empty()))
    out.steps.push_back({c.request.keys ? plan_step::way::keys : plan_step::way::prefix,
                         {},
                         out.within ? out.within->size() : c.view()->documents()});
  return out;
}

/// Returns whether only the matches of the query need to be filtered, and the query does not depend on the
/// filter.
bool filters_only_matches(const search_context& c) {
  return c.request.mode == search_mode::text && c.index.rules.empty() && fills_by_default(c.request);
}

/// `out` is what plan_keys() has returned.
or_refusal<planned_filter> plan_filter(const search_context& c, const planned_query& query,
                                       planned_filter out) {
  if (!c.request.filter.empty()) {
    c.pacing.spend(20 * c.request.filter.size());
    auto read = parse_search_filter(c.request.filter, c.words(), c.request.now_ms);
    if (const auto* wrong = std::get_if<query_problem>(&read)) return bad_syntax("filter", *wrong);
    out.tree = std::get<query_node>(std::move(read));
    std::optional<slot_set> with_words;
    if (query.tree && filters_only_matches(c) && has_few_matches(c.inverted(), *query.tree))
      with_words = c.index.text->slots_matching(c.matching_in_fields(*query.tree, out.passing()));
    auto ask = c.matching(*out.tree, with_words ? &*with_words : out.passing());
    if (shows_plan(c)) ask.steps = &out.steps;
    if (ask.steps && with_words) out.steps.push_back({plan_step::way::words, {}, with_words->count()});
    out.filtered = c.index.text->slots_matching(ask);
    shorten_lists(*out.tree, query_nodes_max);
  }
  if (out.liked && (c.wants_text() || !c.index.rules.empty()))
    filtered_slots(c, out).erase(c.slot_of(*out.liked));
  const auto places_in = [&](const std::string& field) {
    const auto& named = c.index.of ? c.index.of->settings.geo : c.index.settings.geo;
    return field_places{c.inverted(), c.pacing, field.empty() && !named.empty() ? named.front() : field};
  };
  if (const auto& box = c.request.box) places_in(box->field).keep_within(*box, filtered_slots(c, out));
  if (const auto& near = c.request.near) {
    out.places.emplace(places_in(near->field));
    if (near->radius) out.places->keep_within(*near, filtered_slots(c, out));
  }
  apply_rules(c, query.tree, out); // last, because only what passes is pinned
  return out;
}

or_refusal<planned_order> plan_order(const search_context& c) {
  planned_order out;
  const auto known = c.known();
  if (const auto& literal = c.request.literal_sort; !c.request.sort.empty())
    out.keys = out.asked =
        literal && known.contains(literal->field) ? std::vector{*literal} : sort_keys_of(c.request);
  for (const auto& key : out.asked) {
    const auto sign = key.field.find_first_of(": ;|=");
    if (sign == std::string::npos || sign == 0 || known.contains(key.field)) continue;
    if (known.contains(key.field.substr(0, sign)) && known.nearest(key.field).empty())
      return bad_search("sort", "a field is followed by :asc, :desc or a comma, as in price:desc,name");
  }
  if (c.index.settings.tie_break) {
    if (out.keys.empty()) out.keys.push_back({std::string{sort_by_score}, true});
    out.keys.push_back(*c.index.settings.tie_break);
  }
  if (const auto& asked = c.request.collation; !asked.empty()) {
    out.alphabet = collation::of_language(asked);
    if (!out.alphabet) return bad_search("collation", quoted_key(asked) + " is no known language");
  } else if (const auto& of = c.index.of; of && !of->settings.collation.empty() && !out.keys.empty()) {
    out.alphabet = collation::of_language(of->settings.collation);
    if (!out.alphabet) out.alphabet = collation::of_language(collation::common);
  }
  return out;
}

/// A condition of the collection that cannot be parsed is left out; setting_warnings() has it.
or_refusal<planned_boosts> plan_boosts(const search_context& c, const planned_filter& filter,
                                       const planned_order& order) {
  planned_boosts out;
  const std::vector<std::string> none;
  for (const auto* texts : {c.index.of ? &c.index.of->settings.boosts : &none, &c.request.boosts})
    for (const auto& written : *texts) {
      const auto boost = read_boost(written).value();
      const bool is_asked = texts == &c.request.boosts;
      if (order.has_scores() && !out.factors) out.factors.emplace(c.inverted(), c.pacing);
      if (auto decay = decay_of(boost, c)) {
        const bool by_distance = decay->field == sort_by_distance;
        if (is_asked && by_distance && !c.request.near)
          return bad_search("boost", "@distance needs the parameter near");
        if (is_asked) out.asked_decays.push_back(*decay);
        if (!out.factors || !decay->problem.empty()) continue;
        if (!by_distance)
          out.factors->add_age(written, decay->field, boost.weight, decay->half, c.request.now_ms);
        else if (c.request.near)
          out.factors->add_distance(written, *filter.places, boost.weight, decay->half, *c.request.near);
        continue;
      }
      auto condition = parse_boost_condition(boost.condition, c.words(), c.request.now_ms);
      if (const auto* wrong = std::get_if<query_problem>(&condition)) {
        if (is_asked) return bad_search("boost", quoted_key(written) + ": " + wrong->detail);
        continue;
      }
      auto& tree = std::get<query_node>(condition);
      if (!boost.field.empty()) tree.field = boost.field;
      if (out.factors) {
        if (boost.field.empty())
          out.factors->add_condition(
              written, c.index.text->slots_matching(c.matching(tree, filter.passing())), boost.weight);
        else
          out.factors->add_field(written, boost.field, boost.weight);
      }
      if (is_asked) out.asked.push_back(std::move(tree));
    }
  return out;
}

} // namespace

void prefer_complete_matches(std::span<search_plan> plans) {
  const auto& request = plans.front().request;
  if (request.mode != search_mode::hybrid || !is_sorted_by_field(request) || request.relevant == false)
    return;
  const auto has_enough = [](const search_plan& p) {
    const auto& words = p.query.all_words ? *p.query.all_words : *p.query.tree;
    return p.index.text->matches_at_least(p.matching_in_fields(words, p.filter.counted_for_fill(p.request)),
                                          std::max(1U, fill_of(p.request)));
  };
  if (std::ranges::none_of(plans, has_enough)) return;
  for (auto& p : plans) {
    p.query.needs_words = true;
    p.query.needs_all_words = p.query.all_words.has_value();
  }
}

or_refusal<search_plan> prepare(search_context context) {
  if (auto wrong = missing_input(context)) return *std::move(wrong);
  if (!context.index.text) return search_plan{context, {}, plan_keys(context), {}, {}};
  auto query = plan_query(context);
  if (!query) return query.error();
  auto keys = plan_keys(context);
  const bool has_plain_words =
      context.request.syntax == search_syntax::plain && !context.request.query.empty();
  if (has_plain_words && !query->tree && filters_only_matches(context))
    *query = plan_plain_query(context, keys);
  auto filter = plan_filter(context, *query, std::move(keys));
  if (!filter) return filter.error();
  auto order = plan_order(context);
  if (!order) return order.error();
  auto boosts = plan_boosts(context, *filter, *order);
  if (!boosts) return boosts.error();
  if (has_plain_words && !query->tree) {
    if (context.wants_text())
      *query = plan_plain_query(context, *filter);
    else if (context.request.highlights)
      query->tree = context.words_to_mark();
  }
  return search_plan{std::move(context), std::move(*query), std::move(*filter), std::move(*order),
                     std::move(*boosts)};
}

} // namespace troupe::search
