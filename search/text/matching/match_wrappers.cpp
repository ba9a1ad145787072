// Cursors that change what one other cursor finds.

#include "search/text/matching/match_cursor.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace troupe::search {

namespace {

class scaled_cursor final : public match_cursor {
public:
  scaled_cursor(cursor_ptr matches, double factor) : matches_(std::move(matches)), factor_(factor) {
    slot_ = matches_->slot();
  }

  void next() override {
    matches_->next();
    slot_ = matches_->slot();
  }
  void seek(slot_t target) override {
    matches_->seek(target);
    slot_ = matches_->slot();
  }
  void next_competitive(double min_score, slot_t until) override {
    matches_->next_competitive(min_score / factor_ * (1 - rounding), until);
    slot_ = matches_->slot();
  }
  std::uint64_t cost() const override { return matches_->cost(); }
  std::optional<std::uint64_t> size() const override { return matches_->size(); }
  bool insert_all(slot_set& into) const override { return matches_->insert_all(into); }
  std::uint64_t insertion_cost() const override { return matches_->insertion_cost(); }
  double bound_of_all() const override { return factor_ * matches_->bound_of_all(); }

  void add_score(double& sum) override {
    double own = 0;
    matches_->add_score(own);
    sum += factor_ * own;
  }
  double bound() override { return factor_ * matches_->bound(); }
  slot_t bound_end() const override { return matches_->bound_end(); }
  void explain(std::vector<score_addend>& out) override {
    const auto first = out.size();
    matches_->explain(out);
    for (auto& part : std::span{out}.subspan(first)) {
      part.weight *= factor_;
      part.score *= factor_;
    }
  }

private:
  cursor_ptr matches_;
  double factor_;
};

class bonus_cursor final : public match_cursor {
public:
  bonus_cursor(cursor_ptr matches, double score) : matches_(std::move(matches)), score_(score) {
    slot_ = matches_->slot();
  }

  void next() override { seek(slot_ + 1); }
  void seek(slot_t target) override {
    matches_->seek(target);
    slot_ = matches_->slot();
  }
  std::uint64_t cost() const override { return matches_->cost(); }
  double bound_of_all() const override { return score_; }
  void add_score(double& sum) override { sum += score_; }
  double bound() override { return score_; }
  void explain(std::vector<score_addend>& out) override {
    out.push_back({"words found", {}, 0, 0, 0, 0, 1, score_});
  }

private:
  cursor_ptr matches_;
  double score_;
};

class restriction_cursor final : public match_cursor {
public:
  restriction_cursor(cursor_ptr all, const slot_set& to, std::uint64_t count)
      : all_(std::move(all)), to_(to), count_(count), leads_(count < all_->cost() / 2) {
    skip_others();
  }

  void next() override {
    if (leads_) return seek(to_.next(slot_ + 1));
    all_->next();
    skip_others();
  }
  void seek(slot_t target) override {
    all_->seek(target);
    skip_others();
  }
  void next_competitive(double min_score, slot_t until) override {
    if (leads_ && all_->bound() >= min_score) return next();
    all_->next_competitive(min_score, until);
    skip_others();
  }
  std::uint64_t cost() const override { return std::min(all_->cost(), count_); }
  bool insert_all(slot_set& into) const override {
    if (all_->insertion_cost() / visit_cost > count_) return false;
    slot_set found(into.end());
    if (!all_->insert_all(found)) return false;
    found.intersect(to_);
    into.unite(found);
    return true;
  }
  double bound_of_all() const override { return all_->bound_of_all(); }

  void add_score(double& sum) override { all_->add_score(sum); }
  double bound() override { return all_->bound(); }
  void explain(std::vector<score_addend>& out) override { all_->explain(out); }

private:
  void skip_others() {
    while ((slot_ = to_.next(all_->slot())) != all_->slot() && slot_ != no_slot)
      all_->seek(slot_);
  }

  cursor_ptr all_;
  const slot_set& to_;
  std::uint64_t count_;
  bool leads_; ///< the set has far fewer members, so they say where to look next
};

} // namespace

cursor_ptr make_restriction(cursor_ptr all, const slot_set& to, std::uint64_t count) {
  return std::make_unique<restriction_cursor>(std::move(all), to, count);
}

cursor_ptr make_bonus(cursor_ptr matches, double score) {
  return std::make_unique<bonus_cursor>(std::move(matches), score);
}

cursor_ptr make_scaled(cursor_ptr matches, double factor) {
  return factor == 1 ? std::move(matches) : std::make_unique<scaled_cursor>(std::move(matches), factor);
}

} // namespace troupe::search
