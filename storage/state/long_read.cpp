#include "storage/state/long_read.hpp"

#include "storage/state/history_hold.hpp"
#include "storage/state/range_page.hpp"
#include "storage/state/read_transaction.hpp"
#include "storage/state/state_machine_parts.hpp"

namespace troupe::storage {

struct long_read::progress {
  /// A range_query and how far it has come.
  struct of_range {
    query asked;
    std::int64_t now_ms = 0;
    std::optional<history_hold> pages; ///< of a later page, which may be of a state that has been replaced
    std::variant<range_page, query_result> page; ///< The result is the refusal of its revision.
    bool is_one_step = false;
  };
  /// A transaction and how far it has come.
  struct of_transaction {
    std::shared_ptr<const transaction> asked;
    read_transaction run;
  };

  static std::optional<result> advance(of_range& range, const state_parts& state, work_budget& step) {
    auto* page = std::get_if<range_page>(&range.page);
    work_budget all;
    if (page != nullptr &&
        !page->advance(range.pages ? range.pages->keys() : *state.keys, range.is_one_step ? all : step))
      return std::nullopt;
    auto found = page != nullptr ? page->take() : std::get<query_result>(range.page);
    if (!range.pages) state.complete(range.asked, range.now_ms, found);
    return found;
  }
  static std::optional<result> advance(of_transaction& t, const state_parts& state, work_budget& step) {
    auto found = t.run.advance(*state.keys, step);
    return found ? std::optional<result>{*std::move(found)} : std::nullopt;
  }

  progress(std::variant<of_range, of_transaction> begun, std::optional<revision_t> needed)
      : read(std::move(begun)), unheld(needed) {}

  std::variant<of_range, of_transaction> read;
  std::optional<revision_t> unheld; ///< The oldest revision that it may read, if nothing holds that.
  std::optional<history_hold> hold; ///< Most reads end in their first step, and never need it.
};

long_read::long_read(const state_machine& machine, const range_query& q, std::int64_t now_ms,
                     const history_hold* pages, const value_test& is_shown) {
  const auto oldest = pages != nullptr ? pages->revision() : machine.compacted();
  const auto newest = pages != nullptr ? pages->revision() : machine.revision();
  const auto at = q.at.value_or(newest);
  progress::of_range range{q, now_ms, {}, query_result{}};
  // The history keeps no vectors, so a plain page of the newest values with their vectors is read at once.
  range.is_one_step = q.vectors && !q.at && !q.scans() && !is_shown;
  if (pages != nullptr) range.pages.emplace(*pages);
  if (auto refused = refuse_revision(at, oldest, newest))
    range.page = *std::move(refused);
  else
    range.page.emplace<range_page>(q, at, oldest, is_shown);
  progress_ =
      std::make_unique<progress>(std::move(range), pages != nullptr ? std::nullopt : std::optional{at});
}

long_read::long_read(const state_machine& machine, std::shared_ptr<const transaction> t) {
  read_transaction run{*t, *machine.parts().keys, machine.level()};
  progress_ =
      std::make_unique<progress>(progress::of_transaction{std::move(t), std::move(run)}, machine.compacted());
}

long_read::long_read(long_read&&) noexcept = default;
long_read& long_read::operator=(long_read&&) noexcept = default;
long_read::~long_read() = default;

std::optional<long_read::result> long_read::advance(const state_machine& machine, work_budget& step) {
  auto found =
      std::visit([&](auto& read) { return progress::advance(read, machine.parts(), step); }, progress_->read);
  if (!found && progress_->unheld)
    progress_->hold.emplace(machine, *std::exchange(progress_->unheld, std::nullopt));
  return found;
}

} // namespace troupe::storage
