// nemesis_client TIMEOUT_MS CERTIFICATE KEY AUTHORITY HOST:PORT...: carries out operations through the C++
// client library. Each line on standard input is an operation in the format of
// tests/checkers/history_text.hpp; its outcome, times, revision and reads are ignored. The answer is the same
// line with those and the sum of an increment filled in, or "error WHY". A line that begins with "lock" is a
// step of a lock holder instead; tests/long/nemesis/locks.py describes the steps.

#include "client/client.hpp"
#include "client/recipes.hpp"
#include "tests/checkers/history_text.hpp"
#include "tests/long/nemesis/caf_transactions.hpp"

#include <charconv>
#include <iostream>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace {

using namespace troupe;
using checkers::operation_kind;
using checkers::outcome_kind;

/// An error that no fault can explain.
struct unexpected {
  std::string why;
};

class executor {
public:
  explicit executor(client::client& store) : store_(store) {}

  void run(checkers::operation& op) {
    switch (op.kind) {
    case operation_kind::get: read_one(op, op.reads.at(0).key); return;
    case operation_kind::list: read_one(op, op.key); return;
    case operation_kind::snapshot: read_range(op); return;
    case operation_kind::count:
    case operation_kind::past_count: count(op); return;
    case operation_kind::search: search(op); return;
    case operation_kind::increment: increment(op); return;
    case operation_kind::erase_range: erase_range(op); return;
    case operation_kind::exchange:
    case operation_kind::take:
    case operation_kind::take_range:
    case operation_kind::range:
    case operation_kind::nested:
    case operation_kind::patch:
    case operation_kind::read_txn: transact(op); return;
    default: write(op);
    }
  }

private:
  static std::string text(const blob& bytes) { return std::string(bytes.view()); }
  static checkers::cell cell_of(const key_value& item) {
    return {.key = item.key, .value = text(item.value), .revision = item.mod_revision.value};
  }

  static void refused(checkers::operation& op, const client::failure& f, bool writes) {
    switch (f.kind) {
    case client::failure_kind::unavailable: op.outcome = outcome_kind::failed; return;
    case client::failure_kind::outcome_unknown:
      op.outcome = writes ? outcome_kind::unknown : outcome_kind::failed;
      return;
    case client::failure_kind::timed_out:
    case client::failure_kind::not_reached:
      if (writes) break;
      op.outcome = outcome_kind::failed;
      return;
    default: break;
    }
    throw unexpected{std::string(client::to_string(f.kind)) + ": " + f.detail};
  }

  void read_one(checkers::operation& op, const std::string& key) {
    const auto got = store_.get(key);
    if (!got) return refused(op, got.error(), false);
    op.outcome = outcome_kind::ok;
    op.revision = got->revision.value;
    op.reads = {got->found ? cell_of(*got->found) : checkers::cell{.key = key}};
  }

  void read_range(checkers::operation& op) {
    range_query range{.start = op.word, .end = prefix_end(op.word), .at = {}};
    const auto page = store_.scan(range);
    if (!page) return refused(op, page.error(), false);
    if (page->code != query_outcome::ok || page->more)
      throw unexpected{"a range that should be one page is not"};
    op.outcome = outcome_kind::ok;
    op.revision = page->revision.value;
    for (auto& c : op.reads)
      for (const auto& item : page->items)
        if (item.key == c.key) c = cell_of(item);
    op.word.clear();
  }

  void count(checkers::operation& op) {
    client::read_options how;
    if (op.kind == operation_kind::past_count) how.at = revision_t{op.revision};
    const auto done = store_.count(op.word, how);
    if (done) {
      op.outcome = outcome_kind::ok;
      op.revision = done->revision.value;
      op.count = done->count;
      return;
    }
    const auto why = done.error().kind;
    const bool too_old =
        why == client::failure_kind::conflict || (how.at && why == client::failure_kind::compacted);
    if (!too_old) return refused(op, done.error(), false);
    op.outcome = outcome_kind::failed;
  }

  void search(checkers::operation& op) {
    search_request what;
    what.query = op.word;
    what.limit = 1000;
    what.values = what.highlights = false;
    const auto found = store_.search(what);
    if (!found) return refused(op, found.error(), false);
    if (found->code != search_outcome::ok || found->total != found->hits.size())
      throw unexpected{"a search did not answer all hits: " + found->detail};
    op.outcome = outcome_kind::ok;
    op.revision = found->indexed_revision.value;
    op.reads.clear();
    for (const auto& hit : found->hits)
      op.reads.push_back({.key = hit.key, .revision = hit.mod_revision.value});
  }

  void increment(checkers::operation& op) {
    const auto done = store_.increment(op.key);
    if (done) {
      op.outcome = outcome_kind::ok;
      op.revision = done->revision.value;
      return checkers::set_sum(op, done->value);
    }
    newer_refused(op, done.error());
  }

  void erase_range(checkers::operation& op) {
    const auto done = store_.erase_range({.prefix = op.word});
    if (!done) return newer_refused(op, done.error());
    if (done->deleted != 0 && done->deleted != op.writes.size())
      throw unexpected{std::to_string(done->deleted) +
                       " keys of a group that is written together were deleted"};
    op.outcome = outcome_kind::ok;
    op.matched = done->deleted != 0;
    op.revision = done->revision.value;
  }

  void transact(checkers::operation& op) {
    const auto done = store_.transact(nemesis::transaction_of(op));
    if (!done) return newer_refused(op, done.error(), !op.writes.empty());
    if (!nemesis::take_results(op, *done)) throw unexpected{"a transaction has the results of another"};
  }

  /// Operations of newer feature levels are refused while the cluster is below that level, or by a node of an
  /// earlier version. The same operations over HTTP would show another reason.
  static void newer_refused(checkers::operation& op, const client::failure& f, bool writes = true) {
    if (f.kind != client::failure_kind::conflict && f.kind != client::failure_kind::invalid)
      return refused(op, f, writes);
    op.outcome = outcome_kind::failed;
  }

  void write(checkers::operation& op) {
    transaction what;
    for (const auto& c : op.expected)
      what.compares.push_back(nemesis::compare_of(c));
    for (const auto& c : op.writes)
      what.success.push_back(nemesis::write_of(c));
    const auto done = store_.transact(std::move(what));
    if (!done) return refused(op, done.error(), true);
    op.outcome = outcome_kind::ok;
    op.matched = done->succeeded;
    op.revision = done->revision.value;
  }

  client::client& store_;
};

/// Holds a lock of client/recipes.hpp.
class lock_holder {
public:
  explicit lock_holder(client::client& store) : store_(store) {}

  std::string answer(const std::string& line) {
    std::istringstream words{line};
    std::string step;
    std::string name;
    words >> step >> step >> name;
    if (std::int64_t ttl_ms = 0, wait_ms = 0; step == "take" && words >> ttl_ms >> wait_ms)
      return take(name,
                  {.ttl = std::chrono::milliseconds(ttl_ms), .wait = std::chrono::milliseconds(wait_ms)});
    if (!lock_) return "error the lock is not held";
    if (step == "check") return lock_->lost() ? "lost" : "holds";
    if (step == "write") return write(name);
    if (step != "release") return "error no such step";
    lock_.reset();
    return "released";
  }

private:
  static std::string failed(const client::failure& f) {
    switch (f.kind) {
    case client::failure_kind::unavailable:
    case client::failure_kind::outcome_unknown:
    case client::failure_kind::timed_out:
    case client::failure_kind::conflict: return "failed";
    default: return "error " + std::string(client::to_string(f.kind)) + ": " + f.detail;
    }
  }

  std::string take(const std::string& name, const client::lock_options& options) {
    auto taken = client::take_lock(store_, name, options);
    if (!taken) return failed(taken.error());
    lock_.emplace(*std::move(taken));
    return "taken " + std::to_string(lock_->token().value);
  }

  std::string write(const std::string& key) {
    transaction what;
    what.compares.push_back(lock_->still_held());
    what.success.push_back(put_operation{key, blob(std::to_string(lock_->token().value)), media_type::text});
    const auto done = store_.transact(std::move(what));
    if (!done) return failed(done.error());
    return done->succeeded ? "written " + std::to_string(done->revision.value) : "refused";
  }

  client::client& store_;
  std::optional<client::held_lock> lock_;
};

bool carry_out(executor& run, const std::string& line) {
  checkers::history asked;
  if (const auto read = checkers::parse_line(line, asked); !read) {
    std::cout << "error " << read.error().detail << std::endl;
    return false;
  }
  if (asked.operations.size() != 1) return false;
  auto& op = asked.operations.front();
  try {
    run.run(op);
    std::cout << checkers::format_operation(op) << std::flush;
  } catch (const unexpected& e) {
    std::cout << "error " << e.why << std::endl;
  }
  return true;
}

} // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  int milliseconds = 0;
  if (arguments.size() < 5) {
    std::cerr << "usage: nemesis_client TIMEOUT_MS CERTIFICATE KEY AUTHORITY HOST:PORT...\n";
    return 2;
  }
  const auto& time = arguments[0];
  if (std::from_chars(time.data(), time.data() + time.size(), milliseconds).ec != std::errc{} ||
      milliseconds < 1) {
    std::cerr << "nemesis_client: '" << time << "' is no time in milliseconds\n";
    return 2;
  }
  client::client store{std::vector<std::string>{arguments.begin() + 4, arguments.end()},
                       {.timeout = std::chrono::milliseconds(milliseconds),
                        .tls = client::tls_files{arguments[1], arguments[2], arguments[3]}}};
  executor run{store};
  lock_holder holder{store};
  std::string line;
  while (std::getline(std::cin, line)) {
    if (line.starts_with("lock "))
      std::cout << holder.answer(line) << std::endl;
    else if (!carry_out(run, line))
      return 2;
  }
  return 0;
}
