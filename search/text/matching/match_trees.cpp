#include "search/text/matching/match_cursor.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace troupe::search {

namespace {

double sum_of_bounds(const std::vector<cursor_ptr>& cursors) {
  double sum = 0;
  for (auto& c : cursors)
    sum += c->bound_of_all();
  return sum;
}

template <class Cursors>
std::uint64_t sum_of_insertion_costs(const Cursors& cursors) {
  std::uint64_t sum = 0;
  for (const auto& c : cursors)
    sum += c->insertion_cost();
  return sum;
}

class conjunction_cursor final : public match_cursor {
public:
  conjunction_cursor(std::vector<cursor_ptr> wanted, std::vector<cursor_ptr> unwanted,
                     std::vector<cursor_ptr> unscored)
      : wanted_(std::move(wanted)), unwanted_(std::move(unwanted)), unscored_(std::move(unscored)) {
    for (auto* list : {&wanted_, &unscored_})
      for (auto& c : *list)
        walked_.push_back(c.get());
    std::stable_sort(walked_.begin(), walked_.end(), [](auto* a, auto* b) { return a->cost() < b->cost(); });
    for (auto& c : wanted_)
      if (c.get() != walked_.front()) followers_most_ += c->bound_of_all();
    align(0);
  }

  void next() override {
    walked_.front()->next();
    align(walked_.front()->slot());
  }
  void seek(slot_t target) override {
    if (slot_ < target) align(target);
  }
  void next_competitive(double min_score, slot_t until) override {
    min_score *= 1 - rounding;
    auto* lead = walked_.front();
    for (auto end = slot_;;) {
      if (end > slot_)
        lead->seek(end + 1);
      else
        lead->next_competitive(min_score - followers_most_, until);
      align(lead->slot());
      if (slot_ >= until || bound() >= min_score) return;
      end = until - 1;
      for (auto& c : wanted_)
        end = std::min(end, c->bound_end());
    }
  }
  std::uint64_t cost() const override { return walked_.front()->cost(); }
  bool insert_all(slot_set& into) const override {
    if (!unwanted_.empty() || insertion_cost() / visit_cost > cost()) return false;
    slot_set all(into.end());
    for (auto* c : walked_) {
      slot_set one(into.end());
      if (!c->insert_all(one)) return false;
      if (c == walked_.front())
        all = std::move(one);
      else
        all.intersect(one);
    }
    into.unite(all);
    return true;
  }
  std::uint64_t insertion_cost() const override { return sum_of_insertion_costs(walked_); }
  double bound_of_all() const override { return sum_of_bounds(wanted_); }

  void add_score(double& sum) override {
    for (auto& c : wanted_)
      c->add_score(sum);
  }
  double bound() override {
    double sum = 0;
    for (auto& c : wanted_)
      sum += c->bound();
    return sum;
  }
  void explain(std::vector<score_addend>& out) override {
    for (auto& c : wanted_)
      c->explain(out);
  }

private:
  bool excluded(slot_t s) {
    for (auto& c : unwanted_) {
      c->seek(s);
      if (c->slot() == s) return true;
    }
    return false;
  }
  /// Advances to the first slot at or after target that all children match and nothing excludes. The child
  /// with the fewest matches leads; a child that is further ahead sets the next target.
  void align(slot_t target) {
    auto* lead = walked_.front();
    for (;;) {
      lead->seek(target);
      target = lead->slot();
      if (target == no_slot) break;
      bool all = true;
      for (std::size_t i = 1; i < walked_.size() && all; ++i) {
        walked_[i]->seek(target);
        if (walked_[i]->slot() == target) continue;
        target = walked_[i]->slot();
        all = false;
      }
      if (target == no_slot) break;
      if (!all) continue;
      if (!excluded(target)) {
        slot_ = target;
        return;
      }
      ++target;
    }
    slot_ = no_slot;
  }

  std::vector<cursor_ptr> wanted_;
  std::vector<cursor_ptr> unwanted_;
  std::vector<cursor_ptr> unscored_;
  std::vector<match_cursor*> walked_; ///< `wanted_` and `unscored_`, fewest matches first
  double followers_most_ = 0;         ///< that all but the first of them can score
};

/// A cursor whose score is the sum over those of its children that are at the same slot.
class scored_children_cursor : public match_cursor {
public:
  double bound_of_all() const override { return sum_of_bounds(children_); }

  void add_score(double& sum) override {
    for (auto& c : children_)
      if (c->slot() == slot_) c->add_score(sum);
  }
  double bound() override {
    double sum = 0;
    for (auto& c : children_)
      if (c->slot() == slot_) sum += c->bound();
    return sum;
  }
  void explain(std::vector<score_addend>& out) override {
    for (auto& c : children_)
      if (c->slot() == slot_) c->explain(out);
  }

protected:
  explicit scored_children_cursor(std::vector<cursor_ptr> children) : children_(std::move(children)) {}

  std::vector<cursor_ptr> children_;
};

class union_cursor : public scored_children_cursor {
public:
  explicit union_cursor(std::vector<cursor_ptr> children) : scored_children_cursor(std::move(children)) {
    update_slot();
  }

  void next() override {
    for (auto& c : children_)
      if (c->slot() == slot_) c->next();
    update_slot();
  }
  void seek(slot_t target) override {
    if (slot_ >= target) return;
    for (auto& c : children_)
      c->seek(target);
    update_slot();
  }
  std::uint64_t cost() const override {
    std::uint64_t sum = 0;
    for (auto& c : children_)
      sum += c->cost();
    return sum;
  }
  bool insert_all(slot_set& into) const override {
    return std::ranges::all_of(children_, [&](auto& c) { return c->insert_all(into); });
  }
  std::uint64_t insertion_cost() const override { return sum_of_insertion_costs(children_); }

protected:
  void update_slot() {
    slot_ = no_slot;
    for (auto& c : children_)
      slot_ = std::min(slot_, c->slot());
  }
};

class alternatives_cursor final : public union_cursor {
public:
  using union_cursor::union_cursor;

  void next_competitive(double min_score, slot_t until) override {
    // Another call may have an earlier `until`, so no child skips beyond the next match of another.
    for (auto& c : children_)
      if (c->slot() != slot_) until = std::min(until, c->slot());
    for (auto& c : children_)
      if (c->slot() == slot_) c->next_competitive(min_score, until);
    update_slot();
  }
  std::optional<std::uint64_t> size() const override {
    const bool is_known = std::ranges::all_of(children_, [](auto& c) { return c->size() == c->cost(); });
    return is_known ? std::optional{cost()} : std::nullopt;
  }
  double bound_of_all() const override {
    double most = 0;
    for (auto& c : children_)
      most = std::max(most, c->bound_of_all());
    return most;
  }
};

/// Matches that only have children of low scores are not visited once better ones are known (MaxScore; Turtle
/// and Flood, "Query evaluation: strategies and optimizations", 1995).
class disjunction_cursor : public union_cursor {
public:
  /// Each child adds `presence_share` of its largest score wherever it matches. `all_first`: a match of all
  /// children may have any score.
  explicit disjunction_cursor(std::vector<cursor_ptr> children, double presence_share = 0,
                              bool all_first = false)
      : union_cursor(std::move(children)), all_first_(all_first) {
    for (auto& c : children_)
      by_bound_.push_back(
          {c.get(), presence_share * c->bound_of_all(), (1 + presence_share) * c->bound_of_all()});
    std::ranges::stable_sort(by_bound_, {}, &ranked_child::most);
  }

  void next_competitive(double min_score, slot_t until) override {
    min_score *= 1 - rounding;
    while (optional_ + 1 < by_bound_.size() && optional_most_ + by_bound_[optional_].most < min_score)
      optional_most_ += by_bound_[optional_++].most;
    const auto optional = std::span(by_bound_).first(optional_);
    const auto essential = std::span(by_bound_).subspan(optional_);
    const auto& leader = essential.front();
    const bool leader_skips = essential.size() == 1 && !all_first_;
    for (;;) {
      if (leader_skips && leader.cursor->slot() == slot_)
        leader.cursor->next_competitive(min_score - optional_most_ - leader.presence, until);
      const auto target = slot_ + 1;
      slot_ = no_slot;
      for (auto& c : essential) {
        if (c.cursor->slot() < target) c.cursor->next();
        slot_ = std::min(slot_, c.cursor->slot());
      }
      if (slot_ >= until) {
        for (auto& c : optional) {
          c.cursor->seek(std::max(target, until));
          slot_ = std::min(slot_, c.cursor->slot());
        }
        return;
      }
      if (reaches(min_score, optional, essential)) return;
    }
  }

private:
  struct ranked_child {
    match_cursor* cursor;
    double presence; ///< that it adds wherever it matches
    double most;     ///< that it adds, with its presence
  };

  /// Whether the current slot may have this score. Only then is each child at this slot or at a later one.
  bool reaches(double min_score, std::span<ranked_child> optional, std::span<ranked_child> essential) {
    double most = optional_most_;
    bool all = all_first_;
    const auto add = [&](const ranked_child& c) {
      if (c.cursor->slot() == slot_)
        c.cursor->add_score(most += c.presence);
      else
        all = false;
    };
    std::ranges::for_each(essential, add);
    for (auto i = optional.size(); i > 0; --i) {
      if (!all && most < min_score) return false;
      optional[i - 1].cursor->seek(slot_);
      most -= optional[i - 1].most;
      add(optional[i - 1]);
    }
    return all || most >= min_score;
  }

  bool all_first_;
  std::vector<ranked_child> by_bound_;
  /// So many children, the first of `by_bound_`, do not reach the minimum score together.
  std::size_t optional_ = 0;
  double optional_most_ = 0; ///< that they add to a match at most
};

/// A disjunction in which it matters how many children match. BM25 gives a word in a long text a score near
/// 0, so a short text with one of the words would rank above a long text with several of them.
class ranked_disjunction_cursor final : public disjunction_cursor {
public:
  ranked_disjunction_cursor(std::vector<cursor_ptr> children, bool all_first, std::vector<bool> guessed)
      : disjunction_cursor(std::move(children), presence_share, all_first), guessed_(std::move(guessed)),
        most_(disjunction_cursor::bound_of_all()), all_bonus_(all_first ? most_ * (1 + presence_share) : 0) {
    for (auto& c : children_)
      presence_.push_back(presence_share * c->bound_of_all());
    guessed_share_ = share_of_guesses();
  }

  double bound_of_all() const override { return most_ * (1 + presence_share) + all_bonus_; }
  void add_score(double& sum) override {
    double own = 0;
    disjunction_cursor::add_score(own);
    own += bonus();
    sum += is_only_guessed() ? own * guessed_share_ : own;
  }
  double bound() override { return disjunction_cursor::bound() + bonus(); }
  void explain(std::vector<score_addend>& out) override {
    const auto first = out.size();
    disjunction_cursor::explain(out);
    out.push_back({"words found", {}, 0, 0, 0, 0, 1, bonus()});
    if (!is_only_guessed()) return;
    for (auto& part : std::span{out}.subspan(first)) {
      part.weight *= guessed_share_;
      part.score *= guessed_share_;
    }
  }

private:
  /// Part of a word's largest score that it adds wherever it occurs, as the lower bound of BM25+ (Lv and
  /// Zhai, "Lower-bounding term frequency normalization", CIKM 2011), but smaller.
  static constexpr double presence_share = 0.1;

  /// The factor by which all guessed children together score less than the presence of any other one.
  double share_of_guesses() const {
    double guesses = 0;
    for (std::size_t i = 0; i < children_.size(); ++i)
      if (guessed_[i]) guesses += children_[i]->bound_of_all() + presence_[i];
    double share = 1;
    for (std::size_t i = 0; i < children_.size() && guesses > 0; ++i)
      if (!guessed_[i] && presence_[i] > 0) share = std::min(share, presence_[i] / guesses);
    return share;
  }
  bool is_only_guessed() const {
    if (guessed_share_ == 1) return false;
    for (std::size_t i = 0; i < children_.size(); ++i)
      if (!guessed_[i] && children_[i]->slot() == slot_) return false;
    return true;
  }
  double bonus() const {
    double sum = 0;
    bool all = true;
    for (std::size_t i = 0; i < children_.size(); ++i) {
      if (children_[i]->slot() == slot_)
        sum += presence_[i];
      else
        all = false;
    }
    return all ? sum + all_bonus_ : sum;
  }

  std::vector<bool> guessed_;
  double guessed_share_ = 1;
  double most_;                  ///< that the children can score together
  double all_bonus_;             ///< of a match of all children
  std::vector<double> presence_; ///< that each child adds wherever it matches
};

class preference_cursor final : public scored_children_cursor {
public:
  explicit preference_cursor(std::vector<cursor_ptr> children)
      : scored_children_cursor(std::move(children)), first_most_(children_.front()->bound_of_all()) {
    update_slot();
  }

  void next() override {
    children_.front()->next();
    update_slot();
  }
  void seek(slot_t target) override {
    children_.front()->seek(target);
    update_slot();
  }
  void next_competitive(double min_score, slot_t until) override {
    // What the others match may score more than the bounds of the first child say.
    for (std::size_t i = 1; i < children_.size(); ++i) {
      children_[i]->seek(slot_ + 1);
      until = std::min(until, children_[i]->slot());
    }
    if (first_most_ < min_score * (1 - rounding))
      children_.front()->seek(std::max(slot_ + 1, until));
    else
      children_.front()->next_competitive(min_score, until);
    update_slot();
  }
  std::uint64_t cost() const override { return children_.front()->cost(); }
  std::optional<std::uint64_t> size() const override { return children_.front()->size(); }
  bool insert_all(slot_set& into) const override { return children_.front()->insert_all(into); }
  std::uint64_t insertion_cost() const override { return children_.front()->insertion_cost(); }

private:
  void update_slot() {
    slot_ = children_.front()->slot();
    for (std::size_t i = 1; i < children_.size(); ++i)
      children_[i]->seek(slot_);
  }

  double first_most_; ///< that the first child can score
};

} // namespace

cursor_ptr make_conjunction(std::vector<cursor_ptr> wanted, std::vector<cursor_ptr> unwanted,
                            std::vector<cursor_ptr> unscored) {
  if (wanted.size() == 1 && unwanted.empty() && unscored.empty()) return std::move(wanted.front());
  return std::make_unique<conjunction_cursor>(std::move(wanted), std::move(unwanted), std::move(unscored));
}

cursor_ptr make_ranked_disjunction(std::vector<cursor_ptr> children, bool all_first,
                                   std::vector<bool> guessed) {
  if (children.size() == 1) return std::move(children.front());
  return std::make_unique<ranked_disjunction_cursor>(std::move(children), all_first, std::move(guessed));
}

cursor_ptr make_disjunction(std::vector<cursor_ptr> children) {
  if (children.size() == 1) return std::move(children.front());
  return std::make_unique<disjunction_cursor>(std::move(children));
}

cursor_ptr make_alternatives(std::vector<cursor_ptr> children) {
  return std::make_unique<alternatives_cursor>(std::move(children));
}

cursor_ptr make_preference(std::vector<cursor_ptr> children) {
  children.erase(std::remove_if(children.begin() + 1, children.end(), [](auto& c) { return c->size() == 0; }),
                 children.end());
  if (children.size() == 1) return std::move(children.front());
  return std::make_unique<preference_cursor>(std::move(children));
}

} // namespace troupe::search
