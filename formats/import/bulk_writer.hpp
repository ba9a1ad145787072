#pragma once

// Writes the items of an import or a restore in their order, in transactions of a bounded size, one at a
// time. An item is the operations on one key, which stay in one transaction.

#include "command/codec.hpp"
#include "command/write_warnings.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

namespace troupe::importer {

/// A larger item has a transaction to itself.
inline constexpr std::size_t bulk_bytes_max = std::size_t{1} << 20;
inline constexpr std::size_t bulk_items_max = 10'000;
/// A patch costs as much as the value that it changes, whose size is not known.
inline constexpr std::size_t bulk_patches_max = 500;

/// Vectors that a write brought and the cluster did not store.
inline std::uint64_t count_refused_vectors(const std::vector<operation_result>& results) {
  std::uint64_t count = 0;
  for (const auto& one : results) {
    if (const auto* nested = std::get_if<transaction_result>(&one))
      count += count_refused_vectors(nested->results);
    if (const auto* stored = std::get_if<put_embedding_result>(&one); stored != nullptr && !stored->accepted)
      ++count;
  }
  return count;
}

inline std::string refused_vectors_text(std::uint64_t count) {
  return std::to_string(count) +
         " values were written without their vectors: the cluster makes its own, or has another model. "
         "Your own vectors need a collection with client_vectors";
}

/// `Status`: the caller's result without a value. It is true if it is default-constructed.
template <class Status>
class bulk_writer {
public:
  /// Applies a transaction of so many items, and sets the result if that succeeds.
  using sender = std::function<Status(transaction, std::size_t items, command_result&)>;

  explicit bulk_writer(sender send, std::size_t bytes_max = bulk_bytes_max)
      : send_(std::move(send)), bytes_max_(bytes_max) {}

  /// First writes the waiting items if this one does not fit beside them. If that fails, it is not added.
  Status add(std::vector<operation> item) {
    std::size_t bytes = 0;
    for (const auto& one : item)
      bytes += encoded_size(one);
    const bool is_patch = !item.empty() && std::holds_alternative<merge_patch_operation>(item.front());
    if (waiting_ >= (is_patch ? bulk_patches_max : bulk_items_max) || bytes_ + bytes > bytes_max_)
      if (auto done = flush(); !done) return done;
    ++waiting_;
    bytes_ += bytes;
    std::ranges::move(item, std::back_inserter(bulk_.success));
    return {};
  }
  /// As add(), for a put that is left out if its key exists then.
  Status add_if_missing(std::vector<operation> item) {
    const auto key = std::get<put_operation>(item.front()).key;
    return add({transaction{{{key, compare_target::exists, compare_op::equal, {}, 0}}, std::move(item), {}}});
  }
  /// Writes the waiting items. They are dropped also if that fails.
  Status flush() {
    if (waiting_ == 0) return {};
    const auto items = std::exchange(waiting_, 0);
    bytes_ = 0;
    command_result done;
    if (auto sent = send_(std::exchange(bulk_, {}), items, done); !sent) return sent;
    sent_ += items;
    for (const auto& one : done.results)
      if (const auto* guarded = std::get_if<transaction_result>(&one); guarded && !guarded->succeeded)
        ++left_out_;
    for (auto& warning : done.warnings)
      if (warnings_.size() <= write_warnings_max) warnings_.push_back(std::move(warning));
    refused_vectors_ += count_refused_vectors(done.results);
    return {};
  }

  std::uint64_t written() const { return sent_ - left_out_; }
  std::uint64_t left_out() const { return left_out_; }
  std::uint64_t waiting() const { return waiting_; }
  std::uint64_t refused_vectors() const { return refused_vectors_; }
  /// The first of those about values that search will not find.
  const std::vector<std::string>& warnings() const { return warnings_; }

private:
  sender send_;
  std::size_t bytes_max_;
  transaction bulk_;
  std::size_t waiting_ = 0;
  std::size_t bytes_ = 0;
  std::uint64_t sent_ = 0;
  std::uint64_t left_out_ = 0;
  std::uint64_t refused_vectors_ = 0;
  std::vector<std::string> warnings_;
};

} // namespace troupe::importer
