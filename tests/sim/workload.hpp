#pragma once

// The operations of the clients: each has a request for a node and a record for the checkers.

#include "command/request.hpp"
#include "tests/checkers/history.hpp"
#include "tests/sim/dice.hpp"
#include "tests/sim/scenario.hpp"

#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace troupe::simulation {

/// One operation. The client sets its own number, the outcome and the times in `op`; the function that
/// handles the answer adds what was read.
struct task {
  checkers::operation op;
  std::variant<transaction, read_request, search_request, collection_change> what;
  bool embed = false;
  std::function<void(checkers::operation&, const command_result&)> wrote = {};
  std::function<void(checkers::operation&, const query_result&)> read = {};
  std::function<void(checkers::operation&, const search_result&)> found = {};
  bool recorded = true; ///< false: checked when it is answered, or not at all
  /// Of a transaction that has to be rolled back, which is its only right answer.
  std::optional<outcome> refused_with = {};
};

/// Chooses the operations of one client from all kinds that the scenario mixes.
class workload {
public:
  workload(const scenario& plan, dice& random, unsigned client,
           std::function<void(const std::string&)> violated);

  task next();

  /// The accounts, for the checkers.
  static std::vector<checkers::account_group> accounts();
  /// A stored value as the history has it: one cell, or one for each member of a patched document.
  static std::vector<checkers::cell> cells_of(const key_value& kv);

private:
  task of_kind(const std::string& kind);
  task erase(const std::string& key);
  task register_write();
  task register_read();
  task read_of(const std::string& key);
  task compare_and_set();
  task transfer();
  task bulk();
  task clear();
  task rollback();
  task append();
  task count();
  task count_keys();
  task text(const char* prefix, const char* word);
  task search(const char* prefix, const char* word);
  task open_accounts();
  task read_accounts(bool stale);
  task list_read(const std::string& key);
  std::string fresh();
  std::string filled(std::string value);
  // workload_collections.cpp
  task change_collection();
  task switched_search();
  // workload_transactions.cpp
  task rich();
  task translated(checkers::operation op);
  task exchange();
  task range_read();
  task read_then_nested();
  task read_then_patch();
  checkers::operation patch_of(const std::string& key);

  const scenario& scenario_;
  dice& random_;
  unsigned client_;
  std::function<void(const std::string&)> violated_;
  std::uint64_t made_ = 0;
  bool accounts_open_ = false;
  std::deque<task> follow_ups_; ///< operations that follow from an answered one; at most one
};

} // namespace troupe::simulation
