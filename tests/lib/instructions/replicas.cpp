#include "tests/lib/instructions/replicas.hpp"

#include "base/archive.hpp"
#include "command/codec.hpp"
#include "raft/bootstrap.hpp"
#include "raft/rpc_archive.hpp"

#include <stdexcept>
#include <utility>

namespace troupe::instructions {

namespace {

constexpr std::size_t nodes_count = 3;

/// A file that accepts all writes and stores nothing, so that the disk costs no instructions.
class no_disk final : public file_system {
  class no_file final : public file {
    result<std::size_t> read(std::uint64_t, char*, std::size_t) override { return std::size_t{0}; }
    result<void> write(std::uint64_t, std::string_view) override { return {}; }
    result<void> sync() override { return {}; }
    result<void> allocate(std::uint64_t) override { return {}; }
    result<void> truncate(std::uint64_t) override { return {}; }
    result<std::uint64_t> size() override { return std::uint64_t{0}; }
  };
  class no_lock final : public file_lock {};

public:
  result<std::unique_ptr<file>> open(const std::string&, open_mode) override {
    return std::unique_ptr<file>{std::make_unique<no_file>()};
  }
  result<std::vector<std::string>> list(const std::string&) override { return std::vector<std::string>{}; }
  result<bool> exists(const std::string&) override { return false; }
  result<void> rename(const std::string&, const std::string&) override { return {}; }
  result<void> remove(const std::string&) override { return {}; }
  result<void> make_folder(const std::string&) override { return {}; }
  result<void> sync_folder(const std::string&) override { return {}; }
  result<std::unique_ptr<file_lock>> lock(const std::string&) override {
    return std::unique_ptr<file_lock>{std::make_unique<no_lock>()};
  }
};

membership three_voters() {
  membership m{{1, 1}, {}};
  for (std::uint64_t i = 1; i <= nodes_count; ++i) {
    auto name = "n" + std::to_string(i);
    m.members.push_back({node_id{name}, {1, i}, name + ":7000", name + ":8000", true});
  }
  return m;
}

operation put_of(const std::string& key, std::string_view value) {
  return put_operation{key, blob{value}, media_type::text};
}

} // namespace

replicas::replicas() : disk_(std::make_unique<no_disk>()) {
  auto members = three_voters();
  auto first = raft::first_entry(members);
  for (auto& m : members.members) {
    raft::recovered found;
    found.state = raft::first_hard_state();
    found.terms = {{first.index, first.term}};
    found.last_index = first.index;
    found.tail = {first};
    found.memberships = {{first.index, members}};
    found.storage = m.storage;
    found.may_have_promised = false;
    storage::recovered_log nothing;
    storage::wal_options options;
    options.folder = m.id.name;
    auto log = storage::wal::open(*disk_, options, nothing).value();
    log->append(found.tail).value();
    nodes_.push_back({m.id, raft::fsm{{}, m.id, std::move(found), m.storage.low}, std::move(log), {}});
  }
  while (leader().brain.role() == raft::role_kind::follower)
    leader().brain.tick(1);
  settle();
  if (leader().brain.role() != raft::role_kind::leader) throw std::runtime_error("n1 was not elected");
  propose({{{}, {}, raise_feature_level{feature_level_newest}}});
}

void replicas::put(std::span<const std::string> keys, std::string_view value) {
  std::vector<command> commands;
  for (auto& key : keys)
    commands.push_back({{}, {}, transaction{{}, {put_of(key, value)}, {}}});
  propose(std::move(commands));
}

void replicas::put_at_once(std::span<const std::string> keys, std::string_view value) {
  transaction all;
  for (auto& key : keys)
    all.success.push_back(put_of(key, value));
  propose({{{}, {}, std::move(all)}});
}

void replicas::propose(std::vector<command> commands) {
  std::vector<raft::proposal> batch;
  for (auto& c : commands)
    batch.push_back({entry_kind::command, {incarnation_t{1}, ++proposals_}, encode_command(c)});
  if (leader().brain.propose(std::move(batch), 1) != raft::refusal::none)
    throw std::runtime_error("a proposal was refused");
  settle();
  if (leader().state.applied() != leader().brain.last_index())
    throw std::runtime_error("the leader did not apply it");
}

void replicas::catch_up() {
  leader().brain.tick(1); // tells the others what is committed
  settle();
  for (auto& n : nodes_)
    if (n.state.applied() != leader().brain.last_index()) throw std::runtime_error("a node did not apply it");
}

void replicas::get(const std::string& key) {
  leader().brain.read({++reads_});
  settle();
  auto found = leader().state.run(get_query{key, {}});
  if (reads_answered_ != reads_ || found.items.size() != 1)
    throw std::runtime_error("a get was not answered");
}

void replicas::settle() {
  for (bool moved = true; moved;) {
    moved = false;
    for (auto& n : nodes_)
      if (auto out = n.brain.ready(); !out.empty()) {
        carry_out(n, std::move(out));
        moved = true;
      }
  }
}

void replicas::carry_out(node& n, raft::output out) {
  if (out.persist) {
    if (out.persist->state) n.log->save(*out.persist->state).value();
    if (!out.persist->entries.empty()) n.log->append(out.persist->entries).value();
    n.log->sync().value();
    n.brain.persisted(out.persist->number);
  }
  auto level = leader().state.level();
  for (auto& m : out.messages) {
    auto bytes = encode(m.body, level);
    node_named(m.to).brain.step(n.id, decode<raft::message>(bytes, "message", level).value());
  }
  // As in a node, the work of each entry is estimated.
  storage::work_budget turn{storage::work::unlimited / 2};
  for (auto& e : out.apply)
    if (!n.state.apply_within(e, turn)) throw std::runtime_error("an entry was not applied");
  if (!out.apply.empty()) n.brain.applied(out.apply.back().index);
  for (auto& group : out.reads)
    reads_answered_ += group.ids.size();
}

replicas::node& replicas::node_named(const node_id& id) {
  for (auto& n : nodes_)
    if (n.id == id) return n;
  throw std::runtime_error("a message to " + id.name + ", whom nobody knows");
}

} // namespace troupe::instructions
