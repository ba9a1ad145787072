// Saving and loading the dictionaries of words, keywords and field names.

#include "search/text/field_names.hpp"
#include "search/text/postings/term_dictionary.hpp"
#include "search/text/saved/saved_stream.hpp"

namespace troupe::search {

void term_dictionary::write(index_writer& out) const {
  // Copies, because strings that are added during a pause change these lists.
  const std::vector<term_id> lists[] = {free_, sorted_, unsorted_};
  out.number(limit());
  out.number(strings_.text_bytes());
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
  begins_.grow_to(in.count(sizeof(term_id)));
  const auto text_bytes = in.count(1);
  std::vector<bool> listed(limit());
  for (auto* list : {&free_, &sorted_, &unsorted_}) {
    list->resize(in.count(sizeof(term_id)));
    auto before = none;
    for (auto& id : *list) {
      id = in.value<term_id>();
      if (in.failed() || !in.require(id < limit() && !listed[id], "a string has an impossible number"))
        return {};
      listed[id] = true;
      if (list == &free_) continue;
      const auto string = in.text();
      if (!in.require(string.size() <=
                          std::min(string_pages::string_bytes_max, text_bytes - strings_.text_bytes()),
                      "a string is too long"))
        return {};
      begins_[id] = strings_.add(string);
      in.require(list == &unsorted_ || before == none || text(before) < string, "strings are out of order");
      before = id;
    }
  }
  used_ = sorted_.size() + unsorted_.size();
  in.require(used_ + free_.size() == limit(), "a dictionary lacks strings");
  if (in.failed() || !in.require(fill_table(in.pacing()), "a dictionary has a string twice")) return {};
  note_all_branches();
  for (const auto id : free_)
    listed[id] = false;
  return listed;
}

void term_dictionary::read_by_number(index_reader& in, std::size_t count) {
  for (; count > 0 && !in.failed(); --count) {
    const auto id = static_cast<term_id>(limit());
    const auto string = in.text();
    if (!in.require(string.size() <= string_pages::string_bytes_max, "a string is too long")) return;
    if (string.empty()) {
      begins_.push_back(0);
      push_tightly(free_, id);
    } else {
      place(id, string);
    }
  }
  in.require(fill_table(in.pacing()), "a dictionary has a string twice");
}

void field_names::write(index_writer& out) const {
  out.number(limit());
  for (field_number n = 0; n < limit(); ++n)
    out.text(references_[n] > 0 ? names_.text(n) : "");
}

void field_names::read(index_reader& in) {
  const auto count = std::max(in.count(1), 1U);
  in.require(in.text().empty(), "the first field has a name");
  names_.read_by_number(in, count - 1);
  references_.grow_to(limit());
}

} // namespace troupe::search
