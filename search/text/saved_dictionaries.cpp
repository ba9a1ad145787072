// Saving and loading the dictionaries of words, keywords and field names.

#include "search/text/field_names.hpp"
#include "search/text/saved_stream.hpp"
#include "search/text/term_dictionary.hpp"

namespace troupe::search {

void term_dictionary::write(index_writer& out) const {
  // Copies, because strings that are added during a pause change these lists.
  const std::vector<term_id> lists[] = {free_, sorted_, unsorted_};
  out.number(limit());
  out.number(bytes_.size());
  for (const auto& list : lists) {
    out.number(list.size());
    for (const auto id : list) {
      out.value(id);
      if (&list != &lists[0]) out.text(text(id));
      out.may_pause(100);
    }
  }
}

std::vector<bool> term_dictionary::read(index_reader& in) {
  begins_.resize(in.count(sizeof(term_id)));
  lengths_.resize(limit());
  bytes_.resize(in.count(1));
  std::vector<bool> listed(limit());
  std::size_t filled = 0;
  for (auto* list : {&free_, &sorted_, &unsorted_}) {
    list->resize(in.count(sizeof(term_id)));
    std::optional<std::string_view> before;
    for (auto& id : *list) {
      id = in.value<term_id>();
      if (in.failed() || !in.require(id < limit() && !listed[id], "a string has an impossible number"))
        return {};
      listed[id] = true;
      if (list == &free_) continue;
      const auto length = in.number(std::min<std::size_t>(UINT16_MAX, bytes_.size() - filled));
      const std::string_view string{bytes_.data() + filled, length};
      in.bytes(bytes_.data() + filled, length);
      begins_[id] = static_cast<std::uint32_t>(filled);
      lengths_[id] = static_cast<std::uint16_t>(length);
      filled += length;
      in.require(list == &unsorted_ || !before || *before < string, "strings are out of order");
      before = string;
    }
  }
  used_ = sorted_.size() + unsorted_.size();
  in.require(used_ + free_.size() == limit(), "a dictionary lacks strings");
  if (in.failed() || !in.require(fill_table(in.pacing()), "a dictionary has a string twice")) return {};
  for (const auto id : free_)
    listed[id] = false;
  return listed;
}

void field_names::write(index_writer& out) const {
  out.number(users_.size());
  for (const auto& one : users_)
    out.text(one.name);
}

void field_names::read(index_reader& in) {
  users_.resize(std::max(in.count(1), 1U));
  in.require(in.text().empty(), "the first field has a name");
  for (field_number n = 1; n < users_.size() && !in.failed(); ++n) {
    const auto& name = users_[n].name = in.text();
    if (name.empty()) continue;
    in.require(numbers_.emplace(name, n).second, "two fields have one name");
    bytes_ += name.size() + per_name;
  }
}

void field_names::release_unused() {
  for (field_number n = 1; n < users_.size(); ++n) {
    if (!is_named(n)) {
      free_.push_back(n);
      continue;
    }
    acquire(n);
    release(n);
  }
}

} // namespace troupe::search
