#include "actors/search/embedding_operations.hpp"

#include "command/vectors.hpp"

#include <utility>

namespace troupe {

namespace {

/// By key: those of the values that were put last.
using due_embeddings = std::map<std::string, put_embedding_operation>;

/// Takes the embeddings of the keys to which `nested` may give another value. A range is only ever deleted,
/// and the embedding of a deleted key is ignored.
due_embeddings take_written(due_embeddings& due, const transaction& nested) {
  due_embeddings taken;
  for_each_operation(nested, [&](const auto& op) {
    const auto f = op.footprint();
    if (f.writes != write_kind::none && !f.keys.is_range)
      taken.insert(due.extract(std::string{f.keys.start}));
  });
  return taken;
}

/// `due` has the embeddings of the puts before the branch.
void add_to_branch(std::vector<operation>& branch, const put_attempts& made, model_id model,
                   due_embeddings due = {}) {
  const auto note = [&]<class Op>(Op& op) {
    if constexpr (std::same_as<Op, put_operation>) {
      const auto found = made.find(&op);
      if (found != made.end()) due[op.key] = embedding_of(op.key, {}, model, found->second);
    } else if constexpr (std::same_as<Op, transaction>) {
      // Only the branch that runs knows whether these values stay.
      auto inherited = take_written(due, op);
      add_to_branch(op.success, made, model, inherited);
      add_to_branch(op.failure, made, model, std::move(inherited));
    } else {
      // A value that is not known before the entry is applied is embedded afterwards.
      const auto f = op.footprint();
      if (f.writes != write_kind::value && f.writes != write_kind::embedding) return;
      auto next = due.lower_bound(std::string{f.keys.start});
      while (next != due.end() && f.keys.contains(next->first))
        next = due.erase(next);
    }
  };
  for (auto& op : branch)
    std::visit(note, op);
  for (auto& entry : due)
    branch.emplace_back(std::move(entry.second));
}

} // namespace

put_embedding_operation embedding_of(std::string key, revision_t mod_revision, model_id model,
                                     const embedding_attempt& a) {
  put_embedding_operation out{std::move(key), mod_revision, model, embedding_outcome::skipped, {}};
  if (a.result == attempt_result::failed) out.outcome = embedding_outcome::failed;
  if (a.result == attempt_result::embedded) {
    out.outcome = embedding_outcome::embedded;
    out.vectors = encode_vectors(a.made);
  }
  return out;
}

void add_embeddings(transaction& t, const put_attempts& made, model_id model) {
  add_to_branch(t.success, made, model);
  add_to_branch(t.failure, made, model);
}

} // namespace troupe
