#include "command/outcome.hpp"

namespace troupe {

namespace {

/// Lists for each result whether the transaction had written by its end.
struct write_tracker {
  std::vector<bool> after;
  bool written = false;

  void add(const std::vector<operation_result>& results) {
    for (const auto& any : results) {
      const auto place = after.size();
      after.push_back(false);
      std::visit([this](const auto& one) { this->note(one); }, any);
      after[place] = written;
    }
  }
  void note(const transaction_result& nested) { add(nested.results); }
  void note(const hidden_result& hidden) { written = written || hidden.written; }
  void note(const lease_result& lease) { written = written || lease.keys != 0; }
  void note(const auto& one) { written = written || one.wrote(); }
};

} // namespace

std::string refusal_text(const command_result& r) {
  const std::string text{explain_refusal(r.code).value().text};
  return r.cause.empty() ? text : text + ". The cause: " + r.cause;
}

std::vector<revision_t> revisions_of_results(const command_result& r) {
  write_tracker tracker;
  tracker.add(r.results);
  const auto before = tracker.written ? r.revision - 1 : r.revision;
  std::vector<revision_t> revisions;
  revisions.reserve(tracker.after.size());
  for (const bool written : tracker.after)
    revisions.push_back(written ? r.revision : before);
  return revisions;
}

} // namespace troupe
