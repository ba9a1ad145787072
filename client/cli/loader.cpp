#include "client/cli/loader.hpp"

#include "command/codec.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace troupe::client {

namespace {

bool is_refused_vector(const operation_result& r) {
  auto* stored = std::get_if<put_embedding_result>(&r);
  return stored && !stored->accepted;
}

} // namespace

result<void> bulk_loader::add(std::vector<operation> item) {
  std::size_t bytes = 0;
  for (auto& one : item)
    bytes += encoded_size(one);
  if (items_ > 0 && (items_ >= bulk_items || bytes_ + bytes > bulk_bytes))
    if (auto done = flush(); !done) return done;
  if (auto* put = std::get_if<put_operation>(&item.front()); put && only_absent_)
    bulk_.compares.push_back({put->key, compare_target::exists, compare_op::equal, {}, 0});
  std::ranges::move(item, std::back_inserter(bulk_.success));
  ++items_;
  bytes_ += bytes;
  return {};
}

result<void> bulk_loader::flush() {
  if (items_ == 0) return {};
  auto done = store_.transact(std::exchange(bulk_, {}));
  const auto items = std::exchange(items_, 0);
  bytes_ = 0;
  if (!done) return done.error();
  if (!done->succeeded)
    return failure{failure_kind::conflict, "a client has created one of the next keys meanwhile"};
  written_ += items;
  refused_vectors_ += static_cast<std::uint64_t>(std::ranges::count_if(done->results, is_refused_vector));
  return {};
}

} // namespace troupe::client
