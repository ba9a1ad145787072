#include "tests/sim/coverage.hpp"

namespace troupe::simulation {

void coverage::answered(const checkers::operation& op) {
  using kind = checkers::operation_kind;
  const auto note = [this](bool taken, const char* path) {
    if (taken) reached(path);
  };
  const bool values = !op.reads.empty() && op.reads.front().value;
  switch (op.kind) {
  case kind::exchange: return note(values, "previous value of a put");
  case kind::take: return note(values, "previous value of a delete");
  case kind::take_range: return note(values, "previous values of a deleted range");
  case kind::count: return note(op.count != 0, "keys counted at the newest revision");
  case kind::read_txn:
    return reached(op.matched ? "read-only transaction held" : "read-only transaction failed");
  case kind::nested: return reached(op.matched ? "nested compares held" : "nested compare failed");
  case kind::patch:
    if (op.expected.empty()) return reached("patch without a condition");
    return reached(op.matched ? "condition of a patch held" : "condition of a patch failed");
  case kind::range:
    note(op.reads.size() > 1, op.shape.reverse ? "range read descending" : "range read ascending");
    note(op.shape.more, "range cut by its limit");
    note(values && op.shape.keys_only, "range of keys only");
    return note(values && !op.writes.empty(), "range read after a write of its transaction");
  default: return;
  }
}

const std::vector<std::string>& coverage::required() {
  static const std::vector<std::string> paths{
      "leader elected",
      "leader elected during a partition",
      "another leader after a one-way partition",
      "leadership transferred",
      "linearizable read at the leader",
      "linearizable read at a follower",
      "linearizable read at a read replica",
      "removed read replica started again",
      "suffix truncated",
      "started with values on disk",
      "log compacted behind a snapshot",
      "snapshot installed",
      "snapshot installed across a change of leader",
      "snapshot chunk after the first",
      "snapshot asked for was written",
      "entries read from disk for a follower",
      "node started again",
      "node stopped in good order",
      "commit index known after a stop",
      "commit index known after a crash",
      "torn tail cut at recovery",
      "power cut inside a write",
      "node stopped because of its disk",
      "bit rot found at the start",
      "bit rot found while running",
      "retry after a lost answer",
      "session expired",
      "operation refused below its feature level",
      "operation increment ok",
      "operation erase_range ok",
      "transaction rolled back",
      "operation count ok",
      "keys counted at an older revision",
      "keys counted at the newest revision",
      "previous value of a put",
      "previous value of a delete",
      "previous values of a deleted range",
      "range read ascending",
      "range read descending",
      "range cut by its limit",
      "range of keys only",
      "range read after a write of its transaction",
      "read-only transaction held",
      "read-only transaction failed",
      "nested compares held",
      "nested compare failed",
      "patch without a condition",
      "condition of a patch held",
      "condition of a patch failed",
      "frame lost",
      "frame lost in a partition",
      "frame repeated",
      "frame overtaken",
      "request lost",
      "answer lost",
      "indexer started again",
      "embedder started again",
      "acknowledged entries forgotten by a disk",
      "disk that forgot was found out",
      "indexes compared",
      "collection changed",
      "searches in collections compared",
      "copied folder refused",
      "cluster begun from a backup",
      "watch answered with changes",
      "watch too late: its changes are compacted",
      "watch hub started again",
      "end of a key refused below its level",
      "key ended by its time",
      "lease renewed",
      "lease revoked",
      "lease ended",
      "states compared",
      "replicas compared by the nodes",
      "revision restored from the archive",
      "old backups removed",
  };
  return paths;
}

} // namespace troupe::simulation
