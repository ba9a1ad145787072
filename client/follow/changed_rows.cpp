#include "client/follow/changed_rows.hpp"

#include <algorithm>
#include <utility>

namespace troupe::follow {

namespace {

constexpr std::size_t bytes_of_entry = 100;

} // namespace

change_collector::change_collector(std::span<const join> joins, log_position start)
    : joins_(joins), received_(start) {
  take();
}

void change_collector::add(const stream::message& message) {
  std::visit([this](const auto& one) { note(one); }, message);
}

changed_rows change_collector::take() {
  return std::exchange(changes_, {.by_join = std::vector<std::set<text_row>>(joins_.size())});
}

void change_collector::note(const stream::keepalive& message) {
  // The server decodes from an earlier position than that of the slot, and reports those too.
  if (!open_) received_ = std::max(received_, message.sent);
}

void change_collector::note(const stream::commit& message) {
  open_.reset();
  received_ = std::max(received_, message.end);
}

void change_collector::note(const stream::relation& message) {
  note_transaction();
  changes_.may_be_redefined = true;
  auto& joined = tables_[message.id] = {};
  for (std::size_t i = 0; i < joins_.size(); ++i) {
    if (!joins_[i].members.contains(message.id)) continue;
    joined_columns found{i, {}};
    for (const auto& name : joins_[i].own_columns) {
      const auto column = std::ranges::find(message.columns, name, &stream::relation::column::name);
      if (column != message.columns.end() && column->is_identity)
        found.places.push_back(static_cast<std::size_t>(column - message.columns.begin()));
    }
    // When these changes were made, the table may have had other columns or another replica identity.
    if (found.places.size() != joins_[i].own_columns.size()) found.places.clear();
    joined.push_back(std::move(found));
  }
}

void change_collector::note(const stream::row_change& message) {
  note_transaction();
  for (const auto& [number, places] : tables_[message.table]) {
    changes_.concerns_all = changes_.concerns_all || places.empty();
    for (std::size_t row = 0; row < message.rows.size() && !places.empty(); ++row) {
      text_row values;
      std::size_t bytes = 0;
      for (const auto place : places) {
        // A large value that an update has left alone is in the old row.
        const auto& own = message.rows[row].at(place);
        const auto& one = own.is == stream::field::kind::unchanged ? message.rows.front().at(place) : own;
        changes_.concerns_all = changes_.concerns_all || one.is == stream::field::kind::unchanged;
        if (one.is == stream::field::kind::text) values.emplace_back(one.text);
        bytes += bytes_of_entry + one.text.size();
      }
      // NULL joins no row.
      if (values.size() == places.size() && changes_.by_join[number].insert(std::move(values)).second)
        changes_.bytes += bytes;
    }
  }
}

void change_collector::note(const stream::truncate& /*message*/) {
  note_transaction();
  changes_.concerns_all = true;
}

void change_collector::note_transaction() {
  if (!open_) return;
  if (changes_.empty()) changes_.first_commit_unix_ms = open_->committed_unix_ms;
  if (changes_.transactions.insert(open_->transaction).second) changes_.bytes += bytes_of_entry;
}

} // namespace troupe::follow
