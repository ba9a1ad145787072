#include "command/transaction.hpp"

#include "base/one_of.hpp"

#include <algorithm>

namespace troupe {

namespace {

[[gnu::noinline]] format_version highest_format(const transaction& t) {
  auto highest = t.keep_order ? command_format_version_rich : command_format_version;
  for (const auto& c : t.compares)
    highest = std::max(highest, c.format());
  const auto of = []<class Op>(const Op& op) {
    return std::same_as<Op, transaction> ? std::max(op.format(), command_format_version_rich) : op.format();
  };
  for (const auto* branch : {&t.success, &t.failure})
    for (const auto& op : *branch)
      highest = std::max(highest, std::visit(of, op));
  return highest;
}

} // namespace

format_version transaction::format() const {
  const auto* put = single_put();
  return put != nullptr && !keep_order ? put->format() : highest_format(*this);
}

bool transaction::may_grow() const {
  return any_operation(*this, [](const auto& op) { return op.may_grow(); });
}

bool transaction::only_reads() const {
  return !any_operation(*this, [](const auto& op) { return op.footprint().writes != write_kind::none; });
}

bool shows_value(const operation_result& result, const std::function<bool(const key_value&)>& test) {
  return std::visit(
      [&]<class Result>(const Result& r) {
        if constexpr (std::same_as<Result, transaction_result>)
          return std::ranges::any_of(r.results,
                                     [&](const operation_result& one) { return shows_value(one, test); });
        else if constexpr (one_of<Result, lease_result, hidden_result>)
          return false;
        else
          return std::ranges::any_of(r.values(), test);
      },
      result);
}

} // namespace troupe
