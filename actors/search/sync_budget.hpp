#pragma once

#include "actors/search/embedder_options.hpp"

#include <algorithm>
#include <map>

namespace troupe {

/// Counts the writes that wait for their vectors before they are proposed, against the limits of the options.
class sync_budget {
public:
  explicit sync_budget(const embedder_options& options) : options_(options) {}

  /// Counts a write in any case, and returns whether it is within the limits. So remove() has to follow even
  /// if it returns false.
  bool add(std::size_t bytes) {
    bytes_ += bytes;
    return ++writes_ <= options_.sync_writes_max && bytes_ <= options_.sync_bytes_max;
  }
  /// Undoes an add() of these bytes.
  void remove(std::size_t bytes) {
    bytes_ -= bytes;
    --writes_;
  }

  /// Counts a write against the share of one model, named by the actor id of its worker. Returns false,
  /// without counting it, if it does not fit. Each model has an equal share of both limits, so that one that
  /// hangs leaves room for the others. A write always fits if there is only one model, or if no other write
  /// is counted for its model.
  bool add_to_model(std::uint64_t worker, std::size_t bytes) {
    const auto models = options_.write_workers.size();
    auto& load = by_model_[worker];
    if (models > 1 && load > 0 && load + charge_for(bytes) > options_.sync_bytes_max / models) return false;
    load += charge_for(bytes);
    return true;
  }
  /// Undoes an add_to_model() that has returned true.
  void remove_from_model(std::uint64_t worker, std::size_t bytes) { by_model_[worker] -= charge_for(bytes); }

private:
  /// Returns what a write counts against its model: at least the byte limit divided by the limit of writes,
  /// so that one sum enforces both.
  std::size_t charge_for(std::size_t bytes) const {
    return std::max(bytes, options_.sync_bytes_max / options_.sync_writes_max);
  }

  const embedder_options& options_;
  std::size_t writes_ = 0;
  std::size_t bytes_ = 0;
  std::map<std::uint64_t, std::size_t> by_model_; ///< The key is the id of the model's worker.
};

} // namespace troupe
