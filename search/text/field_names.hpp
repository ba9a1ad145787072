#pragma once

// Maps the names of JSON fields to numbers, with a reference count for each name.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

class index_reader;
class index_writer;

using field_number = std::uint32_t;

class field_names {
public:
  field_names() { acquire(""); }

  /// Returns the number of a name and adds one reference. The empty name always has number 0.
  field_number acquire(std::string_view name) {
    auto found = numbers_.find(name);
    if (found == numbers_.end()) {
      field_number n;
      if (free_.empty()) {
        n = static_cast<field_number>(users_.size());
        users_.push_back({});
      } else {
        n = free_.back();
        free_.pop_back();
      }
      found = numbers_.emplace(std::string(name), n).first;
      users_[n].name = found->first;
      bytes_ += name.size() + per_name;
    }
    ++users_[found->second].count;
    return found->second;
  }
  void acquire(field_number n) { ++users_[n].count; }
  /// Drops one reference. After the last one the number is reused for another name.
  void release(field_number n) {
    if (--users_[n].count > 0) return;
    bytes_ -= users_[n].name.size() + per_name;
    numbers_.erase(numbers_.find(users_[n].name));
    users_[n].name.clear();
    free_.push_back(n);
  }
  std::optional<field_number> find(std::string_view name) const {
    auto found = numbers_.find(name);
    if (found == numbers_.end()) return std::nullopt;
    return found->second;
  }
  /// Calls use(number) for this field and for each field inside it: "author", "author.name".
  template <class Use>
  void each_of(const std::string& name, Use use) const {
    if (auto own = find(name)) use(*own);
    const auto inside = name + '.';
    for (auto at = numbers_.lower_bound(inside); at != numbers_.end() && at->first.starts_with(inside); ++at)
      use(at->second);
  }
  /// Calls use(name, number) for each field, in the order of the names.
  template <class Use>
  void each(Use use) const {
    for (const auto& [name, number] : numbers_)
      use(name, number);
  }
  std::uint64_t memory_bytes() const { return bytes_ * 2 + users_.capacity() * sizeof(user); }

  // saved_dictionaries.cpp. After read(), acquire the references and call release_unused().
  void write(index_writer& out) const;
  void read(index_reader& in);
  void release_unused();
  std::size_t limit() const { return users_.size(); }
  bool is_named(field_number n) const { return n == 0 || (n < limit() && !users_[n].name.empty()); }

private:
  static constexpr std::uint64_t per_name = 48;
  struct user {
    std::string name;
    std::uint64_t count = 0;
  };
  std::map<std::string, field_number, std::less<>> numbers_;
  std::vector<user> users_; ///< by number
  std::vector<field_number> free_;
  std::uint64_t bytes_ = 0;
};

} // namespace troupe::search
