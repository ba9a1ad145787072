#include "search/text/matching/text_search.hpp"

#include "search/text/columns/score_boosts.hpp"
#include "search/text/matching/query_plan.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <queue>
#include <utility>

namespace troupe::search {

namespace {

bm25 ranking(const index_view& view, const text_settings& settings) {
  bm25 rank{settings.k1, settings.b, 0};
  if (view.documents() > 0)
    rank.average_length = static_cast<double>(view.total_length()) / static_cast<double>(view.documents());
  return rank;
}

/// What is known about the matches before they are visited.
struct counted_matches {
  std::optional<std::uint64_t> total; ///< none: visiting them is the fastest way to count them
  /// All of them, if they are far fewer than the postings that the cursor would pass on its way to them.
  std::optional<slot_set> few = {};
};

counted_matches count_matches(const match_cursor& matches, const slot_table& slots) {
  if (auto known = matches.size()) return {known};
  // Making, joining and counting sets takes about as long for each of their words as two insertions.
  if (matches.cost() * visit_cost < slots.end() / 32) return {};
  slot_set found(slots.end());
  if (!matches.insert_all(found)) return {};
  found.keep_live(slots);
  const auto total = found.count();
  if (total > matches.cost() / 8) return {total};
  return {total, std::move(found)};
}

/// Of visiting one match, for pace::spend().
std::size_t work_of_match(const query_node* n) {
  std::size_t work = 10;
  if (n != nullptr && n->tag != query_node::type::whole && n->tag != query_node::type::variants)
    for (const auto& child : n->children)
      work += work_of_match(&child);
  return work;
}

/// The documents that score at least as much as the best `count` of those seen so far.
class best_and_ties {
public:
  best_and_ties(std::size_t count, std::size_t documents) : count_(count), keeps_all_(count > documents) {
    if (keeps_all_) hits_.reserve(documents); // growing would copy megabytes without a pause
  }

  bool full() const { return !scores_.empty() && scores_.size() == count_; }
  double min_score() const { return scores_.top(); }

  void offer(scored_doc d) {
    if (full() && d.score < min_score()) return;
    hits_.push_back(d);
    if (keeps_all_ || (full() && d.score == min_score())) return;
    if (full()) scores_.pop();
    scores_.push(d.score);
    if (hits_.size() > 2 * kept_ + 1'024) drop_worse();
  }
  std::vector<scored_doc> drain() {
    drop_worse();
    return std::move(hits_);
  }

private:
  void drop_worse() {
    if (full()) std::erase_if(hits_, [&](const scored_doc& d) { return d.score < min_score(); });
    kept_ = hits_.size();
  }

  std::size_t count_;
  bool keeps_all_;
  std::priority_queue<double, std::vector<double>, std::greater<>> scores_;
  std::vector<scored_doc> hits_; ///< in the order in which they were offered
  std::size_t kept_ = 0;
};

/// The best `count` documents seen so far, in a heap with the worst on top.
class best_documents {
public:
  best_documents(const text_request& ask, std::size_t count) : ask_(ask), count_(count) {
    hits_.reserve(std::min<std::size_t>(count, 1024));
  }

  bool full() const { return hits_.size() == count_; }
  /// The lowest score among the best documents; a lower one cannot enter any more. Precondition: full().
  double min_score() const { return hits_.front().score; }

  void offer(scored_doc d) {
    if (!full()) {
      hits_.push_back(d);
      std::push_heap(hits_.begin(), hits_.end(), by_rank{*this});
    } else if (better(d, hits_.front())) {
      std::pop_heap(hits_.begin(), hits_.end(), by_rank{*this});
      hits_.back() = d;
      std::push_heap(hits_.begin(), hits_.end(), by_rank{*this});
    }
  }
  std::vector<scored_doc> drain() {
    std::sort_heap(hits_.begin(), hits_.end(), by_rank{*this});
    return std::move(hits_);
  }

private:
  struct by_rank {
    const best_documents& of;
    bool operator()(const scored_doc& a, const scored_doc& b) const { return of.better(a, b); }
  };
  bool better(const scored_doc& a, const scored_doc& b) const {
    if (a.score != b.score) return a.score > b.score;
    if (ask_.key_of != nullptr && std::max(a.doc, b.doc) >= ask_.in_key_order)
      if (auto c = ask_.key_of(ask_.keys, a.doc).compare(ask_.key_of(ask_.keys, b.doc)); c != 0) return c < 0;
    return a.doc < b.doc;
  }

  const text_request& ask_;
  std::size_t count_;
  std::vector<scored_doc> hits_;
};

/// Matches with the score of the worst hit. A beginning of a word has thousands, and the document of each is
/// a cache miss: these overlap if many are read together.
class waiting_ties {
public:
  bool full() const { return count_ == slots_.size(); }
  void add(slot_t s) { slots_[count_++] = s; }
  template <class Best>
  void offer_to(Best& best, const slot_table& table) {
    const auto waiting = std::span{slots_}.first(std::exchange(count_, 0));
    for (auto& one : waiting)
      one = table.doc(one);
    for (const doc_id d : waiting)
      best.offer({d, best.min_score()});
  }

private:
  std::array<std::uint32_t, 64> slots_{};
  std::size_t count_ = 0;
};

/// As the loop of collect(). Returns how many matches it has visited, which are all if it `counts`.
template <class Best>
std::uint64_t collect_boosted(const index_view& view, const text_request& ask, match_cursor& matches,
                              bool counts, Best& best) {
  const auto& slots = view.index().slots();
  const bool has_words = matches.bound_of_all() > 0;
  // For few matches, finding the largest factor would take longer than scoring them all.
  const bool skips = has_words && matches.cost() > slots.end() / 64;
  const auto factor_max = skips ? ask.boosts->factor_max() : 0;
  const auto work = 2 * work_of_match(ask.query);
  std::uint64_t visited = 0;
  for (; matches.slot() != no_slot; ++visited) {
    view.pacing().spend(work);
    double score = has_words ? 0 : 1;
    matches.add_score(score);
    if (ask.hits_max > 0 && !(skips && best.full() && score * factor_max < best.min_score()))
      best.offer({slots.doc(matches.slot()), score * ask.boosts->factor(matches.slot())});
    if (skips && !counts && best.full())
      matches.next_competitive(best.min_score() / factor_max, no_slot);
    else
      matches.next();
  }
  return visited;
}

template <class Best>
text_answer collect(const index_view& view, const text_settings& settings, const text_request& ask,
                    Best best) {
  const auto rank = ranking(view, settings);
  auto matches = plan(view, rank, ask);
  const auto [known, few] = ask.among_all_match ? counted_matches{ask.among->count()}
                                                : count_matches(*matches, view.index().slots());
  text_answer answer;
  answer.total = known.value_or(0);
  if (ask.hits_max == 0 && known) return answer;
  if (ask.boosts != nullptr) {
    const auto visited = collect_boosted(view, ask, *matches, !known, best);
    return {best.drain(), known.value_or(visited)};
  }
  const auto work = 2 * work_of_match(ask.query);
  const auto& slots = view.index().slots();
  waiting_ties ties;
  while (matches->slot() != no_slot) {
    view.pacing().spend(work);
    const bool selects = best.full();
    if (!known) ++answer.total;
    if (ask.hits_max > 0 && !(selects && matches->bound() < best.min_score() * (1 - rounding))) {
      double score = 0;
      matches->add_score(score);
      const bool is_better = !selects || score > best.min_score();
      if (is_better || ties.full()) ties.offer_to(best, slots);
      if (is_better)
        best.offer({slots.doc(matches->slot()), score});
      else if (score == best.min_score())
        ties.add(matches->slot());
    }
    if (few)
      matches->seek(few->next(matches->slot() + 1));
    else if (known && best.full())
      matches->next_competitive(best.min_score(), no_slot);
    else
      matches->next();
  }
  ties.offer_to(best, slots);
  answer.hits = best.drain();
  return answer;
}

} // namespace

text_answer find_best(const index_view& view, const text_settings& settings, const text_request& ask) {
  return collect(view, settings, ask, best_documents{ask, ask.hits_max});
}

text_answer find_best_with_ties(const index_view& view, const text_settings& settings,
                                const text_request& ask) {
  return collect(view, settings, ask, best_and_ties{ask.hits_max, view.documents()});
}

void each_match(const index_view& view, const text_settings& settings, const text_request& ask,
                const std::function<double(slot_t, double)>& use) {
  const auto rank = ranking(view, settings);
  const auto work = 4 * work_of_match(ask.query);
  double least = 0;
  for (const auto matches = plan(view, rank, ask); matches->slot() != no_slot;) {
    view.pacing().spend(work);
    double score = 0;
    matches->add_score(score);
    if (score >= least) least = std::max(least, use(matches->slot(), score));
    least > 0 ? matches->next_competitive(least, no_slot) : matches->next();
  }
}

double typical_score(const index_view& view, const text_request& ask) {
  const bm25 once{0, 0, 1}; // neither repetitions nor the length count
  const auto matches = plan(view, once, ask);
  return matches->slot() == no_slot ? 0 : matches->bound_of_all();
}

slot_set find_all(const index_view& view, const text_settings& settings, const text_request& ask) {
  const auto& slots = view.index().slots();
  const auto rank = ranking(view, settings);
  const auto matches = plan(view, rank, ask, false);
  slot_set all(slots.end());
  if (matches->insert_all(all)) {
    all.keep_live(slots);
    return all;
  }
  all.clear();
  for (const auto work = work_of_match(ask.query); matches->slot() != no_slot; matches->next()) {
    view.pacing().spend(work);
    all.insert(matches->slot());
  }
  return all;
}

bool has_matches(const index_view& view, const text_settings& settings, const text_request& ask,
                 std::size_t count) {
  const auto matches = plan(view, ranking(view, settings), ask, false);
  for (; count > 0 && matches->slot() != no_slot; --count)
    matches->next();
  return count == 0;
}

std::vector<std::vector<score_addend>> explain_scores(const index_view& view, const text_settings& settings,
                                                      const text_request& ask, std::span<const doc_id> docs) {
  std::vector<std::vector<score_addend>> all(docs.size());
  std::vector<std::pair<slot_t, std::size_t>> order; // cursors only go forward
  for (std::size_t i = 0; i < docs.size(); ++i)
    if (const auto s = view.index().slots().slot_of(docs[i])) order.emplace_back(*s, i);
  std::ranges::sort(order);
  const auto rank = ranking(view, settings);
  const auto matches = plan(view, rank, ask);
  for (const auto& [slot, i] : order) {
    matches->seek(slot);
    if (matches->slot() == slot) matches->explain(all[i]);
  }
  return all;
}

} // namespace troupe::search
