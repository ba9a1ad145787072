#include "command/bulk.hpp"

#include "command/codec.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace troupe {

namespace {

std::size_t bytes_of_item(const std::vector<operation>& item) {
  std::size_t bytes = 0;
  for (const auto& one : item)
    bytes += encoded_size(one);
  return bytes;
}

} // namespace

bool bulk_builder::has_room_for(const std::vector<operation>& item) const {
  return items_ == 0 || (items_ < items_max && bytes_ + bytes_of_item(item) <= bytes_max_);
}

void bulk_builder::add(std::vector<operation> item, bool only_absent) {
  ++items_;
  bytes_ += bytes_of_item(item);
  if (const auto* put = std::get_if<put_operation>(&item.front()); put != nullptr && only_absent)
    bulk_.compares.push_back({put->key, compare_target::exists, compare_op::equal, {}, 0});
  std::ranges::move(item, std::back_inserter(bulk_.success));
}

transaction bulk_builder::take() {
  items_ = bytes_ = 0;
  return std::exchange(bulk_, {});
}

std::uint64_t count_refused_vectors(const std::vector<operation_result>& results) {
  std::uint64_t count = 0;
  for (const auto& one : results) {
    if (const auto* nested = std::get_if<transaction_result>(&one))
      count += count_refused_vectors(nested->results);
    if (const auto* stored = std::get_if<put_embedding_result>(&one); stored != nullptr && !stored->accepted)
      ++count;
  }
  return count;
}

} // namespace troupe
