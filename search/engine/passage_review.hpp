#pragma once

// Warns a writer of values that are too long to be embedded whole.

#include "command/collection_table.hpp"
#include "search/documents/value_review.hpp"
#include "search/model/passages.hpp"

#include <map>

namespace troupe::search {

/// Describes how a model that the nodes run splits texts.
struct model_passages {
  passage_splitter split;
  /// A text of at most so many bytes always fits, so it need not be looked at.
  std::size_t fitting_bytes = 0;
  std::size_t passages_max = limits::passages_max; ///< of one value
};
/// The models by their alias. The cluster's model has the empty alias.
using passages_by_model = std::map<std::string, model_passages, std::less<>>;

/// Reviews the values of one write. The arguments of the constructor must outlive it.
class passage_review {
public:
  /// Splitting takes a few milliseconds for each long value, and far longer for a text without spaces, which
  /// is measured again and again. After so many bytes, the rest of the write is judged by the average size of
  /// the passages that have been found.
  static constexpr std::size_t split_bytes_max = 128 << 10;

  /// Without `cluster_has_model`, only the values of collections with a model of their own are reviewed.
  passage_review(const index_scope& scope, const passages_by_model& models, collection_table collections,
                 bool cluster_has_model)
      : scope_(&scope), models_(&models), collections_(std::move(collections)),
        cluster_has_model_(cluster_has_model) {}

  /// Returns a warning if the text of the value needs more than model_passages::passages_max passages, so
  /// that its end is not embedded. Returns nothing if it fits, if the nodes do not embed it, or if its model
  /// is not in `models`.
  std::optional<value_warning> warning_about(const put_operation& put);

private:
  /// The totals of the texts that have been split so far for one model.
  struct split_texts {
    std::size_t bytes = 0;
    std::size_t passages = 0;
    bool is_enough = false; ///< nothing more is split
  };

  /// Returns how many bytes from the beginning of the text are embedded. Once enough has been split, that is
  /// an estimate, which may exceed the size of the text. Adds what it splits to `split_`. Precondition:
  /// `models_` has the alias.
  std::size_t embedded_bytes(const std::string& alias, std::string_view text);

  const index_scope* scope_;
  const passages_by_model* models_;
  collection_table collections_;
  bool cluster_has_model_;
  std::map<std::string, split_texts> split_; ///< by the alias of the model
};

} // namespace troupe::search
