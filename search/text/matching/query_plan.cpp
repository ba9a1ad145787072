#include "search/text/matching/query_plan.hpp"

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "search/documents/internal_fields.hpp"
#include "search/text/matching/element_matches.hpp"
#include "search/text/matching/filter_plan.hpp"
#include "search/text/matching/match_finder.hpp"
#include "search/text/matching/phrase_parts.hpp"
#include "search/text/matching/whole_matches.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;

/// Variants of a word that more documents have are not counted within each: they tell little about one, and
/// the first letter of a word should be answered quickly.
constexpr std::uint64_t counted_variants_max = 1'024;

/// Returns whether the tree negates something that has a node which fits.
bool negates(const query_node& n, bool (*fits)(const query_node&)) {
  if (n.negated) return find_node(n, fits) != nullptr;
  return std::ranges::any_of(n.children, [&](const query_node& child) { return negates(child, fits); });
}

class planner {
public:
  planner(const index_view& view, const bm25& rank, const text_request& ask, bool needs_scores)
      : index_(view.index()), view_(view), rank_(rank), ask_(ask), needs_scores_(needs_scores) {}

  /// May match documents that the view hides, but no score depends on them.
  cursor_ptr whole() {
    std::vector<cursor_ptr> wanted;
    std::vector<cursor_ptr> unscored;
    if (ask_.query != nullptr) wanted.push_back(node(*ask_.query));
    if (ask_.filter != nullptr && ask_.filter->tag != type::everything)
      unscored.push_back(node(*ask_.filter));
    if (ask_.within != nullptr)
      unscored.push_back(set_matches(slots_of(*ask_.within, index_.slots(), view_.pacing())));
    if (wanted.empty() && unscored.empty()) return set_matches(everything());
    return make_conjunction(std::move(wanted), unjudged(), std::move(unscored));
  }

private:
  /// Returns the documents that cannot be read well enough. They have no facts, so they would pass any
  /// exclusion, whatever their values say.
  std::vector<cursor_ptr> unjudged() const {
    std::vector<cursor_ptr> out;
    if (!index_.fields().find(unreadable_field)) return out;
    const auto excludes = [&](bool (*fits)(const query_node&)) {
      return (ask_.query != nullptr && negates(*ask_.query, fits)) ||
             (ask_.filter != nullptr && negates(*ask_.filter, fits));
    };
    const bool needs_fields =
        excludes([](const query_node& n) { return !n.field.empty() || n.tag == type::element; });
    if (!needs_fields && !excludes(matches_words)) return out;
    query_node marked;
    marked.tag = needs_fields ? type::has_field : type::boolean;
    marked.field = unreadable_field;
    marked.number = 1;
    out.push_back(set_matches(filter_plan{view_, marked}.matches(candidates())));
    return out;
  }

  cursor_ptr node(const query_node& n) {
    view_.pacing().spend(500);
    return has_only_facts(n) ? set_matches(facts(n)) : make_scaled(unscaled(n), n.weight);
  }
  cursor_ptr unscaled(const query_node& n) {
    switch (n.tag) {
    case type::all_of: return all_of(n);
    case type::any_of: return n.more_first ? ranked_any_of(n) : make_disjunction(all_children(n));
    case type::variants: return or_large_number(variants(n), n.children.front());
    case type::preferred: return preferred(n);
    case type::synonyms: return or_large_number(synonyms(n), n.children.front());
    case type::whole: return whole(n);
    case type::word: return or_large_number(word(n), n);
    case type::phrase: return phrase(n);
    case type::prefix: return any_term_of(n, n.text + "*");
    case type::fuzzy: return fuzzy(n);
    case type::number:
    case type::time:
    case type::boolean:
    case type::keyword:
    case type::has_field: return set_matches(facts(n));
    case type::element: return set_matches(element_matches(view_, n, ask_, candidates()));
    case type::everything: return set_matches(everything());
    case type::suffix:
    case type::infix:
    case type::nothing: break;
    }
    return nothing();
  }

  static cursor_ptr nothing() { return set_matches(slot_set(0)); }
  static std::string joined(const std::vector<std::string>& terms) {
    std::string out;
    for (auto& t : terms)
      out += (out.empty() ? "" : " ") + t;
    return out;
  }

  cursor_ptr all_of(const query_node& n) {
    std::vector<cursor_ptr> wanted;
    std::vector<cursor_ptr> unwanted;
    std::vector<const query_node*> conditions;
    for (auto& child : n.children)
      if (has_only_facts(child)) conditions.push_back(&child);
    // The conditions come first, unless the words are rare.
    std::optional<slot_set> passing;
    if (!conditions.empty() && !has_few_matches(index_, n))
      passing = filter_plan{view_, conditions}.matches(candidates(), ask_.steps);
    const auto* outer = std::exchange(candidates_, passing ? &*passing : candidates_);
    for (auto& child : n.children)
      if (!has_only_facts(child)) (child.negated ? unwanted : wanted).push_back(node(child));
    candidates_ = outer;
    if (!conditions.empty() && !passing) {
      const auto found = matches_of_rarest(wanted);
      passing = filter_plan{view_, conditions}.matches(found ? &*found : candidates(), ask_.steps);
    }
    if (passing) wanted.push_back(set_matches(*std::move(passing)));
    if (wanted.empty()) wanted.push_back(set_matches(everything()));
    // Otherwise it would look for a match beyond the candidates, through all documents that are excluded.
    std::vector<cursor_ptr> unscored;
    if (!unwanted.empty() && candidates() != nullptr && candidates()->is_list())
      unscored.push_back(set_matches(*candidates()));
    return make_conjunction(std::move(wanted), std::move(unwanted), std::move(unscored));
  }
  /// Returns a list that has all their common matches, if that is quick to make.
  std::optional<slot_set> matches_of_rarest(std::span<const cursor_ptr> all) const {
    const auto rarest =
        std::ranges::min_element(all, {}, [](const cursor_ptr& one) { return one->insertion_cost(); });
    slot_set found(index_.slots().end());
    if (rarest == all.end() || (*rarest)->insertion_cost() > found.end() / 64 ||
        !(*rarest)->insert_all(found))
      return std::nullopt;
    if (const auto* among = candidates()) found.intersect(*among);
    found.keep_live(index_.slots());
    found.compact();
    return found;
  }
  std::vector<cursor_ptr> all_children(const query_node& n) {
    std::vector<cursor_ptr> children;
    for (auto& child : n.children)
      children.push_back(node(child));
    if (children.empty()) children.push_back(nothing());
    return children;
  }
  cursor_ptr preferred(const query_node& n) {
    auto children = all_children(n);
    for (std::size_t i = 1; i < n.children.size(); ++i)
      if (n.children[i].all_first)
        children[i] = make_bonus(std::move(children[i]), children.front()->bound_of_all());
    return make_preference(std::move(children));
  }

  cursor_ptr ranked_any_of(const query_node& n) {
    std::vector<bool> guessed;
    for (auto& child : n.children)
      guessed.push_back(child.guessed);
    return make_ranked_disjunction(all_children(n), n.all_first, std::move(guessed));
  }
  const std::vector<completion>& completions_of(const std::string& beginning) {
    const auto known = completions_.find(beginning);
    return known != completions_.end() ? known->second
                                       : completions_[beginning] = view_.completions_of(beginning);
  }
  cursor_ptr whole(const query_node& n) {
    const auto completions = [this](const std::string& beginning) -> auto& {
      return completions_of(beginning);
    };
    return weighted_matches(find_wholes(view_, n, choice(n), completions), rank_,
                            {"whole text: " + n.text, {}});
  }
  cursor_ptr variants(const query_node& n) {
    std::vector<term_number> terms;
    std::string names;
    for (auto& child : n.children) {
      names += (names.empty() ? "" : " | ") + child.text + (child.tag == type::prefix ? "*" : "");
      const auto add = [&](const std::string& text) {
        if (child.tag == type::prefix) {
          for (auto& word : completions_of(text))
            terms.push_back(word.term);
        } else if (const auto id = view_.find_term(text); id != no_term) {
          terms.push_back(id);
        }
      };
      add(child.text);
      for (const auto& other : child.terms) {
        names += " | " + other + (child.tag == type::prefix ? "*" : "");
        add(other);
      }
    }
    std::uint64_t postings = 0;
    for (std::size_t i = 0; i < terms.size() && postings <= counted_variants_max; ++i)
      postings += index_.postings(terms[i]).live();
    if (!fields_asked() && std::min(postings, view_.documents()) > counted_variants_max) {
      auto set = view_.slots_with_any(names, terms);
      if (view_.visible()) set.intersect(*view_.visible());
      if (set.count() > counted_variants_max)
        return present_matches(std::move(set), index_.slots(), view_.pacing(), view_.documents(), rank_,
                               {std::move(names), {}});
    }
    std::vector<expansion> exact;
    for (const auto t : terms)
      exact.push_back({t, 0});
    return expanded(n, each_once(std::move(exact), view_.pacing()), std::move(names));
  }

  /// Scored as if each of them were as rare as all together, so that a rare synonym does not rank above the
  /// word that was typed.
  cursor_ptr synonyms(const query_node& n) {
    const auto streamed = streamed_term(n);
    std::vector<expansion> words;
    std::vector<std::vector<found_match>> lists; // of documents in several lists the first match counts
    std::string names;
    for (auto& child : n.children) {
      const bool is_typed = &child == &n.children.front();
      names += (is_typed ? "" : " | ") + (child.tag == type::phrase ? joined(child.terms) : child.text);
      if (child.tag == type::phrase) {
        lists.push_back(find_phrase(view_, child, choice(child)));
        for (auto& match : lists.back())
          match.distance = is_typed ? 0 : 1;
      } else if (!is_typed || streamed == no_term) {
        for (const auto id : terms_of_part(view_, child))
          words.push_back({id, is_typed ? 0U : 1U});
      }
    }
    const bool is_phrase = n.children.front().tag == type::phrase;
    lists.insert(lists.begin() + (is_phrase ? 1 : 0), find_any(view_, words, choice(n)));
    auto found = std::move(lists.front());
    for (std::size_t i = 1; i < lists.size(); ++i) {
      std::vector<found_match> all;
      std::ranges::set_union(found, lists[i], std::back_inserter(all), {}, &found_match::slot,
                             &found_match::slot);
      found = std::move(all);
    }
    if (streamed == no_term) return listed(std::move(found), n, std::move(names));
    posting_cursor typed{index_.postings(streamed), index_.slots(), view_.pacing()};
    std::erase_if(found, [&](const found_match& other) {
      typed.seek(other.slot);
      return typed.slot() == other.slot;
    });
    const auto count = index_.postings(streamed).live() + found.size();
    const auto idf = bm25::idf(view_.documents(), count);
    std::vector<cursor_ptr> both;
    both.push_back(word_matches(view_, streamed, idf, rank_, {names, label_of(n)}, fuzzy_scores[0]));
    both.push_back(scored(std::move(found), idf, n, std::move(names)));
    return within_limit(make_alternatives(std::move(both)));
  }
  /// Returns the term of the typed word among synonyms if its matches need not be listed, but can be read
  /// from its postings. Otherwise returns no_term.
  term_number streamed_term(const query_node& n) const {
    const auto& typed = n.children.front();
    if (typed.tag != type::word || view_.visible() || !choice(n).everywhere()) return no_term;
    const auto terms = terms_of_part(view_, typed);
    return terms.size() == 1 ? terms.front() : no_term;
  }

  cursor_ptr any_term_of(const query_node& n, std::string name) {
    std::vector<expansion> terms;
    for (const auto id : terms_of_part(view_, n))
      terms.push_back({id, 0});
    return expanded(n, terms, std::move(name));
  }

  /// Adds the documents that have the word as a number, such as an ISBN.
  cursor_ptr or_large_number(cursor_ptr matches, const query_node& n) {
    if (n.tag != type::word || n.text.empty() || !ascii::is_digit(n.text.front())) return matches;
    auto found = find_large_number(view_, n.text, choice(n));
    if (!found || found->count() == 0) return matches;
    std::vector<cursor_ptr> both;
    both.push_back(std::move(matches));
    both.push_back(present_matches(*std::move(found), index_.slots(), view_.pacing(), view_.documents(),
                                   rank_, {n.text, label_of(n)}));
    return make_disjunction(std::move(both));
  }

  cursor_ptr word(const query_node& n) {
    if (std::ranges::any_of(n.terms, [this](auto& other) { return view_.find_term(other) != no_term; }))
      return any_term_of(n, n.text + " | " + joined(n.terms));
    const auto id = view_.find_term(n.text);
    if (id == no_term) return nothing();
    const auto fields = choice(n);
    if (fields.everywhere()) {
      const auto idf = bm25::idf(view_.documents(), view_.documents_with_term(id));
      return word_matches(view_, id, idf, rank_, {n.text, label_of(n)});
    }
    const expansion one{id, 0};
    return listed(find_any(view_, {&one, 1}, fields, only_needed()), n, n.text);
  }
  cursor_ptr phrase(const query_node& n) {
    if (n.terms.size() == 1 && n.parts.empty()) {
      query_node single;
      single.tag = type::word;
      single.field = n.field;
      single.text = n.terms.front();
      return or_large_number(word(single), single);
    }
    auto found = n.parts.empty() ? find_phrase(view_, n.terms, n.positions, choice(n), only_needed())
                                 : find_phrase(view_, n, choice(n));
    return listed(std::move(found), n, joined(n.terms));
  }
  cursor_ptr fuzzy(const query_node& n) {
    const unsigned distance = std::min<unsigned>(n.distance, std::size(fuzzy_scores) - 1);
    return expanded(n, expand_fuzzy(view_, n.text, distance), n.text + "~" + std::to_string(distance));
  }
  cursor_ptr expanded(const query_node& n, const std::vector<expansion>& terms, std::string name) {
    return listed(find_any(view_, terms, choice(n), only_needed()), n, std::move(name));
  }
  cursor_ptr listed(std::vector<found_match> found, const query_node& n, std::string name) {
    view_.pacing().spend(found.size() * 4);
    if (view_.visible()) std::erase_if(found, [this](auto& match) { return view_.hides(match.slot); });
    const auto idf = bm25::idf(view_.documents(), found.size());
    return within_limit(scored(std::move(found), idf, n, std::move(name)));
  }
  cursor_ptr scored(std::vector<found_match> found, double idf, const query_node& n, std::string name) {
    auto fields = choice(n);
    auto rank = rank_;
    if (!fields.everywhere()) rank.average_length = fields.average_length(view_);
    auto length_of = [this_index = &index_, fields = std::move(fields)](slot_t s) {
      return fields.length(*this_index, s);
    };
    return listed_matches(std::move(found), idf, std::move(length_of), rank, {std::move(name), label_of(n)},
                          n.tag == type::fuzzy || n.tag == type::synonyms);
  }
  /// Beyond listed_max, matches are kept as a set, without their scores.
  cursor_ptr within_limit(cursor_ptr matches) {
    if (matches->cost() <= listed_max - listed_) {
      listed_ += matches->cost();
      return matches;
    }
    slot_set set(index_.slots().end());
    const bool is_inserted = matches->insert_all(set);
    TROUPE_ASSERT(is_inserted, "listed matches and their unions can be inserted into a set");
    set.keep_live(index_.slots());
    return set_matches(std::move(set));
  }

  bool fields_asked() const { return ask_.fields != nullptr && !ask_.fields->empty(); }
  field_choice choice(const query_node& n) const {
    if (n.field.empty() && !fields_asked()) return {};
    std::vector<field_choice::weighted> chosen;
    double heaviest = 0;
    auto add = [&](std::string_view name, double weight) {
      // With few binary places, lengths add up without rounding: see field_choice::average_length().
      weight = std::max(std::floor(weight * 0x1p20), 1.0) / 0x1p20;
      heaviest = std::max(heaviest, weight);
      if (auto f = index_.fields().find(name)) chosen.push_back({*f, weight});
    };
    if (!n.field.empty())
      add(n.field, 1);
    else
      for (auto& each : *ask_.fields)
        add(each.name, each.weight);
    return field_choice(std::move(chosen), heaviest);
  }
  std::string label_of(const query_node& n) const {
    if (!n.field.empty() || !fields_asked()) return n.field;
    std::string names;
    for (auto& each : *ask_.fields)
      names += (names.empty() ? "" : ",") + each.name;
    return names;
  }

  /// Returns slots beyond which no match is needed, because plan() leaves those out. Null: all are.
  const slot_set* candidates() const { return candidates_; }
  /// Returns the candidates if they are few, and no score depends on how many other documents match.
  const slot_set* only_needed() const {
    return !needs_scores_ && candidates_ != nullptr && candidates_->is_list() ? candidates_ : nullptr;
  }
  /// Precondition: has_only_facts(n).
  slot_set facts(const query_node& n) const {
    return filter_plan{view_, n}.matches(candidates(), ask_.steps);
  }
  slot_set everything() const {
    auto all = candidates() != nullptr ? *candidates() : slot_set::live_in(index_.slots());
    view_.pacing().spend(all.elements());
    return all;
  }

  const inverted_index& index_;
  const index_view& view_;
  const bm25& rank_;
  const text_request& ask_;
  bool needs_scores_;
  const slot_set* candidates_ = ask_.among != nullptr ? ask_.among : view_.visible();
  std::size_t listed_ = 0;                                     ///< at most listed_max
  std::map<std::string, std::vector<completion>> completions_; ///< by beginning
};

} // namespace

cursor_ptr plan(const index_view& view, const bm25& rank, const text_request& ask, bool needs_scores) {
  auto matches = planner(view, rank, ask, needs_scores).whole();
  if (ask.among != nullptr) matches = make_restriction(std::move(matches), *ask.among, ask.among->count());
  if (!view.visible()) return matches;
  return make_restriction(std::move(matches), *view.visible(), view.documents());
}

} // namespace troupe::search
