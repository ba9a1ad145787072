#include "actors/search/index_changes.hpp"

#include "base/deliberate_bug.hpp"
#include "command/vectors.hpp"

#include <spdlog/spdlog.h>

namespace troupe {

namespace {

void log_synonym_problems(const search::catalog& index) {
  constexpr std::size_t lines_max = 10;
  const auto problems = index.rest().index->synonym_problems();
  for (const auto& p : problems.first(std::min(problems.size(), lines_max)))
    spdlog::warn("indexer: line {} of the synonyms is not used: {}", p.line, p.detail);
  if (problems.size() <= lines_max) return;
  std::string numbers; // at most search::synonym_lines_max
  for (const auto& p : problems.subspan(lines_max))
    numbers += " " + std::to_string(p.line);
  spdlog::warn("indexer: {} further lines of the synonyms are not used:{}", problems.size() - lines_max,
               numbers);
}

void put_vectors(search::catalog& index, const storage::key_change& change) {
  if (index.adopt_embedding(change.key, change.mod_revision, change.embedding->vectors)) return;
  // The state machine has checked the bytes, so an error is a bug; the value then has no vector in the index.
  const auto bytes = change.embedding->vectors.loaded();
  auto decoded = decode_vectors(bytes.view(), dimension_of(bytes.view()));
  if (!decoded) return spdlog::error("indexer: vectors that cannot be read: {}", decoded.error().detail);
  if (auto done = index.put_embedding(change.key, change.mod_revision, std::move(decoded->passages),
                                      decoded->vectors, change.embedding->vectors);
      !done)
    spdlog::warn("indexer: a value is found by words only: {}", done.error().detail);
}

} // namespace

bool index_changes::put_all(std::span<storage::key_change> changes) const {
  for (auto& change : changes) {
    if (!memory.may_index(change.cost())) return false;
    if (!change.exists) {
      if (!deliberately(bug::index_misses_deletes)) index.erase(change.key);
      continue;
    }
    const bool has_vector =
        index.has_vectors() && change.embedding && change.embedding->outcome == embedding_outcome::embedded;
    const bool is_new = loader != nullptr || index.revision_of(change.key) != change.mod_revision;
    if (loader != nullptr)
      loader->put(change.key, std::move(change.value), change.type, change.mod_revision, has_vector);
    else if (is_new)
      index.put(change.key, std::move(change.value), change.type, change.mod_revision, has_vector);
    if (is_new && index.is_synonyms(change.key)) log_synonym_problems(index);
    // The entry that has dropped them may be among the changes that were lost.
    if (!is_new && !change.embedding) index.drop_client_vectors(change.key);
    if (has_vector) put_vectors(index, change);
  }
  return true;
}

} // namespace troupe
