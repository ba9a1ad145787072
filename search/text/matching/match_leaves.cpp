#include "search/text/columns/column_scan.hpp"
#include "search/text/matching/match_cursor.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace troupe::search {

namespace {

/// The slots of a term that one in so many documents has are kept as a set, for counting matches.
constexpr std::uint64_t kept_term_share = 8;
constexpr std::uint64_t kept_term_documents_min = 4'096;

/// Maps a score of BM25 into a range of the largest possible one.
double score_within(score_range range, double idf, const bm25& rank, double score) {
  return range.least * idf * (rank.k1 + 1) + (range.most - range.least) * score;
}

class word_cursor final : public match_cursor {
public:
  word_cursor(const index_view& view, term_number term, double idf, const bm25& rank, leaf_label label,
              score_range range)
      : view_(view), term_(term), list_(view.index().postings(term)), slots_(view.index().slots()),
        at_(list_, slots_, view.pacing()), rank_(rank), label_(std::move(label)), range_(range), idf_(idf),
        block_bound_(rank.bound(idf_)) {
    too_long_.fill(UINT32_MAX);
    slot_ = at_.slot();
  }

  void next() override {
    at_.next();
    slot_ = at_.slot();
  }
  void seek(slot_t target) override {
    at_.seek(target);
    slot_ = at_.slot();
  }
  void next_competitive(double min_score, slot_t until) override {
    const auto wanted = [&](const posting_block& b) {
      view_.pacing().spend(10);
      return b.last(slots_) >= until || bound_of(b) >= min_score;
    };
    for (at_.next(); at_.slot() < until;) {
      if (const auto* b = at_.block(); b != nullptr && bound() < min_score) {
        if (b->last(slots_) >= until)
          at_.seek(until);
        else
          at_.next_block(wanted);
      } else if (reaches(min_score)) {
        break;
      } else {
        at_.next();
      }
    }
    slot_ = at_.slot();
  }
  std::uint64_t cost() const override { return list_.live(); }
  std::optional<std::uint64_t> size() const override { return list_.live(); }
  bool insert_all(slot_set& into) const override {
    if (is_kept())
      into.unite(view_.slots_with_any('=' + std::to_string(term_), {&term_, 1}));
    else
      list_.insert_slots(slots_, view_.pacing(), into);
    return true;
  }
  std::uint64_t insertion_cost() const override { return is_kept() ? slots_.end() / 64 : cost(); }
  double bound_of_all() const override { return rank_.bound(idf_); }

  void add_score(double& sum) override { sum += score(at_.count(), slots_.length(slot_)); }
  double bound() override {
    if (at_.entered_block()) block_bound_ = at_.block() != nullptr ? bound_of(*at_.block()) : bound_of_all();
    return block_bound_;
  }
  slot_t bound_end() const override {
    auto* b = at_.block();
    return b != nullptr ? b->last(slots_) : slot_;
  }
  void explain(std::vector<score_addend>& out) override {
    const double count = at_.count(), length = slots_.length(slot_);
    out.push_back({label_.term, label_.field, idf_, count, length, rank_.average_length,
                   range_.most - range_.least, score(count, length)});
  }

private:
  bool is_kept() const { return cost() >= std::max(slots_.end() / kept_term_share, kept_term_documents_min); }
  double score(double count, double length) const {
    return score_within(range_, idf_, rank_, rank_.score(idf_, count, length));
  }
  double bound_of(const posting_block& b) const {
    return score_within(range_, idf_, rank_, rank_.bound(idf_, b.bounds()));
  }
  /// Whether the current posting has this score. Most postings are ruled out by their length alone.
  bool reaches(double min_score) {
    const auto count = at_.count();
    const auto length = slots_.length(at_.slot());
    if (count < too_long_.size() && length >= too_long_[count]) return false;
    if (score(count, length) >= min_score) return true;
    if (count < too_long_.size()) too_long_[count] = length;
    return false;
  }

  const index_view& view_;
  term_number term_;
  const posting_list& list_;
  const slot_table& slots_;
  posting_cursor at_;
  bm25 rank_;
  leaf_label label_;
  score_range range_;
  double idf_;
  double block_bound_;
  /// For each number of occurrences, a length at which a document has failed to reach the minimum score.
  std::array<std::uint32_t, 8> too_long_{};
};

class match_list_cursor final : public match_cursor {
public:
  match_list_cursor(std::vector<found_match> found, double idf, std::function<double(slot_t)> length_of,
                    const bm25& rank, leaf_label label, bool fuzzy)
      : found_(std::move(found)), length_of_(std::move(length_of)), rank_(rank), label_(std::move(label)),
        fuzzy_(fuzzy), idf_(idf) {
    update_slot();
  }

  void next() override {
    ++at_;
    update_slot();
  }
  void seek(slot_t target) override {
    if (slot_ >= target) return;
    // Galloping search.
    std::size_t stride = 1;
    auto from = at_ + 1;
    auto to = from;
    while (to < found_.size() && found_[to].slot < target) {
      from = to + 1;
      to += stride;
      stride *= 2;
    }
    to = std::min(to, found_.size());
    auto before = [](const found_match& f, slot_t s) { return f.slot < s; };
    at_ = static_cast<std::size_t>(std::lower_bound(found_.begin() + static_cast<std::ptrdiff_t>(from),
                                                    found_.begin() + static_cast<std::ptrdiff_t>(to), target,
                                                    before) -
                                   found_.begin());
    update_slot();
  }
  std::uint64_t cost() const override { return found_.size(); }
  bool insert_all(slot_set& into) const override {
    for (auto& f : found_)
      into.insert(f.slot);
    return true;
  }
  std::optional<std::uint64_t> size() const override { return found_.size(); }
  double bound_of_all() const override { return rank_.bound(idf_); }

  void add_score(double& sum) override { sum += score(); }
  double bound() override { return score(); }
  void explain(std::vector<score_addend>& out) override {
    auto& f = found_[at_];
    const auto range = range_of(f);
    out.push_back({label_.term, label_.field, idf_, f.frequency / frequency_unit, length_of_(slot_),
                   rank_.average_length, range.most - range.least, score()});
  }

private:
  void update_slot() { slot_ = at_ < found_.size() ? found_[at_].slot : no_slot; }
  score_range range_of(const found_match& f) const {
    return fuzzy_ ? fuzzy_scores[f.distance] : score_range{};
  }
  double score() const {
    auto& f = found_[at_];
    return score_within(range_of(f), idf_, rank_,
                        rank_.score(idf_, f.frequency / frequency_unit, length_of_(slot_)));
  }

  std::vector<found_match> found_;
  std::size_t at_ = 0;
  std::function<double(slot_t)> length_of_;
  bm25 rank_;
  leaf_label label_;
  bool fuzzy_;
  double idf_;
};

class set_cursor final : public match_cursor {
public:
  explicit set_cursor(slot_set set) : set_(std::move(set)), size_(set_.count()) { slot_ = set_.next(0); }

  void next() override { slot_ = set_.next(slot_ + 1); }
  void seek(slot_t target) override {
    if (slot_ < target) slot_ = set_.next(target);
  }
  std::uint64_t cost() const override { return size_; }
  std::optional<std::uint64_t> size() const override { return size_; }
  bool insert_all(slot_set& into) const override {
    into.unite(set_);
    return true;
  }

private:
  slot_set set_;
  std::uint64_t size_;
};

class presence_cursor final : public match_cursor {
public:
  presence_cursor(slot_set set, const slot_table& slots, pace pacing, std::uint64_t documents,
                  const bm25& rank, leaf_label label)
      : set_(std::move(set)), slots_(slots), pacing_(pacing), rank_(rank), label_(std::move(label)),
        size_(set_.count()), idf_(bm25::idf(documents, size_)) {
    slot_ = set_.next(0);
  }

  void next() override { slot_ = set_.next(slot_ + 1); }
  void seek(slot_t target) override {
    if (slot_ < target) slot_ = set_.next(target);
  }
  /// The score depends on the length alone, so most matches are skipped without computing it.
  void next_competitive(double min_score, slot_t until) override {
    if (set_.is_list()) return next();
    const auto from = slot_ + 1;
    const auto end = std::min(until, set_.end());
    for (auto at = from; at < end; at = at / 64 * 64 + 64) {
      pacing_.spend(10);
      for (auto bits = short_ones(at / 64) & UINT64_MAX << at % 64; bits != 0; bits &= bits - 1) {
        slot_ = at / 64 * 64 + static_cast<slot_t>(std::countr_zero(bits));
        if (slot_ >= until) break;
        if (score() >= min_score * (1 - rounding)) return;
        too_long_ = std::min(too_long_, slots_.length(slot_));
      }
    }
    slot_ = set_.next(std::max(from, until));
  }
  std::uint64_t cost() const override { return size_; }
  std::optional<std::uint64_t> size() const override { return size_; }
  bool insert_all(slot_set& into) const override {
    into.unite(set_);
    return true;
  }
  double bound_of_all() const override { return rank_.bound(idf_); }

  void add_score(double& sum) override { sum += score(); }
  double bound() override { return score(); }
  void explain(std::vector<score_addend>& out) override {
    out.push_back({label_.term, label_.field, idf_, 1, static_cast<double>(slots_.length(slot_)),
                   rank_.average_length, 1, score()});
  }

private:
  double score() {
    const auto length = slots_.length(slot_);
    if (length >= scores_.size()) return rank_.score(idf_, 1, length);
    if (scores_[length] == 0) scores_[length] = rank_.score(idf_, 1, length);
    return scores_[length];
  }
  /// The members in one word of the set, without most of those that are too long.
  std::uint64_t short_ones(std::size_t w) {
    const auto members = set_.word(w);
    if (members == 0 || too_long_ > UINT8_MAX) return members;
    if (short_ones_.first != w)
      short_ones_ = {
          w, members & bits_below(slots_.capped_lengths_of_word(w), static_cast<std::uint8_t>(too_long_))};
    return short_ones_.second;
  }

  slot_set set_;
  const slot_table& slots_;
  pace pacing_;
  bm25 rank_;
  leaf_label label_;
  std::uint64_t size_;
  double idf_;
  std::uint32_t too_long_ = INT32_MAX; ///< documents of this length are no longer competitive
  /// The argument and the result of the last short_ones().
  std::pair<std::size_t, std::uint64_t> short_ones_{SIZE_MAX, 0};
  std::array<double, 64> scores_{}; ///< by length; 0: not yet computed
};

class weighted_cursor final : public match_cursor {
public:
  weighted_cursor(std::vector<weighted_match> found, const bm25& rank, leaf_label label)
      : found_(std::move(found)), rank_(rank), label_(std::move(label)) {
    for (const auto& match : found_)
      most_ = std::max(most_, score(match));
    update_slot();
  }

  void next() override {
    ++at_;
    update_slot();
  }
  void seek(slot_t target) override {
    if (slot_ >= target) return;
    next();
    if (slot_ >= target) return;
    const auto rest = std::span{found_}.subspan(at_);
    at_ += static_cast<std::size_t>(std::ranges::lower_bound(rest, target, {}, &weighted_match::slot) -
                                    rest.begin());
    update_slot();
  }
  std::uint64_t cost() const override { return found_.size(); }
  std::optional<std::uint64_t> size() const override { return found_.size(); }
  bool insert_all(slot_set& into) const override {
    for (const auto& match : found_)
      into.insert(match.slot);
    return true;
  }
  double bound_of_all() const override { return most_; }

  void add_score(double& sum) override { sum += score(found_[at_]); }
  double bound() override { return score(found_[at_]); }
  void explain(std::vector<score_addend>& out) override {
    const auto& match = found_[at_];
    out.push_back({label_.term, label_.field, match.idf, 1, 0, 0, match.weight, score(match)});
  }

private:
  void update_slot() { slot_ = at_ < found_.size() ? found_[at_].slot : no_slot; }
  double score(const weighted_match& match) const { return match.weight * rank_.bound(match.idf); }

  std::vector<weighted_match> found_;
  std::size_t at_ = 0;
  bm25 rank_;
  leaf_label label_;
  double most_ = 0;
};

} // namespace

cursor_ptr word_matches(const index_view& view, term_number term, double idf, const bm25& rank,
                        leaf_label label, score_range range) {
  return std::make_unique<word_cursor>(view, term, idf, rank, std::move(label), range);
}

cursor_ptr listed_matches(std::vector<found_match> found, double idf, std::function<double(slot_t)> length_of,
                          const bm25& rank, leaf_label label, bool fuzzy) {
  return std::make_unique<match_list_cursor>(std::move(found), idf, std::move(length_of), rank,
                                             std::move(label), fuzzy);
}

cursor_ptr present_matches(slot_set set, const slot_table& slots, pace pacing, std::uint64_t documents,
                           const bm25& rank, leaf_label label) {
  return std::make_unique<presence_cursor>(std::move(set), slots, pacing, documents, rank, std::move(label));
}

cursor_ptr weighted_matches(std::vector<weighted_match> found, const bm25& rank, leaf_label label) {
  return std::make_unique<weighted_cursor>(std::move(found), rank, std::move(label));
}

cursor_ptr set_matches(slot_set set) {
  return std::make_unique<set_cursor>(std::move(set));
}

} // namespace troupe::search
