#pragma once

#include "command/transaction.hpp"

#include <deque>
#include <utility>

namespace troupe {

/// Holds the embeddings of one batch until the log has applied them, since an endpoint charges for making
/// them again. If a value or its model changes meanwhile, applying ignores its embedding.
class unstored_embeddings {
public:
  /// The vectors of a proposal have at most this size, unless they are those of one value.
  static constexpr std::size_t proposal_bytes = std::size_t{4} << 20;

  bool empty() const { return waiting_.empty(); }
  void add(put_embedding_operation made) { waiting_.push_back(std::move(made)); }

  /// Returns a transaction that stores the oldest embeddings. They stay here until proposal_ended(), so that
  /// a failed proposal can be repeated.
  transaction next_proposal() {
    transaction out;
    std::size_t bytes = 0;
    for (const auto& next : waiting_) {
      bytes += next.vectors.size();
      if (bytes > proposal_bytes && !out.success.empty()) break;
      out.success.emplace_back(next);
    }
    proposed_ = std::ssize(out.success);
    return out;
  }
  /// Removes the embeddings that next_proposal() has last returned.
  void proposal_ended() { waiting_.erase(waiting_.begin(), waiting_.begin() + std::exchange(proposed_, 0)); }

private:
  std::deque<put_embedding_operation> waiting_;
  std::ptrdiff_t proposed_ = 0; ///< how many of the first ones are in the last proposal
};

} // namespace troupe
