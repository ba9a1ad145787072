#include "actors/search/version_history.hpp"

#include <absl/container/flat_hash_map.h>

namespace troupe {

struct version_history::fetching {
  search_request search;
  party_id party;
  std::vector<key_value> found; ///< begins with the rewritten matches
  std::size_t next = 0;         ///< the first of those that has not been asked for
  std::size_t end = 0;
  continuation then;
};

void version_history::fetch(search_request search, party_id party, std::vector<key_value> rewritten,
                            continuation then) {
  const auto count = rewritten.size();
  ask(std::make_shared<fetching>(std::move(search), party, std::move(rewritten), 0, count, std::move(then)));
}

void version_history::ask(const std::shared_ptr<fetching>& job) {
  constexpr std::size_t keys_at_once = 2'000;
  if (job->next == job->end)
    return job->then(std::make_shared<std::vector<key_value>>(std::move(job->found)));
  const auto& start = job->search.after.value();
  former_versions_request asked{{}, start.first_revision, start.revision};
  for (auto at = job->next; at < std::min(job->end, job->next + keys_at_once); ++at)
    asked.keys.push_back(job->found[at].key);
  context_.self()
      ->request(storage_, caf::infinite, std::move(asked))
      .then(
          [this, job](former_versions& answer) {
            if (!answer.is_compacted)
              std::ranges::move(answer.values, std::back_inserter(job->found));
            else if (!add_from_snapshot(*job, answer))
              return job->then(nullptr);
            job->next += answer.keys;
            ask(job);
          },
          [job](const caf::error&) { job->then(nullptr); });
}

bool version_history::add_from_snapshot(fetching& job, const former_versions& newest) const {
  const auto* snapshot = kept_.ending_at(job.search, job.party);
  if (snapshot == nullptr) return false;
  absl::flat_hash_map<std::string_view, const search_hit*> shown;
  for (const auto& hit : snapshot->hits)
    shown.emplace(hit.key, &hit);
  absl::flat_hash_map<std::string_view, revision_t> created;
  for (const auto& one : newest.values)
    created.emplace(one.key, one.create_revision);
  for (auto at = job.next; at < job.next + newest.keys; ++at) {
    auto key = job.found[at].key;
    if (const auto hit = shown.find(key); hit != shown.end())
      job.found.push_back(
          {std::move(key), hit->second->value, hit->second->type, {}, hit->second->mod_revision});
    else if (const auto since = created.find(key);
             since != created.end() && since->second <= snapshot->indexed)
      job.found.push_back({std::move(key), {}, {}, {}, {}}); // If it matched then, it followed the snapshot.
  }
  return true;
}

} // namespace troupe
